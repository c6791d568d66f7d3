package logs

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/published"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A subject is a kind of object that messages are about. One that is gone, or has been healthy
// since, ends them. An object that the input does not show ends nothing.
type subject struct {
	entity string           // that names it; empty if over finds it out
	of     []condition.Kind // the conditions whose messages are about such an object
	facts  []collectors.Any
	over   func(p *checks.Pass, name string, r reading) (why string)
}

var subjects = []subject{
	{"member", []condition.Kind{condition.PeerUnreachable, condition.PeerLatencyHigh}, []collectors.Any{etcd.Members}, memberGone},
	{"api", []condition.Kind{condition.APIServiceDown}, []collectors.Any{webhooks.Extensions}, apiServiceGone},
	{"kind", []condition.Kind{condition.ConversionFailing}, []collectors.Any{webhooks.Defined}, definitionGone},
	{
		"webhook", []condition.Kind{condition.WebhookFailing, condition.WebhookSkipped},
		[]collectors.Any{knownWebhooks, webhooks.Configured, apiserver.LoadsManifests}, webhookGone,
	},
	{"node", []condition.Kind{condition.NodeNotRegistered}, []collectors.Any{heartbeats}, nodeRegistered},
	{
		"", []condition.Kind{condition.APIUnreachable, condition.NodeLeaseStale, condition.NodeNotRegistered},
		[]collectors.Any{heartbeats}, kubeletReports,
	},
	{
		"", []condition.Kind{condition.PodsNotStarting, condition.ImageUnavailable, condition.VolumeFailing},
		[]collectors.Any{placedPods, heartbeats}, podRecovered,
	},
	{"", []condition.Kind{condition.WALFsyncSlow, condition.EtcdSlow, condition.APISlow}, []collectors.Any{heartbeats}, stallPassed},
}

// knownWebhooks makes do with one of the two lists, as in a paste of a single configuration.
var knownWebhooks = &collectors.Fact[[]webhooks.Hook]{
	ID: "webhooks.known", Doc: "the admission webhooks of the configurations that could be read", Partial: true,
	Targets: webhooks.Configured.Targets, Ask: webhooks.Configured.Ask, Fold: webhooks.Configured.Fold,
}

func needs(c *interpret.Check) []collectors.Any {
	out := []collectors.Any{logs.Seen}
	if hasPendingRows(c) {
		out = append(out, cordons)
	}
	if readsOperators(c) {
		out = append(out, published.Operators)
	}
	for _, x := range subjects {
		if slices.Contains(x.of, c.Condition) {
			out = append(out, slices.DeleteFunc(slices.Clone(x.facts), func(f collectors.Any) bool { return slices.Contains(out, f) })...)
		}
	}
	return out
}

// Registries returns the IDs of the facts that end messages, which only the cluster can answer.
func Registries() (ids []string) {
	for _, x := range subjects {
		for _, f := range x.facts {
			ids = append(ids, f.Name())
		}
	}
	return ids
}

// checkSubject ends a message whose subject is gone or has recovered.
func (a *assessment) checkSubject(p *checks.Pass, c *interpret.Check) {
	for _, x := range subjects {
		name := a.Entities[x.entity]
		if name == "" && x.entity != "" || a.log.Period || !slices.Contains(x.of, c.Condition) {
			continue
		}
		if why := x.over(p, name, a.reading); why != "" {
			a.history.Repair, a.history.Relapses = why, 0
			a.ended = a.history.Course().Phase == condition.PhaseEnded
			return
		}
	}
}

// precedes reports whether a message had stopped some time before a time that an object records.
// In an unknown zone, its own log must also have gone on without it.
func (r reading) precedes(at time.Time, by time.Duration) bool {
	l, h := r.log, r.hit
	zoned := l.Node != "" || l.Clock == logs.UTC || r.silence() > backoff
	return zoned && !h.Last.IsZero() && !h.Holds && !h.Fatal && !r.steady() && at.Sub(h.Last) > by
}

func nodeRegistered(p *checks.Pass, name string, r reading) string {
	if beats, _ := checks.One(p, heartbeats); r.precedes(beats[name], 0) {
		return "node " + name + " is registered and Ready"
	}
	return ""
}

// kubeletReports ends a kubelet's failures to reach the API server. Where only some requests fail, others
// succeed in between, so the success must follow a gap in the failures, and they must not recur.
func kubeletReports(p *checks.Pass, _ string, r reading) string {
	beats, _ := checks.One(p, heartbeats)
	s := r.last()
	gap := max(shortBackoff, 3*s.Last.Sub(s.First)/time.Duration(max(1, s.Count-1)))
	if interpret.Emitter(r.hit.Emitter) == interpret.Kubelet && len(r.episodes()) < timeline.Recurrent && r.precedes(beats[r.node()], gap) {
		return "the kubelet has since reported its node Ready"
	}
	return ""
}

// clientTimeout is when the first request fails: a leader gives a renewal of its Lease half of the 10 s deadline.
const clientTimeout = 5 * time.Second

