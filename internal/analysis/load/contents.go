package load

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// Contents says what the live objects in etcd take. Its JSON is part of the capture format.
type Contents struct {
	Scanned   bool      `json:"scanned,omitempty"` // the sizes are from etcd, not from the API server
	Resources []Holding `json:"resources"`         // the largest first
	Live      int64     `json:"liveBytes"`
	// Complete says that no resource that could matter is missing from Live.
	Complete bool `json:"complete,omitempty"`
	// Families divides the first resource, the largest first. It may cover only a part.
	Families []Holding `json:"families,omitempty"`
	// Rewritten holds the objects with the most history. Their Bytes are an upper bound, and Count is their writes.
	Rewritten []Holding `json:"rewritten,omitempty"`
	// Source says where most objects of the first resource come from. It may be nil.
	Source *Source `json:"source,omitempty"`
}

// A Holding is some objects and their size.
type Holding struct {
	Resource string `json:"resource"`
	sample.Origin
	Name      string `json:"name,omitempty"` // of a single object
	Count     int64  `json:"count"`
	Bytes     int64  `json:"bytes,omitempty"` // 0 if unknown
	Estimated bool   `json:"estimated,omitempty"`
}

// The bounds of weighing, which must not hurt a server that is already in trouble.
const (
	scanTimeout  = 5 * time.Second // of each of the two stages
	scanPage     = 128             // keys
	sampleKeys   = 128             // of a resource or family
	sampleBytes  = 2 << 20
	censusBytes  = 1 << 20 // of a page
	censusPage   = 100     // objects
	maxDivided   = 4       // resources
	maxHoldings  = 200
	maxRewritten = 3
	negligible   = 100 // objects of unknown size

	// WeighTimeout bounds Weigh.
	WeighTimeout = 2*scanTimeout + 10*time.Second
)

// uneven lists the resources whose objects differ in size by a factor of 1000, so that their first keys say little.
var uneven = []string{"secrets", "configmaps"}

// EstimateContents returns what the API servers' metrics tell.
func EstimateContents(snap *collectors.Snapshot) Contents {
	by := estimates(snap)
	return summed(by, len(by) > 0)
}

func estimates(snap *collectors.Snapshot) map[string]Holding {
	by := map[string]Holding{}
	add := func(resource string, count, bytes int64) {
		if name := sample.ResourceName(resource, ""); ValidResource(name) {
			by[name] = Holding{Resource: name, Count: max(by[name].Count, count), Bytes: max(by[name].Bytes, bytes), Estimated: true}
		}
	}
	counts, _ := apiserver.ObjectCounts.Answers(snap)
	for _, a := range counts {
		for resource, n := range a.Value.Counts {
			add(resource, n, 0)
		}
	}
	sizes, _ := apiserver.ResourceBytes.Answers(snap)
	for _, a := range sizes {
		for resource, n := range a.Value {
			add(resource, 0, n)
		}
	}
	return by
}

func summed(by map[string]Holding, complete bool) Contents {
	c := Contents{Resources: ranked(slices.Collect(maps.Values(by)))}
	for _, h := range by {
		c.Live += h.Bytes
		complete = complete && (h.Bytes > 0 || h.Count < negligible)
	}
	c.Complete = complete && c.Live > 0
	c.Resources = slices.DeleteFunc(c.Resources, func(h Holding) bool { return h.Count+h.Bytes == 0 })
	return c
}

func ranked(hs []Holding) []Holding {
	slices.SortFunc(hs, func(a, b Holding) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(b.Count, a.Count),
			cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Origin.String(), b.Origin.String()))
	})
	return hs[:min(len(hs), maxHoldings)]
}

// Weigh finds out what fills the database: from the etcd member of scan.Addr if that
// answers, or else from the API server. It does not fail, but may learn nothing.
func Weigh(ctx context.Context, snap *collectors.Snapshot, src collectors.Source, scan keyspace.Options) Contents {
	v := &investigation{Options: Options{Source: src}, Survey: &Survey{}}
	histories, _ := etcd.HistoryMetrics.Answers(snap)
	for _, a := range histories {
		scan.Compacted = max(scan.Compacted, a.Value.Compacted)
	}
	c, ok := v.scan(ctx, estimates(snap), scan)
	if ok {
		v.addManagers(ctx, c)
	} else {
		c = v.weighByAPI(ctx, snap)
	}
	c.Source = v.findSource(ctx, snap, c)
	return c
}

