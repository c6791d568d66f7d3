package commandtest_test

import (
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

var managedKinds = []cluster.Identity{
	{Distribution: cluster.EKS}, {Distribution: cluster.GKE}, {Distribution: cluster.AKS},
	{Distribution: cluster.Other, Away: true}, {Distribution: cluster.OpenShift, Away: true},
}

func TestNoStepOnAManagedClusterNeedsTheControlPlanesMachines(t *testing.T) {
	closed := regexp.MustCompile(`\b(etcdctl|etcdutl|kubeadm) |/etc/kubernetes/manifests|fix manifest `)
	all := remedyLiterals(t)
	for _, c := range suite.All() {
		for _, r := range c.Remedies {
			all[r] = string(c.ID)
		}
	}
	for _, kind := range managedKinds {
		at := command.Place{Kind: kind, Away: true, Target: collectors.Target{Component: collectors.APIServer}}
		at.Known = map[string]string{"component": "kube-apiserver"}
		for r, where := range all {
			s, ok := advice.Build(at, r)
			if onUnnamedNode := s.Place.OnNode() && len(s.Place.Nodes) == 0; ok && (onUnnamedNode || closed.MatchString(s.Line.Text)) {
				t.Errorf("%s on %s: %s: %s", where, kind.Distribution, s.Title(), s.Line.Text)
			}
		}
	}
}

func TestAManagedClusterKeepsTheCustomersOwnSteps(t *testing.T) {
	api, worker := collectors.Target{Component: collectors.APIServer}, collectors.Target{Component: collectors.Nodes, Name: "w-1", Node: "w-1"}
	manifest := &edit.File{Kind: edit.Manifest, Name: "kube-apiserver", Changes: []edit.Change{{Op: edit.RemoveFlag, Name: "x"}}}
	for _, tc := range []struct {
		name   string
		target collectors.Target
		remedy checks.Remedy
		want   bool
	}{
		{"kubectl", api, checks.Remedy{Command: "kubectl get flowschemas"}, true},
		{"a worker's shell", worker, checks.Remedy{Command: "df -h", Where: effect.Node}, true},
		{"the API server's machine", api, checks.Remedy{Command: "df -h", Where: effect.Node}, false},
		{"a control-plane node, for a worker's problem", worker, checks.Remedy{Command: "df -h", Where: effect.ControlPlaneNode}, false},
		{"etcdctl in a user's rule", api, checks.Remedy{Command: "ETCDCTL_API=3 etcdctl defrag"}, false},
		{"a manifest", worker, checks.Remedy{Action: manifest}, false},
		{"a kubelet's setting", worker, checks.Remedy{Title: "correct the field", Effect: effect.EditManifest}, true},
		{"a flag, without a command", api, checks.Remedy{Title: "raise the flag", Effect: effect.EditManifest}, false},
	} {
		for _, kind := range managedKinds {
			if _, got := advice.Build(command.Place{Kind: kind, Away: true, Target: tc.target}, tc.remedy); got != tc.want {
				t.Errorf("%s on %s: got %t, want %t", tc.name, kind.Distribution, got, tc.want)
			}
		}
	}
}
