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
func (c Case) chooseAndExamine(choice Choice, result *Result) []Repair {
	answered := map[string]bool{} // by command
	choice.Seen = func(s advice.Step) bool { return c.hasSeen(s) || answered[s.Line.Text] }
	for {
		chosen, before := choice.Chosen(), len(answered)
		result.Unread = nil
		for _, s := range advice.Flatten(chosen) {
			switch {
			case choice.Seen(s):
			case c.answer(s, result):
				answered[s.Line.Text] = true
			case s.Role == checks.Inspect:
				result.Unread = append(result.Unread, s.Line)
			}
		}
		if len(answered) == before {
			return chosen
		}
	}
}

// answer adds to the result what a step would show. It reports whether the run has that.
func (c Case) answer(s advice.Step, result *Result) bool {
	if c.run.Snapshot == nil {
		return false
	}
	programs := c.programsShownBy(s)
	isSameProgram := func(e examine.Examination) bool { return e.Name == programs[0].Name }
	if programs != nil && !slices.ContainsFunc(result.Examined, isSameProgram) {
		result.Examined = append(result.Examined, programs...)
	}
	objects := c.objectsShownBy(s)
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
func (c Case) programsShownBy(s advice.Step) []examine.Examination {
	if s.Line.Log == "" {
		return nil
	}
	query := examine.Query{Name: condition.Program(s.Line.Log), Nodes: s.Place.Nodes}
	component := c.subject.At.Value("component")
	if node := c.subject.At.Value("node"); len(query.Nodes) == 0 && node != "" && component == s.Line.Log {
		query.Nodes = []string{node}
	}
	if query.Name == condition.Kubelet && slices.Contains(host.Components, host.Role(component)) {
		query.About = component // the step is about a static pod
	}
	views := append([]*collectors.Snapshot{c.run.Snapshot}, c.run.nodeViews()...)
	if c.run.ForSteps != nil {
		views = append(views, c.run.ForSteps)
	}
	found := query.Read(views)
	lacksState := func(e examine.Examination) bool { return e.Process == nil }
	if s.Line.Status && slices.ContainsFunc(found, lacksState) {
		return nil
	}
	return found
}

// objectsShownBy returns what the run has of the objects or flags that a step would show.
func (c Case) objectsShownBy(s advice.Step) []examine.ObjectState {
	if s.Line.ShownFlags.Program != "" {
		return examine.Flags(c.run.Snapshot, s.Line.ShownFlags)
	}
	states := examine.Objects(cmp.Or(c.run.ForSteps, c.run.Snapshot), s.Line.Kubectl)
	if len(states) > mostObjects {
		return nil
	}
	return states
}

// hasSeen reports whether a read-only step would only show what the report says already.
func (c Case) hasSeen(s advice.Step) bool {
	showsEtcdStatus := func(c command.Call) bool { return c.Is("etcd", "status") && !c.Has("hash") }
	showsCertificates := func(c command.Call) bool { return c.Is("certs") }
	switch {
	case slices.ContainsFunc(s.Line.Calls, showsEtcdStatus):
		return c.subject.At.EtcdReached
	case checksNode(s):
		nodes, _ := host.Nodes.Answers(c.subject.Snapshot)
		return slices.ContainsFunc(nodes, func(n collectors.Answer[host.Node]) bool {
			return n.Gap == nil && slices.Equal(s.Place.Nodes, []string{n.Value.Name})
		})
	case slices.ContainsFunc(s.Line.Calls, showsCertificates):
		isLogLine := func(e checks.Evidence) bool { return e.Fact == logs.Seen.ID && e.Field == "line" }
		return c.component() == collectors.Certificates && !slices.ContainsFunc(c.problem.Root.Evidence, isLogLine)
	case c.problem.Confidence != diagnose.Confirmed:
		return false
	}
	quotes := c.reportedQuotes()
	quotesCause := slices.ContainsFunc(quotes, func(q checks.Quote) bool { return !q.Paraphrased })
	isFromNode := c.component() == collectors.Host // which holds the log
	if s.Line.Log != "" && (quotesCause || isFromNode) {
		return true
	}
	return len(quotes) > 0 && showsSourceOfQuote(s.Line.Kubectl, c.subject.Finding)
}

// reportedQuotes returns the quotations that the report shows for the problem's root.
func (c Case) reportedQuotes() []checks.Quote {
	switch c.problem.Root.Status {
	case checks.OK, checks.Unknown, checks.OutOfScope:
		return nil
	}
	return c.problem.Root.Described().Quotes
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
