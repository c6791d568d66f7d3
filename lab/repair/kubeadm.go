package repair

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

// KubeadmLab makes customised kubeadm clusters of one node, on which the operator is logged in.
type KubeadmLab struct {
	Site    *trial.Site
	Ktriage string
	lab     *kubeadm.Lab
}

// Cases has one for each of its faults.
func (k *KubeadmLab) Cases() []Case {
	var all []Case
	for _, f := range kubeadm.Faults() {
		c := KubeadmCase(f)
		c.Start = func(ctx context.Context, reuse bool) (Cluster, error) {
			err := k.start(ctx, f, reuse)
			return &Kubeadm{Lab: k.lab, Fault: f}, err
		}
		all = append(all, c)
	}
	return all
}

// KubeadmCase is a case without Start, for a cluster that the caller has.
func KubeadmCase(f kubeadm.Fault) Case {
	return Case{
		Name: "kubeadm/" + f.Name, Recording: "kubeadm/" + f.Name + ".tar.gz", BrokenFromStart: f.NoCNI,
		Grade:    func(r matrix.Report) matrix.Grade { return f.Score(r).Grade },
		Supports: func(matrix.Remedy) error { return nil },
	}
}

func (k *KubeadmLab) start(ctx context.Context, f kubeadm.Fault, reuse bool) (err error) {
	o := kubeadm.Options{Nodes: 1, NoCNI: f.NoCNI, Customised: true, Ktriage: k.Ktriage}
	if reuse && k.lab != nil && k.lab.Options == o {
		// A fault waits for its crash loop in the journal, where an earlier one must not be.
		return k.lab.Nodes[0].Run(ctx, "journalctl --rotate; rm -f /var/log/journal/*/*@*")
	}
	k.lab, err = k.Site.Up(ctx, o)
	return err
}

// Close implements [Lab].
func (k *KubeadmLab) Close(ctx context.Context) error { return k.Site.Close(ctx) }

// Kubeadm is the [Cluster] of a kubeadm lab.
type Kubeadm struct {
	Lab   *kubeadm.Lab
	Fault kubeadm.Fault
	// before and broken are the manifests before the fault and with it.
	before, broken manifests
}

func (k *Kubeadm) Inject(ctx context.Context) (err error) {
	if k.before, err = readManifests(ctx, k.Lab.Nodes[0]); err != nil {
		return err
	}
	if err := k.Lab.Inject(ctx, k.Fault); err != nil {
		return err
	}
	k.broken, err = readManifests(ctx, k.Lab.Nodes[0])
	return err
}

func (k *Kubeadm) Health(ctx context.Context) cluster.Probes {
	probes := k.Lab.Probes(ctx, k.Fault)
	now, err := readManifests(ctx, k.Lab.Nodes[0])
	probes["untouched lines"] = cmp.Or(err, now.keeps(k.before, k.broken))
	probes["settings"] = cmp.Or(err, now.means(k.before))
	return probes
}

func (k *Kubeadm) Doctor(ctx context.Context, capture string) (matrix.Report, error) {
	if capture == "" {
		return k.Lab.Nodes[0].Doctor(ctx)
	}
	name := filepath.Base(capture)
	report, err := k.Lab.Nodes[0].Doctor(ctx, "--record=/shared/"+name)
	if err != nil {
		return report, err
	}
	return report, trial.CopyFile(k.Lab.Shared(name), capture, 0o644)
}

func (k *Kubeadm) Command(ctx context.Context, node string, args ...string) *exec.Cmd {
	m, err := k.Lab.Machine(cmp.Or(node, k.Lab.Nodes[0].Name))
	if err != nil {
		return &exec.Cmd{Err: err}
	}
	return m.Command(ctx, args...)
}
