package placement

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/fit/fittest"
)

// TestPodsKeptAsOneAreJudgedAlike holds that it makes no difference to the model
// whether pods are kept each by itself.
func TestPodsKeptAsOneAreJudgedAlike(t *testing.T) {
	whole, pending := fittest.Large()
	whole.Nodes = whole.Nodes[:300]
	var w World
	for _, n := range whole.Nodes {
		w.add(n)
	}
	for _, p := range whole.Pods {
		w.add(p.DeepCopy())
	}
	if len(w.Alike) == 0 || len(w.Pods) != len(pending) {
		t.Fatalf("%d templates, and %d pods by themselves; want %d, which have no node", len(w.Alike), len(w.Pods), len(pending))
	}
	one, other := fit.New(whole), fit.New(w.Cluster)
	for i := 0; i < len(pending); i += 2401 {
		p := pending[i]
		if diff := cmp.Diff(one.Judge(p), other.Judge(p)); diff != "" {
			t.Errorf("%s (-each by itself +as one):\n%.2000s", p.Name, diff)
		}
		if diff := cmp.Diff(one.Changes(p), other.Changes(p)); diff != "" {
			t.Errorf("changes for %s (-each by itself +as one):\n%.2000s", p.Name, diff)
		}
	}
}
