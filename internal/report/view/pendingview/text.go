// Package pendingview is the output of ktriage pending.
package pendingview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// waiting is the state of every headline about pods that wait. How severe that is, is for doctor to say.
const waiting = "WAITING"

// Text shows each group of pods with its cause and its smallest fix.
func Text(s *layout.Screen, tb pending.Table) {
	headline(s, tb)
	for _, g := range tb.Groups {
		s.Gap()
		if len(tb.Groups) > 1 {
			s.Text(layout.Strong, groupTitle(g))
		}
		s.Row("Cause", cause(g), causeAge(g))
		s.Row("Evidence", evidence(g)...)
		s.Row("Affects", workloads(g))
		if hasExample(g) {
			s.Row("Pod", example(g))
		}
		smallestFix(s, g)
	}
	limits(s, tb)
}

// Short shows one line for each group. Those are not wrapped, so that they can be filtered.
func Short(s *layout.Screen, tb pending.Table) {
	headline(s, tb)
	s.Gap()
	for _, g := range tb.Groups {
		s.Raw(s.Paint(layout.Plain, fmt.Sprintf("%s. %s This affects %s.", groupTitle(g), cause(g), largestWorkload(g))))
	}
	limits(s, tb)
}

// None shows a workload without Pending pods. doctor is the command that diagnoses it.
func None(s *layout.Screen, tb pending.Table, w workload.State, doctor string) {
	conclusion := fmt.Sprintf("%s has no Pending pod, and %d of %d are ready", w.Ref, w.Ready, w.Desired)
	if w.Settled {
		part.Headline(s, checks.OK, conclusion)
	} else {
		s.Headline(layout.Warning, waiting, conclusion)
		s.Gap()
		s.Row("Next", "Its controller may not have acted, or its pods may be failing. Find out why:")
		s.Command("", doctor)
	}
	limits(s, tb)
}

func headline(s *layout.Screen, tb pending.Table) {
	switch {
	case len(tb.Groups) == 1:
		s.Headline(layout.Warning, waiting, groupTitle(tb.Groups[0]))
	case len(tb.Groups) > 1:
		var counts []string
		if tb.Pending > 0 {
			counts = append(counts, phrase.Counted(tb.Pending, "pod is", "pods are")+" Pending")
		}
		if tb.NotCreated > 0 {
			counts = append(counts, checks.Count(tb.NotCreated, "pod")+" could not be created")
		}
		s.Headline(layout.Warning, waiting, fmt.Sprintf("%s, for %d reasons", phrase.And(counts), len(tb.Groups)))
	case slices.ContainsFunc(tb.Unseen, func(u pending.Unseen) bool { return u.What == "pending pods" }):
		part.Headline(s, checks.Unknown, "Pending pods could not be listed")
	case tb.NotListed > 0:
		part.Headline(s, checks.Unknown, "None of the Pending pods that were examined matches")
	case len(tb.Unseen) > 0:
		part.Headline(s, checks.OK, "No pods are Pending")
	default:
		part.Headline(s, checks.OK, "No pods are Pending, and none failed to be created")
	}
}

// states complete "the pod is" and "the pods are".
var states = map[pending.Turn]string{
	pending.NoScheduler:   "not picked up by any scheduler",
	pending.Scheduler:     "waiting for the scheduler",
	pending.Error:         "blocked by a scheduler error",
	pending.Binding:       "failing to bind to a node",
	pending.Volume:        "waiting for a volume",
	pending.Gate:          "held by a scheduling gate",
	pending.Unschedulable: "unschedulable",
	pending.Preemption:    "waiting for preemption",
	pending.NotStarted:    "waiting for the kubelet",
	pending.Starting:      "scheduled, but not running",
	pending.Deletion:      "being deleted",
	pending.NotCreated:    "not being created",
	pending.Unknown:       "Pending",
}

func groupTitle(g pending.Group) string {
	title := phrase.Counted(g.Pods, "pod is ", "pods are ") + states[g.Turn]
	switch age := g.Oldest.Duration(); {
	case age < time.Second:
		return title
	case g.Pods > 1:
		return title + " (for up to " + checks.Span(age) + ")"
	default:
		return title + " (for " + checks.Span(age) + ")"
	}
}

// cause makes a sentence of the cause, which may start with a verb or a resource's name.
func cause(g pending.Group) string {
	if verb, _, _ := strings.Cut(g.Cause, " "); slices.Contains([]string{"didn't", "fits", "seems", "waits"}, verb) {
		return layout.Sentence("the pod " + g.Cause)
	}
	if rest, ok := strings.CutPrefix(g.Cause, "persistentvolumeclaim "); ok {
		return layout.Sentence("PersistentVolumeClaim " + rest)
	}
	return layout.Sentence(g.Cause)
}

