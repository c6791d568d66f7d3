package pki

import (
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
)

const (
	etc = pkitest.Etc
	dir = pkitest.Dir
)

var (
	now       = time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC)
	installed = now.AddDate(0, -6, 0)
)

// A machine is a healthy control-plane node that a test breaks.
type machine struct {
	pkitest.Cluster
	name, address string
	files         map[string]string
	modified      map[string]time.Time
	copies        []host.File
	known         Cluster
}

func newMachine(c pkitest.Cluster, number int) *machine {
	m := &machine{Cluster: c, name: fmt.Sprint("cp-", number), address: fmt.Sprint("192.0.2.", number), modified: map[string]time.Time{}}
	m.files = c.Pairs(m.name, m.address)
	maps.Copy(m.files, c.Kubeconfigs(m.name, m.address+":6443"))
	return m
}

func (m *machine) write(file, content string) { m.files[file], m.modified[file] = content, now }

func (m *machine) writePair(stem string, p pkitest.Pair) {
	m.write(dir+stem+".crt", p.Cert)
	m.write(dir+stem+".key", p.Key)
}

func (m *machine) writeClient(conf string, client pkitest.Pair) {
	m.write(etc+conf, pkitest.Kubeconfig(m.address+":6443", m.CA, client))
}

func (m *machine) node() *Node {
	n := host.Node{Name: m.name, Addresses: []string{m.address}}
	files := host.Files{Configs: []host.ServiceFile{{Path: "/var/lib/kubelet/kubeadm-flags.env"}}, CACopies: m.copies, Endpoint: m.address + ":6443"}
	more := map[host.Role][]string{
		host.APIServer: {"--advertise-address=" + m.address, "--etcd-servers=https://127.0.0.1:2379"},
		host.Etcd:      {"--name=cp-" + m.address[len(m.address)-1:], "--initial-advertise-peer-urls=https://" + m.address + ":2380"},
	}
	for _, r := range host.Components {
		args := slices.Concat([]string{string(r)}, pkitest.Flags(string(r)), more[r])
		n.Manifests = append(n.Manifests, host.Manifest{Role: r, Args: args, Image: "example:v1.37.0", Modified: installed})
		for _, arg := range args {
			if flag, file, _ := strings.Cut(arg, "="); strings.HasPrefix(file, etc) {
				files.Named = append(files.Named, host.File{Role: r, Flag: flag[2:], Path: file})
			}
		}
	}
	for _, c := range Credentials(n) {
		for _, file := range []string{c.Path, c.KeyPath, c.CAPath, KeyOf(c.CAPath)} {
			f := host.File{Path: file, Missing: true}
			if content, exists := m.files[file]; exists {
				if f = Inspect(file, []byte(content)); m.modified[file].IsZero() {
					f.Modified = installed
				} else {
					f.Modified = m.modified[file]
				}
			}
			files.PKI = append(files.PKI, f)
		}
	}
	return Of(n, files, host.Tails{}, now)
}

func summary(p Plan) (lines []string) {
	for _, a := range p.PutBack {
		lines = append(lines, strings.Join(strings.Fields(fmt.Sprintf("put back %s from %s %s", a.Path, a.CertFrom, a.KeyFrom)), " "))
	}
	for _, a := range p.Lost {
		lines = append(lines, "lost "+a.Path)
	}
	for _, a := range p.Rotating {
		lines = append(lines, "rotating "+a.Path)
	}
	for _, i := range p.Issues {
		r := i.Request
		lines = append(lines, strings.Join(strings.Fields(fmt.Sprintf("%s %s: %s %s %s", i.Name, i.Kind, r.CommonName, strings.Join(slices.Concat(r.Groups, r.Names), " "), r.Server)), " "))
	}
	for _, r := range p.Refused {
		if !slices.ContainsFunc(p.Rotating, func(a *Authority) bool { return a.Path == r.CAPath }) {
			lines = append(lines, fmt.Sprintf("%s refused: %s", r.Name, r.Reason))
		}
	}
	return lines
}

