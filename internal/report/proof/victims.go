package proof

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/function"
)

// startPatience is how long pods that have got a node may take to start, or to meet an error. A longer pull of an
// image is no fault.
const startPatience = 15 * time.Second

func (x Proof) hasVictimIn(namespace string) bool {
	return slices.ContainsFunc(x.Victims, func(v pending.Victim) bool { return v.Namespace == namespace })
}

func (x Proof) testVictims(seen Observation) []Test {
	if len(x.Victims) == 0 {
		return nil
	}
	p := seen.Report.ProgressOf(x.Victims)
	isEarly := seen.sinceRepair() < startPatience
	freed := slices.Concat(p.Moved, p.Starting)
	t := Test{Kind: OfVictims, State: Idle}
	switch waiting := x.ownAmong(p.Waiting); {
	case len(waiting) > 0:
		t.State, t.Text, t.victims = Fails, describe(waiting, "still waits", "still wait"), waiting
	case p.IsBlocked() && !x.IsOutage:
		t.State, t.victims = Fails, p.Blocked
		t.Text = describe(p.Blocked, "now waits", "now wait") + " for another reason"
	case len(p.Unseen) > 0:
		t.State, t.Text = Unknown, "the waiting pods could not all be listed"
	case len(p.Starting) > 0 && isEarly && !x.IsOutage:
		t.State, t.Text = Pending, describe(p.Starting, "is starting", "are starting")
	case len(freed) > 0:
		t.State, t.Text, t.isWork = Passes, describe(freed, "no longer waits", "no longer wait"), true
		if len(p.Starting) > 0 {
			t.Text = describe(freed, "has", "have") + " a node"
		}
		if left := pods(p.Waiting) + pods(p.Blocked); left > 0 {
			t.Text = fmt.Sprintf("%d of the %d pods that waited have moved on", pods(freed), pods(freed)+left)
		}
	}
	return []Test{t}
}

// ownAmong returns those of the waiting victims that the repair must free. A victim of an outage may have a fault of its own.
// But one that admission has refused, and that still has the same error, is in its controller's back-off.
func (x Proof) ownAmong(waiting []pending.Victim) []pending.Victim {
	return slices.DeleteFunc(slices.Clone(waiting), func(v pending.Victim) bool {
		wasRefused := v.Turn == pending.NotCreated && slices.Contains(x.Functions, function.Admit)
		return x.IsOutage && !wasRefused
	})
}

// describe returns a clause such as "2 pods of Deployment shop/web still wait".
func describe(victims []pending.Victim, singular, plural string) string {
	n := pods(victims)
	subject := checks.Count(n, "pod") + " of " + checks.Count(len(victims), "workload")
	switch first := victims[0]; {
	case len(victims) == 1 && first.Kind == "":
		subject = first.String()
	case len(victims) == 1:
		subject = checks.Count(n, "pod") + " of " + first.String()
	}
	if n == 1 {
		return subject + " " + singular
	}
	return subject + " " + plural
}

func pods(victims []pending.Victim) (n int) {
	for _, v := range victims {
		n += v.Pods
	}
	return n
}
