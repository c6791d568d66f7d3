package advise

import (
	"cmp"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/examine"
)

// mostObjects is how many objects a problem describes in place of a step.
const mostObjects = 5

// chooseAndExamine chooses the steps, and answers those that would read what the run has.
// Each answer makes room for another step.
func (p planner) chooseAndExamine(choice Choice, result *Result) {
	answered := map[string]bool{} // by command
	choice.Seen = func(s advice.Step) bool { return p.hasSeen(s) || answered[s.Line.Text] }
	for {
		result.Steps = choice.Steps()
		before := len(answered)
		for _, s := range result.Steps {
			if !choice.Seen(s) && p.answer(s, result) {
				answered[s.Line.Text] = true
			}
		}
		if len(answered) == before {
			break
		}
	}
	for _, s := range result.Steps {
		if s.Role == checks.Inspect && !choice.Seen(s) {
			result.Unread = append(result.Unread, s.Line)
		}
	}
}

// answer adds to the result what a step would show. It reports whether the run has that.
func (p planner) answer(s advice.Step, result *Result) bool {
	if p.run.Snapshot == nil {
		return false
	}
	programs := p.programsShownBy(s)
	isSameProgram := func(e examine.Examination) bool { return e.Name == programs[0].Name }
	if programs != nil && !slices.ContainsFunc(result.Examined, isSameProgram) {
		result.Examined = append(result.Examined, programs...)
	}
	objects := p.objectsShownBy(s)
	for _, o := range objects {
		isSameObject := func(other examine.ObjectState) bool { return other.String() == o.String() }
		if !slices.ContainsFunc(result.Objects, isSameObject) {
			result.Objects = append(result.Objects, o)
		}
	}
	return programs != nil || objects != nil
}

// programsShownBy returns what the run has of the logs and the states that a step would show.
// It returns nil if the step would show more.
func (p planner) programsShownBy(s advice.Step) []examine.Examination {
	if s.Line.Log == "" {
		return nil
	}
	query := examine.Query{Name: condition.Program(s.Line.Log), Nodes: s.Place.Nodes}
	component := p.subject.At.Value("component")
	if node := p.subject.At.Value("node"); len(query.Nodes) == 0 && node != "" && component == s.Line.Log {
		query.Nodes = []string{node}
	}
	if query.Name == condition.Kubelet && slices.Contains(host.Components, host.Role(component)) {
		query.About = component // the step is about a static pod
	}
	views := append([]*collectors.Snapshot{p.run.Snapshot}, p.run.nodeViews()...)
	if p.run.ForSteps != nil {
		views = append(views, p.run.ForSteps)
	}
	found := query.Read(views)
	lacksState := func(e examine.Examination) bool { return e.Process == nil }
	if s.Line.Status && slices.ContainsFunc(found, lacksState) {
		return nil
	}
	return found
}

// objectsShownBy returns what the run has of the objects or flags that a step would show.
func (p planner) objectsShownBy(s advice.Step) []examine.ObjectState {
	if s.Line.ShownFlags.Program != "" {
		return examine.Flags(p.run.Snapshot, s.Line.ShownFlags)
	}
	states := examine.Objects(cmp.Or(p.run.ForSteps, p.run.Snapshot), s.Line.Kubectl)
	if len(states) > mostObjects {
		return nil
	}
	return states
}

// hasSeen reports whether a read-only step would only show what the report says already.
func (p planner) hasSeen(s advice.Step) bool {
	showsEtcdStatus := func(c command.Call) bool { return c.Is("etcd", "status") && !c.Has("hash") }
	showsCertificates := func(c command.Call) bool { return c.Is("certs") }
	switch {
	case slices.ContainsFunc(s.Line.Calls, showsEtcdStatus):
		return p.subject.At.EtcdReached
	case checksNode(s):
		nodes, _ := host.Nodes.Answers(p.subject.Snapshot)
		return slices.ContainsFunc(nodes, func(n collectors.Answer[host.Node]) bool {
			return n.Gap == nil && slices.Equal(s.Place.Nodes, []string{n.Value.Name})
		})
	case slices.ContainsFunc(s.Line.Calls, showsCertificates):
		isLogLine := func(e checks.Evidence) bool { return e.Fact == logs.Seen.ID && e.Field == "line" }
		return p.component() == collectors.Certificates && !slices.ContainsFunc(p.problem.Root.Evidence, isLogLine)
	case p.problem.Confidence != diagnose.Confirmed:
		return false
	}
	quotes := p.reportedQuotes()
	quotesCause := slices.ContainsFunc(quotes, func(q checks.Quote) bool { return !q.Paraphrased })
	isFromNode := p.component() == collectors.Host // which holds the log
	if s.Line.Log != "" && (quotesCause || isFromNode) {
		return true
	}
	return len(quotes) > 0 && showsSourceOfQuote(s.Line.Kubectl, p.subject.Finding)
}

// reportedQuotes returns the quotations that the report shows for the problem's root.
func (p planner) reportedQuotes() []checks.Quote {
	switch p.problem.Root.Status {
	case checks.OK, checks.Unknown, checks.OutOfScope:
		return nil
	}
	return p.problem.Root.Described().Quotes
}

// showsSourceOfQuote reports whether a command prints the log or the status of a finding's target.
func showsSourceOfQuote(k command.Kubectl, f checks.Finding) bool {
	isTarget := k.Name != "" && path.Join(k.Namespace, k.Name) == f.Target.Name
	return isTarget && (k.Verb == command.Logs || k.Status)
}

// checksNode reports whether a step runs ktriage doctor --node.
func checksNode(s advice.Step) bool {
	return slices.ContainsFunc(s.Line.Calls, func(c command.Call) bool { return c.Is("doctor") && c.Has("node") })
}
