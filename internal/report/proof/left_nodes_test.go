package proof

import (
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
	x := at(-time.Minute).problem("bad-cni", "cni").stuckOn(1, 1, function.Fails).with(brokenFrom(1)).with(func(r *report.Report) {
		p := &r.Problems[0]
		p.Target, r.Functions[0].Evidence[0].Target = cniOf(1), cniOf(1)
		for n := 2; n <= 200; n++ {
			p.Also = append(p.Also, report.Also{Check: "cni", Target: cniOf(n)})
		}
	}).proof(t)
	started := startedOn(worker(1), worker(2), worker(3))
	expect(t, "all are repaired", x, at(time.Minute).with(brokenFrom(201)), Fixed, "new pods start", started...)
	expect(t, "no pod waits on the others", x, at(time.Minute).with(brokenFrom(9)), Improved, "gone on 8 nodes, and is left on 192", started...)

	failed := canaryUpTo(canary.Ready, canary.Failed)
	failed.Node = worker(200)
	expect(t, "the test pod is on another node", x, at(time.Minute).with(brokenFrom(200)), Improved, "is left on 1: w-200", failed)
	failed.Node = worker(1)
	expect(t, "the repair does not help", x, at(time.Minute).with(brokenFrom(9)), NotFixed, "failed", failed)
}
