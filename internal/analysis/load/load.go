// Package load attributes API server and etcd load to clients and objects.
//
// Metrics say which resources are busy, at no extra request. [Investigate] then
// samples those: watches name objects and field managers, and dumps of API
// Priority and Fairness (APF) name users.
//
// doctor samples a resource only if its metrics exceed what heartbeats, leader election and pod churn explain, or show
// four spec changes or four rejected writes in 10 seconds, and never with --prometheus. Watches cover 8 resources, with
// 10,000 events or 32 MiB each; lists stop at 20 pages or 32 MiB. Secrets are read as a table of names, because kubectl
// apply copies their data into an annotation. Of a field that clients fight over, only numbers, booleans, images,
// labels and quantities are shown. Slow fights are found only for a Deployment's replicas.
//
// managedFields record no deletes and resolve one second, so managers that write in the same second share the count.
// Open watches are not listed, so a leak's user is known only while it opens more. Loops among Kubernetes' own
// controllers are no findings. A resource's read rate is measured after compression; a reader's is estimated before it.
// Without etcd's metrics, the projection assumes a quota of 2 GiB, or 8 GiB on EKS.
package load

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// A Survey is what is known about the load on a cluster.
type Survey struct {
	Resources []*Resource // by name
	Sampled   bool        // Investigate has run
	Rescraped bool        // each Resource has During
	Unread    []string    // the API servers whose rates are unknown
	Sightings []Sighting
	NoUsers   *collectors.Gap // why APF could not be polled
	// WatchSchemas is the rate of new watches by FlowSchema.
	WatchSchemas map[string]float64
	// Accounts is a lower bound of the request rate of each active service account. It is measured for watch leaks only.
	Accounts map[string]float64
	// Workloads holds those that run as a user; Namesakes the Deployments named like a field manager.
	Workloads, Namesakes map[string][]Workload
	Database             Database
	Gaps                 []Gap
}

// A Resource is the load on one resource.
type Resource struct {
	Name string
	// Before is the traffic in the run's window, and During that while sampling. A burst shows in only one.
	Before, During Traffic
	Suspicion      Suspicion
	UsualWatches   float64
	Changes        *sample.Changes // nil unless watched
	Stock          *sample.Stock   // nil unless listed
	// Flips holds the alternating fields of the objects whose changes were compared.
	Flips map[sample.Ref][]sample.Flip
	sizes map[sample.Ref]float64
	path  string // of its API version
}

// A Sighting is a flow in the APF dumps.
type Sighting struct {
	sample.Sighting
	InFlight float64 // mean number of queued and executing requests
}

// A Gap is something that could not be attributed.
type Gap struct {
	What     string `json:"what"`
	Resource string `json:"resource,omitempty"`
	*collectors.Gap
}

// Resource returns a resource by name; an idle one if it is unknown.
func (s *Survey) Resource(name string) *Resource {
	if i := slices.IndexFunc(s.Resources, func(r *Resource) bool { return r.Name == name }); i >= 0 {
		return s.Resources[i]
	}
	return &Resource{Name: name}
}

// Suspicious reports whether the metrics call for sampling.
func (s *Survey) Suspicious() bool {
	return slices.ContainsFunc(s.Resources, func(r *Resource) bool { return r.Suspicion.Any() })
}

// PodsChurn reports whether pods were created or deleted in a namespace, or in any for "".
func (s *Survey) PodsChurn(namespace string) bool {
	c := s.Resource("pods").Changes
	return c != nil && slices.ContainsFunc(c.Families, func(f sample.Family) bool {
		return namespace == "" || f.Namespace == namespace
	})
}

// Sustained returns the lower of a rate before and during the sampling.
func (r *Resource) Sustained(rate func(Traffic) float64) float64 {
	return min(rate(r.Before), rate(r.During))
}

// HeavyWrites is the volume, in bytes per second, from which the writes of one client are a load on etcd (heuristic).
const HeavyWrites = 200 << 10

