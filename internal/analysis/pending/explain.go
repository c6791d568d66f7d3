package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

const (
	// tried is how often the scheduler tries every pod again whatever happened.
	// Source: k8s.io/kubernetes, pkg/scheduler/backend/queue,
	// DefaultPodMaxInUnschedulablePodsDuration.
	tried = 5 * time.Minute
	// overdue is by how much a pod may outlast its grace period: its kubelet ends
	// it at the end of that, and then takes down its volumes and its network (heuristic).
	overdue = 2 * time.Minute
	// atOnce is how long a new pod may wait for the scheduler's first look
	// without that being worth a word.
	atOnce = 5 * time.Second
)

// explain says whose turn it is with a pod, and why. Pods that get the same key
// are one group.
func (g *grouper) explain(w pods.Waiter) Group {
	x := Group{From: Status}
	if w.Raw != "" {
		x.Said = w.Raw
		if !w.SaidAt.IsZero() {
			x.SaidAgo = spanOf(g.in.Waiters.At.Sub(w.SaidAt))
		}
	}
	switch {
	case w.Deleting:
		x.Turn, x.Cause = Deletion, "the pod is waiting for its finalizers or its node, and will not start"
	case w.Cause == pods.Unexplained:
		x.Turn, x.Cause = Unknown, "the output of kubectl get does not show the cause, but kubectl describe pod does"
	case w.Cause == pods.NotStarted:
		g.notStarted(&x, w)
	case w.Cause == pods.Starting:
		g.starting(&x, w)
	case g.making(&x, w):
	case w.Cause == pods.Preparing:
		x.Turn, x.key = Scheduler, "chosen"
		x.Cause = "the pod fits on " + w.Nominated + ", but " + beforeBinding(w)
	case w.Cause == pods.Gated:
		x.Turn, x.key = Gate, w.Key
		x.Cause = "scheduling does not begin until a controller removes the " + plural(len(w.Gates), "gate") + " " + w.Key
	case w.Cause == pods.Failing:
		g.failing(&x, w)
	case w.Cause == pods.Ignored:
		g.ignored(&x, w)
	case w.Nominated != "" && g.preempting(&x, w):
	case w.Cause == pods.Preempting:
		x.Turn, x.key = Preemption, ""
		x.Cause = "lower-priority pods are being preempted on " + w.Nominated
	case w.Cause == pods.Unclaimed:
		if !g.judge(&x, w) {
			x.Turn, x.key = Unschedulable, w.Key
			x.Cause = "the pod cannot be scheduled until " + w.Key + " exists"
			x.Reasons, x.said = []pods.Kind{pods.Claim}, []pods.Reason{{Text: w.Key, Kind: pods.Claim}}
		}
	default:
		if !g.judge(&x, w) {
			g.byMessage(&x, w)
		}
	}
	return x
}

func plural(n int, noun string) string {
	if n > 1 {
		return noun + "s"
	}
	return noun
}

// making explains a pod whose volume is being made, and reports whether one is.
func (g *grouper) making(x *Group, w pods.Waiter) bool {
	claim, m, ok := pods.Makes(g.in.Volumes, w)
	if !ok {
		return false
	}
	x.Turn, x.key = Volume, m.By+"\x00"+m.Told.Reason
	x.claim = claim
	x.Cause = fmt.Sprintf("the pod fits on %s, but the volume of its claim %s ", m.Node, claim)
	if m.By == "" {
		x.Cause += "is not bound yet"
	} else {
		x.Cause += "has not been provisioned by " + m.By
	}
	if m.Told.Reason != "" {
		x.Evidence = append(x.Evidence, told(m.Told, g.in.Waiters.At))
	}
	return true
}

// beforeBinding is what a scheduler may be at between the choice of a node and
// writing it into the pod.
func beforeBinding(w pods.Waiter) string {
	switch {
	case len(w.Mounts) > 0 && w.Claims:
		return "the scheduler waits for its volumes or its devices to be ready there"
	case len(w.Mounts) > 0:
		return "the scheduler waits for its volumes to be ready there"
	case w.Claims:
		return "the scheduler waits for its devices to be ready there"
	}
	return "the scheduler has not bound it yet, as when it waits for other pods of a group"
}

func (g *grouper) notStarted(x *Group, w pods.Waiter) {
	x.Turn, x.key = NotStarted, w.Node
	x.Cause = fmt.Sprintf("the pod is bound to %s, whose kubelet has not started it", w.Node)
	if t, ok := g.in.Starts[w.ID()]; ok {
		x.Evidence = append(x.Evidence, told(t, g.in.Waiters.At))
	}
	for _, n := range g.in.NotReady {
		if n.Name != w.Node {
			continue
		}
		x.Cause = fmt.Sprintf("the pod is bound to %s, which is not ready", w.Node)
		what := "its kubelet reports NotReady"
		if n.Silent {
			what = "its kubelet sends no heartbeat"
		}
		x.Evidence = append(x.Evidence, fmt.Sprintf("%s, for %s: %s", what, checks.Span(g.in.Waiters.At.Sub(n.Since)), n.Message))
	}
}

