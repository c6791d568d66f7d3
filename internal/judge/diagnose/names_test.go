package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

func TestASlowDiskExplainsOnlyTheLogOfItsOwnNode(t *testing.T) {
	nodes := entity.Nodes{{Name: "alpha", Aliases: []string{"infra-a"}}, {Name: "beta", Aliases: []string{"infra-b"}}}
	for writer, want := range map[string]int{"infra-a": 1, "infra-b": 2, "unheard-of": 1} {
		d := Run{Nodes: nodes}.Diagnose([]checks.Finding{{
			Check: "disk", Status: checks.Warning, Target: collectors.Target{Component: collectors.Host, Name: "sda", Node: "alpha"},
			Observation: c.Observation{Kind: c.DiskSlow, State: c.Present},
		}, {
			Check: "log", Status: checks.Warning, Target: collectors.Target{Component: collectors.Etcd, Name: writer},
			Observation: c.Observation{Kind: c.WALFsyncSlow, State: c.Present, Logged: true},
		}})
		if len(d.Problems) != want {
			t.Errorf("logged by %s: got %d problems, want %d", writer, len(d.Problems), want)
		}
	}
}

func TestAStoppedKubeletExplainsOnlyRefusalsAtItsAddress(t *testing.T) {
	nodes := entity.Nodes{{Name: "n1"}, {Name: "n2", Aliases: []string{"10.0.0.2"}}, {Name: "n3", Aliases: []string{"10.0.0.3"}}}
	for failure, want := range map[string]int{
		"refused address=10.0.0.2:10250": 1, "refused address=10.0.0.3:10250": 2, "dial-timeout address=10.0.0.2:10250": 2,
	} {
		d := Run{Nodes: nodes}.Diagnose(parseAll(t, "host-kubelet-down /kubelet@n2 role=kubelet; log:kubelet-unreachable apiserver/n1@n1 "+failure))
		if len(d.Problems) != want {
			t.Errorf("%s: got %d problems, want %d", failure, len(d.Problems), want)
		}
	}
}
