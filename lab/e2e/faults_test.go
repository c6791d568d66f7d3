package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestFaults breaks a lived-in lab in some ways; lab matrix does it in all. The first problem of ktriage's report must
// be the cause, and it must be gone within a minute of the cluster's recovery.
func TestFaults(t *testing.T) {
	config := matrix.Config{Ktriage: ktriage(t)}
	if os.Getenv(cluster.DirEnv) != "" {
		t.Skip("chronic trouble would stay in the lab of " + cluster.DirEnv)
	}
	// The past of this lab must not depend on which tests ran before, nor affect those that follow.
	must(t, theLab.discard())
	t.Cleanup(func() { must(t, theLab.discard()) })
	lab := theLab.get(t)
	must(t, faults.LiveIn(t.Context(), lab))
	repaired := time.Now()
	for _, f := range faults.Quick() {
		ok := t.Run(f.Name, func(t *testing.T) {
			longUnless(t, f, "etcd-member-down", "slow-fsync-follower")
			r := config.Diagnose(t.Context(), lab, f, repaired)
			must(t, r.Err)
			t.Log(r.Report)
			if r.Chronic == 0 {
				notTrue(t, "the chronic trouble is not reported")
			}
			runCommands(t, lab, r.Report)
			config.Recover(t.Context(), lab, &r)
			t.Logf("cleared after %s, with --logs %s", r.Recovery.Plain, r.Recovery.Logs)
			for _, c := range []matrix.Clearance{r.Recovery.Plain, r.Recovery.Logs} {
				if len(c.Lingering) > 0 {
					t.Logf("after the repair:\n%s", c.Report)
				}
			}
			for _, what := range r.Wrong {
				notTrue(t, what)
			}
			must(t, lab.ForgetRestarts(t.Context()))
		})
		if !ok {
			break // what is left of this fault would be blamed on the next
		}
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
		if remedy.OnNode() || !slices.Contains([]string{"kubectl", "ktriage", "etcdctl"}, remedy.Program()) {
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
