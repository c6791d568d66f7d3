package proof

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

func worker(n int) string { return fmt.Sprintf("w-%02d", n) }

// stuckOn says that pods do not start on some workers, by the first and the last of their numbers.
func (s *state) stuckOn(first, last int, is function.State) *state {
	s.function(function.StartPods, is)
	for n := first; n <= last; n++ {
		s.Functions[0].Nodes = append(s.Functions[0].Nodes, function.NodeStatus{Node: worker(n), State: function.Fails})
	}
	return s
}

func startedOn(nodes ...string) (all []canary.Result) {
	for _, node := range nodes {
		r := canaryUpTo(canary.Ready, canary.Done)
		r.Node, r.Candidates = node, []string{worker(1), worker(2), worker(3), worker(4), worker(5)}
		all = append(all, r)
	}
	return all
}

func TestRepairingSomeOfTheStuckWorkersIsOnlyAnImprovement(t *testing.T) {
	x := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 5, function.Fails).proof(t) // a report lists five nodes
	if got, want := x.FurtherNodes(startedOn(worker(1))), []string{worker(5), worker(4)}; !slices.Equal(got, want) {
		t.Errorf("got further test pods on %v, want them on %v", got, want)
	}
	after := func(first, last int) *state {
		return at(time.Minute).finding("cni", checks.OK).problem("sandboxes", "pods").stuckOn(first, last, function.Impaired)
	}
	failed := canaryUpTo(canary.Ready, canary.Failed)
	failed.Node = worker(5)
	expect(t, "three were repaired", x, after(4, 8), Improved, "start on w-01, but not on w-05", append(startedOn(worker(1)), failed)...)
	expect(t, "none was repaired", x, after(1, 5), NotFixed, "failed", failed)

	tried := startedOn(worker(1), worker(5), worker(4))
	if got := expect(t, "the listed ones were repaired", x, after(6, 10), Improved, "do not start on w-06", tried...); got.OtherNode() != worker(6) {
		t.Errorf("got the next node %q, want %s", got.OtherNode(), worker(6))
	}
	expect(t, "only old errors are left", x, after(4, 5), Fixed, "new pods start", tried...)
}

func TestAWorkerWithAnotherFaultDoesNotHoldUpTheProof(t *testing.T) {
	for name, describe := range map[string]func(*report.Problem){
		"another kind": func(p *report.Problem) { p.Condition = condition.NodeNotReady },
		"much older":   func(p *report.Problem) { p.FirstSeen = repaired.Add(-24 * time.Hour) },
	} {
		onSecond := func(r *report.Report) {
			last := &r.Problems[len(r.Problems)-1]
			last.Subject.Node = worker(2)
			describe(last)
		}
		x := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 2, function.Fails).problem("down", "node").with(onSecond).proof(t)
		after := at(time.Minute).finding("cni", checks.OK).problem("down", "node").with(onSecond).stuckOn(2, 2, function.Impaired)
		expect(t, name, x, after, Fixed, "new pods start", startedOn(worker(1))...)
	}
}
