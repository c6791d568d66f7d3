package routes

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A Proxy is the kube-proxy of one node.
type Proxy struct {
	Pod     string // empty if the node has none
	Running bool
	Waiting string // why its container does not run
	Warning string // the latest warning Event about the pod
}

// maxCallers bounds the nodes that are looked at.
const maxCallers = 5

// ProxyTarget is the kube-proxy of a node.
func ProxyTarget(node string) collectors.Target {
	return collectors.Target{Component: collectors.Topology, Name: "kube-proxy/" + node, Node: node}
}

// FollowUpURL is answered only in the pass that follows up on a failing Service.
const FollowUpURL = "config:/kube-proxy"

// wanted keeps kube-proxy from being read in every run.
var wanted = &collectors.Fact[bool]{
	ID:      "routes.proxies-wanted",
	Doc:     "whether a failing Service calls for a look at kube-proxy",
	Targets: collectors.Single(All),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: FollowUpURL}}
	},
	Partial: true,
	Read:    func(rs []collectors.Answered) (bool, error) { return rs[0].Gap == nil, nil },
}

// ForgetProxies returns the snapshot without the facts of that pass, so that they are requested again.
func ForgetProxies(s *collectors.Snapshot) *collectors.Snapshot {
	return s.Without(wanted.ID, Proxies.ID, ProxyLogs.ID)
}

// Proxies are those on the nodes of the API servers, which call webhooks and aggregated APIs at their cluster IPs.
var Proxies = &collectors.Fact[Proxy]{
	ID:    "routes.proxies",
	Doc:   "the kube-proxy pod on each API server's node, and its warning Events",
	Needs: []collectors.Any{wanted, cluster.Instances},
	Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
		if yes, _ := wanted.One(s); !yes {
			return nil, collectors.Gapf(collectors.OutOfScope, "no connection to a Service is seen to fail")
		}
		all, gap := cluster.Instances.One(s)
		if gap != nil {
			return nil, gap
		}
		for _, i := range all {
			if i.Role == cluster.RoleAPIServer && i.Node != "" && !i.Loose && len(out) < maxCallers {
				out = append(out, ProxyTarget(i.Node))
			}
		}
		return out, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		const base = "kube:/api/v1/namespaces/kube-system/"
		pods := url.Values{"labelSelector": {"k8s-app=kube-proxy"}, "fieldSelector": {"spec.nodeName=" + t.Node}}
		return []collectors.Request{
			{Verb: collectors.List, URL: base + "pods?" + pods.Encode()},
			{Verb: collectors.List, URL: base + "events?fieldSelector=" + url.QueryEscape("type=Warning")},
		}
	},
	Partial: true,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Proxy] {
		var p Proxy
		warnings, latest := map[string]string{}, map[string]time.Time{}
		return collectors.Folder[Proxy]{
			Add: func(_ int, o objects.Object) {
				switch o := o.(type) {
				case *corev1.Event:
					if pod := strings.Clone(o.InvolvedObject.Name); strings.HasPrefix(pod, "kube-proxy-") && !events.Last(o).Before(latest[pod]) {
						warnings[pod], latest[pod] = collectors.Quotation(o.Reason+": "+o.Message), events.Last(o)
					}
				case *corev1.Pod:
					if !p.Running { // a rollout has two for a moment
						p = proxyOf(o)
					}
				}
			},
			Done: func(rs []collectors.Answered) (Proxy, error) {
				if rs[0].Gap != nil {
					return p, rs[0].Gap
				}
				p.Warning = warnings[p.Pod]
				return p, nil
			},
		}
	},
}

func proxyOf(pod *corev1.Pod) Proxy {
	p := Proxy{Pod: strings.Clone(pod.Name), Waiting: strings.Clone(string(pod.Status.Phase))}
	if i := slices.IndexFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == "kube-proxy" }); i >= 0 {
		switch state := pod.Status.ContainerStatuses[i].State; {
		case state.Running != nil:
			p.Running, p.Waiting = true, ""
		case state.Waiting != nil:
			p.Waiting = strings.Clone(cmp.Or(state.Waiting.Reason, "Waiting"))
		case state.Terminated != nil:
			p.Waiting = strings.Clone(cmp.Or(state.Terminated.Reason, "Terminated"))
		}
	}
	return p
}

// ProxyLogs are the ends of their logs.
var ProxyLogs = &collectors.Fact[lastwords.Tail]{
	ID:    "routes.proxy-logs",
	Doc:   "the last log lines of those kube-proxy pods",
	Needs: []collectors.Any{Proxies},
	Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
		as, gap := Proxies.Answers(s)
		if gap != nil {
			return nil, gap
		}
		for _, a := range as {
			if t := a.Target; a.Gap == nil && a.Value.Pod != "" {
				t.Addr = "kube:/api/v1/namespaces/kube-system/pods/" + url.PathEscape(a.Value.Pod) +
					"/log?container=kube-proxy&limitBytes=262144&tailLines=60&timestamps=true"
				out = append(out, t)
			}
		}
		return out, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: t.Addr}}
	},
	Read: func(rs []collectors.Answered) (lastwords.Tail, error) {
		if err := logs.NotServed(rs[0]); err != nil {
			return lastwords.Tail{}, err
		}
		return lastwords.Read("", rs[0].Body), nil
	},
}

// syncErrors mark the lines after which kube-proxy's rules are out of date. Source: client-go's tools/cache/reflector.go, and
// Kubernetes's pkg/proxy/{iptables,nftables}/proxier.go and node.go.
var syncErrors = []string{
	"Failed to watch", "failed to list", "Failed to retrieve node info", "Failed to execute iptables-restore", "nftables sync failed", "Sync failed",
}

// IsSyncError reports whether a log line says that its writer cannot follow the Services.
func IsSyncError(line string) bool {
	return slices.ContainsFunc(syncErrors, func(e string) bool { return strings.Contains(line, e) })
}
