package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/examine"
	"github.com/ktriage/ktriage/internal/judge/owner"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Narrowing is the purpose of the step that separates the possible causes of a problem.
const Narrowing = "to narrow it down"

// A Result is the plan for one problem.
type Result struct {
	// Options are all steps that apply, in order of preference.
	Options []advice.Step
	// Steps are the chosen ones, in the order in which to take them.
	Steps []advice.Step
	// Next is the read-only step that best separates the possible causes. It is nil if there is none.
	Next *advice.Step
	// Reverted are the changes that an option takes back, and that the diagnosis does not blame.
	Reverted []origin.Origin

	// Candidates are the repairs that were proposed, with what became of each.
	Candidates []Candidate
	// Withheld has a clause for each reason why steps are not offered.
	Withheld []string
	// NoRepair says why the steps of a confirmed cause include no repair.
	NoRepair string
	// LeftTo names the provider of a managed cluster if only it can investigate.
	LeftTo string

	// Examined and Objects are what the run has read in place of read-only steps.
	Examined []examine.Examination
	Objects  []examine.ObjectState
	// Unread are the commands of the chosen read-only steps whose output the run does not have.
	Unread []command.Line
}

// A planner makes the plan for one problem.
type planner struct {
	run     Run
	problem diagnose.Problem
	// subject is the finding that the steps address, in its situation.
	subject situation.Situation
	// check is that of the subject. It may be nil.
	check *checks.Check
}

func newPlanner(run Run, problem diagnose.Problem) planner {
	subject := findingToRepair(problem)
	p := planner{run: run, problem: problem, subject: run.situationOf(subject), check: run.check(subject.Check)}
	p.subject.IsConfirmed = problem.Confidence == diagnose.Confirmed && p.isPresent()
	return p
}

func (p planner) isPresent() bool {
	return p.problem.Course().Phase != condition.PhaseRecurring && !p.problem.Root.Observation.Ended()
}

// Plan decides what to do about one problem of a run.
func Plan(run Run, problem diagnose.Problem) Result {
	p := newPlanner(run, problem)
	var result Result

	// Propose, from the weakest evidence to the strongest. Each producer sees the best repair so far.
	own, refusals := p.stepsOfCheck(p.subject)
	own = p.withIntentDecided(p.cover(own))
	r := newRanking(own, refusals.Rejected)
	p.proposeSurvivor(r)
	p.proposeConfigEdit(r)
	p.proposeObjectRevert(r)
	p.proposeBlamedFlag(r)
	result.Reverted = p.proposeLinkedChange(r)
	p.proposeUsualValue(r)
	p.proposeRelief(r)

	// Reject what the diagnosis is not sure enough for.
	p.rejectGuess(r)
	p.rejectNeedlessRenewal(r)
	p.rejectReopening(r)
	r.steps = p.subject.WithAlarmDisarmed(r.steps, problem)
	if clause := p.rejectDangerous(r); clause != "" {
		result.Withheld = append(result.Withheld, clause)
	}
	result.Withheld = append(result.Withheld, situation.Withheld(refusals.Vetoes)...)
	p.demoteSecondChoice(r)
	p.markUnproven(r)

	// Choose the steps to show, and explain the choice.
	result.Options, result.Next = p.withNextLook(slices.Clone(r.steps))
	p.choose(&result)
	result.Steps = p.withViewOfFirewalls(p.withViewOfNodes(result.Steps))
	result.Candidates = p.explain(r, result.Steps)
	result.Steps = p.withBackOffEnd(p.withOwnLogin(p.withRetry(result.Steps)))
	p.addOwners(&result)
	result.NoRepair = p.whyNoRepair(result)
	if p.subject.IsLeftToProvider(problem) {
		result.LeftTo = p.subject.At.Kind.Keeper()
	}
	return result
}

// findingToRepair returns the root of a problem. If the root has ended and is not expected back, it returns the first
// of its remaining effects.
func findingToRepair(problem diagnose.Problem) checks.Finding {
	root := problem.Root.Observation
	isExpectedBack := trait.Has(problem.Condition, trait.Episodic) && !root.During.Approximate
	if !root.Ended() || isExpectedBack {
		return problem.Root
	}
	all := problem.Findings()
	return all[slices.IndexFunc(all, func(f checks.Finding) bool { return f.Status.Bad() })]
}

// withNextLook finds the read-only step that best separates the possible causes.
// If that is a run over SSH, it replaces the options that would check a single node.
func (p planner) withNextLook(options []advice.Step) ([]advice.Step, *advice.Step) {
	next, found := p.subject.Next(p.problem, options)
	overSSH, needsSSH := p.subject.OverSSH(p.problem, next)
	if !found {
		return options, nil
	}
	if !needsSSH {
		return options, &next
	}
	options = slices.DeleteFunc(options, checksNode)
	if len(options) == 0 {
		options = append(options, overSSH)
	}
	return options, &overSSH
}

