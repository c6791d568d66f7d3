package inventory

import (
	"slices"
	"testing"

	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestACertificateIsKnownByTheFlagsThatNameIt(t *testing.T) {
	const usual, elsewhere = "/etc/kubernetes/pki/etcd/peer.crt", "/srv/tls/kubernetes.pem"
	pem, _, err := cert.GenerateSelfSignedCertKey("cp-1", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := OnDisk{Files: []File{{Path: usual}}}.Elsewhere(host.Files{Named: []host.File{
		{Role: host.Etcd, Flag: "peer-cert-file", Path: usual, Certs: string(pem)},
		{Role: host.APIServer, Flag: "tls-cert-file", Path: elsewhere, Certs: string(pem)},
		{Role: host.APIServer, Flag: "etcd-certfile", Path: elsewhere, Certs: string(pem)},
		{Role: host.APIServer, Flag: "proxy-client-cert-file", Path: "/missing.pem", Missing: true},
	}})
	if len(got) != 1 || got[0].Path != elsewhere {
		t.Fatalf("got %+v, want only the file outside the usual places, once", got)
	}
	linked := host.Files{Named: []host.File{{Role: host.Etcd, Flag: "peer-cert-file", Path: elsewhere, Certs: string(pem)}}}
	if again := (OnDisk{Files: []File{{Path: usual, Cert: got[0].Cert}}}).Elsewhere(linked); again != nil {
		t.Errorf("got %+v, want no second path to a usual file", again)
	}
	if u := got[0].Use(); u.Breaks != apiServing+"; "+apiToEtcd || !u.WritePath() || !slices.Contains(u.Programs(), "etcd") {
		t.Errorf("got %+v, want both purposes", u)
	}
}
