package trial

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// A Line is a command and the machine to type it on, which is "" for where doctor ran.
type Line struct{ Machine, Command string }

// First returns the first repair step of the first problem, with its "then" parts. It ignores their conditions and warnings,
// as a tired operator would, and stops before a part that cannot be pasted. The error says why the report has nothing to paste.
func First(report matrix.Report, nodes []kubeadm.Machine) ([]Line, error) {
	if len(report.Problems) == 0 {
		return nil, errors.New("no problem is reported")
	}
	steps := report.Problems[0].Steps
	start := slices.IndexFunc(steps, func(s matrix.Remedy) bool { return s.Role == matrix.Repair })
	if start < 0 {
		return nil, errors.New("no repair is printed")
	}
	var lines []Line
	for i, step := range steps[start:] {
		if i > 0 && !step.Then {
			break
		}
		if step.Role != matrix.Repair {
			continue
		}
		machines, err := machinesOf(step, nodes)
		if err = cmp.Or(whyByHand(step), err); err != nil && len(lines) > 0 {
			break
		} else if err != nil {
			return nil, err
		}
		for _, m := range machines {
			lines = append(lines, Line{m, step.Command})
		}
	}
	return lines, nil
}

// whyByHand returns nil if a step can be pasted.
func whyByHand(step matrix.Remedy) error {
	switch {
	case step.Command == "":
		return fmt.Errorf("prose: %s", step.Title)
	case len(step.Placeholders) > 0:
		return fmt.Errorf("a placeholder: %s", step.Command)
	case opensEditor(step.Command):
		return fmt.Errorf("an editor: %s", step.Command)
	}
	return nil
}

// editor matches an editor at the start of a command, and the subcommands of kubectl and systemctl that open one.
var editor = regexp.MustCompile(`(?m)(^|[;&|(]|\bsudo |\bssh( -\S+)* \S+ ['"]?) *(vim?|nano|editor|sudoedit|"?\$\{?(EDITOR|VISUAL)\S*) ` +
	`|\b(kubectl|systemctl)( +-\S+( +[^- ]\S*)?)* +edit `)

func opensEditor(command string) bool {
	return editor.MatchString(command) && !strings.Contains(command, " --stdin") // systemctl edit --stdin opens none
}

// The places of a report's steps that need no choice, even if the step names no node.
const (
	anyControlPlaneNode  = "control-plane-node"
	eachControlPlaneNode = "each-control-plane-node"
	eachEtcdNode         = "each-etcd-node"
)

// machinesOf lists the machines on which a step is typed, in turn.
func machinesOf(step matrix.Remedy, nodes []kubeadm.Machine) ([]string, error) {
	if !step.OnNode() {
		return []string{""}, nil
	}
	var names []string
	for _, name := range step.Nodes {
		i := slices.IndexFunc(nodes, func(m kubeadm.Machine) bool { return m.Name == name || m.IP == name })
		if i < 0 {
			return nil, fmt.Errorf("the cluster has no node %s: %s", name, step.Command)
		}
		names = append(names, nodes[i].Name)
	}
	if len(names) == 0 {
		needsNoChoice := len(nodes) == 1 || slices.Contains([]string{anyControlPlaneNode, eachControlPlaneNode, eachEtcdNode}, step.Place)
		if !needsNoChoice {
			return nil, fmt.Errorf("no node is named: %s", step.Command)
		}
		for _, m := range nodes {
			names = append(names, m.Name)
		}
	}
	if step.Place == anyControlPlaneNode {
		return names[:1], nil
	}
	return names, nil
}

// withPlanCommand replaces the first lines with the one command that the report prints for them, if it has one.
func withPlanCommand(problem matrix.Problem, lines []Line) []Line {
	for _, plan := range problem.Plans {
		n := len(plan.Steps)
		isLineOf := func(step int, line Line) bool {
			return step < len(problem.Steps) && problem.Steps[step].Command == line.Command
		}
		if n > 0 && n <= len(lines) && slices.EqualFunc(plan.Steps, lines[:n], isLineOf) {
			return append([]Line{{lines[0].Machine, plan.Command}}, lines[n:]...)
		}
	}
	return lines
}
