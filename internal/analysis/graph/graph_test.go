package graph

import (
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestOnlyTheCertificateThatDialsNeedsClientAuth(t *testing.T) {
	serverOnly, _, err := cert.GenerateSelfSignedCertKey("cp-1", nil, nil) // with its CA
	if err != nil {
		t.Fatal(err)
	}
	for flags, want := range map[string]string{"peer-cert-file": "peer-cert-file", "peer-cert-file peer-client-cert-file": "peer-client-cert-file"} {
		var files host.Files
		for flag := range strings.FieldsSeq(flags + " peer-trusted-ca-file") {
			files.Named = append(files.Named, host.File{Role: host.Etcd, Flag: flag, Path: "/" + flag, Certs: string(serverOnly)})
		}
		var refused []string
		for _, e := range Of(host.Node{}, files, time.Now()).Trusts() {
			if e.State != Resolves {
				refused = append(refused, e.Setting)
			}
		}
		if got := strings.Join(refused, " "); got != want {
			t.Errorf("with %s: got %q refused, want %q", flags, got, want)
		}
	}
}

func TestAnIgnoredFlagRefersToNothing(t *testing.T) {
	for command, want := range map[string]int{"kube-scheduler": 1, "kube-scheduler --config=/c.yaml": 0, "kubelet --config=/c.yaml": 1} {
		args := strings.Fields(command + " --kubeconfig=/gone")
		role := host.Role(args[0])
		g := Of(host.Node{Processes: []host.Process{{Role: role, Args: args}}}, host.Files{
			Named:   []host.File{{Role: role, Flag: "kubeconfig", Path: "/gone", Missing: true}},
			Configs: []host.ServiceFile{{Role: host.Kubelet, Path: "/kubeadm-flags.env"}},
		}, time.Now())
		if got := g.Files(); len(got) != want || want > 0 && got[0].State != Missing {
			t.Errorf("%s: got %d edges, want %d missing", command, len(got), want)
		}
	}
}
