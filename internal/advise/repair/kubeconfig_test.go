package repair

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

func TestOnlyAStrayServerIsReplacedByTheLocalOne(t *testing.T) {
	serving := pkitest.NewCA("kubernetes", time.Now().Add(-time.Hour)).Issue(pkitest.Leaf{Name: "kube-apiserver", SANs: []string{"192.0.2.1"}})
	k := kubeconfig{
		name: "scheduler",
		node: host.Node{Name: "cp-1", Processes: []host.Process{{Role: host.APIServer, Args: []string{"kube-apiserver", "--advertise-address=192.0.2.1"}}}},
		files: host.Files{
			Endpoint: "lb.example.com:6443", Named: []host.File{{Role: host.APIServer, Flag: "tls-cert-file", Certs: serving.Cert}},
		},
	}
	for server, want := range map[string]bool{
		"192.0.2.9:6443": true, "old.example.com:6443": true, "lb.example.com:6443": false, "192.0.2.1:6443": false, "127.0.0.1:8443": false,
	} {
		if k.server = server; k.namesOtherMachine() != want {
			t.Errorf("%s: got another machine=%t, want %t", server, !want, want)
		}
	}
	got := k.useLocalServer("")
	if want := "fix kubeconfig scheduler --set-server https://192.0.2.1:6443"; len(got) != 1 || strings.Join(got[0].Action.Args(), " ") != want {
		t.Errorf("got %+v, want %s", got, want)
	}
}
