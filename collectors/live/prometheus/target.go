package prometheus

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/internal/scraped"
)

// A role is a component of the control plane, as far as its metrics tell it from
// others.
type role string

const (
	etcd        role = "etcd"
	apiServer   role = "kube-apiserver"
	scheduler   role = "kube-scheduler"
	controllers role = "kube-controller-manager"
)

// signs are metrics that a role serves and no other. Jobs are called as anybody
// likes: "apiserver" by kube-prometheus, "kubernetes-apiservers" by Prometheus' own
// example, "api" by OpenShift. Other API servers than Kubernetes' have most of its
// metrics, but no aggregator and no Services to give addresses to.
var signs = map[role]string{
	etcd:        `etcd_server_has_leader`,
	apiServer:   `aggregator_unavailable_apiservice or kube_apiserver_clusterip_allocator_allocated_ips`,
	scheduler:   `scheduler_pending_pods or leader_election_master_status{name="kube-scheduler"}`,
	controllers: `workqueue_adds_total{name="deployment"} or leader_election_master_status{name="kube-controller-manager"}`,
}

// An endpoint is what a request's URLs tell of whom they lead to.
type endpoint struct {
	role      role
	namespace string
	pod       string
	ports     []string // host:port, as the URLs have them
	hosts     []string // addresses, and the name of the node
	front     bool     // it is the kubeconfig's address
}

// endpointOf reads the URLs by which one thing is asked.
func endpointOf(ways []string) endpoint {
	e := endpoint{role: apiServer}
	add := func(h string) {
		if h != "" && !slices.Contains(e.hosts, h) {
			e.hosts = append(e.hosts, h)
		}
	}
	for _, way := range ways {
		u, err := url.Parse(way)
		if err != nil {
			continue
		}
		switch u.Scheme {
		case "kube":
			e.front = true
			switch {
			case strings.Contains(way, "/ksh/"):
				e.role = scheduler
			case strings.Contains(way, "/kcm/"):
				e.role = controllers
			}
		case scraped.Scheme:
			e.role = roles[collectors.Component(u.Host)]
			e.ports = append(e.ports, strings.TrimSuffix(strings.TrimPrefix(u.Path, "/"), "/metrics"))
		case "apiserver":
			add(u.Hostname())
			e.ports = append(e.ports, u.Host)
		case "etcd":
			e.role = etcd
			add(u.Hostname())
			e.ports = append(e.ports, u.Host)
		case "pod+http", "pod+https":
			pod, _, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), ":")
			e.namespace, e.pod = u.Host, pod
			if u.User != nil {
				add(u.User.Username())
			}
			for _, r := range []role{etcd, apiServer, scheduler, controllers} {
				if strings.Contains(pod, string(r)) {
					e.role = r
				}
			}
		}
	}
	return e
}

// A target is what Prometheus scrapes, by the labels that all of its series have.
type target struct {
	labels  map[string]string
	seen    time.Time // when it was scraped last, before a look
	started float64   // process_start_time_seconds, which identifies the process
}

// String returns the target's job and instance.
func (t *target) String() string {
	return strings.TrimSpace(t.labels["job"] + " " + t.labels["instance"])
}

// matchers select the target's series.
func (t *target) matchers() string {
	var out []string
	for _, l := range sortedKeys(t.labels) {
		out = append(out, fmt.Sprintf("%s=%q", l, t.labels[l]))
	}
	return strings.Join(out, ",")
}

// job returns the labels that the target shares with the others of its job.
func (t *target) job() *target {
	labels := maps.Clone(t.labels)
	for _, own := range []string{"instance", "pod", "node"} {
		delete(labels, own)
	}
	return &target{labels: labels}
}

// exported is what Prometheus puts before a label of a metric that the target has
// too.
const exported = "exported_"

// inside is what a metric's own label is called in Prometheus.
func (t *target) inside(label string) string {
	if _, taken := t.labels[label]; taken {
		return exported + label
	}
	return label
}

// outside undoes inside. It is false for a label that the metric did not have.
func (t *target) outside(label string) (string, bool) {
	if own, ok := strings.CutPrefix(label, exported); ok {
		if _, taken := t.labels[own]; taken {
			return own, true
		}
	}
	_, taken := t.labels[label]
	return label, !taken
}

// A roster is all targets of a role.
type roster struct {
	once    sync.Once
	targets []*target
	down    []*target
	gap     *collectors.Gap
}

// rosterOf returns the targets of a role, which are queried once.
func (s *Source) rosterOf(ctx context.Context, of role) *roster {
	s.mu.Lock()
	r := s.rosters[of]
	if r == nil {
		r = &roster{}
		s.rosters[of] = r
	}
	s.mu.Unlock()
	r.once.Do(func() {
		if r.targets, r.gap = s.roster(ctx, of); r.gap == nil {
			r.down, r.gap = s.down(ctx, controlPlane(r.targets, of))
		}
	})
	return r
}

