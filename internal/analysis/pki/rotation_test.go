package pki

import (
	"crypto/x509"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

// record notes the machine's CAs and SANs as a healthy run does.
func (m *machine) record() {
	n := m.node()
	parts := n.Parts()
	for _, role := range []host.Role{host.APIServer, host.Etcd} {
		part := healthy.Part{Kind: string(role), Name: m.name, Aspect: "files", Values: map[string]string{}}
		for _, c := range n.InUse() {
			if c.caFlag.role == role {
				part.Values["the CA in --"+c.caFlag.flag] = "ca (sha256 " + Fingerprint(CAsIn(m.files[c.CAPath]))[:8] + ")"
			}
		}
		parts = append(parts, part)
	}
	m.known.Healthy = &healthy.Record{Setup: healthy.Setup{Parts: parts}}
}

func (m *machine) backUp(stem string, ca pkitest.Pair) {
	m.copies = append(m.copies, Inspect("/root/"+stem+".crt", []byte(ca.Cert)), Inspect("/root/"+stem+".key", []byte(ca.Key)))
}

// take copies pairs from another machine.
func (m *machine) take(from *machine, stems ...string) {
	for _, stem := range stems {
		m.writePair(stem, pkitest.Pair{Cert: from.files[dir+stem+".crt"], Key: from.files[dir+stem+".key"]})
	}
}

func TestARotationIsKeptWithAndWithoutARecord(t *testing.T) {
	old := pkitest.NewCluster(installed)
	rotated := newMachine(pkitest.NewCluster(now.Add(-time.Hour)), 1)
	rotateCluster := func(m *machine) {
		m.take(rotated, "ca", "apiserver")
		for file, content := range rotated.Kubeconfigs(m.name, m.address+":6443") {
			m.write(file, content)
		}
	}
	for name, test := range map[string]struct {
		change func(*machine)
		want   []string
	}{
		"etcd's client certificate was forgotten": {
			func(m *machine) { m.take(rotated, "etcd/ca", "etcd/server", "etcd/peer", "etcd/healthcheck-client") },
			[]string{"apiserver-etcd-client untrusted: kube-apiserver-etcd-client"},
		},
		"a certificate of the cluster's CA was forgotten": {
			rotateCluster, []string{"apiserver-kubelet-client untrusted: kube-apiserver-kubelet-client"},
		},
		"the front proxy's certificate was forgotten": {
			func(m *machine) { m.take(rotated, "front-proxy-ca") }, []string{"front-proxy-client untrusted: front-proxy-client"},
		},
		"a front-proxy CA without its key is no rotation": {
			func(m *machine) { m.files[dir+"front-proxy-ca.crt"] = rotated.Proxy.Cert },
			[]string{"put back " + dir + "front-proxy-ca.crt from /root/proxy.crt"},
		},
		"the new CA is lost, and only the retired one has a copy": {func(m *machine) {
			m.take(rotated, "etcd/ca", "etcd/server", "etcd/peer")
			delete(m.files, dir+"etcd/ca.crt")
		}, []string{"lost " + dir + "etcd/ca.crt"}},
		"the retired CA was copied over the new one": {func(m *machine) {
			m.take(rotated, "etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client")
			m.backUp("new", rotated.Etcd)
		}, []string{"put back " + dir + "etcd/ca.crt from /root/new.crt /root/new.key"}},
		"the key of a bundle is lost": {func(m *machine) {
			rotateCluster(m)
			m.write(dir+"ca.crt", rotated.CA.Cert+old.CA.Cert)
			m.backUp("new", rotated.CA)
			delete(m.files, dir+"ca.key")
		}, []string{"put back " + dir + "ca.crt from /root/new.key"}},
		"only the serving certificate has followed": {
			func(m *machine) { m.take(rotated, "ca", "apiserver") }, []string{"rotating " + dir + "ca.crt"},
		},
		"only admin.conf has followed": {func(m *machine) {
			m.take(rotated, "ca")
			m.write(etc+"admin.conf", rotated.files[etc+"admin.conf"])
		}, []string{"rotating " + dir + "ca.crt"}},
		"one certificate has followed, and the new key is lost": {func(m *machine) {
			m.take(rotated, "ca", "apiserver")
			delete(m.files, dir+"ca.key")
		}, []string{"rotating " + dir + "ca.crt"}},
		"one of etcd's certificates has followed, and it may have other members": {
			func(m *machine) { m.take(rotated, "etcd/ca", "etcd/server") }, []string{"rotating " + dir + "etcd/ca.crt"},
		},
		"a bundle is lost, and only the new key is left": {func(m *machine) {
			m.take(rotated, "ca")
			delete(m.files, dir+"ca.crt")
		}, []string{"lost " + dir + "ca.crt"}},
		"a bundle is lost before its new CA has signed anything": {func(m *machine) {
			m.take(rotated, "ca")
			m.backUp("bundle", pkitest.Pair{Cert: rotated.CA.Cert + old.CA.Cert})
			delete(m.files, dir+"ca.crt")
		}, []string{"put back " + dir + "ca.crt from /root/bundle.crt"}},
		"the key of a bundle is lost before its new CA has signed anything": {func(m *machine) {
			m.write(dir+"ca.crt", rotated.CA.Cert+old.CA.Cert)
			m.backUp("new", rotated.CA)
			delete(m.files, dir+"ca.key")
		}, []string{"put back " + dir + "ca.crt from /root/new.key"}},
		"a renewed CA issues": {func(m *machine) {
			m.writePair("ca", old.CA.Renew(now))
			m.write(etc+"scheduler.conf", "")
		}, []string{"scheduler.conf damaged: system:kube-scheduler 192.0.2.1:6443"}},
		"a renewed CA is lost": {func(m *machine) {
			m.backUp("renewed", old.CA.Renew(now))
			delete(m.files, dir+"ca.crt")
		}, []string{"put back " + dir + "ca.crt from /root/renewed.crt"}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(old, 1)
			m.record()
			m.backUp("ca", old.CA)
			m.backUp("etcd", old.Etcd)
			m.backUp("proxy", old.Proxy)
			test.change(m)
			for _, known := range []Cluster{{}, m.known} {
				if diff := cmp.Diff(test.want, summary(m.node().Plan(known))); diff != "" {
					t.Errorf("with a record: %t (-want +got):\n%s", known.Healthy != nil, diff)
				}
			}
		})
	}
}

