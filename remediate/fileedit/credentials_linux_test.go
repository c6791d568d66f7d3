package fileedit

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/mldsa"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/keyutil"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/internal/edit"
)

// A pkiRig is a node with kubeadm's certificates. The mock API server has a certificate of its own, so the kubeconfigs stay
// those of the rig unless a test asks for kubeadm's.
type pkiRig struct {
	*rig
	pkitest.Cluster
}

func newPKIRig(t *testing.T, withKubeconfigs bool) pkiRig {
	r := pkiRig{newRig(t), pkitest.NewCluster(time.Now().AddDate(0, -1, 0))}
	files := r.Pairs("cp-1", "127.0.0.1")
	if withKubeconfigs {
		maps.Copy(files, r.Kubeconfigs("cp-1", strings.TrimPrefix(r.API(), "https://")))
	}
	files["/var/lib/kubelet/kubeadm-flags.env"] = ""
	files[manifests+"etcd.yaml"] = r.Manifest("etcd", pkitest.Flags("etcd")...)
	files[manifests+"kube-apiserver.yaml"] = r.Manifest("kube-apiserver", append(pkitest.Flags("kube-apiserver"), "--advertise-address=127.0.0.1")...)
	installed := time.Now().Add(-time.Hour)
	for file, text := range files {
		r.must(r.Write(file, text))
		r.must(os.Chtimes(r.Root+file, installed, installed))
	}
	return r
}

// diagnose reads the node as doctor does.
func (r pkiRig) diagnose() pki.Plan { return r.read().Plan(pki.Cluster{}) }

func (r pkiRig) read() *pki.Node {
	config := machine.Config{Root: r.Root, KeepPriority: true}
	reply, err := machine.New(config, nil).Fetch(r.t.Context(), collectors.Request{Verb: collectors.Get, URL: host.FilesURL})
	r.must(err)
	body, _ := io.ReadAll(reply.Body)
	if strings.Contains(string(body), "PRIVATE") {
		r.t.Error("the collected files have a key")
	}
	var files host.Files
	r.must(json.Unmarshal(body, &files))
	found, _ := machine.Describe(config)
	return pki.Of(found, files, host.Tails{}, time.Now())
}

func (r pkiRig) apply(f *edit.File) error {
	n := r.node()
	n.maxWait, n.AllowSmall = 300*time.Millisecond, true
	e, err := n.Plan(r.t.Context(), f)
	if err != nil {
		return err
	}
	return r.runner.Run(r.t.Context(), e.Entry, e)
}

func (r pkiRig) content(file string) string {
	b, _ := os.ReadFile(Inspect(r.Root).resolve(file))
	return string(b)
}

