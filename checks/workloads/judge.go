package workloads

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
)

// words are those of one kind of object.
type words struct {
	lag     string // what its controller has not done, after "2 Jobs"
	ok      string // that none of them is so, after "of 2 Jobs none"
	least   int    // how many must wait for it to be a verdict; 0 means 1
	source  string // of the limits of what is held up
	grave   bool   // what is held up in the cluster's own namespaces is a warning
	rejects string // the status code of the requests that a held object blocks

	crashes  controllers.Crashes             // zero for a kind that add-ons do not use
	rollouts *collectors.Fact[rollout.Waits] // nil for a kind that has none

	note func(*checks.Pass, *checks.Verdict, controllers.Held) // adds to the finding of held objects; may be nil
}

// most is how many reasons get a finding each.
const most = 5

// recentHold is the age up to which a held object may be the incident at hand. Most clusters have older ones that nobody minds.
const recentHold = time.Hour

const lagSource = "project default; a controller is told of changes by a watch and needs milliseconds"

// judge reports what waits for its controller, which is trouble of the control
// plane, and what something else holds up, which is a workload's own: advice,
// unless the cluster itself needs it.
func judge(p *checks.Pass, f *collectors.Fact[controllers.Loop], w words) {
	for t, l := range checks.Each(p, f) {
		explained := crashing(p, l, w.crashes)
		if w.rollouts != nil {
			explained = append(explained, unfinished(p, w.rollouts, explained)...)
		}
		l.Held = slices.DeleteFunc(slices.Clone(l.Held), func(h controllers.Held) bool { return h.Count == 1 && slices.Contains(explained, h.Example) })
		switch {
		case l.Behind >= max(1, w.least):
			p.Warn(t, "%s", describeLag(l.Kind, controllers.Waiting{Count: l.Behind, Oldest: l.Oldest, Example: l.Example}, w.lag)).
				SawAmount(f, "wait for their controller", checks.CountOf(l.Behind), checks.CountOf(max(1, w.least)-1), lagSource).
				SawAmount(f, "oldest", checks.SpanOf(l.Oldest), checks.SpanOf(controllers.Patience), lagSource).
				Measure(condition.Objects, float64(l.Behind)).Number("oldest", l.Oldest.Seconds()).Mark("lag").
				With(condition.Queue, l.Queue).
				Observes(condition.NotReconciled)
		case l.Undated > 0:
			p.Unknown(t, collectors.Gapf(collectors.Absent, "%s %s; the duration is unknown without managedFields timestamps", checks.Count(l.Undated, l.Kind), w.lag))
		case l.Unseen > 0:
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "the evidence shows too little of %s", checks.Count(l.Unseen, l.Kind)).Of(collectors.NotCaptured))
		case l.Objects == 0:
			p.Nothing(t, "no %s objects", l.Kind)
		case l.Queue == "" && len(l.Held)+len(explained) > 0:
			p.Nothing(t, "%s checked; those that wait have findings of their own", checks.Count(l.Objects, l.Kind))
		default:
			ok := w.ok
			if l.Young.Count > 0 {
				ok += " for over " + checks.Span(controllers.Patience)
			}
			p.OK(t, "none of %s %s", checks.Count(l.Objects, l.Kind), ok).Note(checks.NoteCaveat, "%s", l.Note).
				SawAmount(f, "wait for their controller", checks.CountOf(l.Behind), checks.CountOf(max(1, w.least)-1), "")
		}
		if l.Behind == 0 && l.Young.Count > 0 {
			p.Info(collectors.Target{Component: collectors.Controllers, Name: l.Young.Example}, "%s", describeLag(l.Kind, l.Young, w.lag)).
				About(subject.Object(l.Kind, l.Young.Example)).Observes(condition.NotReconciled).
				SawAmount(f, "oldest", checks.SpanOf(l.Young.Oldest), checks.SpanOf(controllers.Patience), lagSource).
				Flag(condition.TooYoung).Measure(condition.Age, l.Young.Oldest.Seconds())
		}
		held(p, f, l, w)
	}
}