// stallPassed ends a delay in a file that was too short to fail a request, once the log has gone on without it and a write
// has succeeded. A live run has measurements instead. It stands if any delay in that log lasts or keeps returning: it may be the cause.
func stallPassed(p *checks.Pass, _ string, r reading) string {
	troubled := func(h logs.Hit) bool {
		if h.Mild() {
			return h.Count >= frequent
		}
		long := func(b logs.Burst) bool { return b.Last.Sub(b.First) >= clientTimeout }
		return h.Worst >= logs.Delay && (len(h.Bursts) >= timeline.Recurrent || slices.ContainsFunc(h.Bursts, long))
	}
	beats, _ := checks.One(p, heartbeats)
	if r.log.Node != "" || r.hit.Worst < logs.Delay || r.silence() <= logs.DelayPause ||
		!r.precedes(beats[r.node()], logs.DelayPause) || slices.ContainsFunc(r.log.Hits, troubled) {
		return ""
	}
	return "the error was brief, and the node has sent a heartbeat since then"
}

// podRecovered ends a kubelet's message about a pod that is gone, or has become Ready since. A pod that was Ready all
// along shows nothing: it survives the loss of its ConfigMap. The same error may be that of the node's other pods too.
func podRecovered(p *checks.Pass, _ string, r reading) string {
	kind, blames := r.Condition()
	named, node := interpret.NamedPod.Find(r.hit.Sample), r.node()
	pods, _ := checks.One(p, placedPods)
	beats, _ := checks.One(p, heartbeats)
	switch {
	case named == nil, !r.precedes(beats[node], 0): // without a heartbeat, the statuses may be stale
		return ""
	case trait.HarmOf(kind) == trait.Nodes, trait.HarmOf(blames) == trait.Nodes, strings.HasSuffix(named["name"], "-"+node):
		return "" // the node's fault outlasts the pod, and a static pod may have no object
	}
	namespace, name := named["namespace"], named["name"]
	family := name[:strings.LastIndexByte(name, '-')+1]
	listed, exists := false, false
	for _, x := range pods {
		if x.node != node {
			continue
		}
		if listed = true; x.static || namespace != "" && x.namespace != namespace {
			continue
		}
		if x.ready.IsZero() || (x.name == name || family != "" && strings.HasPrefix(x.name, family)) && !x.ready.After(r.hit.Last) {
			return ""
		}
		exists = exists || x.name == name
	}
	switch {
	case exists:
		return "pod " + name + " has since become Ready"
	case listed && r.log.Node != "": // files may omit it
		return "pod " + name + " no longer exists"
	}
	return ""
}

func memberGone(p *checks.Pass, name string, _ reading) string {
	id, err := strconv.ParseUint(name, 16, 64)
	list, gap := checks.One(p, etcd.Members)
	if err != nil || gap != nil || !list.Listed || list.Loose ||
		slices.ContainsFunc(list.Members, func(m etcd.Member) bool { return m.ID == id }) {
		return ""
	}
	return "the peer is no longer in the member list"
}

func webhookGone(p *checks.Pass, name string, r reading) string {
	known, _ := checks.One(p, knownWebhooks)
	known = slices.DeleteFunc(slices.Clone(known), func(h webhooks.Hook) bool { return h.Name != name })
	all, gap := checks.One(p, webhooks.Configured)
	servers, _ := checks.All(p, apiserver.LoadsManifests)
	switch {
	case len(known) == 0 && slices.ContainsFunc(servers, func(a collectors.Answer[bool]) bool { return a.Value }):
		return "" // a webhook from a file has no API object
	case len(known) == 0 && gap == nil && (len(all) == 0 || r.log.Node != ""): // a paste of some may omit it
		return "the webhook is no longer configured"
	case len(known) > 0 && r.Entry.Check.Condition == condition.WebhookFailing &&
		!slices.ContainsFunc(known, func(h webhooks.Hook) bool { return h.Closed }):
		return "the webhook's failurePolicy is now Ignore"
	}
	return ""
}

func apiServiceGone(p *checks.Pass, name string, r reading) string {
	all, gap := checks.One(p, webhooks.Extensions)
	named := func(e webhooks.Extension) bool { return e.Name == name || e.GroupVersion() == name }
	if gap != nil || r.log.Node == "" || slices.ContainsFunc(all, named) {
		return ""
	}
	return "the APIService no longer exists"
}

// definitionGone takes a kind as the API server prints it: "example.com/v1, Kind=Widget".
func definitionGone(p *checks.Pass, kind string, r reading) string {
	group, _, qualified := strings.Cut(kind, "/")
	all, gap := checks.One(p, webhooks.Defined)
	if gap != nil || all.Truncated || !qualified || r.log.Node == "" {
		return ""
	}
	for served := range all.Served {
		if _, of, _ := strings.Cut(served, "."); of == group {
			return ""
		}
	}
	return "no CRD of the API group exists any more"
}
