package pki

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

func TestANewCertificateKeepsTheProfile(t *testing.T) {
	cluster := pkitest.NewCluster(installed)
	lasting := func(ca pkitest.Pair, name string, from time.Time, days int) pkitest.Pair {
		return ca.Issue(pkitest.Leaf{Name: name, SANs: []string{"10.96.0.1", "192.0.2.1"}, From: from, Through: from.AddDate(0, 0, days)})
	}
	yesterday, earlier := now.AddDate(0, 0, -1), now.AddDate(0, 0, -100)
	const ofInstallation = 730
	for name, test := range map[string]struct {
		change     func(*machine)
		days       int
		commonName string
	}{
		"the key of a client with its own subject is lost": {func(m *machine) {
			m.writePair("apiserver-etcd-client", lasting(m.Etcd, "own", yesterday, 90))
			delete(m.files, dir+"apiserver-etcd-client.key")
		}, 90, "own"},
		"the API server still serves its lost certificate": {func(m *machine) {
			m.known.Served = [][]*x509.Certificate{parse(lasting(m.CA, "kube-apiserver", yesterday, 45).Cert)}
			delete(m.files, dir+"apiserver.crt")
		}, 45, "kube-apiserver"},
		"a kubeconfig is lost after a renewal of all certificates": {func(m *machine) {
			m.writePair("apiserver", lasting(m.CA, "kube-apiserver", yesterday, 30))
			m.writePair("apiserver-kubelet-client", lasting(m.CA, "kube-apiserver-kubelet-client", yesterday, 30))
			m.writeClient("controller-manager.conf", lasting(m.CA, "system:kube-controller-manager", yesterday, 30))
			delete(m.files, etc+"scheduler.conf")
		}, 30, "system:kube-scheduler"},
		"a certificate for 90 days has expired": {
			func(m *machine) { m.writePair("apiserver", lasting(m.CA, "kube-apiserver", earlier, 90)) }, 90, "kube-apiserver",
		},
		"a certificate for one day has expired": {
			func(m *machine) { m.writePair("apiserver", lasting(m.CA, "kube-apiserver", earlier, 1)) }, ofInstallation, "kube-apiserver",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(cluster, 1)
			m.record()
			test.change(m)
			plan := m.node().Plan(m.known)
			if len(plan.Issues) != 1 {
				t.Fatalf("got %q, want one certificate", summary(plan))
			}
			got, want := plan.Issues[0].Request, Profile{Algorithm: "ECDSA-P256", Days: test.days}
			if got.Profile != want || got.CommonName != test.commonName {
				t.Errorf("got %v for %s, want %v for %s", got.Profile, got.CommonName, want, test.commonName)
			}
		})
	}
}
