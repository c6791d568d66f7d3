package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
)

// An Acceptance silences a known problem with its symptoms, as long as the problem is no worse and no wider than it was.
type Acceptance struct {
	// ID is that of the problem when it was accepted.
	ID     string `json:"id"`
	Reason string `json:"reason"`
	// Expires is zero if it never expires.
	Expires time.Time `json:"expires,omitzero"`
	// Server, if set, is the [Cluster.Key] of the only cluster that it holds for.
	Server string `json:"server,omitempty"`
	// Covers are the parts of the problem.
	Covers []Identity `json:"covers"`
	// AtMost, Impact and Namespaces are the problem's status, impact and number of affected namespaces.
	AtMost     checks.Status `json:"atMost"`
	Impact     impact.Level  `json:"impact,omitempty"`
	Namespaces int           `json:"namespaces,omitempty"`
	// Work says whether requests or pods failed. An acceptance of a delay does not cover failures.
	Work Work `json:"work,omitempty"`
	// From says where it is stored.
	From string `json:"from,omitempty"`
	// State is "applied", "exceeded", "expired" or "unmatched" in a report.
	State AcceptanceState `json:"state,omitempty"`
	// Headline is that of the problem which it was applied to.
	Headline string `json:"headline,omitempty"`
}

// An AcceptanceState says what an acceptance did in a run.
type AcceptanceState string

// The states.
const (
	AcceptanceApplied   AcceptanceState = "applied"
	AcceptanceExceeded  AcceptanceState = "exceeded" // its problem is worse or wider
	AcceptanceExpired   AcceptanceState = "expired"
	AcceptanceUnmatched AcceptanceState = "unmatched"
)

// Key is what an acceptance calls the cluster: its API server or, for a run without one, the node or "files".
func (c Cluster) Key() string {
	if c.Server == "" && c.Mode == "node" {
		return "node " + c.Name
	}
	return cmp.Or(c.Server, "files")
}

// AcceptanceOf returns the acceptance of some parts of a problem, without its reason and expiry.
func AcceptanceOf(p Problem, parts []Identity) Acceptance {
	a := Acceptance{ID: p.ID, Covers: parts, AtMost: p.Status, Impact: p.Impact, Namespaces: p.Affected.Namespaces, Work: p.Work}
	if len(parts) < len(p.AllParts()) {
		a.ID = parts[0].ID()
	}
	return a
}

// HasExpired reports whether the acceptance has ended by a time.
func (a Acceptance) HasExpired(at time.Time) bool {
	return !a.Expires.IsZero() && !at.Before(a.Expires)
}

// Ends says until when it holds.
func (a Acceptance) Ends() string { return Suppression{Expires: a.Expires}.Ends() }

// Subject names what is accepted, such as "workload dev/trainer".
func (a Acceptance) Subject() string { return Owners(a.Covers) }

