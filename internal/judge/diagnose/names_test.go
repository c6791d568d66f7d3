package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/entity"
)

func TestASlowDiskExplainsOnlyTheLogOfItsOwnNode(t *testing.T) {
	nodes := entity.Nodes{{Name: "alpha", Aliases: []string{"infra-a"}}, {Name: "beta", Aliases: []string{"infra-b"}}}
	for writer, want := range map[string]int{"infra-a": 1, "infra-b": 2, "unheard-of": 1} {
		d := Diagnose([]checks.Finding{{
			Check: "disk", Status: checks.Warning, Target: collectors.Target{Component: collectors.Host, Name: "sda", Node: "alpha"},
			Observation: c.Observation{Kind: c.DiskSlow, State: c.Present},
		}, {
			Check: "log", Status: checks.Warning, Target: collectors.Target{Component: collectors.Etcd, Name: writer},
			Observation: c.Observation{Kind: c.WALFsyncSlow, State: c.Present, Logged: true},
		}}, nodes...)
		if len(d.Problems) != want {
			t.Errorf("logged by %s: got %d problems, want %d", writer, len(d.Problems), want)
		}
	}
}
