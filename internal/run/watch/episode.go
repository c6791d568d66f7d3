package watch

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/report"
)

// A diagnosis is one full run.
type diagnosis struct {
	report   *report.Report
	capture  []byte
	from, to time.Time
	noticed  time.Time // when the change that called for it was seen; else from
}

// A key identifies a finding across runs, by its check or by its condition.
type key struct{ what, target string }

// A sighting is a problem as one diagnosis gives it.
type sighting struct {
	report.Problem
	live   bool // its cause is there now
	active bool // its cause is, or an effect that is critical
}

func sightings(r *report.Report) (out []sighting) {
	for _, p := range r.Problems {
		live := !p.Dormant && !p.CauseEnded
		out = append(out, sighting{p, live, live || !p.Dormant && p.Status == checks.Critical})
	}
	for _, p := range r.Ended {
		out = append(out, sighting{Problem: p})
	}
	return out
}

func (s sighting) causes() []key {
	out := []key{{string(s.Check), s.Target.String()}}
	for _, a := range s.Also {
		out = append(out, key{string(a.Check), a.Target.String()})
	}
	if s.Condition != "" && !trait.Has(s.Condition, trait.Heterogeneous) {
		out = append(out, key{"condition " + string(s.Condition), s.Target.String()})
	}
	return out
}

func (s sighting) symptoms() (out []key) {
	for _, x := range s.Symptoms {
		out = append(out, key{string(x.Check), x.Target.String()})
	}
	return out
}

func overlap(a, b []key) bool {
	return slices.ContainsFunc(a, func(k key) bool { return slices.Contains(b, k) })
}

// unexplained reports whether the problem is an effect whose cause the diagnosis did not find.
func (s sighting) unexplained() bool {
	if s.Confidence == "" { // it has ended
		return trait.ClassOf(s.Condition) == trait.Symptom
	}
	return s.Confidence == diagnose.SymptomOnly
}

// follows reports whether the problem may be an effect of another that the diagnosis did not link to it.
// Components that elect a leader exit when the API fails them for some seconds, and members that share a disk stall together.
func (s sighting) follows(other sighting) bool {
	elects := slices.Contains([]collectors.Component{collectors.Scheduler, collectors.Controllers, collectors.Leases}, s.Component)
	serves := slices.Contains([]collectors.Component{collectors.Etcd, collectors.APIServer, collectors.Host}, other.Component)
	alike := s.Condition != "" && s.Condition == other.Condition && s.Component == other.Component && len(s.Periods) > 0
	return s.unexplained() || alike || overlap(s.causes(), other.symptoms()) || elects && serves && trait.ClassOf(s.Condition) != trait.Specific
}

// persists reports whether the problem is more than the trace of an earlier one, such as a recent restart.
func (s sighting) persists() bool {
	return s.active && (s.Status == checks.Critical || !trait.Has(s.Condition, trait.Lingering))
}

// since returns the span of the problem's dated evidence that goes on after a time. It is zero without any.
func (s sighting) since(t time.Time) (span report.Period) {
	periods := s.Periods
	if len(periods) == 0 {
		periods = []report.Period{{From: cmp.Or(s.FirstSeen, s.LastSeen), To: s.LastSeen}}
	}
	for _, p := range periods {
		if !p.To.After(t) {
			continue
		}
		if span.From.IsZero() {
			span.From, span.Approximate = p.From, p.Approximate
		}
		span.To = chrono.Later(span.To, p.To)
	}
	return span
}

// compare orders two sightings of one episode by how well they explain it. One that saw the
// cause at work has its measurements and its remedies.
func (s sighting) compare(other sighting) int {
	rank := func(s sighting) int {
		if s.unexplained() {
			return 0
		}
		n := 2 + slices.Index([]diagnose.Confidence{diagnose.Risk, diagnose.Likely, diagnose.Confirmed}, s.Confidence)
		if s.live {
			n += 4
		}
		return n
	}
	return cmp.Or(rank(s)-rank(other), s.Status.Severity()-other.Status.Severity())
}

// An episode is one problem from its start until it has been quiet for a while.
type episode struct {
	best    sighting
	span    report.Period // To is the last sign of it
	live    time.Time     // when its cause was last seen at work
	active  bool
	initial bool // it was there at the start
	muted   bool // it is a side effect of another episode, and was not announced

	causes   []key            // of the best and the latest sighting
	watched  []report.Finding // it is over when all of these are
	symptoms []report.Reading // that it had then
	onNode   bool             // the node was diagnosed in place of the cluster

	before, during []byte // captures; nil if there is none
}