func TestPlan(t *testing.T) {
	const serving = "kube-apiserver cp-1 kubernetes kubernetes.default kubernetes.default.svc kubernetes.default.svc.cluster.local 10.96.0.1 192.0.2.1"
	cluster, other := pkitest.NewCluster(installed), pkitest.NewCluster(now.Add(-time.Hour))
	second := newMachine(cluster, 2)
	for name, test := range map[string]struct {
		fault func(*machine)
		want  []string
	}{
		"a healthy node": {func(*machine) {}, nil},
		"the serving certificate lacks the node's address, and keeps its other names": {func(m *machine) {
			m.writePair("apiserver", m.CA.Issue(pkitest.Leaf{Name: "kube-apiserver", SANs: []string{"10.96.0.1", "lb.example.com"}}))
		}, []string{"apiserver lacks-name: " + serving + " lb.example.com"}},
		"a lost serving certificate gets the names of the healthy run": {func(m *machine) {
			m.known.Healthy = &healthy.Record{Setup: healthy.Setup{Parts: m.node().Parts()}}
			delete(m.files, dir+"apiserver.crt")
		}, []string{"apiserver missing: " + serving + " api.example.com"}},
		"an empty serving certificate gets the names that the replicas share": {func(m *machine) {
			m.known.Replicas = []*Node{second.node()}
			m.write(dir+"apiserver.crt", "")
		}, []string{"apiserver damaged: " + serving + " api.example.com"}},
		"a client rejects this very certificate for a name": {func(m *machine) {
			m.known.Errors = []string{
				"x509: certificate is valid for 10.96.0.1, 192.0.2.1, not 192.0.2.100", "x509: certificate is valid for registry, not mirror.example.com",
			}
		}, []string{"apiserver lacks-name: " + serving + " 192.0.2.100 api.example.com"}},
		"the serving certificate has lost the load balancer's name, which a replica still has": {func(m *machine) {
			m.known.Replicas = []*Node{second.node()}
			m.files[etc+"admin.conf"] = strings.Replace(m.files[etc+"admin.conf"], m.address, "api.example.com", 1)
			m.writePair("apiserver", m.CA.Issue(pkitest.Leaf{Name: "kube-apiserver", SANs: []string{"10.96.0.1", m.address}}))
		}, []string{"apiserver lacks-name: " + serving + " api.example.com"}},
		"a replica serves a copy of this node's certificate": {func(m *machine) {
			m.known = Cluster{Replicas: []*Node{second.node()}, Errors: []string{"x509: certificate is valid for 10.96.0.1, 192.0.2.1, not 192.0.2.2"}}
		}, nil},
		"the kubeconfig was changed, not the certificate": {func(m *machine) {
			m.write(etc+"scheduler.conf", strings.Replace(m.files[etc+"scheduler.conf"], m.address, "127.0.0.1", 1))
		}, nil},
		"a peer certificate from another node does not pass on its names": {func(m *machine) {
			m.writePair("etcd/peer", pkitest.Pair{Cert: second.files[dir+"etcd/peer.crt"], Key: second.files[dir+"etcd/peer.key"]})
		}, []string{"etcd-peer lacks-name: cp-1 cp-1 localhost 127.0.0.1 ::1 192.0.2.1"}},
		"a key of another certificate": {
			func(m *machine) { m.write(dir+"apiserver-kubelet-client.key", other.CA.Key) },
			[]string{"apiserver-kubelet-client key-mismatch: kube-apiserver-kubelet-client"},
		},
		"the only certificate of a CA is from another CA": {
			func(m *machine) {
				m.writePair("front-proxy-client", other.Proxy.Issue(pkitest.Leaf{Name: "front-proxy-client"}))
			},
			[]string{"front-proxy-client untrusted: front-proxy-client"},
		},
		"a client certificate that may only serve": {func(m *machine) {
			m.writePair("apiserver-etcd-client", m.Etcd.Issue(pkitest.Leaf{Name: "x", Usages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}))
		}, []string{"apiserver-etcd-client wrong-usage: kube-apiserver-etcd-client"}},
		"a truncated kubeconfig": {
			func(m *machine) { m.write(etc+"scheduler.conf", m.files[etc+"scheduler.conf"][:400]) },
			[]string{"scheduler.conf damaged: system:kube-scheduler 192.0.2.1:6443"},
		},
		"another component's kubeconfig": {
			func(m *machine) { m.write(etc+"controller-manager.conf", second.files[etc+"scheduler.conf"]) },
			[]string{"controller-manager.conf wrong-identity: system:kube-controller-manager 192.0.2.1:6443"},
		},
		"a user of the operator's own": {func(m *machine) { m.writeClient("scheduler.conf", m.CA.Issue(pkitest.Leaf{Name: "own"})) }, nil},
		"a user of the operator's own that is refused": {func(m *machine) {
			m.writeClient("scheduler.conf", m.CA.Issue(pkitest.Leaf{Name: "own"}))
			m.known.Errors = []string{`pods is forbidden: User \"own\" cannot list resource`}
		}, []string{"scheduler.conf wrong-identity: system:kube-scheduler 192.0.2.1:6443"}},
		"an expired user of the operator's own keeps its subject": {func(m *machine) {
			m.writeClient("scheduler.conf", m.CA.Issue(pkitest.Leaf{Name: "own", Through: now.Add(-time.Hour)}))
		}, []string{"scheduler.conf expired: own 192.0.2.1:6443"}},
		"a certificate that is not yet valid": {func(m *machine) {
			m.writeClient("admin.conf", m.CA.Issue(pkitest.Leaf{Name: "kubernetes-admin", Groups: []string{clusterAdmins}, From: now.Add(time.Hour)}))
		}, []string{"admin.conf not-yet-valid: kubernetes-admin kubeadm:cluster-admins 192.0.2.1:6443"}},
		"the kubelet has another node's certificate": {
			func(m *machine) { m.write(pkitest.KubeletPEM, second.files[pkitest.KubeletPEM]) },
			[]string{"kubelet-client wrong-identity: system:node:cp-1 system:nodes"},
		},
		"a renamed host does not become a second Node": {
			func(m *machine) { m.name = "renamed"; delete(m.files, pkitest.KubeletPEM) },
			[]string{"kubelet-client refused: the node's other files do not confirm that its name is renamed"},
		},
		"an external CA": {
			func(m *machine) { delete(m.files, dir+"etcd/ca.key"); m.write(dir+"etcd/server.crt", "") },
			[]string{"etcd-server refused: this node does not have the CA's key, " + dir + "etcd/ca.key"},
		},
		"a replaced CA file is proven by the kubeconfigs": {
			func(m *machine) { m.write(dir+"ca.crt", other.CA.Cert) },
			[]string{"put back " + dir + "ca.crt from " + etc + "controller-manager.conf"},
		},
		"a new CA is not put back without its key": {func(m *machine) { m.writePair("ca", other.CA) }, []string{"lost " + dir + "ca.crt"}},
		"a new CA that has issued nothing is put back with a copy of its key": {func(m *machine) {
			m.copies = []host.File{Inspect("/root/ca.key", []byte(m.CA.Key))}
			m.writePair("ca", other.CA)
		}, []string{"put back " + dir + "ca.crt from " + etc + "controller-manager.conf /root/ca.key"}},
		"a new CA that has issued a certificate stays": {func(m *machine) {
			m.copies = []host.File{Inspect("/root/ca.key", []byte(m.CA.Key))}
			m.writePair("ca", other.CA)
			m.writePair("apiserver-kubelet-client", other.CA.Issue(pkitest.Leaf{Name: "kube-apiserver-kubelet-client"}))
		}, []string{"rotating " + dir + "ca.crt"}},
		"a replica has etcd's earlier CA": {func(m *machine) {
			m.known.Replicas = []*Node{second.node()}
			m.writePair("etcd/ca", other.Etcd)
		}, []string{"put back " + dir + "etcd/ca.crt from cp-2"}},
		"a replica with the same new CA does not vouch for it": {func(m *machine) {
			replica := newMachine(cluster, 2)
			replica.writePair("ca", other.CA)
			m.writePair("ca", other.CA)
			m.known.Replicas = []*Node{replica.node()}
		}, []string{"lost " + dir + "ca.crt"}},
		"one certificate of an earlier installation does not condemn the CA": {func(m *machine) {
			earlier := pkitest.NewCluster(installed.AddDate(-1, 0, 0))
			m.writePair("apiserver-kubelet-client", earlier.CA.Issue(pkitest.Leaf{Name: "kube-apiserver-kubelet-client"}))
			m.modified[dir+"apiserver-kubelet-client.crt"] = installed.AddDate(-1, 0, 0)
		}, []string{"apiserver-kubelet-client untrusted: kube-apiserver-kubelet-client"}},
		"the CA of the replicas does not replace a new one that is in use": {func(m *machine) {
			m.known.Replicas = []*Node{second.node()}
			m.writePair("etcd/ca", other.Etcd)
			m.writePair("etcd/peer", other.Etcd.Issue(pkitest.Leaf{Name: "cp-1"}))
		}, []string{"rotating " + dir + "etcd/ca.crt"}},
		"a CA is not put back if a certificate of the wrong one cannot be replaced": {func(m *machine) {
			retired := pkitest.NewCA("etcd-ca", installed.AddDate(-1, 0, 0))
			m.known.Replicas = []*Node{second.node()}
			m.writePair("etcd/ca", retired)
			m.writePair("etcd/peer", retired.Issue(pkitest.Leaf{Name: "cp-1"}))
		}, []string{"lost " + dir + "etcd/ca.crt", "etcd-peer refused: " + dir + "etcd/ca.key is not the key of " + dir + "etcd/ca.crt"}},
		"an admin.conf that is restricted on purpose": {func(m *machine) {
			m.writeClient("admin.conf", m.CA.Issue(pkitest.Leaf{Name: "viewer"}))
			m.known.Errors = []string{`nodes is forbidden: User "viewer" cannot list resource`}
		}, nil},
		"a CA that the replicas do not have issues nothing": {func(m *machine) {
			m.known.Replicas = []*Node{second.node()}
			m.writePair("front-proxy-ca", other.Proxy)
			delete(m.files, dir+"front-proxy-client.crt")
		}, []string{"front-proxy-client refused: " + dir + "front-proxy-ca.crt is not the CA that cp-2 has"}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(cluster, 1)
			test.fault(m)
			plan := m.node().Plan(m.known)
			if diff := cmp.Diff(test.want, summary(plan)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if text := fmt.Sprint(plan.Edit().Changes); strings.Contains(text, "PRIVATE") {
				t.Errorf("the edit has a key: %s", text)
			}
		})
	}
}

func TestOnlyTheIssuerIsTakenFromABundle(t *testing.T) {
	m := newMachine(pkitest.NewCluster(installed), 1)
	m.copies = []host.File{Inspect("/root/all-ca.crt", []byte(m.CA.Cert+m.Etcd.Cert))}
	delete(m.files, dir+"etcd/ca.crt")
	putBack := m.node().Plan(Cluster{}).PutBack
	if len(putBack) != 1 || Fingerprint(putBack[0].Certs) != Fingerprint(CAsIn(m.Etcd.Cert)) {
		t.Errorf("got %+v, want only etcd's CA", putBack)
	}
}

func TestIDIgnoresNamesFromLogs(t *testing.T) {
	m := newMachine(pkitest.NewCluster(installed), 1)
	one, two := m.node().Plan(Cluster{Wanted: []string{"a"}}), m.node().Plan(Cluster{Wanted: []string{"a", "b"}})
	if got, want := one.Edit().Args(), two.Edit().Args(); !slices.Equal(got, want) || got[1] != "revert" {
		t.Errorf("got %v and %v, want the same revert", got, want)
	}
}
