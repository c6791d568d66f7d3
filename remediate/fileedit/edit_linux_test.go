package fileedit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	ossignal "os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/fileedit/nodetest"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	manifests = "/etc/kubernetes/manifests/"
	scheduler = manifests + "kube-scheduler.yaml"
)

type rig struct {
	freeBytes uint64 // on every disk
	diskError error
	*nodetest.Node
	t          *testing.T
	runner     txn.Runner
	out        strings.Builder
	at         map[string]func() error // called when a stage is announced
	allowSmall bool
	restarts   int // of the kubelet

	skip           []exercise.Name
	kubeletArgs    []string
	kubeletStarted time.Time
	kubeletLog     string
	stuckAfter     time.Duration
	restartError   error
	stored         map[string]string // in etcd, by the key below the prefix
	hasRealEtcd    bool
	isFirstOfPlan  bool // of several nodes
	configure      func(*Node)
}

func newRig(t *testing.T) *rig {
	root, err := os.MkdirTemp("", "node") // t.TempDir is too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(root) })
	n, err := nodetest.Start(root, "etcd", "etcd-events", "kube-apiserver", "kube-scheduler")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	r := &rig{Node: n, t: t, freeBytes: 1 << 40, at: map[string]func() error{}}
	r.runner = txn.Runner{
		Console: console.Console{Stdout: &r.out, Stderr: stages{r}, Now: time.Now},
		Journal: journal.Dir(filepath.Join(n.Root, journal.NodeDir)), Timeout: time.Minute,
	}
	return r
}

type stages struct{ *rig }

func (s stages) Write(b []byte) (int, error) {
	for stage, f := range s.at {
		if strings.Contains(string(b), ": "+stage+": ") {
			delete(s.at, stage)
			return len(b), f()
		}
	}
	return len(b), nil
}

func (r *rig) node() *Node {
	n := Inspect(r.Root)
	n.Brief, n.HasSuccessor = r.isFirstOfPlan, r.isFirstOfPlan
	n.steady, n.AllowSmall = 0, r.allowSmall
	n.poll = wait.Backoff{Duration: 40 * time.Millisecond, Factor: 1.5, Steps: 6} // a wait that times out needs few views
	n.maxWait, n.Skip, n.kubeletArgs = 3*time.Second, r.skip, r.kubeletArgs
	n.kubeletStarted = r.kubeletStarted
	n.freeBytes = func(context.Context, string) (uint64, error) { return r.freeBytes, r.diskError }
	if r.stuckAfter > 0 {
		n.stuckAfter = r.stuckAfter
	}
	n.lastValue = func(_ store, _ context.Context, key string) []byte { return []byte(r.stored[key]) }
	n.value = func(s store, ctx context.Context, key storedKey) ([]byte, error) {
		switch {
		case r.hasRealEtcd:
			return s.value(ctx, key)
		case key.isDirectory():
			return []byte(r.stored["secrets"]), nil
		}
		return []byte("cp-1"), nil
	}
	n.unitJournal = func(context.Context, string) []byte { return []byte(r.kubeletLog) }
	n.systemctl = func(_ context.Context, args ...string) (string, error) {
		if args[0] == "restart" {
			if r.restartError != nil {
				return "", r.restartError
			}
			r.restarts++
			r.SetStuck(false)
		}
		return fmt.Sprintf("MainPID=%d\nNRestarts=0\n", 100+r.restarts), nil
	}
	if r.configure != nil {
		r.configure(n)
	}
	return n
}

// plan takes the words after ktriage fix.
func (r *rig) plan(command string) (*Edit, error) {
	words := strings.Split(command, " --")
	kind, name, _ := strings.Cut(words[0], " ")
	f := &edit.File{Kind: edit.Kind(kind), Name: name}
	for _, w := range words[1:] {
		op, arg, _ := strings.Cut(w, " ")
		c, err := edit.Op(op).Parse(arg)
		r.must(err)
		f.Changes = append(f.Changes, c)
	}
	return r.node().Plan(r.t.Context(), f)
}

func (r *rig) fix(command string) error {
	e, err := r.plan(command)
	if err != nil {
		return err
	}
	defer func() { r.out.WriteString(e.Reminder()) }()
	return e.Run(r.t.Context(), r.runner)
}

