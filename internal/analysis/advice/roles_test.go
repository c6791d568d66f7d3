package advice

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestAWorkerIsNoPlaceForTheControlPlanesFiles(t *testing.T) {
	at := command.Place{
		Away: true, Target: collectors.Target{Node: "w-1"}, ControlPlane: []string{"cp-1"},
		IsWorker: func(node string) bool { return strings.HasPrefix(node, "w-") },
	}
	for line, want := range map[string]string{
		"{renew-certs}":                  "cp-1",
		"kubeadm certs check-expiration": "cp-1",
		"grep client-ca /etc/kubernetes/manifests/kube-apiserver.yaml":     "cp-1",
		"openssl x509 -noout -dates -in /etc/kubernetes/pki/apiserver.crt": "cp-1",
		"openssl x509 -noout -dates -in /etc/kubernetes/pki/ca.crt":        "w-1",
		"{kubelet-status}":                 "w-1",
		"cat /etc/kubernetes/kubelet.conf": "w-1",
	} {
		step := build(t, at, checks.Remedy{Title: "look", Command: line, Where: effect.Node, Risk: checks.ReadOnly})
		if !slices.Equal(step.Place.Nodes, []string{want}) {
			t.Errorf("%s runs on %v, want %s", line, step.Place.Nodes, want)
		}
	}
	if step, applies := Build(at, manifestEdit("w-1", removeFlag)); applies {
		t.Errorf("the API server's manifest is edited on %v", step.Place.Nodes)
	}
	ownFile := checks.Remedy{Title: "edit", Risk: checks.Disruptive, Action: &edit.File{Kind: edit.Kubeconfig, Name: "kubelet", Changes: []edit.Change{{Op: edit.SetServer, Name: "https://a"}}}}
	if step := build(t, at, ownFile); !slices.Equal(step.Place.Nodes, []string{"w-1"}) {
		t.Errorf("the kubelet's kubeconfig is edited on %v, want w-1", step.Place.Nodes)
	}
}

func TestTheControlPlaneIsNoPlaceForAWorkersFiles(t *testing.T) {
	at := command.Place{
		Away: true, Target: collectors.Target{Node: "w-1"}, ControlPlane: []string{"cp-1"},
		IsWorker: func(node string) bool { return strings.HasPrefix(node, "w-") },
	}
	for line, want := range map[string]string{
		"cat /var/lib/kubelet/config.yaml": "w-1",
		"ls /etc/cni/net.d":                "w-1",
		"{kubelet-status}":                 "cp-1", // that kubelet runs the API server
		"kubeadm kubeconfig user --client-name system:node:w-1 >/tmp/kubelet.conf": "cp-1",
	} {
		step := build(t, at, checks.Remedy{Title: "look", Command: line, Where: effect.ControlPlaneNode, Risk: checks.ReadOnly})
		if !slices.Equal(step.Place.Nodes, []string{want}) {
			t.Errorf("%s runs on %v, want %s", line, step.Place.Nodes, want)
		}
	}
	kubeconfig := &edit.File{Kind: edit.Kubeconfig, Name: "kubelet", Changes: []edit.Change{{Op: edit.SetServer, Name: "https://a"}}}
	if step, applies := Build(at, checks.Remedy{Title: "edit", Risk: checks.Disruptive, Where: effect.EachControlPlaneNode, Action: kubeconfig}); applies {
		t.Errorf("the kubelet's kubeconfig is edited on %v", step.Place.Nodes)
	}
}
