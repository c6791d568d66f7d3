package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/command"
	"github.com/ktriage/ktriage/internal/diagnose"
	"github.com/ktriage/ktriage/internal/recovery"
	"github.com/ktriage/ktriage/internal/repair"
)

// advise sets a problem's confidence, remedies and steps. subject is the finding that they address, c its check,
// which may be nil, and all the run's findings before suppression.
func (p *Problem) advise(r Run, d diagnose.Problem, subject checks.Finding, c *checks.Check, all []checks.Finding) {
	r, on := r.seenFrom(subject)
	s, at := r.Snapshot, place(r, subject)
	_, unread := logs.Seen.One(s)
	read := unread == nil || len(r.viewpoints()) > 0 // each node has read its own
	var vetoes []recovery.Veto
	if c != nil {
		rs := c.RemediesFor(subject)
		if !r.Own[c.ID] && len(subject.Values(condition.Owner)) == 0 { // a workload has no manifest on a node
			rs = slices.Concat(repair.Manifest(s, subject, at.Value("component"), at.Value("node")), rs)
		}
		rs, vetoes = gate(s, subject, rs, at, runEvidence(s, all, subject, at.Known["component"]))
		p.Remedies = remedies(at, read, sendTo(on, rs))
	}
	p.assess(d, s, at, read)
	p.suggestSSH(r, d, at)
	p.Because += withheld(vetoes)

	p.Chosen = p.choose(verifyStep(r, at, subject, c, unrelated(r.Diagnosis, d)), func(x Remedy) bool { return p.saw(s, x) })
	if p.Confidence == diagnose.Confirmed && !slices.ContainsFunc(p.Chosen, func(x Remedy) bool { return x.Role == checks.Repair }) {
		switch {
		case at.Kind.Managed() && slices.Contains(hosted, p.Component):
			p.NoRepair = "only " + at.Kind.Keeper() + " can repair the control plane"
		case len(vetoes) > 0 || strings.Contains(p.Because, dangerWithheld):
			p.NoRepair = "the known repairs are withheld"
		default:
			p.NoRepair = "none can be derived from what this run saw; see " + p.Doc
		}
	}
}

// hosted lists the components that a provider runs.
var hosted = []collectors.Component{collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers}

// unrelated lists the checks of the other warnings, which the repair of p leaves as they are. One that p has a finding
// of is left out: what remains of p could hide in it.
func unrelated(d diagnose.Diagnosis, p diagnose.Problem) (ids []string) {
	for _, other := range d.Problems {
		shared := slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool { return f.Check == other.Root.Check })
		if !shared && other.Status() == checks.Warning {
			ids = append(ids, string(other.Root.Check))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// verifyStep returns the run that would find the problem again.
func verifyStep(r Run, at command.Place, subject checks.Finding, c *checks.Check, despite []string) Remedy {
	v := verification
	if len(despite) > 0 {
		v.Command += " --despite " + strings.Join(despite, ",")
	}
	if c != nil && c.Deep {
		v.Command += " --deep"
	}
	if c != nil && c.Logged && !at.Kind.Managed() && !at.Kind.Podless() {
		v.Command += " --logs"
	}
	if r.Views != nil {
		v.Command += " " + r.sshFlag()
		return render(at, v)
	}
	// A live run is repeated where it ran. What a capture saw on a node takes a run on that node.
	if node := at.Value("node"); r.Source != "live" && r.Source != "node" && subject.Target.Component == collectors.Host && node != "" {
		v.On, v.Title = node, "verify on {node}: wait until the problem is gone"
	}
	return render(at, v)
}

// saw reports whether a look would only show what the run has seen.
func (p *Problem) saw(s *collectors.Snapshot, r Remedy) bool {
	runs := func(subcommand string) bool { return strings.Contains(r.Command+" ", "ktriage "+subcommand+" ") }
	switch {
	case runs("etcd status"):
		return etcdAnswered(s) && !strings.Contains(r.Command, "--hash")
	case runs("doctor --node"):
		nodes, _ := host.Nodes.Answers(s)
		return slices.ContainsFunc(nodes, func(n collectors.Answer[host.Node]) bool { return n.Gap == nil && r.On != "" && n.Value.Name == r.On })
	case runs("certs"):
		return p.Component == collectors.Certificates && Quote(p.Evidence) == ""
	}
	// The summary quotes the line that names the cause.
	return p.Confidence == diagnose.Confirmed && readsLog().MatchString(r.Command) && strings.Contains(p.Summary, `: "`)
}
