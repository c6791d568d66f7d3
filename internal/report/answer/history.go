package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// How much of the past is listed by default.
const (
	mostEnded    = 3
	mostEpisodes = 6
	mostChanges  = 3
	// recent is how long an ended problem of a cluster keeps its details.
	recent = 15 * time.Minute
)

// ended lists the problems that are over, unless there is a present one.
func (w writer) ended() {
	r := w.r
	if !w.isCalm() {
		return
	}
	for i, p := range r.Ended {
		isStale := !r.FromFiles() && !p.LastSeen.IsZero() && r.StartedAt.Sub(p.LastSeen) > recent
		if i == mostEnded || (i > 0 && isStale) {
			w.sayRest(Ended, len(r.Ended)-i, "ended problem", "--full")
			return
		}
		rows := p.EntryRows()
		if i == 0 && !isStale {
			rows = slices.DeleteFunc(p.Rows(), func(row report.Row) bool { return row.Priority == report.Detail })
		}
		line := Line{Text: layout.Sentence(p.Root().Headline()), Details: texts(rows)}
		if len(r.Problems) > 0 || (i > 0 && !isStale) { // otherwise the first line or the entry's times say so
			line.Text += " This has ended."
		}
		if len(r.Ended) > 1 && !isStale {
			line.Number = i + 1
		}
		w.add(Ended, line)
	}
}

// changes lists what differs from the last healthy run. That matters only if something is wrong.
func (w writer) changes() {
	r, last := w.r, w.r.LastHealthy
	for _, f := range r.UntracedEdits() {
		w.say(Note, layout.Sentence(f.Headline())+" That change does not seem to cause a problem")
	}
	if last == nil {
		return
	}
	if w.depth == Verbose || len(r.Problems) > 0 {
		w.say(Note, last.Note)
	}
	if last.At.IsZero() || r.Changes != nil { // the comparison with a baseline lists them
		return
	}
	since := "since an earlier run of ktriage at " + healthy.Stamp(last.At)
	changes := slices.DeleteFunc(slices.Clone(last.Changes), func(c healthy.Change) bool {
		if c.Action == healthy.Shifted && w.depth > Brief { // a measurement is no change of configuration
			w.say(Note, DescribeChange(c))
		}
		return c.Action == healthy.Shifted || w.isTold(c)
	})
	switch {
	case len(changes) == 0 && (len(w.Rows[Changed]) > 0 || slices.ContainsFunc(last.Changes, w.isTold)): // the record does not cover everything
	case len(changes) == 0:
		w.add(Changed, Line{Text: "No setting was seen to change " + since + ".", Priority: report.Detail})
	case w.depth < Verbose && !slices.ContainsFunc(changes, w.mayMatter):
		w.add(Changed, Line{Text: "Add -v to see " + checks.Count(len(changes), "change") + " " + since + ".", Priority: report.Detail})
	default:
		w.add(Changed, Line{Text: layout.Capitalize(since) + ":", Priority: report.Context})
		relevant := slices.DeleteFunc(slices.Clone(changes), func(c healthy.Change) bool { return !w.mayMatter(c) })
		listed := w.most(len(relevant), mostChanges)
		for _, c := range relevant[:listed] {
			w.say(Changed, DescribeChange(c))
		}
		w.sayRest(Changed, len(changes)-listed, "change", "-v")
	}
}

// mayMatter reports whether a change is worth listing. Once the cause of a problem is known, a change of an API object
// matters only if the problem names that object. A setting matters unless another change is the confirmed cause, or its
// program is off the path of a confirmed one. The default screen lists the changes only for its first problem.
func (w writer) mayMatter(c healthy.Change) bool {
	object, problems := origin.OfChange(c), w.r.Problems
	if w.depth == Brief {
		problems = problems[:min(1, len(problems))]
	}
	return w.depth == Verbose || slices.ContainsFunc(problems, func(p report.Problem) bool {
		isObject := c.Aspect == ""
		isTraced := p.Confidence == diagnose.Confirmed && slices.ContainsFunc(p.Origins, func(o origin.Origin) bool { return !o.Time.IsZero() })
		switch {
		case p.Confidence == diagnose.SymptomOnly, !isObject && !isTraced && !isOffPath(condition.Program(c.Kind), p):
			return true
		case !isObject:
			return string(p.Subject.Program) == c.Kind || slices.ContainsFunc(p.Origins, func(o origin.Origin) bool { return o.Instance == c.Subject() || o.Name == c.Aspect })
		}
		text := p.Target.Name + " " + p.Subject.String() + " " + p.Summary
		for _, s := range p.Symptoms {
			text += " " + s.Target.Name + " " + s.Summary
		}
		isOrigin := func(o origin.Origin) bool { return o.Kind == object.Kind && o.Name == object.Name }
		return strings.Contains(text, object.Name) || slices.ContainsFunc(p.Origins, isOrigin)
	})
}