func (r *rig) last() *journal.Entry {
	all, err := r.runner.Journal.Entries()
	r.must(err)
	return all[len(all)-1]
}

func (r *rig) undo() error {
	e, err := r.node().Open(r.last())
	r.must(err)
	return r.runner.Undo(r.t.Context(), e.Entry, e)
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) fails(err error, want string) {
	r.t.Helper()
	if err == nil || !strings.Contains(err.Error()+usererr.HintOf(err), want) {
		r.t.Fatalf("got %v, want an error with %q", err, want)
	}
}

func (r *rig) says(want string) {
	r.t.Helper()
	if !strings.Contains(r.out.String(), want) {
		r.t.Errorf("the output lacks %q:\n%s", want, &r.out)
	}
}

// files returns the mode and content of the node's configuration files.
func (r *rig) files() map[string]string {
	all := map[string]string{}
	for _, pattern := range []string{manifests + "*", "/etc/kubernetes/*.*", "/var/lib/kubelet/*"} {
		names, _ := filepath.Glob(r.Root + pattern)
		for _, name := range names {
			info, err := os.Lstat(name)
			r.must(err)
			b, _ := os.ReadFile(name)
			all[strings.TrimPrefix(name, r.Root)] = fmt.Sprint(info.Mode(), "\n", string(b))
		}
	}
	return all
}

func (r *rig) has(want map[string]string) {
	r.t.Helper()
	if diff := cmp.Diff(want, r.files()); diff != "" {
		r.t.Fatalf("the files differ (-want +got):\n%s", diff)
	}
}

// unfinished counts the edits that doctor would report.
func (r *rig) unfinished() int {
	n, _ := machine.Describe(machine.Config{Root: r.Root})
	return len(n.Edits.Unfinished)
}

func TestEditAndUndo(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	before, want := r.files(), r.files()
	r.at["verifying"] = func() error {
		if r.unfinished() > 0 {
			t.Error("a running edit counts as unfinished")
		}
		r.fails(r.fix("manifest kube-apiserver --set-flag v=2"), "is running")
		return nil
	}
	r.must(r.fix("manifest kube-scheduler --set-flag v=2"))
	want[scheduler] = strings.Replace(want[scheduler], "--v=1", "--v=2", 1)
	r.has(want)
	r.says("-    - --v=1\n+    - --v=2\n")
	if info, err := os.Stat(r.runner.Journal.File(r.last().ID)); err != nil || info.Mode() != 0o600 {
		t.Errorf("the journal entry: %v, %v", info, err)
	}
	r.fails(r.fix("manifest kube-scheduler --set-flag v=2"), "would change nothing")
	r.must(r.undo())
	r.has(before)
	r.fails(r.undo(), "already undone")
}

func TestWrongEditsAreRolledBack(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ command, want string }{
		{"manifest kube-scheduler --append spec.containers[0].command=--crash", "exited 3 times: Error: unknown flag: --crash"},
		{"manifest kube-scheduler --append spec.containers[0].command=--unready", "500 Internal Server Error: ping failed"},
		{"manifest kube-scheduler --append spec.containers[0].command=--ignored", "was not restarted"},
		{"manifest kube-apiserver --set-flag break=kube-scheduler", "kube-scheduler is not healthy"},
		{"kubeconfig scheduler --set-server API/wrong", "API access with /etc/kubernetes/scheduler.conf is not healthy"},
		{"kubeconfig kubelet --set-server API/wrong", "API access with /etc/kubernetes/kubelet.conf is not healthy"},
	} {
		t.Run(c.command, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.trustOwnCA()
			before := r.files()
			r.runner.Timeout = 10 * time.Second
			err := r.fix(strings.Replace(c.command, "API", r.API(), 1))
			r.fails(err, c.want)
			r.fails(err, "the previous state is back")
			r.has(before)
			if f, ok := errors.AsType[*txn.Failure](err); !ok || !f.Restored || r.unfinished() > 0 {
				t.Errorf("got %#v and the stage %s", err, r.last().Stage)
			}
			if strings.HasPrefix(c.command, "kubeconfig kubelet") && r.restarts != 2 {
				t.Errorf("the kubelet was restarted %d times, want once for the edit and once for the restore", r.restarts)
			}
		})
	}
}

