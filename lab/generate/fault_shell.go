package generate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/trial"
)

// The values of [FaultScript.Node] that are no host names.
const (
	// eachNode is every control-plane node.
	eachNode = "all"
	// eachAppNode is every node that runs applications, and firstAppNode the first of them.
	eachAppNode  = "apps"
	firstAppNode = "app-1"
)

// scriptLimit ends a script that hangs.
const scriptLimit = 5 * time.Minute

// scriptMistake matches what bash, jq and kubectl print about a script that they cannot run. The exit code does not tell,
// because a pipeline or a negation hides it.
var scriptMistake = regexp.MustCompile(`(?m)^(\S+: line \d+: .*(command not found|syntax error|unbound variable|bad substitution)` +
	`|jq: \d+ compile errors?|error: unknown (shorthand flag|flag|command)\b).*`)

// A faultShell runs the scripts of a fault's file.
type faultShell struct {
	lab    *kubeadm.Lab
	extent trial.Extent
	owner  trial.Owner
	// keepGoing continues after a failed command, which otherwise ends all scripts.
	keepGoing bool
}

func (b *Bench) shell(f *Fault) faultShell { return faultShell{lab: b.lab, extent: f.firstExtent()} }

// run runs the scripts one after another. The error is [trial.ErrBrokenScript] if one says nothing about the cluster.
func (sh faultShell) run(ctx context.Context, scripts []FaultScript) error {
	var errs []error
	for _, s := range scripts {
		for _, m := range sh.machines(s.Node) {
			if err := sh.runOn(ctx, m, s.Script); err != nil {
				errs = append(errs, fmt.Errorf("the script on %s: %w", m.Name, err))
			}
			if len(errs) > 0 && !sh.keepGoing {
				return errs[0]
			}
		}
	}
	return errors.Join(errs...)
}

func (sh faultShell) machines(node string) []kubeadm.Machine {
	switch node {
	case eachNode:
		return sh.lab.Nodes
	case eachAppNode:
		return sh.lab.AppNodes()
	case firstAppNode:
		return sh.lab.AppNodes()[:1]
	}
	return slices.DeleteFunc(append(sh.lab.AllNodes(), sh.lab.Workstation), func(m kubeadm.Machine) bool { return m.Name != node })
}

func (sh faultShell) runOn(ctx context.Context, m kubeadm.Machine, script string) error {
	option := "-e"
	if sh.keepGoing {
		option = "+e"
	}
	var appNodes []string
	for _, node := range sh.lab.AppNodes() {
		appNodes = append(appNodes, node.Name)
	}
	cmd := m.Command(ctx, "env",
		extentVariable+"="+string(sh.extent), "OWNER="+string(cmp.Or(sh.owner, trial.NoOwner)),
		"APP_NODES="+strings.Join(appNodes, " "), "TOLERATIONS="+sh.lab.AppTolerations(),
		"timeout", "--kill-after=10", fmt.Sprint(scriptLimit.Seconds()), "bash", option)
	cmd.Stdin = strings.NewReader(ownerTools + "{\n" + script + "\n} </dev/null")
	return runFaultScript(cmd)
}

func runFaultScript(cmd *exec.Cmd) error {
	out, err := cmd.CombinedOutput()
	_, exited := errors.AsType[*exec.ExitError](err)
	switch mistake := scriptMistake.Find(out); {
	case mistake != nil:
		return fmt.Errorf("%w: %s", trial.ErrBrokenScript, mistake)
	case err == nil, errors.Is(err, exec.ErrWaitDelay): // a process that the script leaves in the background keeps its output open
		return nil
	case !exited:
		return fmt.Errorf("%w: %w", trial.ErrBrokenScript, err)
	}
	return fmt.Errorf("%w: %s", err, out)
}
