package fileedit

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (r *serviceRig) restart(name string) error {
	e, err := r.node().Plan(r.t.Context(), &edit.File{Kind: edit.RestartComponent, Name: name})
	if err != nil {
		return err
	}
	return e.Run(r.t.Context(), r.runner)
}

func (r *rig) hasEntries(want int) {
	r.t.Helper()
	if all, err := r.runner.Journal.Entries(); err != nil || len(all) != want {
		r.t.Errorf("got %d journal entries and the error %v, want %d", len(all), err, want)
	}
}

func TestRestartOfAPod(t *testing.T) {
	r := newServiceRig(t)
	original := r.files()
	r.must(r.fix("manifest kube-scheduler --set-flag v=2"))
	files := r.files()
	container := r.Container("kube-scheduler")
	other := r.Container("kube-apiserver")

	r.runner.DryRun = true
	r.must(r.restart("kube-scheduler"))
	if r.Container("kube-scheduler") != container {
		t.Fatal("the dry run has restarted it")
	}
	r.runner.DryRun = false
	r.must(r.restart("kube-scheduler"))
	r.says("of the restart of kube-scheduler is verified")
	r.says("it cannot be undone")
	r.has(files)
	if r.Container("kube-scheduler") == container || r.Container("kube-apiserver") != other || r.restarts > 0 {
		t.Error("the wrong parts were restarted")
	}
	r.hasEntries(1)
	r.must(r.undo())
	r.has(original)
}

func TestRestartOfAService(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"kubelet", "containerd"} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t)
			r.must(r.restart(name))
			want := []string{"daemon-reload", "reset-failed " + name + ".service", "restart " + name + ".service"}
			if !slices.Equal(r.calls, want) {
				t.Errorf("got the calls %q, want %q", r.calls, want)
			}
			r.says("is verified")
			r.hasEntries(0)
		})
	}
}

func TestRestartStartsAStoppedKubelet(t *testing.T) {
	r := newServiceRig(t)
	n := r.node()
	systemctl := n.systemctl
	n.systemctl = func(ctx context.Context, args ...string) (string, error) {
		if slices.Contains(args, "--property=UnitFileState") {
			return "UnitFileState=disabled\n", nil
		}
		if args[0] == "show" && r.restarts == 0 {
			return "MainPID=0\n", nil
		}
		return systemctl(ctx, args...)
	}
	e, err := n.Plan(t.Context(), &edit.File{Kind: edit.RestartComponent, Name: "kube-scheduler"})
	r.must(err)
	r.fails(e.Run(t.Context(), r.runner), "could not take effect: the kubelet")

	e, err = n.Plan(t.Context(), &edit.File{Kind: edit.RestartComponent, Name: "kubelet"})
	r.must(err)
	r.must(e.Run(t.Context(), r.runner))
	r.says("restarts the kubelet, which is not healthy")
	r.says("is verified")
	if last := r.calls[len(r.calls)-1]; last != "enable kubelet.service" {
		t.Errorf("got the last call %q, want the kubelet enabled", last)
	}
}

func TestTheStartOfTheRuntimeDoesNotWaitForAStoppedKubelet(t *testing.T) {
	r := newServiceRig(t)
	n := r.node()
	systemctl := n.systemctl
	n.systemctl = func(ctx context.Context, args ...string) (string, error) {
		if args[0] == "show" && (args[len(args)-1] == kubeletUnit || r.restarts == 0) {
			return "MainPID=0\nActiveState=inactive\n", nil
		}
		return systemctl(ctx, args...)
	}
	e, err := n.Plan(t.Context(), &edit.File{Kind: edit.RestartComponent, Name: "containerd"})
	r.must(err)
	r.must(e.Run(t.Context(), r.runner))
	r.says("the kubelet is stopped, so no pod was started")
}