func TestKilledAtEachStage(t *testing.T) {
	t.Parallel()
	for _, stage := range []string{"saved", "applied", "verifying", "restoring", "restored"} {
		t.Run(stage, func(t *testing.T) {
			r := newRig(t)
			r.must(r.Write(manifests+"kube-scheduler.bak", r.Manifest("kube-scheduler", "--old")))
			before := r.files()
			r.at[stage] = func() error { panic("killed") }
			func() {
				defer func() { recover() }()
				t.Error("not killed:", r.fix("manifest kube-scheduler --append spec.containers[0].command=--crash"))
			}()
			if r.unfinished() != 1 {
				t.Fatal("doctor would not report the edit")
			}
			r.fails(r.fix("manifest kube-scheduler --set-flag v=3"), "ktriage fix undo "+r.last().ID)
			r.must(r.undo())
			r.has(before)
			if r.unfinished() != 0 {
				t.Error("the edit is still unfinished")
			}
		})
	}
}

// This test signals its own process, so no other may run beside it.
func TestInterruptionsRestore(t *testing.T) {
	signal := func(s syscall.Signal) func() error { return func() error { return syscall.Kill(os.Getpid(), s) } }
	for name, interrupt := range map[string]func() error{
		"SIGINT": signal(syscall.SIGINT), "SIGTERM": signal(syscall.SIGTERM), "SIGHUP": signal(syscall.SIGHUP),
		"a broken pipe": func() error { return io.ErrClosedPipe },
	} {
		t.Run(name, func(t *testing.T) {
			if name == "SIGHUP" && ossignal.Ignored(syscall.SIGHUP) {
				ossignal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // the tests run under nohup
			}
			r := newRig(t)
			before := r.files()
			r.at["applied"] = interrupt
			r.fails(r.fix("manifest kube-scheduler --append spec.containers[0].command=--unready"), "interrupted")
			r.has(before)
		})
	}
}

func TestSomeoneElsesChangeIsKept(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	flags := []string{}
	theirs := func() error {
		flags = append(flags, "--theirs")
		return r.Write(scheduler, r.Manifest("kube-scheduler", flags...))
	}
	r.runner.Confirm = func(context.Context) bool { return theirs() == nil }
	r.fails(r.fix("manifest kube-scheduler --set-flag v=2"), "was not edited: changed by someone else")

	r.runner.Confirm, r.at["verifying"] = nil, theirs
	r.fails(r.fix("manifest kube-scheduler --remove-flag theirs"), "NOT restored")
	want := r.files()
	if strings.Count(want[scheduler], "--theirs") != 2 {
		t.Errorf("their change is lost:\n%s", want[scheduler])
	}
	r.fails(r.undo(), "--keep")
	r.must(r.runner.Keep(r.last()))
	r.fails(r.undo(), "has changed since")
	r.has(want)
}

func TestUndoReturnsToABrokenState(t *testing.T) {
	t.Parallel()
	for command, broken := range map[string]func(string) string{
		"--remove-flag crash": func(s string) string { return strings.Replace(s, "--v=1", "--crash", 1) },
		"--untab":             func(s string) string { return strings.Replace(s, "    - --v=1", "\t- --v=1", 1) },
	} {
		r := newRig(t)
		r.must(r.Write(scheduler, broken(r.Manifest("kube-scheduler"))))
		before := r.files()
		r.must(r.fix("manifest kube-scheduler " + command))
		r.must(r.undo())
		r.says("is undone, but not verified: kube-scheduler is not healthy, as before the edit")
		r.has(before)
	}
}

