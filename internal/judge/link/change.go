package link

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/place"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// These tests are about what was changed, and what fails.

func isPending(x *pair) bool { return x.drift.IsPending }

func isChanged(x *pair) bool { return x.drift.Changed }

func isOfObject(x *pair) bool { return x.drift.Object != "" }

func isFileEdit(x *pair) bool { return x.drift.IsFileEdit() }

func isRaisedLimit(x *pair) bool { return x.drift.Suspect().Raised }

func isOlderThanItsFile(x *pair) bool { return x.drift.Edit == setup.Custom }

func isFaultyFile(x *pair) bool { return x.drift.Kind == drift.WholeFile && x.drift.Version.IsFaulty() }

func isOnlyPossibleOrigin(x *pair) bool { return x.drift.Origin.Possible }

func differsFromHealthyRun(x *pair) bool { return !x.drift.Suspect().Healthy.IsZero() }

// bypassesSlowBackend reports whether a setting was added or removed, while the problem lies in a backend
// of the API server.
func bypassesSlowBackend(x *pair) bool {
	root := &x.failure.Root
	isAtBackend := root.Has(budget.AtBackend) || slices.ContainsFunc(x.failure.Findings, func(f checks.Finding) bool {
		return f.Observation.Kind == root.Observation.Kind && f.Has(budget.AtBackend)
	})
	return x.drift.Kind == drift.Setting && x.drift.Edit != setup.Altered && isAtBackend
}

// isClearedByDiagnosis reports whether the effects of a setting are known. The diagnosis has then weighed it already.
func isClearedByDiagnosis(x *pair) bool {
	s := x.drift.Suspect()
	return s.IsRoutine(x.drift.Programs) || s.ActsOnlyOnItsFunctions(x.drift.Programs)
}

func isMentioned(x *pair) bool {
	return slices.ContainsFunc(x.failure.Findings, func(f checks.Finding) bool {
		// An edit that waits for a stopped kubelet is named by the finding that says so, and has caused nothing.
		isOnlyWaiting := f.Observation.Kind == condition.ConfigNotApplied && x.failure.Condition != condition.ConfigNotApplied
		return f.Status.Bad() && !isOnlyWaiting && setup.MentionsOf(f).Include(x.drift.Suspect())
	})
}

func hasKnownCause(x *pair) bool {
	return x.failure.IsConfirmed && trait.ClassOf(x.failure.Condition) == trait.Specific
}

func isUnexplainedOutage(x *pair) bool {
	return x.failure.Status == checks.Critical && !x.failure.IsConfirmed
}

// servesAny reports whether the drift serves a function that matches.
func (x *pair) servesAny(matches func(function.Function) bool) bool {
	return slices.ContainsFunc(function.All, func(f function.Function) bool {
		return slices.Contains(x.drift.Suspect().Serves, f.Failure()) && matches(f)
	})
}

// servesFailingFunction counts the functions that the problem shows failing, and those that have its root
// on their path.
func servesFailingFunction(x *pair) bool {
	subjectOf := func(f checks.Finding) function.Subject {
		at := place.Of(&f)
		return function.Subject{Finding: f, Programs: at.Programs, Node: at.Node}
	}
	return x.servesAny(func(served function.Function) bool {
		if served == function.Redundancy {
			return false
		}
		showsFailure := func(f checks.Finding) bool { return subjectOf(f).Shows(served).Bad() }
		return subjectOf(x.failure.Root).OnPath(served) || slices.ContainsFunc(x.failure.Findings, showsFailure)
	})
}

func servesFailingAddOn(x *pair) bool {
	return x.servesAny(func(served function.Function) bool {
		isOfAddOn := func(f checks.Finding) bool { return function.Subject{Finding: f}.IsAddOnOf(served) }
		return slices.ContainsFunc(x.failure.Findings, isOfAddOn)
	})
}

func servesAddOnOfRoot(x *pair) bool {
	return x.servesAny(function.Subject{Finding: x.failure.Root}.IsAddOnOf)
}

// altersAdmissionOfFailingPods reports whether a setting of admission was changed before pods began to fail.
func altersAdmissionOfFailingPods(x *pair) bool {
	isSettingOnNode := !isOfObject(x) && !isFileEdit(x)
	altersAdmission := isSettingOnNode && slices.Contains(x.drift.Suspect().Serves, condition.AdmitFails)
	isOfNewPods := function.Subject{Finding: x.failure.Root}.OnPath(function.StartPods)
	return altersAdmission && isOfNewPods && x.failure.Onset.After(x.drift.At)
}

func rootRefusesFlags(x *pair) bool {
	root := x.failure.Root
	isInvalid := root.Observation.Kind == condition.ConfigInvalid && !root.Observation.Logged
	return isInvalid && root.Status == checks.Critical
}
