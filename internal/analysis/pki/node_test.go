package pki

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestAnOlderCaptureShowsOnlyTheFilesThatItRead(t *testing.T) {
	n := Of(host.Node{}, host.Files{
		Configs: []host.ServiceFile{{Path: "/var/lib/kubelet/kubeadm-flags.env"}},
		Named:   []host.File{{Path: dir + "ca.crt", Certs: "a certificate", Keyless: true}, {Path: dir + "apiserver.crt", Missing: true}, {Path: dir + "sa.key"}},
	}, host.Tails{}, now)
	if n.IsComplete || len(n.files) != 3 || n.files[dir+"ca.crt"].Certs == "" || !n.files[dir+"ca.key"].Missing || !n.files[dir+"apiserver.crt"].Missing {
		t.Errorf("got %+v, want the CA, its missing key and the missing certificate", n.files)
	}
}
