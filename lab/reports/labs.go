package reports

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

// A lab is a cluster in either of the two labs.
type lab interface {
	// start replaces whatever an earlier run has left in the lab's directory.
	start(ctx context.Context, f Fault, log io.Writer) error
	health(context.Context) error
	down(context.Context) error
	// workDir is the host's path of the directory in which all commands start.
	workDir() string
	// onNode runs a command where the scripts run, with the variables that tools.sh needs.
	onNode(ctx context.Context, args ...string) *exec.Cmd
	// onWorkstation runs a command without access to the nodes.
	onWorkstation(ctx context.Context, args ...string) *exec.Cmd
	// inNetwork calls do in the workstation's network.
	inNetwork(do func() error) error
}

type kubeadmLab struct {
	site *trial.Site
	self string
	*kubeadm.Lab
}

const kubeadmWorkload = `kubectl taint nodes --all node-role.kubernetes.io/control-plane-
kubectl create namespace shop
kubectl -n shop create deployment web --replicas=3 --image=` + kubeadm.WorkloadImage + `
kubectl -n shop patch deployment web -p '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 1}}}}'
kubectl -n shop expose deployment web --port=80`

func (k *kubeadmLab) start(ctx context.Context, _ Fault, _ io.Writer) (err error) {
	if k.Lab, err = k.site.Up(ctx, kubeadm.Options{Nodes: 1}); err != nil {
		return err
	}
	if err := trial.CopyFile(k.self, k.Shared("app/server"), 0o755); err != nil {
		return err
	}
	return k.Workstation.Run(ctx, kubeadmWorkload+"\ninstall -D -m 600 .kube/config /shared/work/admin.conf")
}

func (k *kubeadmLab) health(ctx context.Context) error { return k.Probes(ctx, kubeadm.Fault{}).Err() }
func (k *kubeadmLab) down(ctx context.Context) error   { return k.site.Down(ctx) }
func (k *kubeadmLab) workDir() string                  { return k.Shared("work") }
func (k *kubeadmLab) inNetwork(do func() error) error  { return k.Workstation.InNetwork(do) }

func (k *kubeadmLab) onNode(ctx context.Context, args ...string) *exec.Cmd {
	env := []string{"env", "--chdir=/shared/work", "WORK=/shared/work", "BASH_ENV=/shared/work/tools.sh",
		"LAB=/shared/app/server", "IMAGE=" + kubeadm.WorkloadImage, "REAL_PODS=yes"}
	return k.Nodes[0].Command(ctx, append(env, args...)...)
}

func (k *kubeadmLab) onWorkstation(ctx context.Context, args ...string) *exec.Cmd {
	return k.Workstation.Command(ctx, append([]string{"env", "--chdir=/shared/work"}, args...)...)
}

type processLab struct {
	dir, self string
	*cluster.Lab
}

func (p *processLab) start(ctx context.Context, f Fault, log io.Writer) (err error) {
	o := cluster.Options{Dir: p.dir}
	if f.Cluster != onProcesses {
		o.Distribution = cluster.Distribution(f.Cluster)
	}
	if o.Distribution != cluster.K3s { // k3s exists only in the compiled version
		o.Kubernetes = build.Prebuilt.Line()
	}
	for _, flag := range f.Flags {
		parts := flagPattern.FindStringSubmatch(flag)
		o.SetArg(cluster.Kind(parts[1]), parts[2], parts[3])
	}
	if err := p.down(ctx); err != nil {
		return err
	}
	if p.Lab, err = cluster.Up(ctx, o, []string{p.self, "supervise"}, log); err != nil {
		return err
	}
	return trial.CopyFile(p.Options.Kubeconfig(), filepath.Join(p.workDir(), "admin.conf"), 0o600)
}

func (p *processLab) health(ctx context.Context) error { return p.Health(ctx) }
func (p *processLab) down(ctx context.Context) error   { return cluster.Down(ctx, p.dir) }
func (p *processLab) workDir() string                  { return filepath.Join(p.dir, "work") }
func (p *processLab) inNetwork(do func() error) error  { return do() }

// confine makes the host's root file system read-only but for the work directory, in a new mount namespace.
const confine = `mount --bind "$WORK" "$WORK"; mount -o remount,bind,ro /; cd "$WORK"; exec "$@"`

func (p *processLab) onNode(ctx context.Context, args ...string) *exec.Cmd {
	processes := "PROCESSES="
	for _, c := range p.Options.Components() {
		if state, err := p.Supervisor.State(ctx, c.Name()); err == nil && state.Running() {
			processes += fmt.Sprintln(c.Kind, c.Name(), state.PID)
		}
	}
	enter := []string{"ip", "netns", "exec", p.Options.Netns(0), "unshare", "--mount", "--propagation=private", "sh", "-ec", confine, "sh"}
	cmd, work := p.onWorkstation(ctx, append(enter, args...)...), p.workDir()
	cmd.Env = append(cmd.Env, "WORK="+work, "TMPDIR="+work, "BASH_ENV="+work+"/tools.sh", "KUBECONFIG="+p.Options.Kubeconfig(),
		"LAB="+p.self, "IMAGE="+kubeadm.WorkloadImage, processes)
	return cmd
}

func (p *processLab) onWorkstation(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.WaitDelay = p.workDir(), 15*time.Second
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + cmd.Dir, "LANG=C.UTF-8", matrix.HealthyEnv + "=false"}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // timeout passes it on to its children
	return cmd
}

// dialFrom connects from the lab's workstation.
func dialFrom(l lab) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		err = l.inNetwork(func() error {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
			return err
		})
		return conn, err
	}
}
