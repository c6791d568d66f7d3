package fileedit

import (
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/dev/testport"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestARestoreDoesNotCostQuorum(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.runner.Timeout = 3 * time.Second
	var member string
	r.at["verifying"] = func() error { member = r.Container("etcd"); r.SetMembers(true, false); return nil }
	r.fails(r.fix("manifest etcd --set-flag v=2"), "NOT restored: restarting this etcd member would cost quorum")
	if r.Container("etcd") != member || r.unfinished() != 1 {
		t.Fatalf("the member was restarted, or the edit is %s", r.last().Stage)
	}
	r.fails(r.undo(), "would cost quorum")
	r.SetMembers(true, true)
	r.must(r.undo())
}

func TestARestoreWithoutTheMemberList(t *testing.T) {
	t.Parallel()
	for health, want := range map[string]string{
		"/true":  "NOT restored: cannot tell whether etcd keeps quorum",
		"/false": "the previous state is back", // the member is cut off, so it has no vote to lose
	} {
		r := newRig(t)
		r.SetMembers(true, true)
		peer := regexp.MustCompile(`--initial-advertise-peer-urls=(\S+)`).FindStringSubmatch(r.Manifest("etcd"))[1]
		r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--advertise-client-urls="+peer+health)))
		r.runner.Timeout = 3 * time.Second
		r.fails(r.fix("manifest etcd --set-flag break=members --append spec.containers[0].command=--break=kube-apiserver"), want)
	}
}

// The peer and client ports fail alike if they reject the peer certificate on disk. The member still votes.
func TestAnUndoSparesAMemberThatItCannotAsk(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	rejects := httptest.NewUnstartedServer(nil)
	rejects.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	rejects.Config.ErrorLog = log.New(io.Discard, "", 0)
	rejects.StartTLS()
	defer rejects.Close()
	for metrics, isDown := range map[string]bool{"/true": false, "none": false, "/false": true} {
		manifest := regexp.MustCompile(`(--initial-advertise-peer-urls=)\S+`).
			ReplaceAllString(r.Manifest("etcd", "--advertise-client-urls="+rejects.URL), "${1}"+rejects.URL)
		flag := "${0}" + metrics
		if metrics == "none" {
			flag = "--v=1"
		}
		pod, err := content.ParsePod([]byte(regexp.MustCompile(`--listen-metrics-urls=\S+`).ReplaceAllString(manifest, flag)))
		r.must(err)
		note, err := Inspect(r.Root).checkQuorum(t.Context(), part{seen: true, pod: pod, running: true}, true, txn.Back)
		if (err == nil) != isDown {
			t.Errorf("with the metrics port %s: got %q, %v", metrics, note, err)
		}
	}
}

func TestEncryptionIsNotRestoredAway(t *testing.T) {
	t.Parallel()
	const encrypt = "manifest kube-apiserver --set-flag encryption-provider-config=/etc/kubernetes/keys.yaml"
	r := newRig(t)
	r.must(r.Write("/etc/kubernetes/keys.yaml", "keys"))
	before := r.files()
	r.fails(r.fix(encrypt+" --append spec.containers[0].command=--crash"), "the previous state is back")
	r.has(before)

	r.runner.Timeout = 3 * time.Second
	r.fails(r.fix(encrypt+" --set-flag break=kube-scheduler"), "NOT restored: kube-apiserver has run with the new --encryption-provider-config")
	if n, _ := machine.Describe(machine.Config{Root: r.Root}); len(n.Edits.Unfinished) != 1 || !n.Edits.Unfinished[0].Encrypts {
		t.Errorf("doctor would see %+v", n.Edits)
	}
	r.fails(r.undo(), "stored objects can become unreadable")
	r.must(r.runner.Keep(r.last()))
}

func TestNoMemberStartsWithForceNewCluster(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--force-new-cluster")))
	r.fails(r.fix("manifest etcd --set-flag v=2"), "would start with --force-new-cluster")
	r.must(r.fix("manifest etcd --remove-flag force-new-cluster"))
	r.fails(r.undo(), "would start with --force-new-cluster")

	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--force-new-cluster")))
	r.fails(r.fix("manifest etcd --remove-flag force-new-cluster --append spec.containers[0].command=--crash"), "NOT restored")
}

