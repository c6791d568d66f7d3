package fit_test

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/fit/fittest"
)

// BenchmarkPending judges 10,000 Pending pods against 5,000 nodes, on all cores.
func BenchmarkPending(b *testing.B) {
	c, pending := fittest.Large()
	b.ReportAllocs()
	for b.Loop() {
		m := fit.New(c)
		m.JudgeAll(pending)
		states := map[fit.State]int{}
		for _, p := range pending {
			states[m.Judge(p).State]++
		}
		if states[fit.Unschedulable] == 0 || states[fit.Fits] == 0 {
			b.Fatal(states)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Seconds())/float64(b.N), "s/run")
}

// BenchmarkDistinct is the same where no two pods are alike.
func BenchmarkDistinct(b *testing.B) {
	c, pending := fittest.Large()
	for i, p := range pending {
		p.Labels["own"] = fmt.Sprint(i)
	}
	pending = pending[:1000]
	for b.Loop() {
		m := fit.New(c)
		for _, p := range pending {
			m.Judge(p)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N)/float64(len(pending)), "ms/pod")
}

// BenchmarkChanges proposes changes for one pod of a large cluster.
func BenchmarkChanges(b *testing.B) {
	c, pending := fittest.Large()
	m := fit.New(c)
	p := pending[2].DeepCopy()
	p.Spec.NodeSelector = map[string]string{"pool": "none"}
	p.Spec.Containers[0].Resources.Requests[v1.ResourceCPU] = resource.MustParse("15")
	for b.Loop() {
		if len(m.Changes(p)) == 0 {
			b.Fatal("none")
		}
	}
}
