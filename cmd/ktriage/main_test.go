package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){
		"ktriage":                  main,
		"kubectl-ktriage":          main,
		"kubectl_complete-ktriage": main,
		"etcd-member":              etcdMember,
	})
}

// TestScripts runs the command line's contract: what a user types, and what
// comes back on which stream with which exit code.
func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("HOME", e.WorkDir) // no kubeconfig of who runs the tests
			e.Setenv("KUBECONFIG", "")
			e.Values[etcdKey{}] = &members{t: e.T()}
			e.Values[controlPlaneKey{}] = new(servedNode)
			captures, err := filepath.Abs("../../internal/integration/testdata/nodes/two-members-down")
			e.Setenv("CAPTURES", captures)
			e.Setenv("R", filepath.Join(captures, "../../recordings"))
			return err
		},
		Condition: func(cond string) (bool, error) {
			if cond != "too-busy" {
				return false, fmt.Errorf("no condition %q", cond)
			}
			return tooBusy.Load(), nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits,
			"etcd":  etcd,
			"node":  node,
			"slow":  slow,

			"control-plane": controlPlane,
			"ends-with":     endsWith,
			"more-nodes":    moreNodes,
			"change":        change,
			"revert-id":     revertID,
			"capture-id":    captureID,
		},
	})
}

// slow skips the rest of a script unless the slow tier is selected.
func slow(ts *testscript.TestScript, _ bool, _ []string) {
	tier.Need(ts.Value(etcdKey{}).(*members).t, tier.Slow)
}
