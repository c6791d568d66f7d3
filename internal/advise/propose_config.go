package advise

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/model/advice"
)

// proposeConfigEdit proposes to correct a component's configuration file. It reads the symptoms too, because the
// diagnosis may blame the flag that names the file.
func (p planner) proposeConfigEdit(r *ranking) {
	var steps []advice.Step
	for _, f := range p.problem.Findings() {
		isOfFile := len(f.Values(condition.RejectedAPI))+len(f.Values(condition.MissingProfile)) > 0
		if !isOfFile || !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		x := p.subject.Of(f)
		of := repair.Subject{Component: x.At.Value("component"), Node: x.At.Value("node")}
		switch own := fitRemedies(x, repair.ComponentConfig(x.Snapshot, f, of)...); {
		case !advice.StartsWithCommand(own):
		case len(steps) == 0:
			steps = own
		default:
			steps = advice.Cover(p.subject.At, steps, own)
		}
	}
	if len(steps) > 0 && len(p.problem.Root.Values(condition.MissingProfile)) > 0 {
		r.reject("a command makes the same change", func(s advice.Step) bool { return isRepair(s) && s.Line.Text == "" })
	}
	r.propose(advice.Grounds{Basis: advice.FaultInFile, Evidence: "the component's configuration file has a known fault"}, steps...)
}
