package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/judge/examine"
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/command"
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
	found := q.Read(append([]*collectors.Snapshot{r.Snapshot}, r.laterViews()...))
	if s.Line.Status && slices.ContainsFunc(found, func(p examine.Examination) bool { return p.Process == nil }) {
		return nil
	}
	return found
}

// laterViews are the snapshots beside the run's own.
func (r Run) laterViews() []*collectors.Snapshot {
	if r.ForSteps == nil {
		return r.views()
	}
	return append(r.views(), r.ForSteps)
}

// objects returns what the run has of the objects or flags that a step would show.
func (r Run) objects(s advice.Step) []examine.ObjectState {
	if r.Snapshot == nil {
		return nil
	}
	if s.Line.ShownFlags.Program != "" {
		return examine.Flags(r.Snapshot, s.Line.ShownFlags)
	}
	states := examine.Objects(cmp.Or(r.ForSteps, r.Snapshot), s.Line.Kubectl)
	if len(states) > mostObjects {
		return nil
	}
	return states
}

// mostObjects is how many objects a problem describes in the place of a step.
const mostObjects = 5

// examine chooses the steps, and answers those that would read what the run has. Each answer makes room for another step.
func (p *Problem) examine(r Run, x situation.Situation, choice advise.Choice) []advice.Step {
	answered := map[string]bool{}
	choice.Seen = func(s advice.Step) bool { return p.saw(x, s) || answered[s.Line.Text] }
	for {
		steps, before := choice.Steps(), len(answered)
		for _, s := range steps {
			if choice.Seen(s) {
				continue
			}
			logs, objects := r.read(x, s), r.objects(s)
			if logs != nil || objects != nil {
				answered[s.Line.Text] = true
			}
			if logs != nil && !slices.ContainsFunc(p.Examined, func(e examine.Examination) bool { return e.Name == logs[0].Name }) {
				p.Examined = append(p.Examined, logs...)
			}
			for _, o := range objects {
				if !slices.ContainsFunc(p.Objects, func(other examine.ObjectState) bool { return other.String() == o.String() }) {
					p.Objects = append(p.Objects, o)
				}
			}
		}
		if len(answered) > before {
			continue
		}
		for _, s := range steps {
			if s.Role == checks.Inspect && !choice.Seen(s) {
				r.onUnread(s.Line)
			}
		}
		return steps
	}
}

func (r Run) onUnread(l command.Line) {
	if r.Unread != nil {
		r.Unread(l)
	}
}

// objectRows show the objects in one row. The state of a process that is down is in its headline.
func (p Problem) objectRows() []Row {
	var all []string
	priority := Detail
	for _, o := range p.Objects {
		all = append(all, o.String())
		if o.Kind != "Pod" || p.Condition != condition.ProcessDown {
			priority = Supporting
		}
	}
	return []Row{{Label: "object", Text: strings.Join(all, "; "), Priority: priority, Quoted: true}}
}

// examinedRows show each program's log, unless the problem quotes its cause anyway.
func (p Problem) examinedRows() (rows []Row) {
	if p.QuotesCause() {
		return nil
	}
	for rest := p.Examined; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Name == rest[0].Name {
			n++
		}
		if n == 1 && p.Component != collectors.Host { // a host check says so itself
			rows = append(rows, Row{Label: "process", Text: rest[0].State(), Priority: Context})
		}
		rows, rest = append(rows, Row{Label: "log", Text: examine.Log(rest[:n]), Priority: Supporting, Quoted: true}), rest[n:]
	}
	return rows
}