func TestARunningMemberKeepsItsMinorVersion(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.must(r.Write(manifests+"etcd.yaml", strings.Replace(r.Manifest("etcd"), "example", "etcd:3.5.16-0", 1)))
	r.fails(r.fix("manifest etcd --set-image etcd:3.6.4-0"), "from 3.5 to 3.6")
	r.must(r.fix("manifest etcd --set-image etcd:3.5.21-0"))
}

func TestAnotherManifestsDirectoryStartsNoEmptyMember(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall = true
	r.must(errors.Join(r.Write("/etc/pods/etcd.yaml", r.Manifest("etcd")), os.RemoveAll(r.Root+"/var/lib/etcd/member")))
	r.fails(r.fix("kubelet-config --set staticPodPath=/etc/pods"), "as a new, empty cluster")
}

func TestAnUndoStartsNoEmptyMember(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.must(r.fix("manifest etcd --set-flag v=2"))
	r.must(os.Remove(r.Root + "/var/lib/etcd/member/wal/0.wal"))
	r.fails(r.undo(), "has no WAL file")
	r.fails(r.fix("manifest etcd --set-flag v=3"), "has no WAL file")
}

func TestNoCopyOrKubeletStartsAMemberWithForceNewCluster(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.must(r.Write(manifests+"etcd.bak", r.Manifest("etcd", "--force-new-cluster")))
	r.fails(r.fix("kubelet-config --set cgroupDriver=cgroupfs"), "would start with --force-new-cluster")
	r.fails(r.fix("manifest etcd --append spec.containers[0].command=--crash"), "the previous state is back")
	if _, err := os.Stat(r.Root + manifests + "etcd.bak"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the restore put the copy back (%v)", err)
	}
}

func TestAKubeletIsRestoredBesideAMemberWithoutData(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(errors.Join(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")), os.RemoveAll(r.Root+"/var/lib/etcd/member")))
	r.runner.Timeout = 2 * time.Second
	before := r.files()
	closed, err := testport.Addr()
	r.must(err)
	_, port, _ := strings.Cut(closed, ":")
	r.fails(r.fix("kubelet-config --set healthzPort="+port), "the previous state is back")
	r.has(before)
}

func TestAnUndoKeepsTheMinorVersion(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	r.must(r.Write(manifests+"etcd.yaml", strings.Replace(r.Manifest("etcd", "--crash"), "example", "etcd:3.5.16-0", 1)))
	r.must(r.fix("manifest etcd --set-image etcd:3.6.4-0 --remove-flag crash"))
	r.fails(r.undo(), "from 3.6 to 3.5")
}

func TestAnotherManifestsDirectoryKeepsTheMembersData(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall = true
	r.must(r.Write("/var/lib/old/member/wal/0.wal", ""))
	r.must(r.Write("/etc/pods/etcd.yaml", strings.Replace(r.Manifest("etcd"), "{path: /var/lib/etcd}", "{path: /var/lib/old}", 1)))
	r.fails(r.fix("kubelet-config --set staticPodPath=/etc/pods"), "the volume of the data directory would change")
}

func TestOtherKeysAtTheSamePathAreNotRestoredAway(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(errors.Join(r.Write("/var/lib/etcd/keys.yaml", "old"), r.Write("/etc/keys/keys.yaml", "new")))
	r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", "--encryption-provider-config=/var/lib/etcd/keys.yaml")))
	r.must(r.WriteProcesses())
	r.runner.Timeout = 3 * time.Second
	r.fails(r.fix("manifest kube-apiserver --set spec.volumes[name=data].hostPath.path=/etc/keys --set-flag break=kube-scheduler"),
		"NOT restored: kube-apiserver has run with the new --encryption-provider-config")
}

func TestARepairThatUncoversTheNextFaultIsKept(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(scheduler, r.Manifest("kube-scheduler", "--first", "--crash")))
	r.must(r.fix("manifest kube-scheduler --remove-flag first"))
	r.says("no longer fails on the edited flag, but on another: Error: unknown flag: --crash")
	r.fails(r.fix("manifest kube-scheduler --set-flag v=2"), "exited 3 times")
	r.must(r.fix("manifest kube-scheduler --remove-flag crash"))
}
