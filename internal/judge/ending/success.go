package ending

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// isStoppedFunction matches a dated message that is not expected back.
func isStoppedFunction(t trouble) bool {
	isDated := !t.course.Last.IsZero() && !t.Has(timeline.Floating)
	hasStopped := t.course.Phase == c.PhaseOngoing && !t.Has(c.Ongoing)
	return t.Observation.Logged && isDated && hasStopped
}

func hasWorkedSince(t trouble) bool {
	worked, ok := t.successes.Since(t.index)
	return ok && worked.Until.Sub(t.course.Last) > timeline.Settle
}

func isRejectedPod(t trouble) bool { return len(t.Values(c.Creator)) == 1 && !t.recurs() }

func hasAllPods(t trouble) bool { return t.HasAllPods != nil && t.HasAllPods(t.Values(c.Creator)[0]) }

func isDatedEffect(t trouble) bool {
	return t.Observation.Logged && !t.Has(c.Fatal) && !t.course.Last.IsZero()
}

// hasCause reports whether the trouble is a symptom of a root that passes a test. Weak roots do not count.
func (t trouble) hasCause(passes func(root c.Observation) bool) bool {
	isSame := func(s diagnose.Symptom) bool { return s.Check == t.Check && s.Target.Is(t.Target) }
	return slices.ContainsFunc(t.problems, func(p diagnose.Problem) bool {
		return !p.Root.Has(timeline.Weak) && passes(p.Root.Observation) && slices.ContainsFunc(p.Symptoms, isSame)
	})
}

// stoppedWithCause looks for a problem with this symptom, whose cause was last seen at about the same time.
func stoppedWithCause(t trouble) bool {
	return t.hasCause(func(root c.Observation) bool {
		areBothDormant := t.course.Dormant && root.Course.Dormant
		return root.Over() && !areBothDormant && t.course.Last.Sub(root.Course.Last) <= timeline.Settle
	})
}

// isPastExit holds for the restarts of a process that has been healthy for a while.
func isPastExit(t trouble) bool { return t.kind == c.ProcessRestarting && t.Has(timeline.Resumed) }

// exitedWithEndedCause looks for a problem with this symptom, whose cause lasted until the last exit and is not expected back.
func exitedWithEndedCause(t trouble) bool {
	exit := t.Observation.During.From
	return !exit.IsZero() && t.hasCause(func(root c.Observation) bool {
		return root.Ended() && exit.Sub(root.Course.Last) <= timeline.Settle
	})
}
