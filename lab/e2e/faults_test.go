package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestFaults breaks the lab in some ways; lab matrix does it in all. The first
// problem of ktriage's report must be the cause, and what follows from it a
// symptom.
func TestFaults(t *testing.T) {
	ktriage(t)
	for _, f := range faults.Quick() {
		t.Run(f.Name, func(t *testing.T) {
			longUnless(t, f, "etcd-member-down", "slow-fsync-follower")
			lab := theLab.get(t)
			// The test's own context has ended when this is called.
			t.Cleanup(func() {
				if err := theLab.heal(context.Background(), f); err != nil {
					t.Error(err)
				}
			})
			if err := faults.Inject(t.Context(), lab, f); err != nil {
				t.Fatal(err)
			}
			report := doctor(t, lab, matrix.EtcdFlags(lab)...)
			for _, what := range matrix.Judge(report, f) {
				notTrue(t, what)
			}
			runCommands(t, lab, report)
		})
	}
}

// runCommands runs the report's read-only commands that need only a client. Those for a node need a container
// runtime and a journal, so the kubeadm lab runs them.
func runCommands(t *testing.T, lab *cluster.Lab, report matrix.Report) {
	t.Helper()
	bin := t.TempDir()
	must(t, os.Symlink(ktriage(t), filepath.Join(bin, "ktriage")))
	must(t, os.Symlink(lab.Binaries.Etcdctl, filepath.Join(bin, "etcdctl")))
	for _, remedy := range report.ReadOnlyRemedies() {
		if _, onNode := remedy.Node(); onNode || !slices.Contains([]string{"kubectl", "ktriage", "etcdctl"}, remedy.Program()) {
			t.Logf("needs a node: %s", remedy.Command)
			continue
		}
		t.Logf("$ %s", remedy.Command)
		err := remedy.Try(t.Context(), func(ctx context.Context, args ...string) *exec.Cmd {
			cmd := exec.CommandContext(ctx, args[0], args[1:]...)
			cmd.Dir = bin
			cmd.Env = []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "HOME=" + bin, "KUBECONFIG=" + lab.Options.Kubeconfig()}
			return cmd
		})
		if err != nil {
			notTrue(t, err.Error())
		}
	}
}
