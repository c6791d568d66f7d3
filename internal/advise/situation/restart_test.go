package situation

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestARestartNamesWhatElseRestarts(t *testing.T) {
	const all = "the node's whole control plane"
	restart := checks.Remedy{Title: "restart the scheduler", Command: "{restart kube-scheduler}", Risk: checks.Disruptive}
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	for distribution, want := range map[cluster.Distribution]string{"kubeadm": "", "rke2": "", "k3s": all, "k0s": all, "microk8s": all} {
		at := command.Place{Kind: cluster.Identity{Distribution: distribution}}
		steps, _ := Situation{Run: Run{Snapshot: empty}, At: at}.Steps([]checks.Remedy{restart})
		if len(steps) != 1 || steps[0].Cost.Restarts != want {
			t.Errorf("%s: got %+v, want one step that restarts %q", distribution, steps, want)
		}
	}
}

func TestARestartThatIncludesEtcdKeepsItsQuorum(t *testing.T) {
	const controllers, kubelet = "{restart kube-controller-manager}", "{restart kubelet}"
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	for _, tc := range []struct {
		distribution cluster.Distribution
		command      string
		member       string // on the node to restart
		down         []string
		vetoed       bool
	}{
		{"k3s", controllers, "a", []string{"b"}, true},
		{"k0s", controllers, "a", []string{"b"}, true},
		{"k3s", "{flags kube-apiserver}", "a", []string{"b"}, true},
		{"k3s", kubelet, "a", []string{"b"}, true},
		{"k3s", kubelet, "", []string{"b"}, false},
		{"k3s", controllers, "b", []string{"b"}, false},
		{"k3s", controllers, "a", nil, false},
		{"kubeadm", controllers, "a", []string{"b"}, false},
	} {
		x := Situation{Run: Run{Snapshot: empty}, At: command.Place{Kind: cluster.Identity{Distribution: tc.distribution}}}
		step, _ := x.Step(checks.Remedy{Title: "restart it", Command: tc.command, Risk: checks.Disruptive})
		if veto, vetoed := x.review(&step, recovery.RunEvidence{Members: 3, Voters: 3, Member: tc.member, Down: tc.down}, recovery.Loss{}); vetoed != tc.vetoed {
			t.Errorf("%+v: got %+v", tc, veto)
		}
	}
}
