package proof

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

func cniOf(n int) collectors.Target {
	return collectors.Target{Component: collectors.Host, Name: "cni", Of: worker(n)}
}

// brokenFrom gives 200 workers a view. From a number on, they have a CNI file that is only information where no pod waits.
func brokenFrom(first int) func(*report.Report) {
	return func(r *report.Report) {
		for n := 1; n <= 200; n++ {
			f := report.Finding{Check: "cni", Target: cniOf(n), Status: checks.OK, Summary: "it loads"}
			if f.Viewpoint = worker(n); n >= first {
				f.Status, f.Summary = checks.Info, "its plugin is not installed"
			}
			r.Findings, r.Viewpoints = append(r.Findings, f), append(r.Viewpoints, worker(n))
		}
	}
}

func TestFixedNeedsAllNodesWithTheFault(t *testing.T) {
	before := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 1, function.Fails).with(brokenFrom(1))
	before.Problems[0].Target, before.Functions[0].Evidence[0].Target = cniOf(1), cniOf(1)
	step := report.Remedy{Nodes: before.Viewpoints}
	x := OfRepair(&before.Report, before.Problems[0], report.Repair{Steps: []report.Remedy{step}, Plan: &report.Plan{Steps: []int{0}}})
	after := func(firstLeft int) *state { return at(time.Minute).with(brokenFrom(firstLeft)) }

	started := startedOn(worker(1), worker(2), worker(3))
	expect(t, "all are repaired", x, after(201), Fixed, "new pods start", started...)
	expect(t, "no pod waits on the others", x, after(9), Improved, "gone on 8 nodes, and is left on 192", started...)

	failed := canaryUpTo(canary.Ready, canary.Failed)
	failed.Node = worker(200)
	expect(t, "the first test pod is on another node", x, after(200), Improved, "is left on 1: w-200", failed, started[0])
	expect(t, "no pod was seen to start", x, after(200), NotFixed, "is left on 1: w-200", failed)
	failed.Node = worker(1)
	expect(t, "the repair does not help", x, after(9), NotFixed, "is left on 192", failed, started[1])

	if got := expect(t, "no node is repaired", x, after(1), NotFixed, "pod startup failed", failed); !strings.Contains(got.Evidence[1], "left on 200 nodes") {
		t.Errorf("got %q, want a count of the nodes", got.Evidence)
	}

	unreached := after(9).with(func(r *report.Report) { r.Findings, r.Viewpoints = r.Findings[1:], r.Viewpoints[1:] })
	expect(t, "a repaired node is not reached", x, unreached, CannotTell, "gone on 7 nodes", started...)
}

func TestNodesAreCountedForAFaultThatStopsNoPod(t *testing.T) {
	wrongFrom := func(first int) func(*report.Report) {
		return func(r *report.Report) {
			brokenFrom(first)(r)
			for i, f := range r.Findings {
				if f.Status == checks.Info {
					r.Findings[i].Status = checks.Warning
				}
			}
		}
	}
	before := at(-time.Minute).with(wrongFrom(1))
	p := report.Problem{ID: "bad-cni", Check: "cni", Target: cniOf(1), Status: checks.Warning}
	for n := 2; n <= 200; n++ {
		p.Also = append(p.Also, report.Also{Check: "cni", Target: cniOf(n)})
	}
	expect(t, "eight are repaired", Of(&before.Report, p), at(time.Minute).with(wrongFrom(9)), NotFixed, "gone on 8 nodes, and is left on 192")
}
