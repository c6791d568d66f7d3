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

func TestThreeRepairedWorkersOfFortyAreOnlyAnImprovement(t *testing.T) {
	x := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 40, function.Fails).proof(t)
	if got, want := x.FurtherNodes(startedOn(worker(1))), []string{worker(40), worker(39)}; !slices.Equal(got, want) {
		t.Errorf("got further test pods on %v, want them on %v", got, want)
	}
	tried := startedOn(worker(1), worker(2), worker(3))
	after := at(time.Minute).finding("cni", checks.OK).problem("sandboxes", "pods").stuckOn(4, 40, function.Impaired)
	if got := expect(t, "37 are left", x, after, Improved, "on 37 of 40 nodes", tried...); got.OtherNode() != worker(4) {
		t.Errorf("got the next node %q, want %s", got.OtherNode(), worker(4))
	}
	after = at(time.Minute).finding("cni", checks.OK).problem("sandboxes", "pods").stuckOn(1, 3, function.Impaired)
	expect(t, "only old errors are left", x, after, Fixed, "new pods start", tried...)
}

func TestAWorkerWithAnotherFaultDoesNotHoldUpTheProof(t *testing.T) {
	isDown := func(r *report.Report) {
		last := &r.Problems[len(r.Problems)-1]
		last.Condition, last.Subject.Node = condition.NodeNotReady, worker(2)
	}
	x := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 2, function.Fails).problem("down", "node").with(isDown).proof(t)
	after := at(time.Minute).finding("cni", checks.OK).problem("down", "node").with(isDown).stuckOn(2, 2, function.Impaired)
	expect(t, "it is still down", x, after, Fixed, "new pods start", startedOn(worker(1))...)
}
