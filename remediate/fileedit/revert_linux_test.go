package fileedit

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	kubeletDropIn    = "/etc/systemd/system/kubelet.service.d/override.conf"
	containerdDropIn = "/etc/systemd/system/containerd.service.d/override.conf"
	extraArgs        = "/etc/default/kubelet"
	runtimeConfig    = "/etc/containerd/config.toml"
	networkConfig    = "/etc/cni/net.d/10-net.conflist"
)

// A serviceRig has the units of the kubelet and containerd. A service does not start while one of its files has "fatal".
type serviceRig struct {
	*rig
	calls []string // of systemctl, except show
}

func newServiceRig(t *testing.T, files ...string) *serviceRig {
	t.Parallel()
	r := &serviceRig{rig: newRig(t)}
	r.runner.Timeout = 20 * time.Second
	files = append([]string{
		"/usr/lib/systemd/system/kubelet.service", "[Service]\nEnvironmentFile=-" + extraArgs +
			"\nExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf $EXTRA\n",
		"/usr/lib/systemd/system/containerd.service", "[Service]\nExecStart=/usr/bin/containerd\nKillMode=process\n",
		runtimeConfig, "version = 2\n",
	}, files...)
	for pair := range slices.Chunk(files, 2) {
		r.must(r.Write(pair[0], pair[1]))
	}
	return r
}

func (r *rig) text(file string) string {
	b, err := os.ReadFile(r.Root + file)
	if err != nil {
		return "(absent)"
	}
	return string(b)
}

func (r *rig) holds(file, want string) {
	r.t.Helper()
	if got := r.text(file); got != want {
		r.t.Errorf("%s has %q, want %q", file, got, want)
	}
}

func (r *serviceRig) node() *Node {
	n := r.rig.node()
	systemctl := n.systemctl
	n.systemctl = func(ctx context.Context, args ...string) (string, error) {
		files := map[string]string{
			kubeletUnit: r.text(kubeletDropIn) + r.text(extraArgs), containerdUnit: r.text(containerdDropIn) + r.text(runtimeConfig),
		}
		if args[0] != "show" {
			r.calls = append(r.calls, strings.Join(args, " "))
		}
		switch isDown := strings.Contains(files[args[len(args)-1]], "fatal"); {
		case isDown && args[0] == "show":
			return "MainPID=0\nNRestarts=0\n", nil
		case isDown && args[0] == "restart":
			return "", errors.New("the job failed")
		}
		return systemctl(ctx, args...)
	}
	return n
}

func serviceFile(name string, op edit.Op, setting string) *edit.File {
	key, value, _ := strings.Cut(setting, "=")
	return &edit.File{Kind: edit.Service, Name: name, Changes: []edit.Change{{Op: op, Name: key, Value: value}}}
}

func (r *serviceRig) revert(f *edit.File) error {
	e, err := r.node().Plan(r.t.Context(), f)
	if err != nil {
		return err
	}
	return r.runner.Run(r.t.Context(), e.Entry, e)
}

func (r *serviceRig) undo() error {
	e, err := r.node().Open(r.last())
	r.must(err)
	return r.runner.Undo(r.t.Context(), e.Entry, e)
}

func TestADropInIsMovedOutAndBack(t *testing.T) {
	const text = "[Service]\nUser=fatal\n"
	r := newServiceRig(t, kubeletDropIn, text)
	r.must(r.revert(serviceFile("kubelet", edit.SetDirective, "User=")))
	r.says("-User=fatal")
	r.says("is verified")
	r.holds(kubeletDropIn, "(absent)")
	if want := []string{"daemon-reload", "reset-failed kubelet.service", "restart kubelet.service"}; !slices.Equal(r.calls, want) {
		t.Errorf("got the calls %q, want %q", r.calls, want)
	}
	if r.last().Kind == journal.File {
		t.Error("an earlier release would undo the edit without a restart")
	}
	r.must(os.Remove(filepath.Dir(r.Root + kubeletDropIn)))
	r.must(r.undo())
	r.holds(kubeletDropIn, text)
}

