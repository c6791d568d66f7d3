package fileedit

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

func restartOf(name string) *edit.File { return &edit.File{Kind: edit.RestartComponent, Name: name} }

// previewGives plans and previews an edit. want is a part of the refusal, or "" if there must be none.
func (r *rig) previewGives(n *Node, f *edit.File, want string) {
	r.t.Helper()
	e, err := n.Plan(r.t.Context(), f)
	if err == nil {
		_, err = e.Preview(r.t.Context(), txn.Forward)
	}
	if want == "" {
		r.must(err)
		return
	}
	r.fails(err, want)
}

func withProcess(n *Node, role host.Role, started time.Time) *Node {
	n.found.Processes = append(n.found.Processes, host.Process{Role: role, Started: started})
	return n
}

func TestRestartOfAStoppedKubeletKeepsEtcdsData(t *testing.T) {
	t.Parallel()
	const file = manifests + "etcd.yaml"
	for _, tt := range []struct{ name, from, to, want string }{
		{"force", "--v=1", "--force-new-cluster", "--force-new-cluster"},
		{"empty volume", "{path: /var/lib/etcd}", "{path: /var/lib/empty}", "as a new, empty cluster"},
		{"other data", "{path: /var/lib/etcd}", "{path: /var/lib/old}", "has changed since etcd started"},
		{"no volume", "--data-dir=/var/lib/etcd", "--data-dir=/data", "not on a hostPath volume"},
		{"flags", "--v=1", "--ignored", "runs with other flags"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newServiceRig(t, kubeletDropIn, "# fatal\n", "/var/lib/old/member/wal/0.wal", "")
			r.previewGives(withProcess(r.node(), host.Etcd, time.Now()), restartOf("kubelet"), "")
			r.must(r.Write(file, strings.Replace(r.text(file), tt.from, tt.to, 1)))
			for _, f := range []*edit.File{restartOf("kubelet"), addKubeletFlag, setMaxPods} {
				r.previewGives(withProcess(r.node(), host.Etcd, time.Now().Add(-time.Hour)), f, tt.want)
			}
		})
	}
}

var (
	addKubeletFlag = &edit.File{
		Kind: edit.Service, Name: "kubelet", Changes: []edit.Change{{Op: edit.SetFlag, Name: "v", Value: "4"}},
	}
	setMaxPods = &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{{Op: edit.Set, Name: "maxPods", Value: "250"}}}
)

func TestAChangedManifestWithTheSameDataLetsTheKubeletStart(t *testing.T) {
	r := newServiceRig(t, kubeletDropIn, "# fatal\n", "/proc/7/root/var/lib/unused", "")
	r.must(os.Symlink(r.Root+"/var/lib/etcd", r.Root+"/proc/7/root/var/lib/etcd"))
	n := r.node()
	n.found.Processes = []host.Process{
		{PID: 7, Role: host.Etcd, Args: []string{"etcd", "--data-dir=/var/lib/etcd"}, Started: time.Now().Add(-time.Hour)},
	}
	r.previewGives(n, restartOf("kubelet"), "")
}

func TestAnOldEncryptionFileThatWasMovedInIsPending(t *testing.T) {
	r := newServiceRig(t, "/root/old.yaml", keysText)
	lastYear := time.Now().AddDate(-1, 0, 0)
	r.must(os.Chtimes(r.Root+"/root/old.yaml", lastYear, lastYear))
	r.must(os.Rename(r.Root+"/root/old.yaml", r.Root+keysFile))
	r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", keysFlag)))
	n := withProcess(r.node(), host.APIServer, time.Now().Add(-time.Hour))
	setFlag := &edit.File{
		Kind: edit.Manifest, Name: "kube-apiserver", Changes: []edit.Change{{Op: edit.SetFlag, Name: "v", Value: "4"}},
	}
	for _, f := range []*edit.File{restartOf("kube-apiserver"), setFlag} {
		r.previewGives(n, f, "has changed since kube-apiserver started")
	}

	// An old directory shows that the file has only got a new mode.
	r.must(os.Chtimes(r.Root+"/etc/kubernetes", lastYear, lastYear))
	r.previewGives(n, restartOf("kube-apiserver"), "")
}

