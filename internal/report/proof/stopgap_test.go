package proof

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report"
)

// writes sets the latency of writes on cp-1, cp-2 and so on.
func (s *state) writes(seconds ...float64) *state {
	for i, mean := range seconds {
		server := collectors.Target{Component: collectors.APIServer, Name: "cp-" + string(rune('1'+i))}
		s.Budgets = append(s.Budgets, budget.Budget{Work: budget.Write, Target: server, Seconds: mean, UsualSeconds: 0.02})
	}
	return s
}

func proofOfRecipe(before *state, slowest int, recipe edit.RecipeID) Proof {
	before.Problems[0].Budget = &before.Budgets[slowest]
	step := report.Remedy{Fixes: []command.Fix{{Action: edit.NewRecipe(recipe)}}}
	return OfRepair(&before.Report, before.Problems[0], report.Repair{Steps: []report.Remedy{step}, Plan: &report.Plan{Steps: []int{0}}})
}

func TestANewLeaderImprovesASlowLink(t *testing.T) {
	slowLink := func(seconds ...float64) *state {
		return at(-time.Minute).problem("slow link", "rtt").writes(seconds...)
	}
	x := proofOfRecipe(slowLink(0.78, 0.31, 0.62), 0, edit.MoveLeader)
	got := expect(t, "two servers recover", x, slowLink(0.015, 0.32, 0.02), Improved, "API writes take 320ms on cp-2 (before: 310ms, usually 20ms)")
	if got.Restored != "API writes are fast on cp-1 and cp-3" || !strings.HasSuffix(got.Evidence[1], "slow link") {
		t.Errorf("got %q with %q", got.Restored, got.Evidence)
	}
	expect(t, "none recovers", x, slowLink(0.78, 0.31, 0.62), NotFixed, "API writes take 780ms on cp-1")
	expect(t, "the delay moves to other servers", x, slowLink(0.38, 3, 3), NotFixed, "API writes take 3s on cp-2")
	nearLimit := proofOfRecipe(slowLink(0.8, 0.8, 0.13), 0, edit.MoveLeader)
	expect(t, "noise on a server near its limit", nearLimit, slowLink(0.79, 0.79, 0.06), NotFixed, "790ms on cp-1")
	expect(t, "the link recovers too", x, at(0).finding("rtt", checks.OK).writes(0.015, 0.02, 0.02), Fixed, "API writes take 15ms on cp-1")

	slowestBesideMember := proofOfRecipe(slowLink(0.4, 0.9, 0.4), 1, edit.MoveLeader)
	expect(t, "the slowest server stays slow", slowestBesideMember, slowLink(0.015, 0.9, 0.02), Improved, "900ms on cp-2")

	lasting := slowLink(0.78, 0.31, 0.62)
	lasting.Budgets[0].UsualSeconds = 0.7
	expect(t, "the fault has become usual", proofOfRecipe(lasting, 0, edit.MoveLeader), slowLink(0.015, 0.32, 0.02), Improved, "320ms on cp-2")

	expect(t, "a slow server is not measured", x, at(0).finding("rtt", checks.OK).writes(0.015, 0.02), Improved, "cp-3 could not be measured")
	mild := slowLink(0.3)
	mild.Budgets[0].UsualSeconds = 0.11
	expect(t, "nothing has changed", proofOfRecipe(mild, 0, edit.MoveLeader), at(0).finding("rtt", checks.OK).writes(0.3), NotFixed, "300ms")

	ofRealRepair := proofOfRecipe(slowLink(0.78, 0.31, 0.62), 0, edit.Defragment)
	expect(t, "a repair that should end the cause", ofRealRepair, slowLink(0.015, 0.02, 0.02), NotFixed, "slow link")
}