func TestCopies(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	want := r.files()
	r.must(r.Write(manifests+"kube-scheduler.old", r.Manifest("kube-scheduler", "--stale")))
	r.fails(r.fix("manifest kube-scheduler --remove-copy kube-scheduler.yaml"), "the kubelet runs "+scheduler)
	r.fails(r.fix("manifest kube-scheduler --remove-copy etcd.yaml"), "not a manifest of kube-scheduler")
	r.must(r.fix("manifest kube-scheduler --remove-copy kube-scheduler.old"))
	r.says("+    - --stale")
	r.has(want)

	// This one sorts last, so it runs.
	r.must(r.Write(scheduler+".bak", r.Manifest("kube-scheduler", "--running")))
	before := r.files()
	r.fails(r.fix("manifest kube-scheduler --remove-copy kube-scheduler.yaml.bak"), "--discard-running")
	r.must(r.fix("manifest kube-scheduler --remove-copy kube-scheduler.yaml.bak --discard-running"))
	r.has(want)
	r.must(r.undo())
	r.has(before)
	r.must(r.fix("manifest kube-scheduler --set-flag v=2"))
	want[scheduler] = strings.Replace(before[scheduler+".bak"], "--v=1", "--v=2", 1)
	r.has(want)
}

func TestALinkStays(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const real = "/etc/kubernetes/real.yaml"
	r.must(errors.Join(os.Rename(r.Root+scheduler, r.Root+real), os.Symlink("../real.yaml", r.Root+scheduler)))
	r.must(r.fix("manifest kube-scheduler --set-flag v=2"))
	if got := r.files(); !strings.HasPrefix(got[scheduler], "L") || !strings.Contains(got[real], "--v=2") {
		t.Errorf("got %v", got)
	}
}

func TestEtcdIsNotRestartedBesideAMemberThatCannotVote(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.SetMembers(true, true)
	for want, standing := range map[string]nodetest.Standing{
		"cp-3 is 5000 entries behind":    {Behind: 5000},
		"cp-3 is in term 8, others in 7": {TermsAhead: 1},
	} {
		r.SetStanding(2, standing)
		r.fails(r.fix("manifest etcd --set-flag v=2"), "would cost quorum: of 3 voting members, "+want)
	}
	r.SetStanding(2, nodetest.Standing{})
	r.SetStanding(0, nodetest.Standing{Behind: 5000}) // the others do without it
	r.must(r.fix("manifest etcd --set-flag v=2"))
}

func TestEtcdKeepsQuorum(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const command = "manifest etcd --set-flag v=2"
	r.fails(r.fix(command), "--allow-single-member")
	r.allowSmall = true
	r.SetMembers(true, false)
	r.fails(r.fix(command), "would cost quorum: of 3 voting members, cp-3 is not healthy")

	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")))
	r.must(r.fix("manifest etcd --remove-flag crash"))

	r.SetMembers(true, true)
	r.runner.Confirm = func(context.Context) bool { r.SetMembers(false, true); return true }
	r.fails(r.fix(command), "would cost quorum")

	r.SetMembers(true, true)
	r.runner.Confirm = nil
	main := r.Container("etcd")
	r.must(r.fix("manifest etcd-events --set-flag v=2"))
	if r.Container("etcd") != main {
		t.Error("the edit of etcd-events restarted etcd")
	}
}

func TestTheBackOffOfADependentEndsWithTheRepair(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash", "--outage=kube-apiserver")))
	exited := r.Container("kube-apiserver")
	r.must(r.fix("manifest etcd --remove-flag crash"))
	if r.Container("kube-apiserver") == exited {
		t.Error("the API server was not started again")
	}
}