// isOffPath reports whether a confirmed problem cannot have passed through a program. The scheduler and the controller
// manager serve no other component, so they are on the path only if one of its findings is about them.
func isOffPath(program condition.Program, p report.Problem) bool {
	isAboutIt := p.Subject.Program == program || slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return s.Subject.Program == program })
	servesNoOther := program == condition.Scheduler || program == condition.Controllers
	return p.Confidence == diagnose.Confirmed && servesNoOther && !isAboutIt
}

// isTold reports whether the first problem already names a change, as its cause or in a row of its own.
func (w writer) isTold(c healthy.Change) bool {
	if len(w.r.Problems) == 0 || w.depth == Verbose {
		return false
	}
	p, of := w.r.Problems[0], origin.OfChange(c)
	if c.Action == healthy.Deleted && string(p.Subject.Kind) == of.Kind && p.Subject.Namespace == of.Namespace && p.Subject.Name == of.Name {
		return true
	}
	return slices.ContainsFunc(p.Origins, func(o origin.Origin) bool {
		sameSetting := o.Instance == c.Subject() && o.Field == c.Setting
		sameObject := o.Kind == of.Kind && o.Namespace == of.Namespace && o.Name == of.Name
		sameCreation := sameObject && o.Action == origin.Created && of.Action == origin.Created
		sameNewField := sameObject && o.Field != "" && o.Field == c.Setting && c.Old == "" // an earlier value would be news
		sameFile := o.Kind == origin.File && c.Action == healthy.Edited && o.Name == c.Aspect && o.Time.Unix() == c.At.Unix()
		isShown := slices.ContainsFunc(w.Rows[Changed], func(l Line) bool { return l.Text == layout.Sentence(o.Summary) })
		return isShown && (sameSetting || sameCreation || sameNewField || sameFile || o.Summary == of.Summary)
	})
}

// DescribeChange words a changed setting, or a measurement that has risen.
func DescribeChange(c healthy.Change) string {
	if c.Action != healthy.Shifted {
		return c.Summary + " " + c.When()
	}
	of := report.ProcessName(collectors.Target{Component: collectors.Component(c.Kind), Name: c.Name})
	return fmt.Sprintf("%s: %s is %s (it was %s)", of, c.Setting, c.New, c.Old)
}

// past lists earlier trouble in logs and counters, and says how to examine it.
func (w writer) past() {
	r := w.r
	if r.HasPast() && w.isCalm() {
		w.episodes()
	}
	if r.LookBack == nil {
		return
	}
	w.say(Note, r.LookBack.Note)
	isActive := slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return !p.Dormant })
	if !isActive && len(r.Problems)+len(r.Ended) > 0 {
		w.add(Note, Line{Text: "Capture the next episode, best on a control-plane node:", Command: r.WithFlags("ktriage watch")})
	}
	if undated := r.LookBack.Undated; !isActive || w.depth == Verbose {
		listed := w.most(len(undated), 1)
		for _, u := range undated[:listed] {
			w.say(Earlier, r.TargetName(u.Target)+": "+u.Summary)
		}
		w.sayRest(Earlier, len(undated)-listed, "undated event", "-v")
	}
}

func (w writer) episodes() {
	r := w.r
	if w.depth == Verbose || len(r.Ended) == 0 { // otherwise the ended problems stand for them
		episodes := r.LargestEpisodes(w.most(len(r.Timeline), mostEpisodes))
		for _, e := range episodes {
			extent := checks.Count(e.Lines, "line")
			if !e.Ended {
				extent += ", ongoing"
			}
			w.say(Earlier, fmt.Sprintf("%s (UTC), %s: %s (%s)", e.When(), e.Component, e.Summary, extent))
		}
		w.sayRest(Earlier, len(r.Timeline)-len(episodes), "episode", "-v")
	}
	if flags := r.PastFlags(); flags != "" {
		w.add(Earlier, Line{Text: "To diagnose a past period, add its start and end. For example:", Command: flags})
	}
}

// waiting lists what pods wait for, where no problem says so.
func (w writer) waiting() {
	const mostCauses = 10
	all := w.r.Waiting
	if len(all) == 0 || (!w.isCalm() && w.depth == Brief) {
		return
	}
	listed := w.most(len(all), mostCauses)
	for _, x := range all[:listed] {
		w.add(Waiting, Line{Text: strings.Join(sentences([]string{describeWait(x), x.Cause, x.Detail}), " ")})
	}
	w.sayRest(Waiting, len(all)-listed, "cause", "-v")
	w.add(Waiting, Line{Text: "See what would help:", Command: w.r.WithFlags("ktriage pending")})
}