// Owners names the owners of some parts.
func Owners(parts []Identity) string {
	var names []string
	for _, part := range parts {
		if name := part.Owner.String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return checks.List(names, 3)
}

func (a Acceptance) covers(part Identity) bool {
	return slices.ContainsFunc(a.Covers, func(own Identity) bool { return own.Covers(part) })
}

// accept moves the problems that the run's acceptances cover to Accepted, and suppresses their findings.
// It follows the diagnosis, because an accepted problem must be recognised with all the evidence of the run.
func (r *Report) accept(run Run, ids []identities, by []*SuppressedBy) {
	for _, a := range run.Acceptances {
		if a.Server != "" && a.Server != r.Cluster.Key() {
			continue
		}
		if a.State = AcceptanceUnmatched; a.HasExpired(r.StartedAt) {
			a.State = AcceptanceExpired
		}
		r.Acceptances = append(r.Acceptances, a)
	}
	if len(r.Acceptances) == 0 {
		return
	}
	for i, d := range run.Diagnosis.Problems {
		p := newProblem(d, nil)
		p.setIdentity(ids[i])
		p.setState(d.Course(), run)
		p.Impact, p.Affected, p.Condition, p.Confidence = d.Impact.Level, d.Impact.Affected, d.Condition, d.Confidence
		p.Work = workOf(d)
		if a := r.acceptanceOf(p); a != nil {
			r.Accepted = append(r.Accepted, p.Brief())
			suppressAll(d, SuppressedBy{Reason: a.Reason, Expires: a.Expires, From: a.From, Problem: p.ID}, run.Findings, by)
		}
	}
	r.Waiting = slices.DeleteFunc(slices.Clone(r.Waiting), r.acceptsWait)
}

// acceptanceOf returns the first of the acceptances that together cover a problem, or nil. It updates their states.
func (r *Report) acceptanceOf(p Problem) *Acceptance {
	var used []*Acceptance
	isWithin, namespaces := true, 0
	for i := range r.Acceptances {
		if a := &r.Acceptances[i]; a.State != AcceptanceExpired && slices.ContainsFunc(p.AllParts(), a.covers) {
			isNoWorse := p.Status.Severity() <= a.AtMost.Severity() && (a.Impact == "" || p.Impact.Compare(a.Impact) >= 0)
			used, isWithin, namespaces = append(used, a), isWithin && isNoWorse && !p.NewlyFails(a.Work, a.Impact), namespaces+a.Namespaces
		}
	}
	isUncovered := func(part Identity) bool {
		return !slices.ContainsFunc(used, func(a *Acceptance) bool { return a.covers(part) })
	}
	isAccepted := len(used) > 0 && isWithin && p.Affected.Namespaces <= max(1, namespaces) && !slices.ContainsFunc(p.AllParts(), isUncovered)
	for _, a := range used {
		if !isAccepted {
			a.State = AcceptanceExceeded
		} else if a.State == AcceptanceUnmatched {
			a.State, a.Headline = AcceptanceApplied, p.Headline()
		}
	}
	if !isAccepted {
		return nil
	}
	return used[0]
}

func suppressAll(p diagnose.Problem, cause SuppressedBy, findings []checks.Finding, by []*SuppressedBy) {
	members := map[diagnose.Identity]bool{}
	for _, f := range p.Findings() {
		members[diagnose.IdentityOf(f)] = true
	}
	for i := range findings {
		f := &findings[i]
		if by[i] == nil && f.Status != checks.OK && f.Status != checks.OutOfScope && members[diagnose.IdentityOf(*f)] {
			own := cause
			own.Status, by[i] = f.Status, &own
			revise.Suppress(f, cause.Reason)
		}
	}
}

func (r *Report) isAccepted(ids identities) bool {
	return slices.ContainsFunc(r.Accepted, func(p Problem) bool { return p.Identity == ids.whole })
}

// Accepts reports whether all signs that a function is bad belong to accepted problems, and it does not fail altogether.
func (r *Report) Accepts(f function.Status) bool {
	isUnaccepted := func(sign function.Sign) bool {
		return sign.State.Bad() && !slices.ContainsFunc(r.Findings, func(x Finding) bool {
			return x.Suppressed != nil && x.Suppressed.Problem != "" && x.Check == sign.Check && x.Target.Is(sign.Target)
		})
	}
	return len(r.Accepted) > 0 && f.State != function.Fails && !slices.ContainsFunc(f.Evidence, isUnaccepted)
}

// acceptsEpisode reports whether a problem that has ended is one that an acceptance covers.
func (r *Report) acceptsEpisode(p Problem) bool {
	isUncovered := func(part Identity) bool {
		return !slices.ContainsFunc(r.Acceptances, func(a Acceptance) bool {
			return a.State != AcceptanceExpired && a.covers(part) && (a.AtMost == checks.Critical || !p.WasCritical)
		})
	}
	return len(r.Acceptances) > 0 && !slices.ContainsFunc(p.AllParts(), isUncovered)
}

// acceptsWait reports whether waiting pods are those of an accepted problem.
func (r *Report) acceptsWait(w Waiting) bool {
	workload := identity.ParseWorkload(w.Of)
	return w.Others == 0 && slices.ContainsFunc(r.Accepted, func(p Problem) bool {
		return slices.ContainsFunc(slices.Concat(p.AllParts(), p.Effects), func(part Identity) bool {
			return part.Owner == workload || (part.Owner.Kind == identity.KindNamespace && part.Owner.Name == workload.Namespace)
		})
	})
}

// acceptsYoung reports whether waiting work is the rollout of an accepted workload.
func (r *Report) acceptsYoung(y Young) bool {
	workload, isWorkload := identity.WorkloadOf(y.Subject)
	return isWorkload && y.Subject.Kind != condition.RefPod && slices.ContainsFunc(r.Accepted, func(p Problem) bool {
		return slices.ContainsFunc(p.AllParts(), func(part Identity) bool { return part.Owner == workload })
	})
}

// Line says in one line what the acceptance did in a run.
func (a Acceptance) Line() string {
	subject := cmp.Or(a.Subject(), "problem "+a.ID)
	switch a.State {
	case AcceptanceExpired:
		return fmt.Sprintf("the acceptance of %s has expired; renew it, or run ktriage accept --remove %s", subject, a.ID)
	case AcceptanceExceeded:
		return fmt.Sprintf("the acceptance of %s does not apply, because the problem is worse or has spread", subject)
	case AcceptanceUnmatched:
		return fmt.Sprintf("the acceptance of %s matches no problem; if that is repaired, run ktriage accept --remove %s", subject, a.ID)
	}
	if a.Headline != "" {
		what, _, _ := strings.Cut(a.Headline, "; ")
		return fmt.Sprintf("%s. Accepted for %s, %s: %s", what, subject, a.Ends(), a.Reason)
	}
	return fmt.Sprintf("%s, %s: %s", subject, a.Ends(), a.Reason)
}
