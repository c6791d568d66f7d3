package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// A Basis is the findings and sources that showed a problem. [Report.Recheck] needs it to tell whether the problem has ended.
// Its contents are not a contract.
type Basis struct {
	// Causes are the root finding, and then those of the same fault on other targets.
	Causes   []Reading `json:"causes,omitempty"`
	Symptoms []Reading `json:"symptoms,omitempty"`
	// Victims are the workloads that must move on. An outage has none, because any workload shows its end.
	Victims []pending.Victim `json:"victims,omitempty"`
	// From is the run that had it. It is not stored, because its report has it.
	From Stamp `json:"-"`
}

// A Reading is one finding of a basis.
type Reading struct {
	Check     checks.ID         `json:"check"`
	Target    collectors.Target `json:"target"`
	Namespace string            `json:"namespace,omitempty"` // of its subject
	Viewpoint string            `json:"viewpoint,omitempty"`
	Logged    bool              `json:"logged,omitempty"`
	IsChange  bool              `json:"isChange,omitempty"` // of a setting
	ReadFrom  ReadFrom          `json:"readFrom,omitzero"`
}

// Basis returns the basis of a finding by itself.
func (f Finding) Basis() Basis {
	return Basis{Causes: []Reading{f.Reading()}}
}

// Reading returns what a later run needs in order to look for the finding again.
func (f Finding) Reading() Reading {
	return Reading{
		Check: f.Check, Target: f.Target, Namespace: f.Subject.Namespace, Viewpoint: cmp.Or(f.ReadFrom.Node, f.Viewpoint),
		Logged: f.Logged, IsChange: f.Change != nil, ReadFrom: f.ReadFrom,
	}
}

// Find returns the finding of a check for a target. Of several, it is the one with the most sources.
func (r *Report) Find(check checks.ID, target collectors.Target) Finding {
	found := Finding{Check: check, Target: target}
	for _, f := range r.Findings {
		if f.Check == check && f.Target.String() == target.String() && len(f.ReadFrom.Data) >= len(found.ReadFrom.Data) {
			found = f
		}
	}
	return found
}

// BasisOf returns the basis of one of the report's problems.
func (r *Report) BasisOf(p Problem) Basis {
	b := r.Find(p.Check, p.Target).Basis()
	b.From = r.Stamp()
	for _, a := range p.Also {
		b.Causes = append(b.Causes, r.Find(a.Check, a.Target).Reading())
	}
	for _, s := range p.Symptoms {
		if s.Status.Bad() {
			b.Symptoms = append(b.Symptoms, r.Find(s.Check, s.Target).Reading())
		}
	}
	if len(r.StoppedFunctions(p)) == 0 {
		b.Victims = r.storedVictims(p)
	}
	return b
}

// Viewpoints returns the nodes from within which its causes were seen.
func (b Basis) Viewpoints() (nodes []string) {
	for _, cause := range b.Causes {
		if cause.Viewpoint != "" && !slices.Contains(nodes, cause.Viewpoint) {
			nodes = append(nodes, cause.Viewpoint)
		}
	}
	return nodes
}

// A Fate is what a run says about the findings of an earlier problem.
type Fate int

// The fates. A problem with several causes has the last of theirs.
const (
	FatePassed     Fate = iota // the check passes for the target
	FateUnlisted               // its data was read again, and the check reports something else or nothing there
	FateBlocked                // its cause is gone, and other faults hold up all its victims
	FateWaiting                // its victims have not moved on
	FateSuppressed             // the configuration hides the finding now
	FateSkipped                // the run did not look for it
	FateUnknown                // the check has no result
	FateUnread                 // a source that showed it did not answer
	FateElsewhere              // the run is of another cluster, or older
)

// A Recheck is the fate of an earlier problem.
type Recheck struct {
	Fate Fate
	// Of is the finding that decides, and Why says what is missing if it is unseen.
	Of  Reading
	Why string
}

// IsUnseen reports whether the run cannot tell that the problem has ended.
func (c Recheck) IsUnseen() bool { return c.Fate >= FateSkipped }

// HasEnded reports whether the run shows that the problem is over.
func (c Recheck) HasEnded() bool { return c.Fate <= FateUnlisted }

// Recheck holds the one rule for the end of a problem: a newer run of the same cluster must have read the data that
// showed it again, and its victims must have moved on.
func (r *Report) Recheck(b Basis) Recheck {
	if why := b.From.Objection(r.Stamp()); why != "" && len(b.Causes) > 0 {
		return Recheck{FateElsewhere, b.Causes[0], why}
	}
	c := r.recheckFindings(b)
	if !c.HasEnded() || len(b.Causes) == 0 {
		return c
	}
	for _, cause := range b.Causes {
		if work := r.WaitsAgain(cause); work != nil {
			return Recheck{FateWaiting, cause, work.Subject.String() + " waits again"}
		}
	}
	switch progress := r.ProgressOf(b.Victims); {
	case len(progress.Waiting) > 0:
		return Recheck{FateWaiting, b.Causes[0], progress.Waiting[0].String() + " still waits"}
	case progress.IsBlocked():
		return Recheck{FateBlocked, b.Causes[0], progress.Blocked[0].String() + " waits for another reason"}
	}
	return c
}