func TestAFailedServiceEditIsRestored(t *testing.T) {
	r := newServiceRig(t)
	r.fails(r.revert(serviceFile("containerd", edit.SetRuntimeKey, "debug.level=fatal")), "the previous state is back")
	r.holds(runtimeConfig, "version = 2\n")
}

func TestAKilledEditRemovesTheDropInThatItCreated(t *testing.T) {
	const created = "/etc/systemd/system/kubelet.service.d/90-ktriage.conf"
	r := newServiceRig(t)
	r.at["applied"] = func() error { panic("killed") }
	func() {
		defer func() { recover() }()
		t.Error("not killed:", r.revert(serviceFile("kubelet", edit.SetVariable, "NO_PROXY=10.0.0.0/8")))
	}()
	r.holds(created, "[Service]\nEnvironment=\"NO_PROXY=10.0.0.0/8\"\n")
	r.must(r.undo())
	r.holds(created, "(absent)")
}

func TestKubeletFlagsHaveTheGuardsOfTheirFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		flags, config string
		op            edit.Op
		setting, want string
	}{
		{"--max-pods=200", "", edit.SetFlag, "max-pods=2", "would take 2 pods"},
		{"--max-pods=200", "maxPods: 3\n", edit.RemoveFlag, "max-pods", "would take 3 pods"},
		{"--max-pods=3", "", edit.RemoveFlag, "max-pods", ""},
		{"", "", edit.SetFlag, "system-reserved=memory=2Gi", "the node's pods request"},
		{"", "", edit.SetFlag, "eviction-hard=nodefs.available<1Ei", "would evict pods"},
		{"", "", edit.SetFlag, "enable-controller-attach-detach=false", "can be detached"},
		{"", "", edit.SetFlag, "pod-manifest-path=/var/log", "does not have the manifest"},
		{"", "", edit.SetFlag, "root-dir=/data", "files in the emptyDir"},
		{"--cgroup-driver=cgroupfs", "cgroupDriver: systemd\n", edit.RemoveFlag, "cgroup-driver", "--allow-single-member"},
		{"--cgroup-driver=systemd", "cgroupDriver: systemd\n", edit.RemoveFlag, "cgroup-driver", ""},
		{"", "", edit.RemoveFlag, "kubeconfig", "has no API server"},
		{"--anonymous-auth=false", "", edit.RemoveFlag, "anonymous-auth", "may be less protected"},
		{"", "", edit.RemoveFlag, "config", "may be less protected"},
	} {
		t.Run(c.flags+" "+c.setting, func(t *testing.T) {
			const config = "/var/lib/kubelet/config.yaml"
			r := newServiceRig(t, extraArgs, "EXTRA="+c.flags+"\n", scratchFile, "data")
			r.must(r.Write(config, r.text(config)+c.config))
			r.runner.DryRun = true
			if err := r.revert(serviceFile("kubelet", c.op, c.setting)); c.want == "" {
				r.must(err)
			} else {
				r.fails(err, c.want)
			}
		})
	}
}

func TestAFlagThatStopsTheKubeletIsRemoved(t *testing.T) {
	r := newServiceRig(t, extraArgs, "EXTRA=--fatal=1 --v=2\n")
	r.kubeletLog = "E0102 03:04:05.000000 1 run.go:72] \"command failed\" err=\"failed to parse kubelet flag: unknown flag: --fatal\"\n"
	r.must(r.revert(serviceFile("kubelet", edit.RemoveFlag, "fatal")))
	r.holds(extraArgs, "EXTRA=--v=2\n")
	r.says("is verified")
}