func told(t pods.Told, now time.Time) string {
	s := t.Reason
	if t.Count > 1 {
		s += fmt.Sprintf(" ×%d", t.Count)
	}
	if !t.Last.IsZero() {
		s += ", " + checks.Span(now.Sub(t.Last)) + " ago"
	}
	return s + ": " + t.Message
}

// failing is a pod with which the scheduler meets an error.
func (g *grouper) failing(x *Group, w pods.Waiter) {
	x.From = Message
	if r := w.Said.Reasons; len(r) > 0 && r[0].Kind == pods.Binding {
		x.Turn, x.Reasons = Binding, []pods.Kind{pods.Binding}
		by, name := controllers.Classify(w.Raw)
		x.key = string(by) + " " + name
		x.Cause = "the scheduler chose a node, but the binding is refused"
		if by != controllers.ByOther {
			x.Cause += ": " + cmp.Or(by.Refusal(name), "refused")
		}
		return
	}
	x.Turn, x.Reasons = Error, []pods.Kind{pods.Failed}
	x.key = alike(w.Key)
	x.Cause = "the scheduler reports an error: " + w.Key
}

// quoted is what differs between pods that wait for the same.
var quoted = lazyregexp.New(`"[^"]*"`)

func alike(s string) string { return quoted().ReplaceAllString(s, `""`) }

// preempting explains a pod for which others are on their way out, and reports
// whether they are.
func (g *grouper) preempting(x *Group, w pods.Waiter) bool {
	if g.in.World == nil {
		return false
	}
	var victims []*corev1.Pod
	for _, p := range g.in.World.Pods {
		if p.Spec.NodeName == w.Nominated && p.DeletionTimestamp != nil && corev1helpers.PodPriority(p) < w.Priority {
			victims = append(victims, p)
		}
	}
	if len(victims) == 0 {
		return false
	}
	x.Turn, x.key = Preemption, ""
	x.Cause = fmt.Sprintf("the pod waits for %s on %s to terminate after preemption", checks.Count(len(victims), "pod"), w.Nominated)
	now := g.in.Waiters.At
	for _, p := range victims[:min(len(victims), 3)] {
		grace := time.Duration(0)
		if s := p.DeletionGracePeriodSeconds; s != nil {
			grace = time.Duration(*s) * time.Second
		}
		e := fmt.Sprintf("pod %s/%s of priority %d has been terminating for %s", p.Namespace, p.Name, corev1helpers.PodPriority(p), checks.Span(now.Sub(p.DeletionTimestamp.Add(-grace))))
		if late := now.Sub(p.DeletionTimestamp.Time); late > 0 {
			e += fmt.Sprintf(", %s past its grace period", checks.Span(late))
			if late > overdue {
				x.key = "late"
			}
		} else {
			e += fmt.Sprintf(", with %s left of its grace period", checks.Span(-late))
		}
		if len(p.Finalizers) > 0 {
			e += ", held by finalizer " + checks.List(p.Finalizers, 2)
		}
		x.Evidence = append(x.Evidence, e)
	}
	if x.key == "late" {
		x.victims = victims
		x.Turn = Unschedulable // nobody will do it by itself any more
		x.Cause += ", and they are stuck"
		if len(victims) == 1 {
			x.Cause = fmt.Sprintf("the pod waits for the preempted pod %s/%s on %s, which is stuck Terminating", victims[0].Namespace, victims[0].Name, w.Nominated)
		}
	}
	return true
}

// judge explains a pod by the model, and reports whether that could.
func (g *grouper) judge(x *Group, w pods.Waiter) bool {
	if g.model == nil {
		return false
	}
	p := g.pods[w.ID()]
	if p == nil {
		return false // it came after the list, or that could not be read
	}
	v := g.model.Judge(p)
	x.From, x.Verdict = Model, &Verdict{Verdict: v}
	switch v.State {
	case fit.Fits:
		x.Turn = Scheduler
		x.key, x.fitsNow = "fits", len(v.NotModelled) == 0
		x.Cause = fmt.Sprintf("fits on %s now, such as %s: the scheduler retries within %s", checks.Count(len(v.Fits), "node"), v.Fits[0], checks.Span(tried))
		if len(v.NotModelled) > 0 {
			x.Cause = fmt.Sprintf("seems to fit on %s, such as %s, but the simulation does not model %s", checks.Count(len(v.Fits), "node"), v.Fits[0], phrase.Or(v.NotModelled))
			x.key = "fits?"
		}
	case fit.Unschedulable, fit.Failing:
		x.Turn = Unschedulable
		x.near = g.candidates(v, p)
		x.Cause, x.key = because(v, x.near)
		x.Obstacles = x.Cause
		x.Reasons = kinds(v)
	default:
		x.Verdict = nil
		if v.GaveUp != "" {
			x.Evidence = append(x.Evidence, "the simulation of the scheduler gave up: "+v.GaveUp)
		}
		if len(v.Unread) > 0 {
			var kinds []string
			for _, u := range v.Unread {
				if k := string(u.Kind); !slices.Contains(kinds, k) {
					kinds = append(kinds, k)
				}
			}
			x.Evidence = append(x.Evidence, "whether the pod fits now is not known: it depends on "+phrase.And(kinds)+", which could not be read")
		}
		return false
	}
	return true
}

