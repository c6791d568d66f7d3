package pendingview

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// One shows all that is known of one pod.
func One(s *layout.Screen, tb pending.Table, g pending.Group, w pods.Waiter) {
	title := "Pod " + w.ID() + " is " + states[g.Turn]
	if !w.Created.IsZero() {
		title += " (created " + checks.Span(tb.At.Sub(w.Created)) + " ago)"
	}
	s.Headline(layout.Warning, waiting, title)
	s.Gap()
	s.Row("Cause", cause(g), causeAge(g))
	lines := evidence(g)
	if g.From != pending.Message && g.Said != "" {
		lines = append(lines, "The scheduler reported "+saidAgo(g)+`: "`+g.Said+`"`)
	}
	s.Row("Evidence", lines...)
	if w.Owner.Kind != "" {
		s.Row("Affects", workloadName(pending.Workload{Kind: w.Owner.Kind, Namespace: w.Namespace, Name: w.Owner.Name}))
	}
	s.Gap()
	allFixes(s, g)
	if g.Verdict != nil {
		s.Gap()
		s.Table(nodeTable(g.Verdict.Verdict))
	}
	limits(s, tb)
}

// allFixes shows the changes, the smallest first.
func allFixes(s *layout.Screen, g pending.Group) {
	label := fixLabel(g)
	for _, c := range g.Changes {
		change(s, label, c)
		if c.Nodes > 1 {
			s.Row("", fmt.Sprintf("The pod then fits on %d nodes.", c.Nodes))
		}
		if c.Harm == fit.Others {
			s.Row("", "This can change where other pods are scheduled.")
		}
		s.Row("", layout.Sentence(c.Waits))
		if !g.Unproved {
			label = "Or"
		}
	}
}

// nodeTable has each group of nodes with all that keeps the pod off them, the nearest to fitting first.
func nodeTable(v fit.Verdict) layout.Table {
	t := layout.Table{Title: "Nodes", Headings: []string{"what keeps the pod off them"}, Prose: true}
	for _, f := range v.Blocked {
		t.Add("all", obstacle(f))
	}
	const mostNames = 2
	if len(v.Fits) > 0 {
		t.Add(checks.List(v.Fits, mostNames), "nothing on these nodes")
	}
	for _, g := range v.Groups {
		names := checks.List(g.Nodes, mostNames)
		for _, f := range g.Failures {
			text := obstacle(f)
			if hasNumbers := f.Resource != nil || f.Port != nil || f.Spread != nil; hasNumbers && len(g.Nodes) > 1 {
				text += " (on " + g.Nodes[0] + ")"
			}
			t.Add(names, text)
			names = ""
		}
	}
	return t
}

func obstacle(f fit.Failure) string {
	if f.Detail == "" {
		return f.Reason
	}
	if r := f.Resource; r != nil && !strings.Contains(f.Detail, r.Name) {
		return r.Name + ": " + f.Detail
	}
	return f.Detail
}