func TestTheRuntimeKeepsItsContainers(t *testing.T) {
	t.Parallel()
	const down = "[debug]\nlevel = \"fatal\"\n"
	for name, c := range map[string]struct {
		files         []string
		setting, want string
	}{
		"it runs with the snapshotter":      {[]string{runtimeConfig, "[cri]\nsnapshotter = \"native\"\n"}, "cri.snapshotter=", "existing containers"},
		"it does not start with it":         {[]string{runtimeConfig, "[cri]\nsnapshotter = \"fatal\"\n"}, "cri.snapshotter=", ""},
		"it is down, and its root is empty": {[]string{runtimeConfig, "root = \"/data\"\n" + down}, "root=", ""},
		"it is down, and its root is in use": {
			[]string{runtimeConfig, "root = \"/data\"\n" + down, "/data/io.containerd.grpc.v1.cri/containers/a/status", ""}, "root=", "existing containers",
		},
		"the restart would kill the shims": {[]string{containerdDropIn, "[Service]\nKillMode=mixed\n"}, "oom_score=1", "KillMode=process"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t, c.files...)
			r.runner.DryRun = true
			if err := r.revert(serviceFile("containerd", edit.SetRuntimeKey, c.setting)); c.want == "" {
				r.must(err)
			} else {
				r.fails(err, c.want)
			}
		})
	}
}

func TestKillModeIsRepairedButNotUndone(t *testing.T) {
	r := newServiceRig(t, containerdDropIn, "[Service]\nKillMode=control-group\n")
	r.must(r.revert(serviceFile("containerd", edit.SetDirective, "KillMode=process")))
	r.fails(r.undo(), "kill the shims")
}

func TestARepairedRuntimeStartsNoEmptyMember(t *testing.T) {
	r := newServiceRig(t, runtimeConfig, "a = \"fatal\"\n")
	r.must(errors.Join(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")), os.RemoveAll(r.Root+"/var/lib/etcd/member")))
	r.fails(r.revert(serviceFile("containerd", edit.SetRuntimeKey, "a=")), "as a new, empty cluster")
}

func TestTheNetworkIsEditedWithoutARestart(t *testing.T) {
	r := newServiceRig(t, networkConfig, `{"plugins": [{"type": "ptpp"}]}`)
	r.must(r.revert(serviceFile("containerd", edit.SetNetworkKey, "plugins[0].type=ptp")))
	r.holds(networkConfig, `{"plugins": [{"type": "ptp"}]}`)
	if r.says("is verified"); len(r.calls) > 0 {
		t.Errorf("got the calls %q", r.calls)
	}
}

func TestALeftoverCNIConfigurationIsMovedOut(t *testing.T) {
	const leftover, text = "/etc/cni/net.d/00-gone.conflist", `{"plugins": [{"type": "gone"}]}`
	remove := func(file string) *edit.File {
		return &edit.File{Kind: edit.CNI, Changes: []edit.Change{{Op: edit.RemoveLeftover, Name: file}}}
	}
	r := newServiceRig(t, leftover, text, "/opt/cni/bin/ptp", "")
	r.fails(r.revert(remove(leftover)), "no usable CNI configuration")
	r.must(r.Write(networkConfig, `{"plugins": [{"type": "ptp"}]}`))
	r.fails(r.revert(remove(networkConfig)), "is not an unusable CNI configuration")
	r.must(r.revert(remove(leftover)))
	r.holds(leftover, "(absent)")
	if r.says("new pods then use " + networkConfig); len(r.calls) > 0 {
		t.Errorf("got the calls %q", r.calls)
	}
	r.must(r.undo())
	r.holds(leftover, text)
}

func TestARevertIsRefused(t *testing.T) {
	r := newServiceRig(t, extraArgs, "EXTRA=--v=9\n")
	r.runner.DryRun = true
	r.fails(r.revert(serviceFile("etcd", edit.SetDirective, "Nice=")), "only the services of")
	info, err := os.Stat(r.Root + extraArgs)
	r.must(err)
	for off, want := range map[time.Duration]error{999 * time.Millisecond: nil, time.Second: txn.ErrChanged, -time.Second: txn.ErrChanged} {
		f := serviceFile("kubelet", edit.RemoveFlag, "v")
		f.Revert = &edit.Revert{Modified: map[string]map[string]time.Time{"": {extraArgs: info.ModTime().Add(off)}}}
		if err := r.revert(f); !errors.Is(err, want) {
			t.Errorf("an mtime that is off by %s: got %v, want %v", off, err, want)
		}
	}
}

func putBackFile(pod, from string) *edit.File {
	return &edit.File{Kind: edit.Manifest, Name: pod, Changes: []edit.Change{{Op: edit.PutBack, Name: from}}}
}

func TestAManifestIsPutBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ to, left string }{
		"moved":   {"/root/maintenance/kube-scheduler.yaml", "(absent)"},
		"renamed": {manifests + ".off", "(absent)"},
		"emptied": {"/etc/kubernetes/tmp/kubeadm-backup-manifests-1/kube-scheduler.yaml", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t)
			want := r.text(scheduler)
			r.must(errors.Join(r.Write(c.to, want), os.Remove(r.Root+scheduler)))
			if c.left == "" {
				r.must(r.Write(scheduler, ""))
			}
			r.must(r.revert(putBackFile("kube-scheduler", c.to)))
			r.says("is verified")
			r.holds(scheduler, want)
			r.fails(r.revert(putBackFile("kube-scheduler", c.to)), "would change nothing")
			r.must(r.undo())
			r.holds(scheduler, c.left)
			r.holds(c.to, want)
		})
	}
}