// addManagers completes the largest family and the rewritten objects of a scan.
func (v *investigation) addManagers(ctx context.Context, c Contents) {
	if len(c.Families) > 0 && c.Families[0].Resource != "secrets" && c.Families[0].Resource != "events" {
		// Keys show names only. The API server knows the owner and the field manager.
		f := &c.Families[0]
		for _, x := range v.families(ctx, f.Resource, f.Namespace, "", c.Resources[0]) {
			if strings.HasPrefix(x.Example, f.Prefix) {
				f.Manager, f.OwnerKind, f.Owner = x.Manager, x.OwnerKind, x.Owner
				if int64(x.Count)*2 < min(f.Count, censusPage) { // one owner of many
					f.OwnerKind, f.Owner = "", ""
				}
				break
			}
		}
	}
	for i, h := range c.Rewritten {
		if h.Resource != "secrets" {
			for _, x := range v.families(ctx, h.Resource, h.Namespace, h.Name, Holding{}) {
				c.Rewritten[i].Manager = x.Writer
			}
		}
	}
}

// scan weighs a sample of each resource, and then of each family in the resources that may be the largest.
func (v *investigation) scan(ctx context.Context, by map[string]Holding, o keyspace.Options) (Contents, bool) {
	if o.Addr == "" {
		return Contents{}, false
	}
	o.Depth, o.Sample, o.SampleBytes, o.MaxPage = 1, sampleKeys, sampleBytes, scanPage
	first, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	all, err := keyspace.Scan(first, v.Source, o)
	if err != nil {
		return Contents{}, false
	}
	served := slices.Sorted(maps.Keys(by))
	prefixes, retained := map[string]string{}, all.Retained
	complete := all.Stopped == "" || len(by) > 0
	if all.Stopped == "" { // what etcd lacks is in a separate one
		maps.DeleteFunc(by, func(name string, _ Holding) bool {
			return !slices.ContainsFunc(all.Groups, func(g *keyspace.Counted) bool { return apiName(g.Resource, served) == name })
		})
	}
	for _, g := range all.Groups {
		h := Holding{Resource: apiName(g.Resource, served), Count: g.Keys}
		h.Bytes, h.Estimated = g.Size()
		if h.Estimated = h.Estimated || g.AtLeast; h.Estimated { // the API server has seen every object
			h.Count, h.Bytes = max(h.Count, by[h.Resource].Count), max(h.Bytes, by[h.Resource].Bytes)
		}
		by[h.Resource], prefixes[h.Resource] = h, g.Prefix
	}

	second, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	o.Depth, o.Family = 2, sample.NamePrefix
	families := map[string][]Holding{}
	// Each round takes the largest, or what may turn out to be.
	for len(families) < maxDivided && len(by) > 0 {
		names := slices.DeleteFunc(slices.Clone(uneven), func(name string) bool { return !by[name].Estimated })
		names = slices.DeleteFunc(append([]string{summed(by, false).largest().Resource}, names...), func(name string) bool {
			_, done := families[name]
			return done
		})
		if len(names) == 0 {
			break
		}
		h := by[names[0]]
		families[h.Resource], o.Prefix = nil, cmp.Or(prefixes[h.Resource], "/registry/"+h.Resource+"/")
		u, err := keyspace.Scan(second, v.Source, o)
		if err != nil || len(u.Groups) == 0 {
			complete = complete && err == nil
			continue
		}
		retained = append(retained, u.Retained...)
		var count, bytes int64
		estimated := u.Stopped != ""
		for _, g := range u.Groups {
			f := Holding{Resource: h.Resource, Origin: sample.Origin{Namespace: g.Namespace, Prefix: g.Family}, Count: g.Keys}
			f.Bytes, f.Estimated = g.Size()
			count, bytes, estimated = count+f.Count, bytes+f.Bytes, estimated || f.Estimated
			if g.Prefix != "" {
				families[h.Resource] = append(families[h.Resource], f)
			}
		}
		if u.Stopped != "" {
			complete = complete && !slices.Contains(uneven, h.Resource)
			bytes = max(h.Bytes, int64(float64(bytes)/float64(count)*float64(max(count, h.Count))))
			count = max(count, h.Count)
		}
		by[h.Resource] = Holding{Resource: h.Resource, Count: count, Bytes: bytes, Estimated: estimated}
	}
	c := summed(by, complete)
	c.Scanned, c.Families = true, ranked(families[c.largest().Resource])
	for _, k := range retained {
		resource, namespace, name := etcdkey.ObjectOf(k.Key)
		h := Holding{
			Resource: apiName(resource, served), Origin: sample.Origin{Namespace: namespace}, Name: name, Count: k.Version, Bytes: k.History,
		}
		same := func(x Holding) bool { return x.Resource == h.Resource && x.Origin == h.Origin && x.Name == name }
		if name != "" && !slices.ContainsFunc(c.Rewritten, same) {
			c.Rewritten = append(c.Rewritten, h)
		}
	}
	c.Rewritten = ranked(c.Rewritten)[:min(len(c.Rewritten), maxRewritten)]
	return c, true
}

