package fileedit

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/remediate/txn"
)

func withFlags(pod string, flags ...string) func(*rig) {
	return func(r *rig) { r.must(r.Write(manifests+pod+".yaml", r.Manifest(pod, flags...))) }
}

func TestOnlyStatelessComponentsThatAreDownNeedNoTurn(t *testing.T) {
	t.Parallel()
	misdirect := func(r *rig, kubeconfig string) {
		text, err := os.ReadFile(r.Root + kubeconfig)
		r.must(err)
		r.must(r.Write(kubeconfig, strings.Replace(string(text), r.API(), r.API()+"/wrong", 1)))
	}
	// The scheduler runs, and its kubeconfig has broken at some time after its start.
	cutOff := func(afterStart time.Duration) func(*rig) {
		return func(r *rig) {
			misdirect(r, "/etc/kubernetes/scheduler.conf")
			r.must(r.WriteProcesses())
			r.must(r.Write("/proc/stat", fmt.Sprintln("btime", time.Now().Add(-24*time.Hour-afterStart).Unix())))
		}
	}
	// Only the kubelet has lost its way to the unready API server.
	bypassed := func(r *rig) {
		withFlags("kube-apiserver", "--unready")(r)
		misdirect(r, "/etc/kubernetes/kubelet.conf")
	}
	const restart = "manifest kube-scheduler --set-flag v=2"
	for name, c := range map[string]struct {
		prepare func(*rig)
		command string
		want    bool
	}{
		"a scheduler that exits":         {withFlags("kube-scheduler", "--crash"), "manifest kube-scheduler --remove-flag crash", true},
		"an API server that exits":       {withFlags("kube-apiserver", "--crash"), "manifest kube-apiserver --remove-flag crash", true},
		"a scheduler that works":         {func(*rig) {}, "manifest kube-scheduler --set-flag v=2", false},
		"one that has never logged in":   {cutOff(-time.Hour), restart, true},
		"one that may have logged in":    {cutOff(time.Hour), restart, false},
		"an unready API server":          {withFlags("kube-apiserver", "--unready"), "manifest kube-apiserver --remove-flag unready", false},
		"one that serves some clients":   {bypassed, "manifest kube-apiserver --remove-flag unready", false},
		"a change that has a hazard":     {withFlags("kube-apiserver", "--crash"), "manifest kube-apiserver --set-flag api-audiences=vault", false},
		"etcd":                           {withFlags("etcd", "--crash"), "manifest etcd --remove-flag crash", false},
		"a pod that ktriage cannot know": {withFlags("db", "--crash"), "manifest db --remove-flag crash", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			c.prepare(r)
			var shown txn.Shown
			r.runner.DryRun, r.runner.Show = true, func(s txn.Shown) error { shown = s; return nil }
			r.must(r.fix(c.command))
			if shown.MayRunTogether != c.want {
				t.Errorf("got %t, want %t", shown.MayRunTogether, c.want)
			}
		})
	}
}

func TestWhichEditsNeedTheLongHold(t *testing.T) {
	t.Parallel()
	const repair = "manifest kube-scheduler --remove-flag crash"
	down := withFlags("kube-scheduler", "--crash")
	inPlan := func(n *Node) { n.PrecedesProof = true }
	first := func(n *Node) { n.PrecedesProof, n.HasSuccessor = true, true }
	together := func(n *Node) { first(n); n.IsTogether = func() bool { return true } }
	for name, c := range map[string]struct {
		prepare   func(*rig)
		configure func(*Node)
		command   string
		needsLong bool
	}{
		"a repair in a plan":             {down, inPlan, repair, false},
		"all nodes at once":              {down, together, repair, false},
		"a repair by itself":             {down, func(*Node) {}, repair, true},
		"a working replica may follow":   {down, first, repair, true},
		"an edit of a working scheduler": {func(*rig) {}, inPlan, "manifest kube-scheduler --set-flag v=2", true},
		"a repair of etcd":               {withFlags("etcd", "--crash"), inPlan, "manifest etcd --remove-flag crash", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			c.prepare(r)
			r.configure = c.configure
			e, err := r.plan(c.command)
			r.must(err)
			_, err = e.Preview(t.Context(), txn.Forward)
			r.must(err)
			if got := !e.needsNoLongHold(); got != c.needsLong {
				t.Errorf("got %t, want %t", got, c.needsLong)
			}
		})
	}
}

func TestOnlyExercisesThatPassEndTheHold(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		flags []string
		want  bool
	}{
		"it schedules":      {[]string{"--crash"}, true},
		"it schedules none": {[]string{"--crash", "--idle"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			withFlags("kube-scheduler", c.flags...)(r)
			r.configure = func(n *Node) { n.PrecedesProof, n.steady = true, 2*time.Second }
			e, err := r.plan("manifest kube-scheduler --remove-flag crash")
			r.must(err)
			_, err = e.Preview(t.Context(), txn.Forward)
			r.must(err)
			e.Baseline(t.Context(), txn.Forward)
			r.must(e.Write(t.Context(), txn.Forward))
			w := &healthWatch{Edit: e, direction: txn.Forward, want: expectation{isExercised: true}, exited: map[string]bool{}}
			_, err = w.isSteady(t.Context())
			r.must(err)
			w.early.wait()
			w.since = time.Now()
			e.node.steady = time.Hour
			if w.isHoldOver() {
				t.Error("there is no short hold")
			}
			w.since = time.Now().Add(-time.Hour / shortHoldDivisor)
			if got := w.isHoldOver(); got != c.want {
				t.Errorf("the hold is over: got %t, want %t", got, c.want)
			}
			r.Crash("kube-scheduler")
			w.viewed = time.Time{}
			if isSteady, _ := w.isSteady(t.Context()); isSteady || len(w.early.wait()) > 0 {
				t.Error("the exercises still count after a crash")
			}
			if r.Stored() > 0 {
				t.Error("the exercises left objects behind")
			}
		})
	}
}

func TestExercisesDuringTheHoldKeepTheirVerdict(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.configure = func(n *Node) { n.steady = time.Second }
	r.must(r.fix("manifest kube-scheduler --set-flag kube-api-qps=100"))
	r.says("is verified\nseen to work: scheduling a pod, work by this instance")
	before := r.files()
	r.fails(r.fix("manifest kube-scheduler --set-flag idle=true"), "scheduling a pod worked before, and now fails")
	r.has(before)
}

func TestTheLastOfNodesThatRunTogetherStoresTheEdit(t *testing.T) {
	t.Parallel()
	for name, isLast := range map[string]bool{"the last waits for the others": true, "another leaves it": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newKubeadmRig(t)
			r.addNodeWithReadiness(corev1.ConditionFalse)
			r.configure = func(n *Node) {
				n.IsLastToSucceed = func(context.Context) bool { return isLast }
				n.IsTogether = func() bool { // the last node asks once it has found that the other one lags
					r.addNode("--v=4")
					return true
				}
			}
			r.must(r.fix("manifest kube-scheduler --set-flag v=4"))
			r.wantVerbosity(map[bool]string{true: "4", false: "1"}[isLast])
			if strings.Contains(r.out.String(), "was not changed") {
				t.Error(&r.out)
			}
		})
	}
}
