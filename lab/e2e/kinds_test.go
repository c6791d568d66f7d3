package e2e

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestKinds starts a small cluster of each kind that there can be here, with one lab
// for all that is tried on it. When well nothing may be found there, nor unknown,
// and the faults that it can have must be named.
func TestKinds(t *testing.T) {
	long(t)
	ktriage(t)
	for _, kind := range []struct {
		distribution cluster.Distribution
		evidence     string // a part of it
		faults       []string
	}{
		{cluster.K3s, "no node has the role etcd", []string{"k3s-webhook-no-endpoints", "k3s-store-frozen"}},
		{cluster.EKS, "-eks-", []string{"eks-webhook-no-endpoints"}},
		{cluster.GKE, "-gke.", []string{"gke-scheduler-frozen"}},
		{cluster.AKS, "kubernetes.azure.com/cluster", []string{"aks-node-most-silent"}},
	} {
		t.Run(string(kind.distribution), func(t *testing.T) {
			lab := kindLab(t, kind.distribution)
			r := doctor(t, lab)
			wantHealthy(t, r)
			if r.Cluster.Distribution != string(kind.distribution) || !strings.Contains(r.Cluster.Evidence, kind.evidence) || r.Cluster.Means == "" {
				t.Errorf("taken for %q by %q, which means %q", r.Cluster.Distribution, r.Cluster.Evidence, r.Cluster.Means)
			}
			if kind.distribution == cluster.K3s {
				t.Run("on the node", func(t *testing.T) { onAServerOfK3s(t, lab) })
			}
			for _, name := range kind.faults {
				t.Run(name, func(t *testing.T) {
					f, err := faults.Find(name)
					must(t, err)
					t.Cleanup(func() {
						if err := faults.Heal(context.Background(), lab); err != nil {
							t.Error(err)
						}
					})
					must(t, faults.Inject(t.Context(), lab, f))
					for _, what := range matrix.Judge(doctor(t, lab), f) {
						notTrue(t, what)
					}
				})
			}
		})
	}
}

// onAServerOfK3s holds that ktriage, on a node that has no static pods, finds nothing
// while k3s runs, and tells that it does not when it has ended.
func onAServerOfK3s(t *testing.T, lab *cluster.Lab) {
	look := func() matrix.Report {
		r, err := matrix.DoctorOnNode(t.Context(), ktriage(t), lab, "--window", "3s")
		must(t, err)
		return r
	}
	for _, p := range look().Problems {
		if strings.HasSuffix(p.Target, "k3s") || p.Status == "critical" && p.Check != "host-cpu-busy" {
			notTrue(t, fmt.Sprintf("k3s is well, and there is %s of %s", p.Check, p.Target))
		}
	}
	server := lab.Options.Components(cluster.APIServer)[0]
	must(t, lab.Supervisor.Hold(t.Context(), server.Name(), syscall.SIGKILL))
	r := look()
	if len(r.Problems) == 0 || r.Problems[0].Check != "host-component-down" || !strings.HasSuffix(r.Problems[0].Target, "k3s") {
		notTrue(t, fmt.Sprintf("k3s does not run, and the first problem is not that:\n%s", r))
	}
	must(t, lab.Supervisor.Release(t.Context(), server.Name()))
	must(t, lab.WaitReady(t.Context(), server))
}

func kindLab(t *testing.T, d cluster.Distribution) *cluster.Lab {
	t.Helper()
	dir := t.TempDir()
	lab, err := up(t.Context(), cluster.Options{Dir: dir, Distribution: d, ControlPlanes: 1, Workers: 3})
	t.Cleanup(func() { cluster.Down(context.Background(), dir) })
	must(t, err)
	return lab
}