func (c Contents) largest() Holding {
	if len(c.Resources) == 0 {
		return Holding{}
	}
	return c.Resources[0]
}

// apiName adds the group, which the keys of built-in resources lack.
func apiName(stored string, served []string) string {
	stored = cmp.Or(map[string]string{"ingress": "ingresses", "controllers": "replicationcontrollers"}[stored], stored)
	for _, name := range served {
		group, ok := strings.CutPrefix(name, stored+".")
		if name == stored || ok && (!strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io") && strings.Count(group, ".") <= 3) {
			return name
		}
	}
	for group, resources := range builtInGroups {
		if slices.Contains(resources, stored) {
			return stored + "." + group
		}
	}
	return stored
}

// builtInGroups are for a run without the API server's list of resources, as on a node.
var builtInGroups = map[string][]string{
	"apps":                      {"controllerrevisions", "daemonsets", "deployments", "replicasets", "statefulsets"},
	"autoscaling":               {"horizontalpodautoscalers"},
	"batch":                     {"cronjobs", "jobs"},
	"certificates.k8s.io":       {"certificatesigningrequests"},
	"coordination.k8s.io":       {"leases"},
	"discovery.k8s.io":          {"endpointslices"},
	"networking.k8s.io":         {"ingresses", "networkpolicies"},
	"policy":                    {"poddisruptionbudgets"},
	"rbac.authorization.k8s.io": {"clusterrolebindings", "clusterroles", "rolebindings", "roles"},
	"resource.k8s.io":           {"resourceclaims", "resourceslices"},
	"storage.k8s.io":            {"volumeattachments"},
}

// weighByAPI divides the largest resource by a list of its metadata. If the API server's estimates
// are missing, as before 1.34, or explain little, a few objects of the likely resources are measured.
func (v *investigation) weighByAPI(ctx context.Context, snap *collectors.Snapshot) Contents {
	by, used := estimates(snap), inUse(snap)
	c := summed(by, len(by) > 0)
	hasEstimates := c.Live > 0
	candidates := c.Resources[:min(len(c.Resources), 1)]
	if !hasEstimates || c.Live < used/2 {
		candidates = mayBeLargest(snap, c.Resources, by)
	}
	families := map[string][]Holding{}
	secretsSized := false
	inParallel(candidates, func(h Holding) {
		found, total := v.divide(ctx, h)
		v.mu.Lock()
		defer v.mu.Unlock()
		var count, bytes int64
		for _, f := range found {
			count, bytes = count+f.Count, bytes+f.Bytes
		}
		// An estimate is outdated if many objects have come since.
		sized := h.Bytes > 0 && 2*max(count, total) <= 3*h.Count
		h.Count = max(h.Count, count, total)
		if !sized && count > 0 {
			h.Bytes = max(h.Bytes, int64(float64(bytes)*float64(h.Count)/float64(count)))
		}
		by[h.Resource], families[h.Resource], secretsSized = h, found, secretsSized || sized && h.Resource == "secrets"
	})
	c = summed(by, hasEstimates)
	// Secrets are not measured. Helm's revisions, of up to 1 MiB each, are the suspect if the rest is small.
	revisions, releases := HelmRevisions(families["secrets"])
	if !secretsSized && revisions > 2*releases && c.Live < used/4 && by["secrets"].Count<<20 >= used/2 {
		rest := slices.DeleteFunc(c.Resources, func(h Holding) bool { return h.Resource == "secrets" })
		c.Resources, c.Complete = append([]Holding{{Resource: "secrets", Count: by["secrets"].Count, Estimated: true}}, rest...), false
	}
	c.Families = ranked(families[c.largest().Resource])
	return c
}

