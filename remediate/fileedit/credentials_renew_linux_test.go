package fileedit

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/internal/edit"
)

var renewal = &edit.File{Kind: edit.Credentials, Changes: []edit.Change{{Op: edit.Renew}}}

func TestRenewalKeepsSubjectsAndNames(t *testing.T) {
	t.Parallel()
	const dir = pkitest.Dir
	r := newPKIRig(t, false)
	now := time.Now()
	for stem, pair := range map[string]pkitest.Pair{
		"etcd/peer": r.Etcd.Issue(pkitest.Leaf{
			Name: "own-name", Groups: []string{"own-group"}, SANs: []string{"peer.example", "127.0.0.1"},
			From: now.AddDate(-1, 0, 3), Through: now.AddDate(0, 0, 3),
		}),
		"apiserver-etcd-client": r.Etcd.Issue(pkitest.Leaf{
			Name: "kube-apiserver-etcd-client", From: now.AddDate(-1, 0, -3), Through: now.AddDate(0, 0, -3),
		}),
	} {
		r.must(r.Write(dir+stem+".crt", pair.Cert))
		r.must(r.Write(dir+stem+".key", pair.Key))
	}
	before := map[string]string{}
	for _, stem := range []string{"etcd/peer", "apiserver-etcd-client", "apiserver"} {
		before[dir+stem+".crt"] = r.content(dir + stem + ".crt")
	}
	server := r.Container("kube-apiserver")
	etcd := r.Container("etcd")

	r.must(r.apply(renewal))
	r.says("is verified")
	r.says("apiserver-etcd-client.crt and etcd/peer.crt until ")
	for file, text := range before {
		old, _ := certificates.Read([]byte(text))
		renewed, err := certificates.Read([]byte(r.content(file)))
		r.must(err)
		if old[0].Subject.String() != renewed[0].Subject.String() || !slices.Equal(pki.SANs(old[0]), pki.SANs(renewed[0])) {
			t.Errorf("%s is now for %s and %q", file, renewed[0].Subject, pki.SANs(renewed[0]))
		}
		if renewed[0].NotAfter.Before(now.AddDate(0, 0, 360)) {
			t.Errorf("%s ends on %s", file, renewed[0].NotAfter)
		}
	}
	if r.Container("kube-apiserver") == server || r.Container("etcd") != etcd || r.restarts > 0 {
		t.Error("the API server alone must restart")
	}
	r.fails(r.apply(renewal), "would change nothing")
	r.must(r.undo())
	for file, text := range before {
		r.holds(file, text)
	}
}

func TestRenewalStartsAnEtcdThatExitsMeanwhile(t *testing.T) {
	t.Parallel()
	r := newPKIRig(t, false)
	expired := r.Etcd.Issue(pkitest.Leaf{Name: "cp-1", From: time.Now().AddDate(-1, 0, 0), Through: time.Now().Add(-time.Hour)})
	r.must(r.Write(pkitest.Dir+"etcd/peer.crt", expired.Cert))
	r.must(r.Write(pkitest.Dir+"etcd/peer.key", expired.Key))
	r.at["verifying"] = func() error {
		r.Crash("etcd")
		return nil
	}
	r.must(r.apply(renewal))
	r.says("is verified")
}

func TestRenewalLeavesTheKubeletsCredentialsAlone(t *testing.T) {
	t.Parallel()
	r := newPKIRig(t, true)
	server := strings.TrimPrefix(r.API(), "https://")
	expiring := func(name, group string) pkitest.Pair {
		return r.CA.Issue(pkitest.Leaf{Name: name, Groups: strings.Fields(group), Through: time.Now().AddDate(0, 0, 3)})
	}
	ofKubelet := expiring("system:node:cp-1", "system:nodes")
	r.must(r.Write(pkitest.KubeletPEM, ofKubelet.Cert+ofKubelet.Key))
	for file, client := range map[string]pkitest.Pair{
		"admin.conf":     expiring("kubernetes-admin", "kubeadm:cluster-admins"),
		"scheduler.conf": expiring("system:kube-scheduler", ""),
	} {
		r.must(r.Write(pkitest.Etc+file, pkitest.Kubeconfig(server, r.CA, client)))
	}
	e, err := r.node().Plan(t.Context(), renewal)
	r.must(err)
	for file, want := range map[string]bool{
		pkitest.Etc + "admin.conf":     true,
		pkitest.Etc + "scheduler.conf": true,
		pkitest.Etc + "kubelet.conf":   false,
		pkitest.KubeletPEM:             false,
		pkitest.Dir + "ca.crt":         false,
	} {
		if got := e.writes(file); got != want {
			t.Errorf("%s is written: got %t, want %t", file, got, want)
		}
	}
	if admin := string(e.after[pkitest.Etc+"admin.conf"]); !strings.Contains(admin, "server: "+r.API()+"\n") {
		t.Error("admin.conf has lost its server")
	}
}

func TestRenewalGuards(t *testing.T) {
	t.Parallel()
	const dir = pkitest.Dir
	other := pkitest.NewCA("kubernetes", time.Now().Add(-time.Minute))
	for want, fault := range map[string]func(pkiRig){
		"ca.key":                   func(r pkiRig) { r.must(os.Remove(r.Root + dir + "ca.key")) },
		"a renewal would not help": func(r pkiRig) { r.must(r.Write(dir+"apiserver.crt", "")) },
		"kubeadm has not set up":   func(r pkiRig) { r.must(os.Remove(r.Root + "/var/lib/kubelet/kubeadm-flags.env")) },
		"is not the CA": func(r pkiRig) {
			r.must(r.Write(dir+"ca.crt", other.Cert))
			r.must(r.Write(dir+"ca.key", other.Key))
		},
	} {
		t.Run(want, func(t *testing.T) {
			r := newPKIRig(t, false)
			fault(r)
			r.fails(r.apply(renewal), want)
			r.hasEntries(0)
		})
	}
}

func TestAnInterruptionBringsNoExpiredCertificateBackIntoAnOutage(t *testing.T) {
	t.Parallel()
	const file = pkitest.Dir + "apiserver-etcd-client.crt"
	for name, test := range map[string]struct {
		validFor                  time.Duration
		isDown, stopsEtcd, isKept bool
	}{
		"expired and down":    {validFor: -time.Hour, isDown: true, isKept: true},
		"expired and working": {validFor: -time.Hour},
		"valid and down":      {validFor: time.Hour, isDown: true},
		"etcd has stopped":    {validFor: -time.Hour, isDown: true, stopsEtcd: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newPKIRig(t, false)
			r.runner.Timeout = 3 * time.Second // the stopped etcd never returns
			old := r.Etcd.Issue(pkitest.Leaf{
				Name: "kube-apiserver-etcd-client", From: time.Now().AddDate(-1, 0, 0), Through: time.Now().Add(test.validFor),
			})
			r.must(r.Write(file, old.Cert))
			r.must(r.Write(pki.KeyOf(file), old.Key))
			if test.isDown {
				r.Container("kube-apiserver") // starts it
				r.Crash("kube-apiserver")
			}
			r.at["applied"] = func() error {
				if test.stopsEtcd {
					r.Crash("etcd")
				}
				return io.ErrClosedPipe
			}
			err := r.apply(renewal)
			if test.isKept {
				r.must(err)
			} else {
				r.fails(err, "interrupted")
			}
			if isKept := r.content(file) != old.Cert; isKept != test.isKept {
				t.Errorf("the new certificate is kept: got %t, want %t", isKept, test.isKept)
			}
		})
	}
}