func TestAFailedRestartLeavesNothingUnfinished(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"kube-scheduler": "the restart of kube-scheduler failed: kube-scheduler exited 3 times",
		"containerd":     "the restart of containerd failed: the job failed",
	} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t, runtimeConfig, "version = 2 # fatal\n")
			r.must(r.Write(scheduler, r.Manifest("kube-scheduler", "--crash")))
			err := r.restart(name)
			r.fails(err, want)
			if !errors.As(err, new(*txn.Failure)) {
				t.Errorf("got %#v, want a failure", err)
			}
			r.hasEntries(0)
		})
	}
}

func TestTheUndoOfAKilledRestartOnlyEndsIt(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"kube-scheduler", "kubelet"} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t)
			r.at["verifying"] = func() error { panic("killed") }
			func() {
				defer func() { recover() }()
				t.Error("not killed:", r.restart(name))
			}()
			container := r.Container("kube-scheduler")
			r.calls = nil
			r.fails(r.restart(name), "is unfinished")
			r.must(r.undo())
			r.says("a restart changes no file; this only ends the edit")
			if r.unfinished() > 0 || r.Container("kube-scheduler") != container || len(r.calls) > 0 {
				t.Errorf("got the stage %s and the calls %q", r.last().Stage, r.calls)
			}
		})
	}
}

func TestRestartGuards(t *testing.T) {
	t.Parallel()
	const config = "/etc/kubernetes/scheduler.yaml"
	loseData := func(r *serviceRig) {
		r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")))
		r.must(os.RemoveAll(r.Root + "/var/lib/etcd/member"))
	}
	withConfig := func(r *serviceRig) { r.must(r.Write(scheduler, r.Manifest("kube-scheduler", "--config="+config))) }
	for _, tt := range []struct {
		name, want string
		fault      func(*serviceRig)
	}{
		{"etcd", "would cost quorum", func(r *serviceRig) { r.SetMembers(true, false) }},
		{"etcd", "--allow-single-member", func(*serviceRig) {}},
		{"etcd", "as a new, empty cluster", loseData},
		{"kubelet", "as a new, empty cluster", loseData},
		{"containerd", "as a new, empty cluster", loseData},
		{"kube-proxy", "no manifest in", func(*serviceRig) {}},
		{"kube-scheduler", "does not exist on this node", withConfig},
		{"kube-scheduler", "scheduler.yaml cannot be parsed", func(r *serviceRig) {
			withConfig(r)
			r.must(r.Write(config, "kind: [\n"))
		}},
		{"kube-scheduler", "would not start again", func(r *serviceRig) { r.must(r.Write(scheduler, "kind: [\n")) }},
		{"kube-scheduler", "define the same pod", func(r *serviceRig) {
			r.must(r.Write(scheduler+".bak", r.Manifest("kube-scheduler")))
		}},
		{"kube-scheduler", "changed by someone else", func(r *serviceRig) {
			r.runner.Confirm = func(context.Context) bool { return r.Write(scheduler, r.text(scheduler)+"#\n") == nil }
		}},
		{"kube-apiserver", "encrypted with the aescbc key old", func(r *serviceRig) {
			r.stored = map[string]string{"secrets": "k8s:enc:aescbc:v1:old:x"}
		}},
		{"containerd", "is missing or cannot be parsed", func(r *serviceRig) { r.must(r.Write(runtimeConfig, "[")) }},
		{"containerd", "KillMode=process", func(r *serviceRig) {
			r.must(r.Write(containerdDropIn, "[Service]\nKillMode=mixed\n"))
		}},
	} {
		t.Run(tt.name+" "+tt.want, func(t *testing.T) {
			r := newServiceRig(t)
			r.runner.Timeout = time.Second
			tt.fault(r)
			server := r.Container("kube-apiserver")
			err := r.restart(tt.name)
			r.fails(err, tt.want)
			if errors.As(err, new(*txn.Failure)) || len(r.calls) > 0 || r.Container("kube-apiserver") != server {
				t.Errorf("got %v and the calls %q, want a refusal", err, r.calls)
			}
			r.hasEntries(0)
		})
	}
}
