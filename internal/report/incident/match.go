package incident

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

// explains reports whether a later problem is an earlier one, which has gone, with another diagnosis.
func explains(was, is report.Problem) bool {
	isFollowedUp := was.Check == is.Check && was.Target.Is(is.Target) // as from a waiting pod to its provisioner
	isFirstSign := isSymptomOnly(was) || haveSameOwner(was, is) || isFollowedUp
	areUnsure := was.Confidence != diagnose.Confirmed && is.Confidence != diagnose.Confirmed
	return isEffectOf(is, was) || (isEffectOf(was, is) && isFirstSign) || (areUnsure && intersect(was.Effects, is.Effects))
}

func isNoWorse(s, than checks.Status) bool { return s.Severity() <= than.Severity() }

// wasMerged reports whether a problem is older than an incident without an identity. Such releases gave all causes of a check one target.
func wasMerged(x report.Incident, p report.Problem) bool {
	isOlder := !p.FirstSeen.IsZero() && p.FirstSeen.Before(x.Until)
	return len(x.Parts) == 0 && p.ID != "" && p.Check == x.Problem.Check && isOlder && isNoWorse(p.Status, x.Worst)
}

func isSymptomOnly(p report.Problem) bool { return p.Confidence == diagnose.SymptomOnly }

func haveSameOwner(a, b report.Problem) bool {
	return a.ID != "" && a.Identity.Owner == b.Identity.Owner
}

// isEffectOf reports whether the cause of a problem is a symptom of another.
func isEffectOf(p, other report.Problem) bool {
	if len(p.AllParts()) > 0 && len(other.Effects) > 0 {
		return intersect(p.AllParts(), other.Effects)
	}
	return slices.ContainsFunc(other.Symptoms, func(s report.Symptom) bool { return s.Status.Bad() && IsCauseOf(p, s.Check, s.Target) })
}

// intersect compares exactly, because a symptom's owner is often a large group.
func intersect(a, b []identity.Identity) bool {
	return slices.ContainsFunc(a, func(id identity.Identity) bool { return slices.Contains(b, id) })
}

// sharesCause compares two problems of which one has no identity.
func sharesCause(a, b report.Problem) bool {
	return IsCauseOf(a, b.Check, b.Target) || slices.ContainsFunc(b.Also, func(x report.Also) bool { return IsCauseOf(a, x.Check, x.Target) })
}

// IsCauseOf reports whether the finding of a check for a target is the cause of a problem, on its first target or another.
func IsCauseOf(p report.Problem, check checks.ID, target collectors.Target) bool {
	is := func(c checks.ID, t collectors.Target) bool { return c == check && t.String() == target.String() }
	return is(p.Check, p.Target) || slices.ContainsFunc(p.Also, func(a report.Also) bool { return is(a.Check, a.Target) })
}

// Accounts reports whether an episode that a run has found in the past is a trace of an incident, such as a restart that it caused.
func Accounts(x report.Incident, episode report.Problem) bool {
	isOwn := func(part identity.Identity) bool {
		return slices.ContainsFunc(x.Parts, part.Overlaps) || slices.Contains(x.Problem.Effects, part)
	}
	isLater := func(p report.Period) bool { return x.State == report.IncidentEnded && p.From.After(x.Until) }
	isForeign := func(part identity.Identity) bool { return !isOwn(part) }
	isWithin := len(episode.AllParts()) > 0 && !slices.ContainsFunc(episode.AllParts(), isForeign) && (x.Worst == checks.Critical || !episode.WasCritical)
	return isWithin && !slices.ContainsFunc(episode.Periods, isLater)
}