// because writes what keeps a pod from the nodes that are candidates, as they fall into groups:
// "5 of 8 nodes: insufficient cpu; 3: untolerated taint {a: b}, insufficient cpu".
func because(v fit.Verdict, near []fit.Group) (cause, key string) {
	if v.NumNodes == 0 && len(v.Blocked) == 0 {
		return "there are no nodes", "no nodes"
	}
	if len(v.Blocked) > 0 {
		var said, keys []string
		for _, f := range v.Blocked {
			said = append(said, cmp.Or(f.Detail, f.Reason))
			keys = append(keys, f.Plugin+alike(f.Reason))
		}
		slices.Sort(keys)
		return strings.Join(slices.Compact(said), "; "), strings.Join(slices.Compact(keys), "\x00")
	}
	var rejections []rejection
	var keys []string
	excluded, reserved := v.NumNodes, 0
	for _, n := range near {
		var rs []string
		for _, f := range n.Failures {
			if s := brief(f); !slices.Contains(rs, s) && !mirrorsCordon(f, n) {
				rs = append(rs, s)
			}
		}
		keys = append(keys, strings.Join(rs, "\x01"))
		rejections = append(rejections, rejection{len(n.Nodes), rs})
		excluded -= len(n.Nodes)
	}
	if !slices.ContainsFunc(near, func(n fit.Group) bool { return standingOf(n) == controlPlane }) {
		for _, n := range v.Groups {
			if standingOf(n) == controlPlane {
				reserved += len(n.Nodes)
			}
		}
	}
	slices.Sort(keys)
	return poolOf(v.NumNodes, reserved, excluded-reserved).describe(rejections), strings.Join(slices.Compact(keys), "\x00")
}

// brief is a failure in few words.
func brief(f fit.Failure) string {
	if f.Taint != nil {
		t := f.Taint.Key
		if f.Taint.Value != "" {
			t += ": " + f.Taint.Value
		}
		return "untolerated taint {" + t + "}"
	}
	if t := f.Term; t != nil && t.Expression != "" && (t.Of == "nodeSelector" || t.Of == "nodeAffinity") && !strings.Contains(t.Expression, "metadata.name") {
		return pods.Mismatch(*t) // but not for a DaemonSet's pods, each of which names its node
	}
	return pods.Shorten(f.Reason).Text
}

func kinds(v fit.Verdict) []pods.Kind {
	var out []pods.Kind
	add := func(f fit.Failure) {
		k := pods.Shorten(brief(f)).Kind
		switch {
		case f.Plugin == fit.NodeAffinity:
			k = pods.Placement
		case f.Claim != nil:
			k = pods.Claim
		case f.Volume != nil:
			k = pods.Volume
		}
		if !slices.Contains(out, k) {
			out = append(out, k)
		}
	}
	for _, f := range v.Blocked {
		add(f)
	}
	if len(out) > 0 {
		return out // what is behind that does not matter yet
	}
	for _, g := range v.Groups {
		for _, f := range g.Failures {
			add(f)
		}
	}
	if len(out) == 0 {
		out = append(out, pods.NoNodes)
	}
	return out
}

// byMessage explains a pod by what the scheduler last wrote of it, which need not
// be so any more.
func (g *grouper) byMessage(x *Group, w pods.Waiter) {
	x.Turn, x.From = Unschedulable, Message
	m := w.Said
	if len(m.Reasons) == 0 {
		x.key, x.Cause = "?", "the scheduler found no node and gave no reason"
		return
	}
	var keys []string
	var seen []*corev1.Node
	if g.in.World != nil {
		seen = g.in.World.SeenNodes
	}
	x.said = w.Explain(seen, g.in.Taints)
	for _, r := range x.said {
		x.Reasons = append(x.Reasons, r.Kind)
	}
	for _, r := range pods.Relevant(x.said) {
		keys = append(keys, alike(r.Text))
	}
	slices.Sort(keys)
	x.key, x.Cause = strings.Join(keys, "\x00"), Rejections(w, x.said, seen)
}