// held reports what something else holds up, a finding a reason.
func held(p *checks.Pass, f *collectors.Fact[controllers.Loop], l controllers.Loop, w words) {
	if h := l.Early; h.Count > 0 && !slices.ContainsFunc(l.Held, func(x controllers.Held) bool { return x.Example == h.Example }) {
		p.Info(collectors.Target{Component: collectors.Controllers, Name: h.Example}, "%s (for %s)", predicateOf(h.By), checks.Span(h.Oldest)).
			SaidOf(subject.Object(l.Kind, h.Example)).SawAmount(f, h.By, checks.SpanOf(h.Oldest), checks.NoLimit, "").
			Flag(condition.TooYoung).Measure(condition.Age, h.Oldest.Seconds())
	}
	for i, h := range l.Held[:min(len(l.Held), most)] {
		s := checks.Info
		if h.Bad || w.grave && h.System {
			s = checks.Warning
		}
		stuck := 0.0
		if h.Blocks != "" {
			stuck = rejections(p, h.Blocks, w.rejects)
		}
		if stuck >= retried {
			s = checks.Warning
		}
		v := p.Judge(collectors.Target{Component: collectors.Controllers, Name: h.Example}, s, "%s", predicateOf(h.By)).SaidOf(subject.Object(l.Kind, h.Example)).
			SawAmount(f, h.By, checks.CountOf(h.Count).As("%s", checks.Count(h.Count, l.Kind)), checks.NoLimit, cmp.Or(w.source, "project default")).
			Measure(condition.Objects, float64(h.Count)).Number("oldest", h.Oldest.Seconds()).
			Measure(condition.Lasted, h.Oldest.Seconds()).With(condition.Owner, l.Kind+" "+h.Example)
		describeExtent(v, l.Kind, h)
		if rest := len(l.Held) - most; rest > 0 && i == most-1 {
			v.Note(checks.NoteDetail, "other objects are held for %s, and are not listed", checks.Count(rest, "more reason"))
		}
		if stuck >= retried {
			v.WithEffect("%.0f requests to create %s got %s during the run, and none succeeded", stuck, h.Blocks, w.rejects)
			v.Flag(condition.Failure).Flag(condition.Inferred) // the counter has no namespace
		}
		if w.rollouts != nil {
			nameUnreadyPod(p, v, w.rollouts, h.Example)
		}
		if w.note != nil {
			w.note(p, v, h)
		}
		isNew := h.Oldest > 0 && h.Oldest <= recentHold && !checks.Finding(*v).Has(condition.InGrace)
		if h.SkipsWork || (isNew && h.Blocks == "") {
			v.Flag(condition.Notable)
		}
		if h.Missing > 0 {
			v.Measure(condition.Missing, float64(h.Missing)).Measure(condition.Blocked, float64(h.Missing))
		}
		if h.Mark != "" {
			v.Mark(h.Mark)
		}
	}
}

// describeExtent says how many objects are held for the same reason as the subject, and for how long.
func describeExtent(v *checks.Verdict, kind string, h controllers.Held) {
	dated := h.Oldest >= time.Second
	switch {
	case h.Count > 1:
		v.WithCause("%s (one of %s in this state)", v.Cause, checks.Count(h.Count, kind))
		if dated {
			v.Note(checks.NoteTime, "this has lasted for up to %s", checks.Span(h.Oldest))
		}
	case dated:
		v.Note(checks.NoteTime, "this has lasted for %s", checks.Span(h.Oldest))
	default:
		v.Note(checks.NoteDetail, "no other %s is in this state", kind)
	}
}

// describeLag says which objects wait for their controller, in what state, and for how long.
func describeLag(kind string, l controllers.Waiting, state string) string {
	if l.Count == 1 {
		return fmt.Sprintf("for %s, %s %s has been %s", checks.Span(l.Oldest), kind, l.Example, state)
	}
	return fmt.Sprintf("for up to %s, %s, such as %s, have been %s", checks.Span(l.Oldest), checks.Count(l.Count, kind), l.Example, state)
}
