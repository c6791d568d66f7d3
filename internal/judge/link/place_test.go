package link_test

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

func TestAMissingCNIFileExplainsANodeWithoutANetwork(t *testing.T) {
	file := filecopy.Change{Node: "cp-1", Version: host.Version{Role: host.Runtime, Type: host.NetworkFile, Missing: true}}
	root := checks.Finding(*new(checks.Verdict).Observes(condition.NodeNotReady).On(condition.Kubelet, "cp-1"))
	for cause, want := range map[condition.Kind]bool{condition.CNINotReady: true, condition.RuntimeDown: false} {
		if got := link.StopsReader(drift.OfFile(file), diagnose.Problem{Root: root, Condition: cause}.Failure()); got != want {
			t.Errorf("%s: got %t", cause, got)
		}
	}
}