// mayBeLargest returns the resources to measure if the API server's estimates explain little. Those are up to a minute
// old, and lack the resources that have no watch cache, such as Events. ranked has the estimates, the largest first.
func mayBeLargest(snap *collectors.Snapshot, ranked []Holding, by map[string]Holding) (candidates []Holding) {
	names := slices.Concat(uneven, []string{"events"})
	for _, h := range ranked[:min(len(ranked), maxDivided)] {
		names = append(names, h.Resource)
	}
	if len(ranked) > 0 {
		mostNumerous := slices.MaxFunc(ranked, func(a, b Holding) int { return cmp.Compare(a.Count, b.Count) })
		names = append(names, mostNumerous.Resource)
	}
	if survey, _ := fromMetrics(snap); len(survey.Resources) > 0 {
		mostWritten := slices.MaxFunc(survey.Resources, func(a, b *Resource) int {
			return cmp.Compare(a.Before.RequestBytes, b.Before.RequestBytes)
		})
		names = append(names, mostWritten.Name)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		candidates = append(candidates, cmp.Or(by[name], Holding{Resource: name, Estimated: true}))
	}
	return candidates
}

// HelmRevisions counts the objects that are revisions of Helm releases, and those releases.
func HelmRevisions(families []Holding) (revisions, releases int64) {
	for _, f := range families {
		if f.HelmRelease() != "" {
			revisions, releases = revisions+f.Count, releases+1
		}
	}
	return revisions, releases
}

func inUse(snap *collectors.Snapshot) int64 {
	var d Database
	d.QuotaAssumed = true
	d.readAPIServers(snap)
	d.readEtcd(snap)
	return int64(d.Size)
}

// divide lists some of a resource's objects, and measures one of each of the most numerous families. It also returns
// the present number of objects, or 0. If the list is cut short, it prefers the namespace that has most of them.
func (v *investigation) divide(ctx context.Context, h Holding) (out []Holding, total int64) {
	r := v.locate(ctx, h.Resource)
	total = v.count(ctx, r, "")
	namespace := ""
	if total > sample.MaxPages*pageSize(h) {
		namespace, _ = v.fullestNamespace(ctx, r, total)
	}
	sizes := map[string]int64{} // of the first measured object, by field manager
	for i, f := range v.list(ctx, r, namespace, "", h) {
		size, isSized := sizes[f.Manager]
		isWorthReading := i < maxMeasured || (!isSized && len(sizes) < 2*maxMeasured)
		if isWorthReading && f.Example != "" && h.Resource != "secrets" {
			_ = v.read(ctx, sample.Size, r.url(f.Namespace)+"/"+url.PathEscape(f.Example), &size) // it may be gone
			sizes[f.Manager] = cmp.Or(sizes[f.Manager], size)
		}
		count := int64(f.Count)
		out = append(out, Holding{Resource: h.Resource, Origin: f.Origin, Count: count, Bytes: size * count, Estimated: true})
	}
	return out, total
}

func (v *investigation) families(ctx context.Context, resource, namespace, name string, of Holding) []sample.Family {
	return v.list(ctx, v.locate(ctx, resource), namespace, name, of)
}

// locate returns a resource with the path of its group's first version, or without one.
func (v *investigation) locate(ctx context.Context, name string) *Resource {
	r := &Resource{Name: name}
	if ValidResource(name) {
		if paths, gap := v.versions(ctx, r); gap == nil {
			r.path = paths[0]
		}
	}
	return r
}

// pageSize returns how many objects one request lists: the fewer, the larger they are.
func pageSize(of Holding) int64 {
	if of.Bytes == 0 {
		return censusPage / 4
	}
	return max(5, min(censusPage, censusBytes*of.Count/of.Bytes))
}

// list reads metadata in small pages.
func (v *investigation) list(ctx context.Context, r *Resource, namespace, name string, of Holding) []sample.Family {
	query := fmt.Sprintf("?limit=%d", pageSize(of))
	if name != "" {
		query += "&fieldSelector=" + url.QueryEscape("metadata.name="+name)
	}
	var stock sample.Stock
	if r.path == "" || v.read(ctx, sample.Census, r.url(namespace)+query, &stock) != nil {
		return nil // the resource is named all the same
	}
	return stock.Families
}
