package link

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/place"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Search is what the diagnosis knows about a failure while it looks for the cause.
type Search struct {
	// Subject is the root at its place in the cluster.
	Subject function.Subject
	// Class says how specific the root is.
	Class trait.Class
	// Actors are the programs whose failure the root is.
	Actors []condition.Program
	// Failing are the functions that fail by themselves, and not because they need one that the root stops.
	Failing []function.Function
	// Mentions has those of each of the failure's findings.
	Mentions []setup.Mentions
	Run      Run
}

// A Run answers the questions that take the other findings of a diagnosis.
type Run interface {
	// RootIsAtLimit reports whether the root shows work waiting at a limit that a change has lowered.
	RootIsAtLimit(setup.Suspect) bool
	// AnyIsAtLimit reports the same of any finding.
	AnyIsAtLimit(setup.Suspect) bool
	// LimitHasRoom reports whether a changed limit was raised, or was measured and is not reached.
	LimitHasRoom(setup.Suspect) bool
	// LeadsAgain reports whether the elected components were measured, and each has a leader.
	LeadsAgain() bool
	// WorkedUntil returns the time up to which all of some functions were seen to work at the root's place.
	WorkedUntil([]function.Function) (time.Time, bool)
	// IsBlamed reports whether a drift is the cause of another failure already.
	IsBlamed(drift.Drift) bool
}

// Evidence is what speaks for a setting as the cause of a failure.
type Evidence struct {
	// IsFault says that the setting is wrong in itself, in a way that can cause this failure.
	IsFault bool
	// IsMentioned says that an error of the failure refers to it.
	IsMentioned bool
	// IsReached says that it has lowered a limit at which the failing work waits.
	IsReached bool
	// IsServed says that it serves a function that fails.
	IsServed bool
	// IsHere says that it can be on the root's node.
	IsHere bool
	// IsProven says that more than time and place speak against it.
	IsProven bool

	isLocated  bool // it belongs to the instance that fails
	isUpstream bool // it serves a function that has the root on its path, and that a failing one needs
}

func (e Evidence) link() Link {
	l := Link{Strength: Circumstantial, Reason: "it was changed before that began", Evidence: e}
	switch {
	case e.IsMentioned:
		l.Strength = Named
		l.Reason = "the error refers to that setting"
	case e.IsReached:
		l.Reason = "the limit that it sets is reached"
	case e.IsServed:
		l.Reason = "the function depends on that setting"
	}
	return l
}

func (x *pair) weigh() Evidence {
	search := x.failure.Search
	suspect := x.drift.Suspect()
	status := x.drift.Finding.Status

	e := Evidence{IsHere: x.mayBeOnNodeOfRoot()}
	e.IsMentioned = slices.ContainsFunc(search.Mentions, func(m setup.Mentions) bool { return m.Include(suspect) })
	e.IsReached = e.IsHere && search.Run.RootIsAtLimit(suspect)
	e.IsServed = x.servesAny(func(f function.Function) bool { return slices.Contains(search.Failing, f) })
	e.IsFault = status == checks.Critical || (status.Bad() && (e.IsServed || e.IsMentioned))
	e.isLocated = e.IsHere && len(x.drift.Programs) > 0 && x.mayBeOfAny(search.Actors)
	e.isUpstream = x.servesAny(func(served function.Function) bool {
		needsIt := func(f function.Function) bool { return f == served || f.Needs(served) }
		return search.Subject.OnPath(served) && slices.ContainsFunc(search.Failing, needsIt)
	})
	if rootIsChange(x) && (e.IsMentioned || x.isSettingOfRoot()) { // the root is a broken reference in this setting
		e.IsMentioned = true
		e.IsServed = true
	}
	e.IsProven = e.IsFault || (e.IsMentioned && !isTouched(x))
	return e
}

func (x *pair) isSettingOfRoot() bool {
	own, _ := setup.SuspectOf(x.failure.Root)
	return x.drift.Setting == own.Setting
}

func (x *pair) mayBeOnNodeOfRoot() bool {
	if x.root.Node == "" {
		return true
	}
	own := place.Of(x.drift.Finding).Node
	listed := x.drift.Finding.Values(condition.Node)
	return (own == "" || own == x.root.Node) && (listed == nil || slices.Contains(listed, x.root.Node))
}

// mayBeOfAny reports whether the drift can belong to one of some programs. It is false if there are none.
func (x *pair) mayBeOfAny(programs []condition.Program) bool {
	return len(programs) > 0 && place.Overlap(x.drift.Programs, programs)
}

func isFault(x *pair) bool { return x.evidence.IsFault }

func isInError(x *pair) bool { return x.evidence.IsMentioned }

func isReachedLimit(x *pair) bool { return x.evidence.IsReached }

func isServed(x *pair) bool { return x.evidence.IsServed }

func isHere(x *pair) bool { return x.evidence.IsHere }

func isProven(x *pair) bool { return x.evidence.IsProven }

func isLocated(x *pair) bool { return x.evidence.isLocated }

func isUpstream(x *pair) bool { return x.evidence.isUpstream }