// withViewOfNodes starts with a run over SSH if the repair has no command, or one for a node's shell. That run may then have a plan.
// For example, it finds the service that writes to a slow disk, or the CNI configuration that an uninstall has left.
// It needs a sign that the fault is on a node: a first look at one, or a repair in words for a node that starts no pods.
// It replaces the first look.
func (p planner) withViewOfNodes(steps []advice.Step) []advice.Step {
	repair := slices.IndexFunc(steps, isRepair)
	if repair < 0 {
		return p.withViewOfFailingNode(steps)
	}
	var wanted []string
	for _, look := range steps[:repair] {
		wanted = append(wanted, look.Place.Nodes...)
	}
	node := p.problem.Root.Subject.Node
	if node != "" && trait.HarmOf(p.problem.Condition) == trait.Nodes && steps[repair].Line.Text == "" {
		wanted = append(wanted, node)
	} else if repair == 0 || !steps[0].Place.OnNode() {
		return steps
	}
	overSSH, applies := p.subject.RunOverSSH(wanted...)
	place := steps[repair].Place
	needsShell := place.Kind == effect.Node && !place.SSH
	helps := !steps[repair].CanBePasted() || (needsShell && overSSH.CanBePasted())
	if !applies || !helps || slices.ContainsFunc(steps, overSSH.IsSameAs) {
		return steps
	}
	return slices.Concat([]advice.Step{overSSH}, slices.DeleteFunc(slices.Clone(steps[min(1, repair):]), checksNode))
}

// withViewOfFailingNode starts with a run over SSH if a node fails, and all that the report has is a look at that node.
func (p planner) withViewOfFailingNode(steps []advice.Step) []advice.Step {
	node := p.problem.Root.Target.Node
	looksAtNode := func(s advice.Step) bool { return s.Place.OnNode() && slices.Contains(s.Place.Nodes, node) }
	isRerun := func(s advice.Step) bool { return s.Line.Diagnosis != nil && s.Role == checks.Inspect }
	if p.problem.Root.Target.Component != collectors.Nodes || !slices.ContainsFunc(steps, looksAtNode) || slices.ContainsFunc(steps, isRerun) {
		return steps
	}
	if overSSH, applies := p.subject.RunOverSSH(node); applies {
		return slices.Insert(slices.Clone(steps), 0, overSSH)
	}
	return steps
}

// withViewOfFirewalls starts with a run over SSH if the API server may not reach a working backend. That run can name the
// firewall rule, whose repair keeps the webhook's protection.
func (p planner) withViewOfFirewalls(steps []advice.Step) []advice.Step {
	overSSH, applies := p.subject.RunOverSSH()
	if !checks.HasAttachment[owner.UnreachedPort](p.subject.Finding) || !applies || slices.ContainsFunc(steps, overSSH.IsSameAs) {
		return steps
	}
	overSSH.Purpose = "to check the nodes' firewalls"
	return slices.Concat([]advice.Step{overSSH}, steps[max(0, slices.IndexFunc(steps, isRepair)):])
}

// choose picks the steps to show from the result's options.
func (p planner) choose(result *Result) {
	choice := Choice{
		Certainty: CertaintyOf(p.problem.Confidence),
		Options:   result.Options,
		Verify:    p.verifyStep(),
		Urgent:    p.problem.Status() == checks.Critical,
	}
	if result.Next != nil && len(p.problem.Candidates) > 0 {
		next := *result.Next
		next.Purpose = Narrowing
		choice.Options = slices.Concat([]advice.Step{next}, result.Options)
	}
	p.chooseAndExamine(choice, result)
}

// hostedComponents are those that a provider runs.
var hostedComponents = []collectors.Component{
	collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers,
}

// whyNoRepair explains a plan that has no repair for a confirmed cause. For any other plan it returns "".
func (p planner) whyNoRepair(result Result) string {
	if p.problem.Confidence != diagnose.Confirmed || slices.ContainsFunc(result.Steps, isRepair) {
		return ""
	}
	switch kind := p.subject.At.Kind; {
	case kind.Managed() && slices.Contains(hostedComponents, p.component()):
		return "only " + kind.Keeper() + " can repair the control plane"
	case len(result.Withheld) > 0:
		return "the usual repairs are not safe in this state"
	}
	return "this run saw too little to choose one"
}

// component returns the component that the problem is reported under.
func (p planner) component() collectors.Component {
	if c := p.run.check(p.problem.Root.Check); c != nil {
		return c.Component
	}
	return p.problem.Root.Target.Component
}

func isRepair(s advice.Step) bool { return s.Role == checks.Repair }
