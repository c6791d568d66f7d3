package pods

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/autoscaler"
	"github.com/ktriage/ktriage/checks/internal/provisioner"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed unschedulable.md
var unschedulableDoc string

// Unschedulable checks that no pod is unschedulable.
var Unschedulable = &checks.Check{
	ID:        "scheduler-unschedulable-pods",
	Component: collectors.Pods,
	Title:     "no pod is unschedulable",
	Doc:       unschedulableDoc,
	Observes:  condition.PodsUnschedulable,
	Needs: []collectors.Any{
		pods.Pending, pods.Waiting, placement.Seen, cluster.Instances, scheduler.Pending, scheduler.Elected.Leads,
		leases.Leases, nodes.Taints, cluster.WhatKind, nodes.Conditions, controllers.ComparedClaims, controllers.QuotaNumbers, controllers.TerminatingOn,
		controllers.Preemptors, pods.ScaleUps, pods.LateTrails, pods.Volumes, addon.Deployments, controllers.UnboundClaims, namespaces.PodSecurity,
	},
	Remedies: []checks.Remedy{
		{
			Title:   "show what blocks each node and the smallest change that helps",
			Command: `ktriage pending`,
			Risk:    checks.ReadOnly,
		},
	},
	Run: unschedulable,
}

const (
	// firm is after how long nothing can be expected of a node autoscaler any
	// more; it is also how often the scheduler tries every pod again, whatever
	// happened. Source: k8s.io/kubernetes, pkg/scheduler/backend/queue,
	// DefaultPodMaxInUnschedulablePodsDuration.
	firm = 5 * time.Minute
	// autoscalerReacts is how long an autoscaler may take to announce a node. cluster-autoscaler looks every 10 s (--scan-interval),
	// and Karpenter collects pods for up to 10 s (BATCH_MAX_DURATION).
	autoscalerReacts = time.Minute
	// brief is for how long pods of a rolling update may wait for those that
	// they replace, whose grace period is 30 s by default.
	brief      = 30 * time.Second
	firmSource = "kube-scheduler flushes unschedulable pods every 5 min"
)