const (
	keysFile = "/etc/kubernetes/keys.yaml"
	keysFlag = "--" + encryption + "=" + keysFile
	keysText = "kind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n" +
		"  providers:\n  - aescbc: {keys: [{name: one, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}\n"
)

func TestRestartKeepsEncryptionKeys(t *testing.T) {
	t.Parallel()
	const reload = "--" + encryption + "-automatic-reload"
	earlier := time.Now().Add(-time.Hour)
	later := time.Now().Add(time.Hour)
	for _, tt := range []struct {
		name, text, flag string
		started          time.Time
		want             string
	}{
		{"loaded", keysText, "--v=2", later, ""},
		{"reloaded", keysText, reload, earlier, ""},
		{"newer", keysText, reload + "=false", earlier, "has changed since kube-apiserver started"},
		{"unknown start", keysText, "--v=2", time.Time{}, "at an unknown time"},
		{"unusable", "kind: EncryptionConfiguration\n", reload, later, "not a usable EncryptionConfiguration"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newServiceRig(t, keysFile, tt.text)
			r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", keysFlag, tt.flag)))
			r.previewGives(withProcess(r.node(), host.APIServer, tt.started), restartOf("kube-apiserver"), tt.want)
		})
	}
}

func TestRenewalChecksWhatItRestarts(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"kind: [\n": "keys.yaml cannot be parsed",
		keysText:    "has changed since kube-apiserver started",
	} {
		t.Run(want, func(t *testing.T) {
			r := newPKIRig(t, false)
			flags := append(pkitest.Flags("kube-apiserver"), "--advertise-address=127.0.0.1", keysFlag)
			r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", flags...)))
			r.must(r.Write(keysFile, text))
			now := time.Now()
			expiring := r.Etcd.Issue(pkitest.Leaf{
				Name: "kube-apiserver-etcd-client", From: now.AddDate(-1, 0, 3), Through: now.AddDate(0, 0, 3),
			})
			r.must(r.Write(pkitest.Dir+"apiserver-etcd-client.crt", expiring.Cert))
			r.must(r.Write(pkitest.Dir+"apiserver-etcd-client.key", expiring.Key))
			n := r.node()
			e, err := n.Plan(t.Context(), renewal)
			r.must(err)
			withProcess(n, host.APIServer, time.Now().Add(-time.Hour))
			_, err = e.Preview(t.Context(), txn.Forward)
			r.fails(err, want)
		})
	}
}

func TestRestartNeedsLoadableCredentials(t *testing.T) {
	t.Parallel()
	t.Run("pod", func(t *testing.T) {
		r := newPKIRig(t, false)
		r.previewGives(r.node(), restartOf("kube-apiserver"), "")
		r.must(r.Write(pkitest.Dir+"apiserver.key", r.CA.Key))
		r.previewGives(r.node(), restartOf("kube-apiserver"), "cannot be loaded as a pair")
	})
	t.Run("kubelet", func(t *testing.T) {
		const pem = "/var/lib/kubelet/client.pem"
		r := newServiceRig(t)
		ca := pkitest.NewCA("kubernetes", time.Now())
		user := "client-certificate: " + pem + ", client-key: " + pem
		r.must(r.Write(defaultKubeconfig, strings.Replace(r.text(defaultKubeconfig), "token: hunter2", user, 1)))
		r.must(r.Write(pem, ca.Cert+ca.Key))
		r.previewGives(r.node(), restartOf("kubelet"), "")
		r.must(r.Write(pem, ""))
		r.previewGives(r.node(), restartOf("kubelet"), "cannot be loaded")
		r.must(os.Remove(r.Root + defaultKubeconfig))
		r.previewGives(r.node(), restartOf("kubelet"), "cannot be loaded")
	})
}

func TestRestartAndRenewalNeedAFinishedJournal(t *testing.T) {
	r := newServiceRig(t)
	for want, edits := range map[string]*host.Edits{
		"cannot be read": nil,
		"damaged entry":  {Unreadable: "damaged entry"},
		"of etcd.yaml":   {Unfinished: []host.Edit{{ID: "1", Target: "etcd.yaml", Program: "etcd"}}},
	} {
		for _, f := range []*edit.File{restartOf("etcd"), restartOf("kubelet"), restartOf("containerd"), renewal} {
			n := r.node()
			n.found.Edits = edits
			r.previewGives(n, f, want)
		}
	}
}
