package judge

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

func TestAMessageAboutAnAddressIsAboutItsNode(t *testing.T) {
	nodes := entity.Nodes{{Name: "cp-1", Aliases: []string{"10.0.0.1", "10.0.0.9"}}, {Name: "cp-2", Aliases: []string{"10.0.0.9"}}}
	for address, want := range map[string]string{"10.0.0.1": "cp-1", "10.0.0.9": "10.0.0.9", "10.0.0.3": "10.0.0.3"} {
		f := checks.Finding{Target: collectors.Target{Component: collectors.Nodes, Name: address, Node: address}}
		f.Observation.Logged, f.Observation.Entity.Node = true, address
		if got := withNodeNames([]checks.Finding{f}, nodes)[0]; got.Target.Name != want || got.Observation.Entity.Node != want {
			t.Errorf("%s: got %s on %s, want %s", address, got.Target, got.Observation.Entity.Node, want)
		}
	}
}
