package report

import (
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/origin"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mostCovered is the most nodes that one repair covers: the largest etcd cluster that its documentation advises.
const mostCovered = 7

// advise sets a problem's confidence, remedies and steps. subject is the finding that they address, c its check,
// which may be nil, and all the run's findings before suppression.
func (p *Problem) advise(r Run, d diagnose.Problem, subject checks.Finding, c *checks.Check, all []checks.Finding) {
	x := r.situation(subject, all)
	options, vetoes := r.options(x, c)
	siblings := d.Siblings
	if subject.Has(setup.Shadows) { // each node reports its own file
		siblings = setup.OnOtherNodes(subject, all)
	}
	if len(siblings) < mostCovered {
		for _, f := range siblings {
			if f.Check == subject.Check && (f.Status.Bad() || f.Status == subject.Status) {
				others, _ := r.options(r.situation(f, all), c)
				options = advice.Cover(x.At, options, others)
			}
		}
	}
	options, reverted := x.WithSettingReverted(x.WithObjectReverted(options, p.Origins, d.Status()), d)
	for _, o := range reverted {
		if !slices.ContainsFunc(p.Origins, func(listed origin.Origin) bool { return listed.Instance == o.Instance && listed.Field == o.Field }) {
			p.Origins = append(slices.Clone(p.Origins), o)
		}
	}
	options = x.WithAlarmDisarmed(x.WithoutGuess(options, d), d)
	p.assess(d)
	if x.IsLeftToProvider(d) {
		p.LeftTo = x.At.Kind.Keeper()
	}
	options, tooDangerous := p.withholdDangerous(d, subject.Check, options)
	p.Because += situation.Withheld(vetoes)
	next, found := x.Next(d, options)
	if step, ok := x.OverSSH(d, next); ok && found {
		next, options = step, slices.DeleteFunc(options, checksNode)
		if len(options) == 0 {
			options = append(options, step)
		}
	}
	p.Remedies = newRemedies(options)
	if found {
		p.NextCommand = new(NewRemedy(next))
		if next.Purpose = narrowing; len(p.Candidates) > 0 {
			options = slices.Insert(options, 0, next)
		}
	}
	verify := r.verifyStep(x, c, acceptUnrelated(r.Diagnosis, d, subject.Check))
	p.Chosen = newRemedies(p.examine(r, x, advise.Choice{Certainty: p.certainty(), Options: options, Verify: verify, Urgent: d.Status() == checks.Critical}))
	if p.Confidence == diagnose.Confirmed && !slices.ContainsFunc(p.Chosen, func(x Remedy) bool { return x.Role == checks.Repair }) {
		switch kind := x.At.Kind; {
		case kind.Managed() && slices.Contains(hosted, p.Component):
			p.NoRepair = "only " + kind.Keeper() + " can repair the control plane"
		case len(vetoes) > 0 || tooDangerous:
			p.NoRepair = "the usual repairs are not safe in this state"
		default:
			p.NoRepair = "this run saw too little to choose one"
		}
	}
}

// narrowing is the purpose of the step that separates a problem's candidates.
const narrowing = "to narrow it down"

// options returns the steps that a check offers for a finding.
func (r Run) options(x situation.Situation, c *checks.Check) ([]advice.Step, []recovery.Veto) {
	switch {
	case c == nil:
		return nil, nil
	case r.Own[c.ID]:
		return x.Steps(c.RemediesFor(x.Finding))
	}
	return x.Steps(slices.Concat(x.Edits(), c.RemediesFor(x.Finding)))
}

// withholdDangerous removes a check's dangerous steps, with their further parts, unless the cause is confirmed and present.
func (p *Problem) withholdDangerous(d diagnose.Problem, check checks.ID, steps []advice.Step) (kept []advice.Step, withheld bool) {
	until, confirmed := "until the cause is confirmed", d.Confidence == diagnose.Confirmed
	if confirmed {
		if until = "because the cause may not be present now"; p.State != condition.PhaseRecurring && !d.Root.Observation.Ended() {
			return steps, false
		}
	}
	dropped := false
	for _, s := range steps {
		proved := !confirmed && s.Line.Effect == effect.DeleteObjects // the run itself found those objects
		if dropped = s.Risk == checks.Dangerous && !proved || dropped && s.Then; !dropped {
			kept = append(kept, s)
		}
	}
	if withheld = len(kept) < len(steps); withheld {
		p.Because += "; dangerous steps are withheld " + until + " (ktriage explain " + string(check) + " has them)"
	}
	return kept, withheld
}

func (p Problem) certainty() advise.Certainty {
	switch p.Confidence {
	case diagnose.Confirmed, diagnose.Risk:
		return advise.Located
	case diagnose.SymptomOnly:
		return advise.Symptom
	}
	return advise.Likely
}

// hosted lists the components that a provider runs.
var hosted = []collectors.Component{collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers}

// acceptUnrelated returns the flag with which a verification passes despite the warnings that the repair of p leaves as they are.
// Without such warnings, it has to find none.
func acceptUnrelated(d diagnose.Diagnosis, p diagnose.Problem, repaired checks.ID) string {
	flag, inNamespace := "", Awaited{repaired, p.Impact.Namespace}
	for _, other := range d.Problems {
		if other.Status() != checks.Warning {
			continue
		}
		if other.Root.Check == repaired && inNamespace.excludes(other.Impact.Affected) && inNamespace.IsValid() {
			return " --wait-for " + inNamespace.String()
		}
		if !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool { return f.Check == other.Root.Check }) {
			flag = " --wait-for " + string(repaired)
		}
	}
	return flag
}

