package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/netns"
)

// TestOnTheNode takes the API server down in many ways. On its node, without it,
// ktriage must tell the cause first.
func TestOnTheNode(t *testing.T) {
	bin := ktriage(t)
	if os.Geteuid() != 0 {
		t.Skip("needs root: a lab makes network namespaces")
	}
	list := faults.Node()
	dir, err := os.MkdirTemp("", "ktriage-node-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	if err := os.Chmod(dir, 0o755); err != nil { // as a machine's root is
		t.Fatal(err)
	}
	lab, err := up(t.Context(), list[0].Options(cluster.Options{Dir: dir}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Down(context.Background(), lab.Options.Dir); err != nil {
			t.Error(err)
		}
	})
	for _, f := range list {
		ok := t.Run(f.Name, func(t *testing.T) {
			longUnless(t, f, "node-healthy", "node-etcd-down")
			if err := faults.Inject(t.Context(), lab, f); err != nil {
				t.Fatal(err)
			}
			r, err := matrix.DoctorOnNode(t.Context(), bin, lab, "--window", "3s") // nothing here is a matter of rates
			if err != nil {
				t.Fatal(err)
			}
			for _, what := range matrix.Judge(r, f) {
				notTrue(t, what)
			}
			switch f.Name {
			case "node-healthy":
				nobodySeesLess(t, bin, lab)
			case "node-etcd-down":
				choosesTheNode(t, bin, lab)
			}
		})
		if lab.Fault() == "" { // skipped
			continue
		}
		if err := faults.Heal(t.Context(), lab); err != nil {
			t.Fatalf("after %s (passed: %v): %v", f.Name, ok, err)
		}
	}
}

// asOnTheNode runs a program where the node's files are the machine's.
const asOnTheNode = `for d in etc var/lib var/log; do mount --rbind "$0/$d" /$d || exit 99; done; exec "$@"`

// choosesTheNode holds that ktriage without any flag, run by somebody who has
// logged in to a control-plane node, sees that there is no API server and looks at
// the node.
func choosesTheNode(t *testing.T, bin string, lab *cluster.Lab) {
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "sh", "-c", asOnTheNode, lab.Options.NodeDir(0), bin, "doctor", "-o", "json")
	cmd.Env = append(os.Environ(), "KUBECONFIG=/etc/kubernetes/admin.conf")
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := netns.Do(lab.Options.Netns(0), cmd.Start)
	if err == nil {
		err = cmd.Wait()
	}
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	if !strings.Contains(errs.String(), "checking the node itself") || !strings.Contains(out.String(), "host-component-down") {
		t.Errorf("exit code %d, and no word of the node:\n%s\n%s", cmd.ProcessState.ExitCode(), errs.String(), out.String())
	}
}

// nobodySeesLess holds that to a user who may not read the node's secrets what he
// cannot see is unknown, with its remedy, and neither trouble nor well.
func nobodySeesLess(t *testing.T, bin string, lab *cluster.Lab) {
	program, err := os.ReadFile(bin)
	if err != nil {
		t.Fatal(err)
	}
	mine := filepath.Join(lab.Options.Dir, "ktriage")
	if err := os.WriteFile(mine, program, 0o755); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), mine, "doctor", "--node", "--host-root", lab.Options.NodeDir(0), "-o", "json")
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	cmd.Dir, cmd.Env = "/", []string{"HOME=/"}
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err = netns.Do(lab.Options.Netns(0), cmd.Start); err == nil {
		err = cmd.Wait()
	}
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	var r matrix.Report
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		t.Fatalf("%v: %s", err, errs.String())
	}
	forbidden := 0
	for _, f := range r.Findings {
		if f.Gap != nil && f.Gap.Reason == "forbidden" {
			forbidden++
		}
	}
	grave := 0 // the machine that the lab runs on may be busy
	for _, p := range r.Problems {
		if p.Status == "critical" && p.Check != "host-cpu-busy" {
			grave++
		}
	}
	if grave > 0 || forbidden == 0 {
		notTrue(t, fmt.Sprintf("to nobody there are %d grave problems, and %d things that he may not see:\n%s", grave, forbidden, r))
	}
}

const nobody = 65534
