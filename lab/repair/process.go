package repair

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// ProcessLab makes process labs. The operator has only clients: see [clientsOnly].
type ProcessLab struct {
	// Config gives Ktriage, Base and Up.
	Config  matrix.Config
	lab     *cluster.Lab
	options cluster.Options
}

// Cases has one for each fault, without its repetitions at other severities and on other distributions.
func (p *ProcessLab) Cases() []Case {
	var all []Case
	for _, f := range faults.Distinct() {
		all = append(all, Case{
			Name: "process/" + f.Name, Recording: f.Name + ".tar.gz", Slow: f.Slow, Supports: clientsOnly,
			Grade: func(r matrix.Report) matrix.Grade { return matrix.Result{Fault: f, Report: r}.Score().Grade },
			Start: func(ctx context.Context, reuse bool) (Cluster, error) {
				err := p.start(ctx, f, reuse)
				return process{p.lab, f, p.Config.Ktriage}, err
			},
		})
	}
	return all
}

func (p *ProcessLab) start(ctx context.Context, f faults.Fault, reuse bool) (err error) {
	o := f.Options(p.Config.Base)
	if reuse && p.lab != nil && reflect.DeepEqual(o, p.options) && p.tidy(ctx) {
		return nil
	}
	if err := p.Close(ctx); err != nil {
		return err
	}
	p.options = o
	if p.lab, err = p.Config.Up(ctx, o); err != nil {
		return errors.Join(err, cluster.Down(context.WithoutCancel(ctx), o.Dir))
	}
	kubectl, err := exec.LookPath("kubectl")
	if err != nil {
		return err
	}
	bin := filepath.Join(home(p.lab), "bin")
	return errors.Join(os.RemoveAll(home(p.lab)), os.MkdirAll(bin, 0o755), os.Symlink(kubectl, bin+"/kubectl"),
		os.Symlink(p.Config.Ktriage, bin+"/ktriage"), os.Symlink(p.lab.Binaries.Etcdctl, bin+"/etcdctl"))
}

// tidy removes what the previous fault and its repair have left, and reports whether the lab is fit for another.
func (p *ProcessLab) tidy(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second) // a new lab takes no longer
	defer cancel()
	last, err := faults.Find(p.lab.Fault())
	return err == nil && !last.Scars && !last.Permanent && faults.Heal(ctx, p.lab) == nil
}

// Close implements [Lab].
func (p *ProcessLab) Close(ctx context.Context) error {
	if p.lab == nil {
		return nil
	}
	p.lab = nil
	return cluster.Down(context.WithoutCancel(ctx), p.options.Dir)
}

func home(lab *cluster.Lab) string { return filepath.Join(lab.Options.Dir, "operator") }

type process struct {
	lab     *cluster.Lab
	fault   faults.Fault
	ktriage string
}

func (p process) Inject(ctx context.Context) error { return faults.Inject(ctx, p.lab, p.fault) }

func (p process) Health(ctx context.Context) cluster.Probes {
	stopped := p.lab.StopScaledDown(ctx)
	probes := p.lab.Probes(ctx)
	probes["kubelet"] = stopped
	return probes
}

func (p process) Doctor(ctx context.Context, capture string) (matrix.Report, error) {
	flags := matrix.EtcdFlags(p.lab)
	if capture != "" {
		flags = append(flags, "--record", capture)
	}
	return matrix.Doctor(ctx, p.ktriage, p.lab, flags...)
}

// confine makes the root file system read-only but for the home directory, in a new mount namespace.
const confine = `mount --bind "$HOME" "$HOME"; mount -o remount,bind,ro /; cd "$HOME"; exec "$@"`

// Command runs in the first node's network, which has no route out, and sees none of the host's processes.
func (p process) Command(ctx context.Context, _ string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "ip", append([]string{
		"netns", "exec", p.lab.Options.Netns(0),
		"unshare", "--mount", "--propagation=private", "--pid", "--kill-child", "--mount-proc", "sh", "-ec", confine, "sh",
	}, args...)...)
	dir := home(p.lab)
	cmd.Env = []string{"PATH=" + dir + "/bin:/usr/bin:/bin", "HOME=" + dir, "TMPDIR=" + dir, "KUBECONFIG=" + p.lab.Options.Kubeconfig()}
	cmd.WaitDelay = 5 * time.Second
	return cmd
}