func TestCredentials(t *testing.T) {
	t.Parallel()
	const dir, conf = pkitest.Dir, pkitest.Etc + "scheduler.conf"
	other := pkitest.NewCluster(time.Now().Add(-time.Minute))
	for name, test := range map[string]struct {
		withKubeconfigs bool
		fault           func(pkiRig)
		restarts        []string
		says            string
	}{
		"the API server reloads its serving certificate": {
			fault: func(r pkiRig) { r.Write(dir+"apiserver.crt", "") }, says: "+SAN: 10.96.0.1",
		},
		"etcd is not restarted for a leaf certificate": {
			fault: func(r pkiRig) { os.Remove(r.Root + dir + "etcd/server.key") }, says: "is verified",
		},
		"the API server restarts for its client certificate": {
			fault: func(r pkiRig) { r.Write(dir+"apiserver-etcd-client.key", other.CA.Key) }, restarts: []string{"kube-apiserver"}, says: "is verified",
		},
		"a CA is put back from its copy": {
			fault: func(r pkiRig) {
				r.Write("/root/pki/etcd/ca.crt", r.Etcd.Cert)
				r.Write("/root/pki/etcd/ca.key", r.Etcd.Key)
				r.Write(dir+"etcd/ca.crt", other.Etcd.Cert)
				r.Write(dir+"etcd/ca.key", other.Etcd.Key)
			},
			restarts: []string{"etcd", "kube-apiserver"}, says: "WARNING: etcd",
		},
		"a kubeconfig is kept although its server stays unusable": {
			withKubeconfigs: true, restarts: []string{"kube-scheduler"}, says: "not verified",
			fault: func(r pkiRig) { r.Write(conf, ""); os.Chmod(r.Root+conf, 0o644) },
		},
		"the kubelet gets its kubeconfig and a link to its certificate": {
			withKubeconfigs: true, restarts: []string{kubelet}, says: "+subject: CN=system:node:cp-1,O=system:nodes",
			fault: func(r pkiRig) {
				os.Remove(r.Root + pkitest.KubeletPEM)
				os.Remove(r.Root + pkitest.Etc + "kubelet.conf")
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newPKIRig(t, test.withKubeconfigs)
			if plan := r.diagnose(); !plan.IsEmpty() || len(plan.Refused) > 0 {
				t.Fatalf("the healthy node has faults: %v %v", plan.Issues, plan.Refused)
			}
			test.fault(r)
			containers := map[string]string{}
			for _, pod := range []string{"etcd", "kube-apiserver", "kube-scheduler"} {
				containers[pod] = r.Container(pod)
			}
			faulty := r.diagnose().Edit()
			r.must(r.apply(faulty))
			r.says(test.says)
			if plan := r.diagnose(); !plan.IsEmpty() || len(plan.Refused)+len(plan.Lost) > 0 {
				t.Errorf("faults are left: %v %v", plan.Issues, plan.Refused)
			}
			for pod, id := range containers {
				if got, want := r.Container(pod) != id, slices.Contains(test.restarts, pod); got != want {
					t.Errorf("%s restarted: got %t, want %t", pod, got, want)
				}
			}
			if got, want := r.restarts > 0, slices.Contains(test.restarts, kubelet); got != want {
				t.Errorf("the kubelet restarted: got %t, want %t", got, want)
			}
			if _, err := os.Readlink(r.Root + pkitest.KubeletPEM); r.restarts > 0 && err != nil {
				t.Errorf("the kubelet could not rotate its certificate: %v", err)
			}
			for _, it := range r.last().Items {
				info, err := os.Stat(Inspect(r.Root).resolve(it.Name))
				if r.must(err); holdsKey([]byte(r.content(it.Name))) && info.Mode()&0o007 != 0 {
					t.Errorf("%s has mode %s", it.Name, info.Mode())
				}
			}
			if out := r.out.String(); strings.Contains(out, "BEGIN") || strings.Contains(out, "redacted") {
				t.Errorf("the preview shows content:\n%s", out)
			}
		})
	}
}

func TestTheSigningKeyIsAddedToThoseThatAreTrusted(t *testing.T) {
	t.Parallel()
	const public, private = pkitest.Dir + "sa.pub", pkitest.Dir + "sa.key"
	r := newPKIRig(t, false)
	publicOf := func(p pkitest.Pair) string { return pki.JoinKeys(pki.PublicKeysIn([]byte(p.Key))) }
	earlier := strings.TrimSpace(publicOf(r.Etcd))
	r.must(r.Write(public, earlier))
	r.must(r.Write(private, r.Proxy.Key))
	flags := append(pkitest.Flags("kube-apiserver"), "--service-account-key-file="+public, "--service-account-signing-key-file="+private)
	r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", flags...)))
	server, etcd := r.Container("kube-apiserver"), r.Container("etcd")

	trust, found := pki.PlanTrust([]*pki.Node{r.read()})
	if !found {
		t.Fatal("no key was found")
	}
	r.must(r.apply(trust.Edit()))
	r.says("+accepts tokens with the key ID: " + trust.Keys[0].ID)
	if got, want := r.content(public), earlier+"\n"+publicOf(r.Proxy); got != want {
		t.Errorf("sa.pub is\n%s\nwant\n%s", got, want)
	}
	if r.Container("kube-apiserver") == server || r.Container("etcd") != etcd {
		t.Error("the API server alone must restart")
	}
	if r.must(r.undo()); r.content(public) != earlier {
		t.Error("the undo has not restored sa.pub")
	}
}