// HasLightWrites reports whether a healthy control plane handles the resource's writes and their watch events with ease (heuristic).
func (r *Resource) HasLightWrites() bool {
	var largest float64
	for _, measured := range r.sizes {
		largest = max(largest, measured)
	}
	isLight := func(t Traffic) bool {
		size := max(largest, t.writeSize(), t.meanSize())
		return t.Writes()+t.Conflicts+t.unfinished < 10 && t.Writes()*size < HeavyWrites && t.WatchBytes < 2<<20
	}
	return isLight(r.Before) && isLight(r.During)
}

// Rate converts a count of watch events.
func (r *Resource) Rate(events int) float64 { return ratio(float64(events), r.Changes.Seconds) }

// Size returns the bytes of an object, and whether they were measured. Otherwise
// they are the mean of what is written to the resource, or 0.
func (r *Resource) Size(object sample.Ref) (bytes float64, measured bool) {
	if n, ok := r.sizes[object]; ok {
		return n, true
	}
	// The window is free of ktriage's own metadata-only watch events.
	return cmp.Or(r.Before.writeSize(), r.During.writeSize()), false
}

// WriteVolume estimates the bytes per second that a field manager adds to etcd.
func (r *Resource) WriteVolume(manager string) (bytes float64) {
	rest := r.Changes.Managers[manager]
	for _, o := range r.Changes.Objects {
		if size, ok := r.sizes[o.Ref]; ok {
			bytes, rest = bytes+size*r.Rate(o.Managers[manager]), rest-o.Managers[manager]
		}
	}
	size, _ := r.Size(sample.Ref{})
	return bytes + size*r.Rate(rest)
}

// Split returns the plural name and the API group.
func (r *Resource) Split() (plural, group string) {
	plural, group, _ = strings.Cut(r.Name, ".")
	return plural, group
}

// surveyed keeps the survey's types out of the interface of user-defined rules.
type surveyed struct{ *Survey }

// Attribution is the survey. It holds only metrics until [With] replaces it. It is
// out of scope without them, so that roles and captures that lack them gain no unknown.
var Attribution = &collectors.Fact[surveyed]{
	ID:      "load.attribution",
	Doc:     "the load on each resource and, after a follow-up, its clients and objects",
	Needs:   []collectors.Any{counters, apiserver.Instances},
	Targets: collectors.Single(collectors.Target{Component: collectors.APIServer}),
	Derive: func(snap *collectors.Snapshot, _ collectors.Target) (surveyed, error) {
		s, servers := fromMetrics(snap)
		if len(servers) == 0 {
			return surveyed{}, collectors.Gapf(collectors.OutOfScope, "no request rates to attribute: see ktriage load")
		}
		return surveyed{s}, nil
	},
}

// With returns the snapshot with s as the value of Attribution.
func With(snap *collectors.Snapshot, s *Survey) *collectors.Snapshot {
	fact := *Attribution
	fact.Needs = nil
	fact.Derive = func(*collectors.Snapshot, collectors.Target) (surveyed, error) { return surveyed{s}, nil }
	return collectors.Collect(context.Background(), nil, snap.At, snap.Window, collectors.Options{}, &fact).Snapshot.With(snap)
}

// fromMetrics starts a survey, and returns the API servers whose rates are known.
func fromMetrics(snap *collectors.Snapshot) (*Survey, []collectors.Answer[scrapes]) {
	s := &Survey{Workloads: map[string][]Workload{}, Namesakes: map[string][]Workload{}}
	all, gap := counters.Answers(snap)
	if gap != nil {
		s.Gaps = append(s.Gaps, Gap{What: "request rates", Gap: gap})
	}
	all = withBalanced(snap, all)
	var window interval
	var servers []collectors.Answer[scrapes]
	for _, a := range all {
		if a.Gap != nil {
			s.Gaps = append(s.Gaps, Gap{What: "request rates of " + a.Target.String(), Gap: a.Gap})
			s.Unread = append(s.Unread, a.Target.String())
			continue
		}
		window.add(a.Value.Window)
		servers = append(servers, a)
	}
	if len(servers) > 0 {
		s.noteUnreached(snap, len(all))
	}
	for _, name := range slices.Sorted(maps.Keys(window.resources)) {
		s.Resources = append(s.Resources, &Resource{
			Name: name, Before: window.of(name), Suspicion: window.suspicion(name), UsualWatches: window.usualWatches(name),
		})
	}
	s.WatchSchemas = window.watchSchemas
	return s, servers
}