func unschedulable(p *checks.Pass) {
	c, gap := checks.One(p, pods.Pending)
	if gap != nil {
		unlisted(p, gap)
		return
	}
	failing(p, c, unprovisioned(p))
	groups, displaced := preempted(p, c.By(pods.Unschedulable))
	if waiting, held, _ := unclaimed(p, c); held {
		groups = append(groups, waiting...)
	}
	n := podsIn(groups)
	if n == 0 && displaced {
		return
	}
	if n == 0 {
		p.OK(pods.All, "%s, none unschedulable", checks.Count(c.Total, "pending pod")).
			SawAmount(pods.Pending, "unschedulable", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	sortByImpact(p, groups)
	causes := byCause(p, groups)
	for i, cause := range causes {
		target := pods.All
		if i > 0 {
			target = collectors.Target{Component: collectors.Pods, Name: "unschedulable-" + cause.name}
		}
		v := reportUnschedulable(p, target, cause.groups)
		if i > 0 {
			v.Formerly = []collectors.Target{pods.All}
		}
		if len(causes) > 1 {
			v.With(identity.Constraint, string(cause.kind)+" "+digest(cause.cohort))
			for _, g := range cause.groups {
				v.With(pending.SchedulerReason, g.Key)
			}
		}
	}
}

func podsIn(groups []pods.Group) (n int) {
	for _, g := range groups {
		n += g.Count
	}
	return n
}

// reportUnschedulable makes the finding of some groups. The first of them heads it.
func reportUnschedulable(p *checks.Pass, target collectors.Target, groups []pods.Group) *checks.Verdict {
	n := podsIn(groups)
	groups[0] = withPlainestExample(p, groups[0])
	head := groups[0]
	waits := autoscaler.For(p, head.Example)
	grace := placementGrace(p, head)
	explain(p, groups)
	reserved := pending.NodesIn(exampleOf(p, head).Said.Reasons) - pending.NodesIn(groups[0].Reasons)
	behind := blockerOf(p, groups[0])
	blocked := obstaclesOf(p, groups[0], behind)
	v := blocked.annotate(p.Warn(target, "%s: %s", been(head, "unschedulable"), blocked.cause).About(severalPods))
	message := reason.Verbatim(exampleOf(p, head).Raw)
	v.Quote(checks.Quote{Text: withoutPluginStatus(message.Text), Writer: string(condition.Scheduler), Paraphrased: true})
	if reserved > 0 {
		v.Note(checks.NoteReason, "the scheduler's message also counts %s, which the control-plane taint rules out", checks.Count(reserved, "control-plane node"))
	}
	if slices.ContainsFunc(groups, func(g pods.Group) bool { return g.Key != head.Key }) {
		v.Note(checks.NoteDetail, "other pods are unschedulable too: %s", describe(p, groups[1:]))
	} else if len(groups) == 2 && groups[1].Earlier {
		v.Note(checks.NoteDetail, "%s been unschedulable since before that", have(groups[1].Count, groups[1].Example))
	} else if len(groups) > 1 {
		v.Note(checks.NoteDetail, "the scheduler reports the same for %s", named(n-head.Count, groups[1].Example, ""))
	}
	grace.Apply(v).
		SawAmount(pods.Pending, "unschedulable", checks.CountOf(n), checks.CountOf(0), "").
		SawAmount(pods.Pending, "oldest", checks.SpanOf(head.Oldest), checks.SpanOf(grace.Wait), firmSource).
		Number("pods", float64(n)).Number("oldest", head.Oldest.Seconds())
	waitersOf(head).Cover(v)
	if world, _ := checks.One(p, placement.Seen); waitersOf(head).EveryNodeClosed && waits == "" && pending.IsClosedToAll(world) {
		v.Flag(condition.ClusterWide).Flag(function.Schedule.Stopped())
	}
	markCause(p, v, groups)
	if head.Undated > 0 && grace.Waiting() {
		v.Flag(condition.TooYoung).Note(checks.NoteCaveat, "a node autoscaler is at work and may add a node; the input does not show how long the pod has waited")
	}
	if waits != "" {
		v.Saw(leases.Leases, "nodes may be added by", waits, "", "")
	}
	if behind.claim != "" {
		provisioner.Follow(p, v, behind.claim, "")
	}
	behind.annotate(v, !slices.ContainsFunc(groups[1:], func(g pods.Group) bool { return !waitersOf(g).Chronic() }))
	if exampleOf(p, groups[0]).Said.LacksClaim() {
		v.With(condition.Resource, "persistentvolumeclaims")
	}
	v.With(pending.ExamplePod, head.Example).With(healthy.Affected, unschedulableWorkloads(p, groups)...)
	if device := missingDevice(p, head); device != "" {
		v.With(addon.Device, device)
	}
	if waitsForPodLimit(head) {
		v.With(setup.Reached, string(setup.PodsPerNode))
	}
	for _, held := range bySchedulers(p) {
		v.SawAmount(scheduler.Pending, "unschedulable, by "+held.name, checks.CountOf(held.n), checks.NoLimit, "")
	}
	for _, g := range groups {
		for _, d := range g.Deployments {
			v.Mark("deployment="+d).With(condition.Owner, "Deployment "+d)
		}
	}
	for _, g := range groups[:min(len(groups), 5)] {
		v.Mark("reason="+string(g.Reasons[0].Kind)).With(condition.Taint, untoleratedTaints(p, g)...)
		v.SawAmount(pods.Pending, g.Key, checks.CountOf(g.Count).As("%s", checks.Count(g.Count, "pod")), checks.NoLimit, "")
	}
	return v
}

// missingDevice returns the extended resource that the scheduler finds too little of, if no node has any. Otherwise it returns "".
func missingDevice(p *checks.Pass, g pods.Group) string {
	world, gap := checks.One(p, placement.Seen)
	for _, names := range interpret.InsufficientResource.FindAll(exampleOf(p, g).Raw) {
		name := corev1.ResourceName(names["resource"])
		hasSome := func(n *corev1.Node) bool { return !n.Status.Allocatable.Name(name, resource.DecimalSI).IsZero() }
		if gap == nil && strings.Contains(string(name), "/") && !slices.ContainsFunc(world.Nodes, hasSome) {
			return string(name)
		}
	}
	return ""
}

// withoutPluginStatus drops the bare "not found" that a PostFilter plugin appends to the scheduler's message when it has
// no state for the pod. It is not about any object.
func withoutPluginStatus(message string) string {
	return strings.TrimSuffix(message, interpret.MissingPluginState.Find(message)["suffix"])
}

// sortByImpact puts first the group that should head the finding. Those inside their grace period come last.
func sortByImpact(p *checks.Pass, groups []pods.Group) {
	var due, waiting []pods.Group
	for _, g := range groups {
		if placementGrace(p, g).Waiting() {
			waiting = append(waiting, g)
		} else {
			due = append(due, g)
		}
	}
	impact.Sort(due, func(g pods.Group) impact.Impact { return waitersOf(g).Impact() }, nil)
	var own, earlier []pods.Group
	for _, g := range due {
		// Such pods have another obstacle too, so they must not stand for the new one.
		if g.Earlier && slices.ContainsFunc(due, func(o pods.Group) bool { return o.Key == g.Key && !o.Earlier }) {
			earlier = append(earlier, g)
		} else {
			own = append(own, g)
		}
	}
	copy(groups, slices.Concat(own, earlier, waiting))
}

func waitersOf(g pods.Group) impact.Waiters {
	open := func(r pods.Reason) bool { return !r.Kind.ClosesNode() }
	return impact.Waiters{
		Pods: g.Count, Namespaces: g.Namespaces, Lasted: g.Newest,
		EveryNodeClosed: len(g.Reasons) > 0 && !slices.ContainsFunc(g.Reasons, open),
	}
}

// failing tells of pods at which the scheduler itself met an error: whether they
// fit on a node nobody knows.
func failing(p *checks.Pass, c pods.Census, failedProvisioners []string) {
	groups := slices.DeleteFunc(c.By(pods.Failing), func(g pods.Group) bool { return onlyAwaitsVolume(p, g, failedProvisioners) })
	if len(groups) == 0 {
		return
	}
	all := pods.Census{Groups: groups}.Sum(pods.Failing)
	extender, diagnosis := interpret.ExtenderCall.In(exampleOf(p, groups[0]).Raw), ""
	if extender {
		diagnosis = "a scheduler extender fails: "
	}
	v := p.Warn(collectors.Target{Component: collectors.Pods, Name: "scheduler-error"},
		"%s%s had a SchedulerError%s", diagnosis, have(all.Count, groups[0].Example), upTo(all)).
		About(severalPods).Quote(reason.Verbatim(cmp.Or(exampleOf(p, groups[0]).Raw, because(p, groups[0])))).
		SawAmount(pods.Pending, "not placed for an error", checks.CountOf(all.Count), checks.CountOf(0), "").
		SawAmount(pods.Pending, "oldest", checks.SpanOf(all.Oldest), checks.SpanOf(brief), firmSource).
		Number("pods", float64(all.Count)).Number("oldest", all.Oldest.Seconds()).Mark("scheduler-error").
		With(identity.Reason, "scheduler-error").With(identity.Workload, workloadsIn(p, groups[0])...)
	for _, g := range groups[1:min(len(groups), 3)] {
		v.Quote(checks.Quote{Text: because(p, g), Writer: "pod " + g.Example, Count: g.Count})
	}
	graceOf(all, brief).Apply(v)
	if extender {
		v.Observes(condition.ExtenderFailing).On(condition.Scheduler, "").OnlyRemedy(checks.Remedy{
			Title: "restore the extender, or set ignorable: true for it in the KubeSchedulerConfiguration",
			Risk:  checks.Disruptive,
		})
	} else {
		v.Blames(condition.SchedulerErrors)
	}
	for _, g := range groups {
		for _, d := range g.Deployments {
			v.Mark("deployment="+d).With(condition.Owner, "Deployment "+d)
		}
	}
	for _, g := range groups[:min(len(groups), 5)] {
		v.Mark("reason="+string(g.Reasons[0].Kind)).
			SawAmount(pods.Pending, g.Key, checks.CountOf(g.Count).As("%s", checks.Count(g.Count, "pod")), checks.NoLimit, "")
	}
}

type holds struct {
	name string
	n    float64
}

// bySchedulers is how many pods each leading scheduler holds as unschedulable.
func bySchedulers(p *checks.Pass) []holds {
	var out []holds
	qs, _ := checks.All(p, scheduler.Pending)
	for _, q := range qs {
		if l, gap := checks.Of(p, scheduler.Elected.Leads, q.Target); q.Gap == nil && gap == nil && l.Leads {
			out = append(out, holds{q.Target.Name, q.Value.Now.Unschedulable})
		}
	}
	return out
}

// unlisted judges by the scheduler's own count, which does not tell for how
// long a pod has waited.
func unlisted(p *checks.Pass, gap *collectors.Gap) {
	holds := bySchedulers(p)
	if len(holds) == 0 {
		p.Unknown(pods.All, gap)
		return
	}
	h := holds[0]
	if h.n == 0 {
		p.OK(pods.All, "the scheduler on %s reports no unschedulable pods (listing pods: %s)", h.name, gap.Reason).
			SawAmount(scheduler.Pending, "unschedulable", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	p.Unknown(pods.All, gap.Prefix(fmt.Sprintf("the scheduler on %s reports %s unschedulable for an unknown time: ",
		h.name, checks.Count(h.n, "pod"))))
}
