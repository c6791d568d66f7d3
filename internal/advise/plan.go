package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/examine"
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

// A Repair is one way to end a problem: its steps and its grounds.
type Repair = advice.Repair

// A Case is one problem in its run. It is all that a rule sees.
type Case struct {
	run     Run
	problem diagnose.Problem
	// subject is the finding that the steps address, in its situation.
	subject situation.Situation
	// check is that of the subject. It may be nil.
	check *checks.Check
}

func newCase(run Run, problem diagnose.Problem) Case {
	subject := findingToRepair(problem)
	c := Case{run: run, problem: problem, subject: run.situationOf(subject), check: run.check(subject.Check)}
	c.subject.IsConfirmed = problem.Confidence == diagnose.Confirmed && c.isPresent()
	return c
}

func (c Case) isPresent() bool {
	return c.problem.Course().Phase != condition.PhaseRecurring && !c.problem.Root.Observation.Ended()
}

// A Rule returns the repairs that one kind of evidence supports. It sees no other rule's repairs.
type Rule func(Case) []Repair

// Rules propose repairs besides those of the subject's check. Their order does not matter.
var Rules = []Rule{
	Case.bypassDeletedObject,
	Case.correctBlamedFlag,
	Case.correctConfigFile,
	Case.loosenRule,
	Case.recoverFromSurvivor,
	Case.relieveWebhook,
	Case.revertChangedObject,
	Case.revertLinkedChanges,
	Case.revertTracedObjects,
	Case.setUsualValue,
}

// Plan decides what to do about one problem of a run.
func Plan(run Run, problem diagnose.Problem) Result {
	c := newCase(run, problem)
	ofCheck, refusals := c.repairsOfCheck(c.subject)
	weighed := c.weigh(c.withIntentDecided(c.cover(ofCheck)), refusals)
	result := Result{Withheld: weighed.withheld, Reverted: revertedSettings(weighed.ranked)}

	options, next := c.withNextLook(weighed.ranked)
	chosen := c.chooseAndExamine(c.choiceAmong(options, next), &result)
	chosen = c.withViewOfFirewalls(c.withViewOfNodes(chosen))
	result.Candidates = weighed.explain(chosen)
	result.Options, result.Next = advice.Flatten(options), next
	result.Steps = advice.Flatten(c.withOwners(c.complete(chosen), result.Options))
	result.NoRepair = c.whyNoRepair(result)
	if c.subject.IsLeftToProvider(problem) {
		result.LeftTo = c.subject.At.Kind.Keeper()
	}
	return result
}

// weigh ranks the repairs of the subject's check with those of all rules, and applies the vetoes.
func (c Case) weigh(ofCheck []Repair, refusals situation.Refusals) contest {
	proposed := slices.Clone(ofCheck)
	for _, rule := range Rules {
		proposed = append(proposed, rule(c)...)
	}
	k := contest{Case: c, ranked: rank(proposed), rejected: refusals.Rejected}
	if !k.decisiveCredential().IsEmpty() { // the check's repairs are beside the point, and so are the reasons against them
		refusals.Vetoes = nil
	}
	for _, v := range vetoes {
		k.apply(v)
	}
	k.withheld = append(k.withheld, situation.Withheld(refusals.Vetoes)...)
	k.ranked = c.markUnproven(c.withFirstChoice(c.withAlarmDisarmed(k.ranked.merged())))
	return k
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

// choiceAmong returns what the steps to show are chosen from. next may be nil.
func (c Case) choiceAmong(options []Repair, next *advice.Step) Choice {
	if next != nil && len(c.problem.Candidates) > 0 {
		narrowing := *next
		narrowing.Purpose = Narrowing
		options = slices.Concat(alone(narrowing), options)
	}
	return Choice{
		Certainty: CertaintyOf(c.problem.Confidence),
		Options:   options,
		Verify:    c.verifyStep(),
		Urgent:    c.problem.Status() == checks.Critical,
	}
}

// hostedComponents are those that a provider runs.
var hostedComponents = []collectors.Component{
	collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers,
}

// whyNoRepair explains a plan that has no repair for a confirmed cause. For any other plan it returns "".
func (c Case) whyNoRepair(result Result) string {
	if c.problem.Confidence != diagnose.Confirmed || slices.ContainsFunc(result.Steps, isRepair) {
		return ""
	}
	switch kind := c.subject.At.Kind; {
	case kind.Managed() && slices.Contains(hostedComponents, c.component()):
		return "only " + kind.Keeper() + " can repair the control plane"
	case len(result.Withheld) > 0:
		return "the usual repairs are not safe in this state"
	}
	return "this run saw too little to choose one"
}

// component returns the component that the problem is reported under.
func (c Case) component() collectors.Component {
	if check := c.run.check(c.problem.Root.Check); check != nil {
		return check.Component
	}
	return c.problem.Root.Target.Component
}

func isRepair(s advice.Step) bool { return s.Role == checks.Repair }

// alone returns a step that stands by itself, and needs no grounds.
func alone(s advice.Step) []Repair { return []Repair{advice.NewRepair(advice.Grounds{}, s)} }
