package advise

import (
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mostCovered is the most nodes that one repair covers: the largest etcd cluster that its documentation advises.
const mostCovered = 7

// cover extends the repairs of the subject to the other targets that have the same problem.
func (p planner) cover(steps []advice.Step) []advice.Step {
	subject := p.subject.Finding
	siblings := p.problem.Siblings
	if subject.Has(setup.Shadows) { // each node reports its own file
		siblings = setup.OnOtherNodes(subject, p.run.Findings)
	}
	if len(siblings) >= mostCovered {
		return steps
	}
	for _, f := range siblings {
		isAlike := f.Check == subject.Check && (f.Status.Bad() || f.Status == subject.Status)
		if isAlike {
			others, _ := p.stepsOfCheck(p.run.situationOf(f))
			steps = advice.Cover(p.subject.At, steps, others)
		}
	}
	return steps
}