func TestACopyThatDoesNotStartIsRemovedAgain(t *testing.T) {
	r := newServiceRig(t)
	r.must(errors.Join(r.Write("/tmp/scheduler", r.Manifest("kube-scheduler", "--crash")), os.Remove(r.Root+scheduler)))
	r.fails(r.revert(putBackFile("kube-scheduler", "/tmp/scheduler")), "the previous state is back")
	r.holds(scheduler, "(absent)")
}

func TestTheWholeDirectoryIsPutBackWhileTheKubeletIsDown(t *testing.T) {
	const moved = "/etc/kubernetes/manifests.off/"
	r := newServiceRig(t, extraArgs, "fatal")
	r.must(errors.Join(os.Remove(r.Root+manifests+"etcd-events.yaml"), os.Rename(r.Root+manifests, r.Root+moved)))
	for _, pod := range []string{"etcd", "kube-apiserver"} {
		r.must(r.revert(putBackFile(pod, moved+pod+".yaml")))
		r.holds(manifests+pod+".yaml", r.Manifest(pod))
	}
	r.says("applied, but not verified: static pods cannot start or stop yet: the kubelet: it is not running")
}

func TestAnUnsafeCopyIsRefused(t *testing.T) {
	t.Parallel()
	const copied = "/root/etcd.yaml"
	withImage := func(r *serviceRig, tag string) string {
		return strings.Replace(r.Manifest("etcd"), "image: example", "image: etcd:"+tag, 1)
	}
	for want, arrange := range map[string]func(*serviceRig) error{
		"--force-new-cluster": func(r *serviceRig) error { return r.Write(copied, r.Manifest("etcd", "--force-new-cluster")) },
		"has no WAL file":     func(r *serviceRig) error { return os.RemoveAll(r.Root + "/var/lib/etcd/member") },
		"/var/lib/etcd-restored/member/wal was written later": func(r *serviceRig) error {
			old := time.Now().Add(-time.Hour)
			return errors.Join(r.Write("/var/lib/etcd-restored/member/wal/0.wal", ""), os.Chtimes(r.Root+"/var/lib/etcd/member/wal/0.wal", old, old))
		},
		"the node has run 3.6.4": func(r *serviceRig) error {
			return errors.Join(r.Write(copied, withImage(r, "3.5.21")), r.Write("/tmp/etcd.yaml", withImage(r, "3.6.4")))
		},
		"a cluster with version 3.5.0": func(r *serviceRig) error {
			r.must(errors.Join(r.Write(copied, withImage(r, "3.6.4")), r.Write(database, "")))
			db, err := bolt.Open(r.Root+database, 0o600, nil)
			r.must(err)
			defer db.Close()
			return db.Update(func(tx *bolt.Tx) error {
				cluster, _ := tx.CreateBucket([]byte("cluster"))
				return cluster.Put([]byte("clusterVersion"), []byte("3.5.0"))
			})
		},
		"replacement is unfinished":    func(r *serviceRig) error { return r.Write("/etc/kubernetes/ktriage-stopped-etcd.yaml", "x") },
		"not among this node's copies": func(r *serviceRig) error { return os.Chmod(r.Root+copied, 0o666) },
	} {
		t.Run(want, func(t *testing.T) {
			r := newServiceRig(t)
			r.must(errors.Join(r.Write(copied, r.Manifest("etcd")), os.Remove(r.Root+manifests+"etcd.yaml"), os.Remove(r.Root+manifests+"etcd-events.yaml")))
			r.must(arrange(r))
			r.fails(r.revert(putBackFile("etcd", copied)), want)
			r.holds(manifests+"etcd.yaml", "(absent)")
		})
	}
}

