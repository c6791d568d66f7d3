package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// proposeConfigEdit proposes to correct a component's configuration file, or the mount of its audit log. It reads the
// symptoms too, because the diagnosis may blame the flag that names the file.
func (p planner) proposeConfigEdit(r *ranking) {
	steps := p.coverFindings(func(x situation.Situation) []checks.Remedy {
		f, of := x.Finding, repair.Subject{Component: x.At.Value("component"), Node: x.At.Value("node")}
		if len(f.Values(condition.RejectedAPI))+len(f.Values(condition.MissingProfile)) > 0 {
			return repair.ComponentConfig(x.Snapshot, f, of)
		}
		return repair.ReadOnlyAuditLog(x.Snapshot, f, of)
	})
	if len(steps) > 0 && len(p.problem.Root.Values(condition.MissingProfile)) > 0 {
		r.reject("a command makes the same change", func(s advice.Step) bool { return isRepair(s) && s.Line.Text == "" })
	}
	r.propose(advice.Grounds{Basis: advice.FaultInFile, Evidence: "the component's configuration file has a known fault"}, steps...)
}

// proposeUsualValue proposes to correct a setting of a node without knowing its earlier value. For example, a new package
// of the kubelet rejects a flag. Any repair with a command comes first, because the revert of a change knows more.
func (p planner) proposeUsualValue(r *ranking) {
	if r.hasCommand() {
		return
	}
	steps := p.coverFindings(func(x situation.Situation) []checks.Remedy {
		of, views := repair.Subject{Component: x.At.Value("component"), Node: x.At.Value("node")}, append(slices.Clone(x.NodeViews), x.Snapshot)
		if remedies := repair.AfterUpgrade(x.Finding, of.Node, views); remedies != nil || !repair.IsConnectionFault(p.problem.Root) {
			return remedies
		}
		return repair.StrayServer(x.Finding, of, views)
	})
	if len(steps) > 0 {
		r.reject("a command makes the same change", func(s advice.Step) bool { return s.Grounds.Basis == advice.OfCheck })
	}
	r.propose(advice.Grounds{Basis: advice.FaultInFile, Evidence: "the error points to a setting of the node's files"}, steps...)
}

// coverFindings joins the commands for the problem's present findings into one repair.
func (p planner) coverFindings(repairOf func(situation.Situation) []checks.Remedy) (steps []advice.Step) {
	for _, f := range p.problem.Findings() {
		if !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		x := p.subject.Of(f)
		switch own := fitRemedies(x, repairOf(x)...); {
		case !advice.StartsWithCommand(own):
		case len(steps) == 0:
			steps = own
		default:
			steps = advice.Cover(p.subject.At, steps, own)
		}
	}
	return steps
}
