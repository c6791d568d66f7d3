package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/judge/examine"
	"github.com/ktriage/ktriage/internal/model/advice"
)

// read returns what the run has of the log, and the state, that a step would show. It is nil if the step would show more.
func (r Run) read(x situation.Situation, s advice.Step) []examine.Examination {
	if s.Line.Log == "" || r.Snapshot == nil {
		return nil
	}
	q, subject := examine.Query{Name: condition.Program(s.Line.Log), Nodes: s.Place.Nodes}, x.At.Value("component")
	if node := x.At.Value("node"); len(q.Nodes) == 0 && node != "" && subject == s.Line.Log {
		q.Nodes = []string{node}
	}
	if q.Name == condition.Kubelet && slices.Contains(host.Components, host.Role(subject)) { // the step is about a static pod
		q.About = subject
	}
	found := q.Read(append([]*collectors.Snapshot{r.Snapshot}, r.views()...))
	if s.Line.Status && slices.ContainsFunc(found, func(p examine.Examination) bool { return p.Process == nil }) {
		return nil
	}
	return found
}

// objects returns what the run has of the objects that a step would show.
func (r Run) objects(s advice.Step) []examine.ObjectState {
	if r.Snapshot == nil {
		return nil
	}
	states := examine.Objects(r.Snapshot, s.Line.Kubectl)
	if len(states) > mostObjects {
		return nil
	}
	return states
}

// mostObjects is how many objects a problem describes in the place of a step.
const mostObjects = 5

// examine records what the run has read of the objects, and of the first log, that the steps would ask for.
func (p *Problem) examine(r Run, x situation.Situation, steps []advice.Step) {
	for _, s := range steps {
		if p.Examined == nil && !p.saw(x, s) {
			p.Examined = r.read(x, s)
		}
		p.Objects = append(p.Objects, r.objects(s)...)
	}
}

// objectRows show the objects in one row.
func (p Problem) objectRows() []Row {
	var all []string
	for _, o := range p.Objects {
		all = append(all, o.String())
	}
	return []Row{{Label: "object", Text: strings.Join(all, "; "), Priority: Supporting}}
}

// examinedRows show the log, unless the problem quotes its cause anyway.
func (p Problem) examinedRows() (rows []Row) {
	if len(p.Examined) == 0 || p.QuotesCause() {
		return nil
	}
	if only := p.Examined[0]; len(p.Examined) == 1 && p.Component != collectors.Host { // a host check says so itself
		rows = append(rows, Row{Label: "process", Text: only.State(), Priority: Context})
	}
	return append(rows, Row{Label: "log", Text: examine.Log(p.Examined), Priority: Supporting, Quoted: true})
}
