package answer

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// reasons complete "3 checks could not run", for a group of them.
var reasons = map[collectors.Reason]string{
	collectors.Unreachable: "because a connection failed", collectors.NoPath: "because this machine cannot reach it",
	collectors.Timeout: "because a request timed out", collectors.Forbidden: "for lack of permission", collectors.Unauthorized: "because a credential was rejected",
	collectors.Absent: "because the data is not available", collectors.NotAsked: "because the data was not collected", collectors.Canceled: "for lack of time",
}

// unknown says what could not be checked, and what would help. By default there is one line for each reason.
func (w writer) unknown() {
	r := w.r
	if g := foreignResponse(r); g != nil && w.depth == Brief { // every other gap follows from it
		w.say(Unknown, g.Detail)
		w.add(Unknown, OfHint(g.Remedy))
		return
	}
	var groups [][]report.Lack
	for _, lack := range r.Lacks() {
		isNotInFiles := r.FromFiles() && (lack.Reason == collectors.NotAsked || lack.Reason == collectors.Absent)
		switch i := slices.IndexFunc(groups, func(g []report.Lack) bool { return g[0].Reason == lack.Reason }); {
		case isNotInFiles && w.depth < Verbose: // the line on the input stands for these
		case i >= 0 && w.depth == Brief:
			groups[i] = append(groups[i], lack)
		default:
			groups = append(groups, []report.Lack{lack})
		}
	}
	hinted := map[string]bool{"": true}
	for i, group := range groups {
		w.add(Unknown, w.lackLine(group, i > 0))
		for _, lack := range group {
			if !hinted[lack.Remedy] {
				w.add(Unknown, OfHint(lack.Remedy))
			}
			hinted[lack.Remedy] = true
		}
	}
	if r.FinishedEarly {
		w.say(Unknown, "The run ended early, without rates or latencies. Add --window 10s to measure them")
	}
}

// lackLine has the error itself only if the reason is vague, or the reader is not busy with a problem.
func (w writer) lackLine(group []report.Lack, followsAnother bool) Line {
	var findings []report.Finding
	for _, lack := range group {
		findings = append(findings, lack.Findings...)
	}
	first := group[0]
	ids, subjects := w.about(findings)
	text := checks.Count(len(ids), "check")
	if followsAnother {
		text = checks.Count(len(ids), "other check")
	}
	if first.Reason != collectors.NotAsked && (len(subjects) == 1 || w.depth > Brief) {
		text += phrase.Prefixed(" of ", checks.List(subjects, 2))
	}
	reason, hasReason := reasons[first.Reason]
	if hop := brokenHops[first.Findings[0].Gap.Hop]; hop != "" {
		reason, hasReason = "because "+hop+" failed", true
	}
	if first.Findings[0].Gap.Kind == collectors.NotCaptured && w.depth == Brief {
		return Line{Text: text + " could not run because the capture lacks the data."}
	}
	line := Line{Text: text + " could not run" + phrase.Prefixed(" ", reason) + "."}
	isVague := !hasReason || first.Reason == collectors.Absent
	if isVague || len(w.r.Problems) == 0 || w.depth > Brief {
		line.Text += phrase.Prefixed(" ", layout.Sentence(first.Detail))
		if len(group) > 1 {
			line.Text += " Add --full to see " + checks.Count(len(group)-1, "more error") + "."
		}
	}
	if w.depth == Verbose {
		line.Details = append(line.Details, "Checks: "+checks.List(ids, 4))
	}
	return line
}

// about lists the checks of findings and what they are about, each once. A component is left out beside one of its instances.
func (w writer) about(findings []report.Finding) (ids, subjects []string) {
	for _, f := range findings {
		if !slices.Contains(ids, string(f.Check)) {
			ids = append(ids, string(f.Check))
		}
		name := w.r.TargetName(f.Target)
		if name == f.Target.String() && w.depth == Brief { // that notation is for -v
			name = string(f.Target.Component)
			if f.Target.Component == collectors.Host { // "host" alone does not say which
				name += phrase.Prefixed(" ", f.Target.Name)
			}
		}
		isPart := func(x report.Finding) bool { return x.Target.Component == f.Target.Component && x.Target.Name != "" }
		if isCovered := f.Target.Name == "" && slices.ContainsFunc(findings, isPart); !isCovered && !slices.Contains(subjects, name) {
			subjects = append(subjects, name)
		}
	}
	return ids, subjects
}

// activities name the functions that a reader would take for a component, whose own state may be ok.
var activities = map[function.Function]string{function.Schedule: "the placing of a new pod", function.Reconcile: "a rollout"}

// untested qualifies a report without a problem: it names what was not seen at work.
func (w writer) untested() {
	if len(w.r.Problems) > 0 || w.r.Totals.OK == 0 || brokenPath(w.r) != "" || w.r.ReachedNothing() {
		return
	}
	var idle []string
	for _, f := range w.r.KnownFunctions() {
		members, _ := w.r.ReachedOf(collectors.Etcd)
		switch {
		case f.State.Bad() && w.depth == Brief && w.r.Accepts(f): // the line of the acceptance stands for it
		case f.State.Bad(): // its problem is suppressed
			w.say(Note, wordings[f.Name].describe(f))
		case f.State == function.Works:
		case f.Name != function.Redundancy:
			idle = append(idle, cmp.Or(activities[f.Name], f.Name.Noun()))
		case members.Known != 1:
			w.say(Untested, "This run could not tell whether the control plane survives the loss of a node")
		}
	}
	if len(idle) > 0 {
		w.say(Untested, "This run did not test "+phrase.Or(idle)+". Add --probe to find out more with a temporary pod")
	}
}

// ignored lists the suppressions, and the checks that the configuration turns off.
func (w writer) ignored() {
	const mostSuppressions, mostChecks = 6, 4
	suppressions := w.r.BriefSuppressionLines()
	if w.depth > Brief {
		suppressions = w.r.SuppressionLines()
	}
	listed := w.most(len(suppressions), mostSuppressions)
	for _, s := range suppressions[:listed] {
		w.say(Ignored, s.Text)
	}
	w.sayRest(Ignored, len(suppressions)-listed, "suppression", "-v")
	var off []string
	for _, id := range w.r.Off {
		off = append(off, string(id))
	}
	w.say(Ignored, phrase.Prefixed("The configuration turns off ", checks.List(off, w.most(len(off), mostChecks))))
}