func TestCredentialsKeepAlgorithmAndValidity(t *testing.T) {
	t.Parallel()
	const stem = pkitest.Dir + "apiserver-kubelet-client"
	r := newPKIRig(t, false)
	private, err := ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	r.must(err)
	key, err := keyutil.MarshalPrivateKeyToPEM(private)
	r.must(err)
	r.must(r.Write(stem+".key", string(key)))
	r.must(os.Remove(r.Root + stem + ".crt"))
	renewed := time.Now().Add(-time.Hour)
	serving := r.CA.Issue(pkitest.Leaf{Name: "kube-apiserver", SANs: []string{"127.0.0.1", "10.96.0.1"}, From: renewed, Through: renewed.AddDate(0, 0, 90)})
	r.must(r.Write(pkitest.Dir+"apiserver.crt", serving.Cert))
	r.must(r.Write(pkitest.Dir+"apiserver.key", serving.Key))

	r.must(r.apply(r.diagnose().Edit()))
	chain, err := certificates.Read([]byte(r.content(stem + ".crt")))
	r.must(err)
	algorithm, left := pki.AlgorithmOf(chain[0].PublicKey), time.Until(chain[0].NotAfter).Round(time.Hour)
	if algorithm != "ECDSA-P384" || left != 90*24*time.Hour {
		t.Errorf("got %s for %s, want ECDSA-P384 for 90 days", algorithm, left)
	}
}

func TestCredentialsRestartEtcdToFinishARotation(t *testing.T) {
	t.Parallel()
	r := newPKIRig(t, false)
	rotated := pkitest.NewCluster(time.Now().Add(-time.Minute))
	files := rotated.Pairs("cp-1", "127.0.0.1")
	for _, file := range []string{"etcd/ca.crt", "etcd/ca.key", "etcd/peer.crt", "etcd/peer.key"} {
		r.must(r.Write(pkitest.Dir+file, files[pkitest.Dir+file]))
	}
	etcd := r.Container("etcd")
	alone := &healthy.Record{Setup: healthy.Setup{Parts: []healthy.Part{{Kind: "etcd", Name: "cp-1", Aspect: "flags"}}}}
	r.must(r.apply(r.read().Plan(pki.Cluster{HasNoPeers: true, Healthy: alone}).Edit()))
	if plan := r.diagnose(); !plan.IsEmpty() || len(plan.Refused) > 0 {
		t.Errorf("faults are left: %v %v", plan.Issues, plan.Refused)
	}
	if r.Container("etcd") == etcd || r.content(pkitest.Dir+"etcd/ca.crt") != rotated.Etcd.Cert {
		t.Error("etcd must restart with the new CA")
	}
}

func TestCredentialsUndo(t *testing.T) {
	t.Parallel()
	const file = pkitest.Dir + "front-proxy-client.crt"
	r := newPKIRig(t, false)
	key := r.content(pkitest.Dir + "front-proxy-client.key")
	r.must(r.Write(file, "truncated"))
	r.must(r.apply(r.diagnose().Edit()))
	r.must(r.undo())
	if r.content(file) != "truncated" || r.content(pkitest.Dir+"front-proxy-client.key") != key {
		t.Error("the previous files are not back")
	}
}