// recheckFindings says whether the findings of a basis were looked for again.
//
// The cause decides alone if its check passes, or if its object is gone from a list that was read. The diagnosis reports other
// causes only beside a symptom, such as a line in a log or a changed setting. Their symptoms must have been read again too.
// If the run did not look for the cause, as on a worker that is no suspect any more, its measured symptoms must have ended.
func (r *Report) recheckFindings(b Basis) (worst Recheck) {
	for _, cause := range b.Causes {
		if c := r.RecheckFinding(cause); c.Fate > worst.Fate {
			worst = c
		}
	}
	if worst.Fate != FateSkipped && (worst.Fate != FateUnlisted || !slices.ContainsFunc(b.Causes, r.needsSymptom)) {
		return worst
	}
	hasPassed, persists := false, false
	for _, symptom := range b.Symptoms {
		c := r.RecheckFinding(symptom)
		if c.Fate == FateUnread {
			return c
		}
		if !symptom.Logged {
			hasPassed = hasPassed || c.Fate == FatePassed
			persists = persists || c.Fate == FateUnknown || r.StatusOf(symptom.Check, symptom.Target).Bad()
		}
	}
	if hasPassed && !persists {
		return Recheck{Fate: FateUnlisted}
	}
	return worst
}

// needsSymptom reports whether the run may have left out a cause only because it saw no symptom.
func (r *Report) needsSymptom(x Reading) bool {
	isListed := func(name collectors.SourceName) bool { return hasPrefix(name, "list ") }
	return x.Logged || x.IsChange || r.StatusOf(x.Check, x.Target) == checks.Info || !slices.ContainsFunc(x.ReadFrom.Data, isListed)
}

// RecheckFinding returns the fate of one finding. It does not say whether the run has the same trouble.
func (r *Report) RecheckFinding(x Reading) Recheck {
	hasRun, isIncomplete, own := false, false, []Finding(nil)
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Check == x.Check {
			hasRun, isIncomplete = true, isIncomplete || f.isUnknown()
			if f.Target.String() == x.Target.String() {
				own = append(own, *f)
			}
		}
	}
	has := func(is func(Finding) bool) bool { return slices.ContainsFunc(own, is) }
	passes := len(own) > 0 && !has(func(f Finding) bool { return f.Status != checks.OK })
	sources := x.ReadFrom.Data
	if !passes {
		sources = slices.Concat(sources, x.ReadFrom.Listing)
	}
	if len(own) > 0 {
		sources = slices.Concat(sources, x.ReadFrom.Weighed)
	}
	among := func(all []collectors.SourceName) int {
		return slices.IndexFunc(sources, func(name collectors.SourceName) bool { return slices.Contains(all, name) })
	}
	unseen := func(fate Fate, format string, a ...any) Recheck { return Recheck{fate, x, fmt.Sprintf(format, a...)} }
	switch unread, skipped := among(r.Sources.Unread), among(r.Sources.Skipped); {
	case has(func(f Finding) bool { return f.Suppressed != nil && f.Suppressed.Problem == "" }):
		return Recheck{Fate: FateSuppressed, Of: x}
	case unread >= 0:
		return unseen(FateUnread, "a request that showed it has no answer now: %s", sources[unread])
	case has(func(f Finding) bool { return f.Status.Bad() }):
		return Recheck{Fate: FateUnlisted, Of: x}
	case has(Finding.isUnknown), len(own) == 0 && isIncomplete:
		return unseen(FateUnknown, "the check %s has no result for %s", x.Check, x.Target)
	case passes:
		return Recheck{Fate: FatePassed, Of: x}
	case len(sources) == 0 && slices.Contains(r.Sources.Incomplete, x.Check): // an older report names no sources
		return unseen(FateUnknown, "the check %s lacks some of its data", x.Check)
	case !hasRun:
		return unseen(FateSkipped, "the check %s was not run", x.Check)
	case skipped >= 0:
		return unseen(FateSkipped, "a request that showed it was not made: %s", sources[skipped])
	case x.Viewpoint != "" && !slices.Contains(r.Viewpoints, x.Viewpoint):
		return unseen(FateSkipped, "it was seen on %s, which this run has not reached", x.Viewpoint)
	}
	return Recheck{Fate: FateUnlisted, Of: x}
}

func (f Finding) isUnknown() bool {
	return f.Status == checks.Unknown || (f.Suppressed != nil && f.Suppressed.Status == checks.Unknown)
}

// AddUnseen adds an unknown finding for an earlier problem that may still be there, so that the report is not OK.
func (r *Report) AddUnseen(p Problem, c Recheck) {
	gap := collectors.Gapf(collectors.Absent, "an earlier run found a problem that may still be there (%s): %s", p.Headline(), c.Why)
	r.Findings = append(r.Findings, Finding{Check: c.Of.Check, Component: p.Component, Target: c.Of.Target, Status: checks.Unknown, Summary: gap.Detail, Gap: gap})
	r.Totals.Unknown++
	if r.Status != checks.Critical {
		r.Status = checks.Unknown
	}
}
