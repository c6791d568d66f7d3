package pods

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed creating_stuck.md
var creatingStuckDoc string

// CreatingStuck checks that scheduled pods start.
var CreatingStuck = &checks.Check{
	ID:        "pod-creating-stuck",
	Component: collectors.Pods,
	Title:     "scheduled pods start without errors, and within an hour",
	Doc:       creatingStuckDoc,
	Observes:  condition.PodsNotStarting,
	Needs:     []collectors.Any{pods.Pending, pods.Waiting, pods.LateStarts, pods.LateTrails},
	Remedies: []checks.Remedy{
		{Title: "group the pods by cause", Command: `ktriage pending`, Risk: checks.ReadOnly},
		{
			Title:   "list warning events",
			Command: `kubectl get events -A --field-selector type=Warning --sort-by=.lastTimestamp | tail -n 50`,
			Risk:    checks.ReadOnly,
		},
	},
	Run: creatingStuck,
}

// startsFor is how long a pod may take. Source: kubernetes-mixin,
// KubeContainerWaiting.
const startsFor = time.Hour

func creatingStuck(p *checks.Pass) {
	c, gap := checks.One(p, pods.Pending)
	if gap != nil {
		p.Unknown(pods.All, gap)
		return
	}
	all := c.Sum(pods.Starting)
	if all.Count > 0 && failingToStart(p) {
		return
	}
	if all.Past1h == 0 {
		p.OK(pods.All, "%s, none starting for more than an hour", checks.Count(c.Total, "pending pod")).
			SawAmount(pods.Pending, "starting", checks.CountOf(all.Count), checks.NoLimit, "")
		return
	}
	groups := c.By(pods.Starting)
	slices.SortStableFunc(groups, func(a, b pods.Group) int { return -cmp.Compare(a.Past1h, b.Past1h) })
	var why []string
	for _, g := range groups {
		if g.Past1h > 0 {
			why = append(why, fmt.Sprintf("%d with %s (such as %s)", g.Past1h, cmp.Or(g.Key, "no reason given"), g.Example))
		}
	}
	p.Info(pods.All, "%s still starting, the oldest after %s: %s",
		phrase.Counted(all.Past1h, "pod is", "pods are"), checks.Span(all.Oldest), checks.List(why, 3)).
		Saw(pods.Pending, "starting for an hour", fmt.Sprint(all.Past1h), checks.Span(startsFor),
			"kubernetes-mixin KubeContainerWaiting").
		Number("pods", float64(all.Past1h))
}

// failingToStart reports the pods whose kubelet meets an error, headed by the group with the worst impact.
func failingToStart(p *checks.Pass) bool {
	in := pending.Input{Most: -1}
	in.Waiters, _ = checks.One(p, pods.Waiting) // it shares its request with pods.Pending
	in.Waiters.Pods = slices.DeleteFunc(slices.Clone(in.Waiters.Pods), func(w pods.Waiter) bool {
		return w.Cause != pods.Starting || w.Owner.Kind == "Node" // static pods have checks of their own
	})
	in.Starts, _ = checks.One(p, pods.LateStarts) // without events, the containers' statuses tell most
	in.Trail, _ = checks.One(p, pods.LateTrails)
	groups := slices.DeleteFunc(pending.Groups(in), func(g pending.Group) bool { return !g.Failing() })
	if len(groups) == 0 {
		return false
	}
	head, n := groups[0], 0
	for _, g := range groups {
		if !g.Grace().Waiting() {
			n += g.Pods
		}
	}
	cause, message := head.Stall()
	who, age := checks.Count(head.Pods, "pod"), ""
	if head.Node() != "" && head.Node() != condition.UnnamedNode {
		who += " on " + head.Node()
	}
	switch name := podName(head.Example); {
	case head.Pods == 1 && isUnnamed(head.Example):
		who = name + " has"
	case head.Pods == 1:
		who += ", " + name + ", has"
	default:
		who += ", such as " + name + ", have"
	}
	if !head.Pod().Undated {
		age = upTo(pods.Group{Count: head.Pods, Oldest: head.Oldest.Duration()})
	}
	v := p.Warn(pods.All, "%s been unable to start%s: %s", who, age, cause).
		Number("pods", float64(max(n, head.Pods))).On(condition.Workload, head.Node()).Blames(head.Blames()).With(pending.ExamplePod, head.Example)
	quote := reason.Verbatim(message)
	if head.Blames() == condition.ObjectMissing {
		quote.Paraphrased = true
	} else if b := head.Blocker; b != nil {
		quote.Text = cmp.Or(b.Message(), quote.Text)
		v.Note(checks.NoteReason, "%s", phrase.Explain(b.Where, b.Diagnosis))
	}
	v.Quote(quote)
	if n > head.Pods {
		v.Note(checks.NoteDetail, "%s cannot start for other reasons", checks.Count(n-head.Pods, "more pod"))
	}
	if !head.Pod().Undated {
		v.SawAmount(pods.Waiting, "oldest", checks.SpanOf(head.Oldest.Duration()), checks.SpanOf(head.Grace().Wait), "project default")
	}
	if len(head.Evidence) > 0 {
		v.Saw(pods.LateTrails, "kubelet:", head.Evidence[len(head.Evidence)-1], "", "")
	}
	v.With(condition.Node, head.Pod().Node) // a dead node elsewhere explains nothing
	for _, w := range head.Workloads {
		v.With(condition.Owner, w.String())
	}
	head.Waiters().Cover(head.Grace().Apply(v))
	return true
}
