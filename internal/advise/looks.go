package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// withNextLook finds the read-only step that best separates the possible causes.
// If that is a run over SSH, it replaces the options that would check a single node.
func (c Case) withNextLook(options []Repair) ([]Repair, *advice.Step) {
	next, found := c.subject.Next(c.problem, advice.Flatten(options))
	if !found {
		return options, nil
	}
	overSSH, needsSSH := c.subject.OverSSH(c.problem, next)
	if !needsSSH {
		return options, &next
	}
	if options = withoutNodeChecks(options); len(options) == 0 {
		options = alone(overSSH)
	}
	return options, &overSSH
}

func withoutNodeChecks(repairs []Repair) []Repair {
	return advice.Revise(repairs, func(r Repair) Repair { return r.Without(checksNode) })
}

// withViewOfNodes starts with a run over SSH if the repair has no command, or one for a node's shell. That run may then have a plan.
// For example, it finds the service that writes to a slow disk, or the CNI configuration that an uninstall has left.
// It needs a sign that the fault is on a node: a first look at one, or a repair in words for a node that starts no pods.
// It replaces the first look.
func (c Case) withViewOfNodes(chosen ranking) ranking {
	i := slices.IndexFunc(chosen, Repair.IsChange)
	if i < 0 {
		return c.withViewOfFailingNode(chosen)
	}
	looks, step := chosen[:i], chosen[i].First()
	var wanted []string
	for _, look := range looks {
		wanted = append(wanted, look.First().Place.Nodes...)
	}
	node := c.problem.Root.Subject.Node
	if node != "" && trait.HarmOf(c.problem.Condition) == trait.Nodes && step.Line.Text == "" {
		wanted = append(wanted, node)
	} else if len(looks) == 0 || !looks[0].First().Place.OnNode() {
		return chosen
	}
	overSSH, applies := c.subject.RunOverSSH(wanted...)
	needsShell := step.Place.Kind == effect.Node && !step.Place.SSH
	helps := !step.CanBePasted() || (needsShell && overSSH.CanBePasted())
	if !applies || !helps || chosen.has(overSSH.IsSameAs) {
		return chosen
	}
	return slices.Concat(alone(overSSH), withoutNodeChecks(chosen[min(1, i):]))
}

// withViewOfFailingNode starts with a run over SSH if a node fails, and all that the report has is a look at that node.
func (c Case) withViewOfFailingNode(chosen ranking) ranking {
	target := c.problem.Root.Target
	looksAtNode := func(s advice.Step) bool { return s.Place.OnNode() && slices.Contains(s.Place.Nodes, target.Node) }
	isRerun := func(s advice.Step) bool { return s.Line.Diagnosis != nil && s.Role == checks.Inspect }
	if target.Component != collectors.Nodes || !chosen.has(looksAtNode) || chosen.has(isRerun) {
		return chosen
	}
	if overSSH, applies := c.subject.RunOverSSH(target.Node); applies {
		return append(alone(overSSH), chosen...)
	}
	return chosen
}

// withViewOfFirewalls starts with a run over SSH if the API server may not reach a working backend. That run can name the
// firewall rule, whose repair keeps the webhook's protection.
func (c Case) withViewOfFirewalls(chosen ranking) ranking {
	overSSH, applies := c.subject.RunOverSSH()
	if !checks.HasAttachment[owner.UnreachedPort](c.subject.Finding) || !applies || chosen.has(overSSH.IsSameAs) {
		return chosen
	}
	overSSH.Purpose = "to check the nodes' firewalls"
	return append(alone(overSSH), chosen[max(0, slices.IndexFunc(chosen, Repair.IsChange)):]...)
}