func TestCredentialsGuards(t *testing.T) {
	t.Parallel()
	const dir = pkitest.Dir
	other := pkitest.NewCA("kubernetes", time.Now().Add(-time.Minute))
	newCA, _ := json.Marshal(pki.Request{Certs: other.Cert})
	for want, change := range map[string]func(pkiRig, *edit.File){
		"changed by someone else":          func(r pkiRig, _ *edit.File) { r.Write(dir+"ca.crt", other.Cert) },
		"does not have the key":            func(r pkiRig, _ *edit.File) { os.Remove(r.Root + dir + "ca.key") },
		"is not the key of":                func(r pkiRig, _ *edit.File) { r.Write(dir+"ca.key", other.Key) },
		"sa.key: ktriage does not write":   func(_ pkiRig, f *edit.File) { f.Changes[0].Name = dir + "sa.key" },
		"ca.crt: ktriage does not write":   func(_ pkiRig, f *edit.File) { f.Changes[0].Name = dir + "ca.crt" },
		"kube-apiserver would not survive": func(r pkiRig, _ *edit.File) { os.Remove(r.Root + dir + "front-proxy-ca.crt") },
		"is retired": func(r pkiRig, f *edit.File) {
			r.Write(dir+"etcd/server.crt", other.Issue(pkitest.Leaf{Name: "cp-1"}).Cert)
			r.Write(dir+"etcd/peer.crt", other.Issue(pkitest.Leaf{Name: "cp-1"}).Cert)
			retired, _ := json.Marshal(pki.Request{Certs: r.Etcd.Cert})
			f.Changes[0] = edit.Change{Op: edit.PutBackCA, Name: dir + "etcd/ca.crt", Value: string(retired)}
		},
		"is being rotated in": func(r pkiRig, f *edit.File) {
			r.Write(dir+"etcd/ca.crt", other.Cert)
			r.Write(dir+"etcd/ca.key", other.Key)
			r.Write(dir+"etcd/peer.crt", other.Issue(pkitest.Leaf{Name: "cp-1"}).Cert)
			earlier, _ := json.Marshal(pki.Request{Certs: r.Etcd.Cert})
			f.Changes[0] = edit.Change{Op: edit.PutBackCA, Name: dir + "etcd/ca.crt", Value: string(earlier)}
		},
		"signed none of this node's certif": func(_ pkiRig, f *edit.File) {
			f.Changes[0] = edit.Change{Op: edit.PutBackCA, Name: dir + "ca.crt", Value: string(newCA)}
		},
	} {
		t.Run(want, func(t *testing.T) {
			r := newPKIRig(t, false)
			r.must(r.Write(dir+"apiserver-kubelet-client.crt", ""))
			f := r.diagnose().Edit()
			change(r, f)
			r.fails(r.apply(f), want)
			if r.content(dir+"apiserver-kubelet-client.crt") != "" {
				t.Error("the file was written")
			}
		})
	}
}

func TestCredentialsKeepQuorum(t *testing.T) {
	t.Parallel()
	r := newPKIRig(t, false)
	r.SetMembers(true, false)
	r.must(r.Write("/root/etcd-ca.crt", r.Etcd.Cert))
	r.must(r.Write(pkitest.Dir+"etcd/ca.crt", ""))
	r.fails(r.apply(r.diagnose().Edit()), "would cost quorum")
}

func TestAPostQuantumKeyIsReplacedByOneOfItsKind(t *testing.T) {
	t.Parallel()
	const stem = pkitest.Dir + "apiserver-kubelet-client"
	r := newPKIRig(t, false)
	private, err := mldsa.GenerateKey(mldsa.MLDSA65())
	r.must(err)
	key, err := keyutil.MarshalPrivateKeyToPEM(private)
	r.must(err)
	r.must(r.Write(stem+".key", string(key)))
	r.must(os.Remove(r.Root + stem + ".crt"))

	r.must(r.apply(r.diagnose().Edit()))
	pair, err := tls.X509KeyPair([]byte(r.content(stem+".crt")), []byte(r.content(stem+".key")))
	r.must(err)
	if got := pki.AlgorithmOf(pair.Leaf.PublicKey); got != "ML-DSA-65" {
		t.Errorf("got a key of the kind %q", got)
	}
	if pair.Leaf.KeyUsage != x509.KeyUsageDigitalSignature {
		t.Errorf("got the key usage %v", pair.Leaf.KeyUsage)
	}
}