// verification is the last step of a repair.
var verification = checks.Remedy{
	Title: "verify: wait until the problem is gone", Command: "ktriage doctor --wait 5m",
	Risk: checks.ReadOnly, Role: checks.Verify,
}

// verifyStep returns the run that would find the problem again.
func (r Run) verifyStep(x situation.Situation, c *checks.Check, flags string) advice.Step {
	v, at := verification, x.At
	v.Command += flags
	if c != nil && c.Deep {
		v.Command += " --deep"
	}
	if c != nil && c.Logged && !at.Kind.Managed() && !at.Kind.Podless() {
		v.Command += " --logs"
	}
	isOfNode := x.Finding.Target.Component == collectors.Host || (c != nil && slices.Contains(c.Needs, collectors.Any(inventory.Files)))
	if r.Views != nil {
		v.Command += " " + r.sshFlag()
	} else if r.Source != "live" && r.Source != "node" && isOfNode {
		v.On = at.Value("node") // a live run is repeated where it ran, and what a capture saw on a node takes a run there
	}
	s, _ := advice.Build(at, v)
	return s
}

// saw reports whether a look would only show what the run has seen.
func (p *Problem) saw(x situation.Situation, s advice.Step) bool {
	switch {
	case slices.ContainsFunc(s.Line.Calls, func(c command.Call) bool { return c.Is("etcd", "status") && !c.Has("hash") }):
		return x.At.EtcdReached
	case checksNode(s):
		nodes, _ := host.Nodes.Answers(x.Snapshot)
		return slices.ContainsFunc(nodes, func(n collectors.Answer[host.Node]) bool {
			return n.Gap == nil && slices.Equal(s.Place.Nodes, []string{n.Value.Name})
		})
	case slices.ContainsFunc(s.Line.Calls, func(c command.Call) bool { return c.Is("certs") }):
		return p.Component == collectors.Certificates && !slices.ContainsFunc(p.Evidence, IsLogLine)
	}
	// The report quotes the message that names the cause, or has it from the node that holds the log.
	if p.Confidence != diagnose.Confirmed {
		return false
	}
	return (s.Line.Log != "" && (p.QuotesCause() || p.Component == collectors.Host)) || (len(p.Quotes) > 0 && showsSource(s.Line.Kubectl, x.Finding))
}

// showsSource reports whether a command prints where a finding's quotation is from: its subject's log or status.
func showsSource(k command.Kubectl, f checks.Finding) bool {
	isSubject := k.Name != "" && path.Join(k.Namespace, k.Name) == f.Target.Name
	return isSubject && (k.Verb == command.Logs || k.Status)
}

func checksNode(s advice.Step) bool {
	return slices.ContainsFunc(s.Line.Calls, func(c command.Call) bool { return c.Is("doctor") && c.Has("node") })
}