func TestADependencyThatWasDown(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(errors.Join(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")),
		r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", "--crash", "--unready"))))
	r.must(r.fix("manifest kube-apiserver --remove-flag crash"))
	r.says("applied, but not verified: kube-apiserver started with the new content, but cannot be ready without etcd")
	r.fails(r.fix("manifest kube-apiserver --append spec.containers[0].command=--crash"), "exited 3 times")
}

func TestAKubeconfigRestartsOnlyItsReader(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	reader, other := r.Container("kube-scheduler"), r.Container("kube-apiserver")
	r.must(r.fix("kubeconfig scheduler --set-server " + r.API() + "/right"))
	if r.Container("kube-scheduler") == reader || r.Container("kube-apiserver") != other || r.restarts > 0 {
		t.Error("the wrong parts were restarted")
	}
	r.must(r.fix("kubeconfig scheduler --set users[0].user.token=hunter3"))
	if r.says("+- {name: u, user: {token: [redacted]}}"); strings.Contains(r.out.String(), "hunter") {
		t.Errorf("the output has the token:\n%s", &r.out)
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, command, want string }{
		{"", "manifest etcd --set-flag data-dir=/var/lib/etcd/new", "--data-dir would change"},
		{"", "manifest etcd --set-flag force-new-cluster=true", "--force-new-cluster would change"},
		{"", "manifest etcd --set spec.volumes[1].hostPath.path=/var/log", "the volume of the data directory"},
		{"", "manifest etcd --append spec.containers[0].env={name: ETCD_WAL_DIR, value: /w}", "--wal-dir would change"},
		{"", "manifest kube-apiserver --set-flag client-ca-file=/etc/kubernetes/no.crt", "does not exist on this node"},
		{"/srv/ca.crt", "manifest kube-apiserver --set-flag client-ca-file=/srv/ca.crt", "add --mount /srv/ca.crt"},
		{"", "manifest kube-apiserver --set spec.hostNetwerk2=true", "would ignore"},
		{"", "manifest kube-apiserver --set metadata.name=x", "name and namespace"},
		{"", "manifest kube-api --set-flag v=2", "its pods are etcd, etcd-events, kube-apiserver"},
		{"", "kubelet-config --set authentication.x509.clientCAFile=/no.crt", "does not exist on this node"},
		{"", "kubelet-config --set cgroupDriver=cgroupfs", "--allow-single-member"},
		{"/var/lib/rancher/rke2/server/tls/x", "manifest etcd --set-flag v=2", "/etc/rancher/rke2/config.yaml"},
		{"/srv/kubernetes/kube-apiserver/etcd-client.crt", "manifest etcd --set-flag v=2", "kops edit cluster"},
		{"/etc/machine-config-daemon/x", "kubelet-config --set maxPods=1", "openshift writes"},
		{"/etc/kubernetes/ktriage-restore/kube-controller-manager.yaml", "manifest etcd --set-flag v=2", "restore is unfinished"},
	} {
		t.Run(c.command, func(t *testing.T) {
			r := newRig(t)
			if c.file != "" {
				r.must(r.Write(c.file, "x"))
			}
			before := r.files()
			r.fails(r.fix(c.command), c.want)
			r.has(before)
		})
	}
}

func TestAMemberWithoutDataIsNotStarted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(errors.Join(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")), os.RemoveAll(r.Root+"/var/lib/etcd/member")))
	r.fails(r.fix("manifest etcd --remove-flag crash"), "as a new, empty cluster")
}

func TestAProcessThatHasLostAFileIsNotRestarted(t *testing.T) {
	t.Parallel()
	const keys, policy = "encryption-provider-config=/etc/kubernetes/keys.yaml", "audit-policy-file=/etc/kubernetes/audit.yaml"
	for _, c := range []struct {
		pod, lost, command string
		refused            bool
	}{
		{"kube-apiserver", keys, "manifest kube-apiserver --set-flag v=2", true},
		{"kube-apiserver", keys, "manifest kube-apiserver --remove-flag encryption-provider-config", true},
		{"kube-scheduler", "config=/etc/kubernetes/gone.yaml", "kubeconfig scheduler --set users[0].user.token=new", true},
		{"kube-apiserver", policy, "manifest kube-apiserver --remove-flag audit-policy-file", false},
		{"kube-apiserver", policy, "manifest kube-apiserver --set-flag audit-policy-file=/etc/kubernetes/kubelet.conf", false},
		{"kube-apiserver", keys, "manifest kube-scheduler --set-flag v=2", false},
		{"kube-apiserver", "service-account-signing-key-file=/etc/kubernetes/empty", "manifest kube-apiserver --set-flag v=3", true},
		{"kube-apiserver", "token-auth-file=/etc/kubernetes/empty", "manifest kube-apiserver --set-flag v=4", false},
	} {
		t.Run(c.command, func(t *testing.T) {
			r := newRig(t)
			r.must(r.Write("/etc/kubernetes/empty", ""))
			r.must(r.Write(manifests+c.pod+".yaml", r.Manifest(c.pod, "--"+c.lost)))
			r.must(r.WriteProcesses())
			before, container := r.files(), r.Container(c.pod)
			if !c.refused {
				r.must(r.fix(c.command))
				return
			}
			r.fails(r.fix(c.command), "restore that file first")
			if r.has(before); r.Container(c.pod) != container {
				t.Error("it was restarted")
			}
		})
	}
}