// is reports whether a sighting is of this episode, or of the cause that it lacked.
func (e *episode) is(s sighting) bool {
	if overlap(e.causes, s.causes()) {
		return true
	}
	return !e.initial && !e.muted && e.best.Confidence != diagnose.Confirmed && (overlap(e.causes, s.symptoms()) || e.missed(s))
}

// missed reports whether a sighting is the cause that could not be seen during the episode, as an outage hides the metrics that
// explain it. No diagnosis has both, so they are linked by their start and their kinds. A cause that is still at work gets lines of its own.
func (e *episode) missed(s sighting) bool {
	during := s.since(e.span.From)
	return e.best.unexplained() && !s.unexplained() && !s.live && !during.To.IsZero() &&
		during.From.Before(e.span.To) && during.From.Sub(e.span.From).Abs() < settle && diagnose.CanCause(s.Condition, e.best.Condition)
}

// holds reports whether a sighting has the episode's best cause, as its own or as a symptom.
func (e *episode) holds(s sighting) bool {
	return overlap(e.best.causes(), slices.Concat(s.causes(), s.symptoms()))
}

// rested reports whether the episode had been quiet for long enough when the trouble of a sighting began.
func (e *episode) rested(s sighting) bool {
	quiet := e.span.To.Add(settle)
	began := cmp.Or(s.since(e.span.To.Add(time.Second)).From, s.FirstSeen) // its periods may be those of this episode
	return !e.active && !e.span.To.IsZero() && s.live && !began.Before(quiet)
}

// saw records a sighting, and keeps the capture of the best one.
func (e *episode) saw(s sighting, d *diagnosis) {
	if e.causes == nil || s.compare(e.best) >= 0 {
		e.best, e.during = s, d.capture
	}
	e.causes = slices.Concat(e.best.causes(), s.causes())
	if !s.live || !e.holds(s) {
		return
	}
	own := s.causes()
	if !overlap(own, e.best.causes()) { // it explains the episode, and may outlast it
		own = e.best.causes()
	}
	e.live, e.symptoms = d.from, d.report.BasisOf(s.Problem).Symptoms
	e.watched, e.onNode = findings(d.report, own), d.report.Cluster.Mode == "node"
	if !slices.ContainsFunc(e.watched, func(f report.Finding) bool { return !f.Logged }) {
		// A log may not be read in the next run, and that would look like a repair.
		e.watched = append(e.watched, findings(d.report, s.symptoms())...)
	}
}

// update sets whether the episode goes on after a diagnosis, and the last sign of it.
func (e *episode) update(seen []sighting, d *diagnosis) {
	var dated time.Time
	was, active, over := e.active, false, false
	for _, s := range seen {
		if !e.holds(s) { // chronic trouble that once took the blame
			continue
		}
		end := s.since(e.span.From).To
		dated, active = chrono.Later(dated, end), active || s.active
		over = over || !s.live && !end.Before(e.live.Add(-settle)) && overlap(s.causes(), e.best.causes())
	}
	e.active = active || was && !over && e.lasts(d.report)
	switch {
	case e.active:
		e.span.To = d.to
	case !was:
		e.span.To = chrono.Later(e.span.To, dated)
	case dated.IsZero() || dated.Before(e.live.Add(-settle)): // the dated evidence is not of its end
		e.span.To = chrono.Later(e.span.To, d.noticed)
	default:
		e.span.To = dated
	}
}

func findings(r *report.Report, keys []key) (out []report.Finding) {
	for _, f := range r.Findings {
		if f.Status.Bad() && slices.Contains(keys, key{string(f.Check), f.Target.String()}) {
			out = append(out, f)
		}
	}
	return out
}

// lasts reports whether an episode that heads no active problem goes on all the same:
// as the symptom of another, or where it cannot be observed.
func (e *episode) lasts(r *report.Report) bool {
	var resting []key
	for _, s := range sightings(r) {
		if !s.live {
			resting = slices.Concat(resting, s.causes(), s.symptoms())
		}
	}
	// Once the API is back, the node's checks may no longer run.
	apiBack := e.onNode && r.Cluster.Mode != "node"
	return slices.ContainsFunc(e.watched, func(f report.Finding) bool {
		recheck := r.Recheck(report.Basis{Causes: f.Basis().Causes, Symptoms: e.symptoms})
		isUnseen := recheck.IsUnseen() && !(apiBack && recheck.Fate == report.FateSkipped)
		goesOn := isUnseen || recheck.Fate == report.FateSuppressed || r.StatusOf(f.Check, f.Target).Bad()
		return goesOn && !slices.Contains(resting, key{string(f.Check), f.Target.String()})
	})
}