// targetOf finds the endpoint among what Prometheus scrapes.
func (s *Source) targetOf(ctx context.Context, e endpoint) (*target, *collectors.Gap) {
	r := s.rosterOf(ctx, e.role)
	if r.gap != nil {
		return nil, r.gap
	}
	if t := pick(r.targets, e); t != nil {
		return t, nil
	}
	if t := pick(r.down, e); t != nil {
		return nil, collectors.Gapf(collectors.Absent, "%s cannot scrape %s (up is 0)", s.name, t)
	}
	if e.pod != "" { // a job that lists addresses knows no pods
		if host := s.hostOf(ctx, e); host != "" {
			e.hosts = append(e.hosts, host)
			if t := pick(r.targets, e); t != nil {
				return t, nil
			}
		}
	}
	return nil, collectors.Gapf(collectors.Absent, "none of the %d %s that %s scrapes is this one", len(r.targets), e.role, s.name)
}

// roster asks which targets have the metrics of a role.
func (s *Source) roster(ctx context.Context, r role) ([]*target, *collectors.Gap) {
	var alternatives []string
	for sign := range strings.SplitSeq(signs[r], " or ") {
		name, own, _ := strings.Cut(strings.TrimSuffix(sign, "}"), "{")
		all := strings.Trim(own+","+s.match, ",")
		alternatives = append(alternatives, fmt.Sprintf("group by (job, instance) (%s{%s})", name, all))
	}
	found, gap := s.client.query(ctx, strings.Join(alternatives, " or "), s.now)
	if gap != nil {
		return nil, gap
	}
	if len(found) == 0 {
		return nil, collectors.Gapf(collectors.Absent, "%s scrapes no %s", s.name, r)
	}
	jobs, instances := map[string]bool{}, map[string]bool{}
	for _, x := range found {
		jobs[regexp.QuoteMeta(x.Metric["job"])], instances[regexp.QuoteMeta(x.Metric["instance"])] = true, true
	}
	// Of each process there is one start, with the labels of its target alone.
	query := fmt.Sprintf(`process_start_time_seconds{job=~%q,instance=~%q%s}`, strings.Join(sortedKeys(jobs), "|"), strings.Join(sortedKeys(instances), "|"), prefixed(s.match))
	starts, gap := s.client.query(ctx, query, s.now)
	if gap != nil {
		return nil, gap
	}
	var out []*target
	clusters := map[string]bool{}
	for _, x := range starts {
		pair := func(y sample) bool {
			return y.Metric["job"] == x.Metric["job"] && y.Metric["instance"] == x.Metric["instance"]
		}
		if !slices.ContainsFunc(found, pair) {
			continue
		}
		labels := maps.Clone(x.Metric)
		delete(labels, "__name__")
		clusters[labels["cluster"]] = true
		out = append(out, &target{labels: labels, started: x.number()})
	}
	if len(clusters) > 1 {
		names := sortedKeys(clusters)
		return nil, collectors.Gapf(collectors.NotAsked, "%s has %d clusters, by their label cluster: %s", s.name, len(names), strings.Join(names[:min(len(names), 5)], ", ")).
			With(fmt.Sprintf("select the cluster: --prometheus-match 'cluster=%q'", names[len(names)-1]))
	}
	slices.SortFunc(out, func(a, b *target) int { return strings.Compare(a.matchers(), b.matchers()) })
	return out, nil
}

// pick finds an endpoint by its pod, else by its address, else by its node, if only
// one of its role is there. Of one that several jobs scrape, or several Prometheus,
// the first is as good as the others.
func pick(ts []*target, e endpoint) *target {
	for _, is := range []func(*target) bool{
		func(t *target) bool {
			return e.pod != "" && t.labels["pod"] == e.pod && t.labels["namespace"] == e.namespace
		},
		func(t *target) bool { return slices.Contains(e.ports, t.labels["instance"]) },
		func(t *target) bool {
			host, _, err := net.SplitHostPort(t.labels["instance"])
			if err != nil {
				host = t.labels["instance"]
			}
			return slices.Contains(e.hosts, host) || t.labels["node"] != "" && slices.Contains(e.hosts, t.labels["node"])
		},
	} {
		var found []*target
		instances := map[string]bool{}
		for _, t := range ts {
			if is(t) {
				found = append(found, t)
				instances[t.labels["instance"]] = true
			}
		}
		if len(instances) == 1 {
			return found[0]
		}
	}
	// The kubeconfig's address leads to the only instance, unless it is known to lead to another.
	if own := controlPlane(ts, e.role); e.front && len(e.ports) == 0 && len(own) == 1 {
		return own[0]
	}
	return nil
}

// hostOf asks the cluster for the address of a pod's node.
func (s *Source) hostOf(ctx context.Context, e endpoint) string {
	reply, err := s.behind.Fetch(ctx, collectors.Request{Verb: collectors.Get, URL: "kube:/api/v1/namespaces/" + url.PathEscape(e.namespace) + "/pods/" + url.PathEscape(e.pod)})
	if err != nil {
		return ""
	}
	defer reply.Body.Close()
	var pod struct {
		Status struct {
			HostIP string `json:"hostIP"`
		} `json:"status"`
	}
	if json.NewDecoder(io.LimitReader(reply.Body, 4<<20)).Decode(&pod) != nil {
		return ""
	}
	return pod.Status.HostIP
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func prefixed(match string) string {
	if match == "" {
		return ""
	}
	return "," + match
}