// causeAge warns that a cause comes from an earlier message, and may no longer hold.
func causeAge(g pending.Group) string {
	switch {
	case g.From != pending.Message:
		return ""
	case g.Turn == pending.NotCreated && g.SaidAgo > 0:
		return "The API server reported this " + saidAgo(g) + "."
	case g.Turn == pending.NotCreated || g.Said == "":
		return ""
	case g.Turn == pending.Unschedulable:
		return "The scheduler reported this " + saidAgo(g) + ". It may have changed since."
	}
	return "The scheduler reported this " + saidAgo(g) + "."
}

func saidAgo(g pending.Group) string {
	if g.SaidAgo > 0 {
		return checks.Span(g.SaidAgo.Duration()) + " ago"
	}
	return "earlier"
}

func evidence(g pending.Group) []string {
	lines := []string{layout.Sentence(g.Detail)}
	for _, e := range g.Evidence {
		lines = append(lines, layout.Capitalize(e)) // it may end with a quotation
	}
	for _, o := range g.Origins {
		lines = append(lines, layout.Sentence(o.String()))
	}
	return lines
}

func workloadName(w pending.Workload) string {
	return cmp.Or(w.Kind, "Pod") + " " + strings.TrimPrefix(w.Namespace+"/"+w.Name, "/")
}

func largestWorkload(g pending.Group) string {
	if len(g.Workloads) == 0 {
		return g.Example
	}
	name := workloadName(g.Workloads[0])
	if more := g.More + len(g.Workloads) - 1; more > 0 {
		name += fmt.Sprintf(" and %d more", more)
	}
	return name
}

func workloads(g pending.Group) string {
	var names []string
	for _, w := range g.Workloads {
		name := workloadName(w)
		if w.Pods != g.Pods && w.Kind != "" {
			name += " (" + checks.Count(w.Pods, "pod") + ")"
		}
		names = append(names, name)
	}
	if g.More > 0 {
		names = append(names, fmt.Sprintf("%d more", g.More))
	}
	return phrase.And(names)
}

// hasExample reports whether the group has a pod that its workloads do not already name.
func hasExample(g pending.Group) bool {
	isBarePod := len(g.Workloads) == 1 && g.Workloads[0].Kind == ""
	return g.Turn != pending.NotCreated && !isBarePod
}

func example(g pending.Group) string {
	if g.Pods > 1 {
		return fmt.Sprintf("%s and %d more", g.Example, g.Pods-1)
	}
	return g.Example
}

// smallestFix shows the first change. Pods that were not created have no page of their own, so they get all.
func smallestFix(s *layout.Screen, g pending.Group) {
	label := fixLabel(g)
	for i, c := range g.Changes {
		if i > 0 && g.Turn != pending.NotCreated {
			break
		}
		change(s, label, c)
		label = ""
	}
	hasOtherWorkloads := len(g.Workloads) > 1 || g.More > 0
	if len(g.Changes) > 0 && !g.Unproved && g.From == pending.Model && hasOtherWorkloads {
		s.Row("", "This fix was worked out for "+g.Example+".")
	}
}

// fixLabel tells a change that is known to suffice from one that follows from the cause alone.
func fixLabel(g pending.Group) string {
	if g.Unproved {
		return "Try"
	}
	return "Fix"
}

func change(s *layout.Screen, label string, c pending.Change) {
	s.Row(label, instructions(c)...)
	for _, command := range c.Commands {
		s.Command("", command)
	}
}

// instructions starts with the action. Its conditions and side effects follow.
func instructions(c pending.Change) []string {
	step := c.Step
	if step == nil {
		return []string{layout.Sentence(c.Title)}
	}
	var sentences []string
	add := func(start, rest string) {
		if rest != "" {
			sentences = append(sentences, layout.Sentence(start+rest))
		}
	}
	for i, clause := range part.Split(step.What, "; ") {
		if add("", clause); i == 0 { // "this" must follow the instruction, and not a remark
			add("this restarts ", step.Cost.Restarts)
		}
	}
	for _, need := range step.Needs {
		if need.Unless {
			add("skip this if ", need.Clause)
		} else {
			add("do this only if ", need.Clause)
		}
	}
	add("you lose ", step.Cost.GivesUp)
	add("", step.Source)
	if undo := step.Cost.Undo; undo != effect.Needless && undo != effect.Journal {
		add("to undo this step, ", string(undo))
	}
	add("in the command, fill in ", phrase.And(step.Line.Blanks))
	return sentences
}