func TestARecordedBundleComesBackWithoutItsRetiredCA(t *testing.T) {
	m := newMachine(pkitest.NewCluster(installed), 1)
	earlier := installed.AddDate(-1, 0, 0)
	kept := m.CA.Cert + pkitest.NewCA("employees", earlier).Cert
	bundle := kept + pkitest.NewCA("kubernetes", earlier).Cert
	m.write(dir+"ca.crt", bundle)
	m.record()
	m.backUp("bundle", pkitest.Pair{Cert: bundle})
	delete(m.files, dir+"ca.crt")
	putBack := m.node().Plan(m.known).PutBack
	if len(putBack) != 1 || Fingerprint(putBack[0].Certs) != Fingerprint(CAsIn(kept)) {
		t.Errorf("got %+v, want the current CA and that of the employees", putBack)
	}
}

func TestARecordedCAReplacesForeignCertificates(t *testing.T) {
	m := newMachine(pkitest.NewCluster(installed), 1)
	m.record()
	m.take(newMachine(pkitest.NewCluster(installed), 1), "etcd/server", "etcd/peer", "apiserver-etcd-client")
	if plan := m.node().Plan(m.known); len(plan.Issues) != 3 {
		t.Errorf("got %q, want three new certificates", summary(plan))
	}
}

func TestNamesThatChangedAfterTheRecordAreKept(t *testing.T) {
	for _, lost := range []string{"apiserver.key", "apiserver.crt"} {
		m := newMachine(pkitest.NewCluster(installed), 1)
		m.record()
		serving := m.CA.Issue(pkitest.Leaf{Name: "kube-apiserver", SANs: []string{"10.96.0.1", m.address, "new.example.com"}})
		m.writePair("apiserver", serving)
		delete(m.files, dir+lost)
		if lost == "apiserver.crt" {
			m.known.Served = [][]*x509.Certificate{nil, parse(serving.Cert)}
		}
		names := m.node().Plan(m.known).Issues[0].Request.Names
		if !slices.Contains(names, "new.example.com") || slices.Contains(names, "api.example.com") {
			t.Errorf("without %s: got %q, want new.example.com in place of api.example.com", lost, names)
		}
	}
}

func TestTheOnlyEtcdMemberFinishesItsRotation(t *testing.T) {
	m := newMachine(pkitest.NewCluster(installed), 1)
	m.backUp("etcd", m.Etcd)
	m.take(newMachine(pkitest.NewCluster(now.Add(-time.Hour)), 1), "etcd/ca", "etcd/server")
	recordOf := func(nodes ...string) *healthy.Record {
		r := &healthy.Record{}
		for _, name := range nodes {
			r.Setup.Parts = append(r.Setup.Parts, healthy.Part{Kind: "etcd", Name: name, Aspect: "flags"})
		}
		return r
	}
	for name, record := range map[string]*healthy.Record{"no record": nil, "three nodes": recordOf("cp-1", "cp-2", "cp-3")} {
		if plan := m.node().Plan(Cluster{HasNoPeers: true, Healthy: record}); len(plan.Issues) > 0 {
			t.Errorf("%s: got %q, want no new certificate", name, summary(plan))
		}
	}
	plan := m.node().Plan(Cluster{HasNoPeers: true, Healthy: recordOf("cp-1")})
	var got []Name
	for _, i := range plan.Issues {
		got = append(got, i.Name)
	}
	if want := []Name{EtcdClient, EtcdPeer, EtcdHealthcheck}; !slices.Equal(got, want) || len(plan.PutBack) > 0 || !plan.FinishesRotation() {
		t.Errorf("got %q, want new certificates for %q", summary(plan), want)
	}
}