func TestAServiceIsNotRestartedIntoABrokenFile(t *testing.T) {
	r := newServiceRig(t, runtimeConfig, "version = [\n", containerdDropIn, "[Service]\nLimitNOFILE=64\n")
	r.fails(r.revert(serviceFile("containerd", edit.SetDirective, "LimitNOFILE=")), "would not survive a restart")
	if len(r.calls) > 0 {
		t.Errorf("got the calls %q", r.calls)
	}
}

func TestAnExplicitDefaultDoesNotMoveTheRuntimesData(t *testing.T) {
	r := newServiceRig(t)
	r.must(r.revert(serviceFile("containerd", edit.SetRuntimeKey, "root=/var/lib/containerd")))
	r.says(`+root = "/var/lib/containerd"`)
}

func TestACopyFromBeforeEncryptionIsNotPutBack(t *testing.T) {
	const apiServer, backup = manifests + "kube-apiserver.yaml", "/root/kube-apiserver.yaml"
	r := newServiceRig(t)
	broken := r.text(apiServer) + "\n  - --encryption-provider-config=/enc.yaml\n]"
	r.must(errors.Join(r.Write(backup, r.text(apiServer)+"# - --encryption-provider-config=/enc.yaml\n"), r.Write(apiServer, broken)))
	r.fails(r.revert(putBackFile("kube-apiserver", backup)), "encrypted objects may depend on it")
	r.holds(apiServer, broken)
}

func TestAFlagIsRemovedFromEveryFile(t *testing.T) {
	r := newServiceRig(t, extraArgs, "EXTRA=--fatal=1 --v=2\n", kubeletDropIn,
		"[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf --fatal=1 $EXTRA\n")
	r.must(r.revert(serviceFile("kubelet", edit.RemoveFlag, "fatal")))
	if text := r.text(extraArgs) + r.text(kubeletDropIn); strings.Contains(text, "fatal") {
		t.Errorf("the flag is still in:\n%s", text)
	}
}

func TestNoPodIsTriedBeforeTheRepairOfACNIConfiguration(t *testing.T) {
	const leftover = "/etc/cni/net.d/00-gone.conflist"
	r := newServiceRig(t, leftover, `{"plugins": [{"type": "gone"}]}`, "/opt/cni/bin/ptp", "")
	r.must(r.Write(networkConfig, `{"plugins": [{"type": "ptp"}]}`))
	e, err := r.node().Plan(t.Context(), &edit.File{Kind: edit.CNI, Changes: []edit.Change{{Op: edit.RemoveLeftover, Name: leftover}}})
	r.must(err)
	r.must(e.Run(t.Context(), r.runner))
	// The simulated node would start a pod even before the edit.
	if slices.Contains(e.worked, setup.TryStartPods) || !slices.Contains(e.worked, setup.TryNodeReady) {
		t.Errorf("these were tried before the edit: %q", e.worked)
	}
}
