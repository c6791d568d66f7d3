package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// Refusals say which proposals did not become steps, and why.
type Refusals struct {
	Rejected []advice.Rejection
	// Vetoes are the reasons that every report states, because the operator may think of those steps anyway.
	Vetoes []recovery.Veto
}

// Steps returns the steps for the remedies that the evidence allows.
func (x Situation) Steps(remedies []checks.Remedy) ([]advice.Step, Refusals) {
	return x.Fit(advice.Propose(advice.Grounds{}, remedies...))
}

// Fit returns the steps for the proposals that the evidence allows, in the order of the proposals.
func (x Situation) Fit(proposals []advice.Proposal) ([]advice.Step, Refusals) {
	e := runEvidence(x.Snapshot, x.Findings, x.Finding, x.At.Known["component"])
	if x.isAboutLoneMember(e) {
		e.Alone = true
		e.Stopped = x.LoneMember.IsStopped
	}
	f := fitting{Situation: x, evidence: e, conditions: decided(x.Snapshot, x.Findings, x.Finding, e)}
	for _, p := range proposals {
		f.add(p)
	}
	kept := withoutManualForms(f.steps, f.withheld)
	for _, s := range f.steps {
		if !slices.ContainsFunc(kept, s.IsSameAs) {
			f.reject(s, "it would make a rejected repair by hand, without its guards")
		}
	}
	steps := f.withLooks(withoutBareRestore(kept))
	refusals := Refusals{Rejected: f.rejected, Vetoes: vetoesToReport(steps, f.withheld)}
	if x.At.Kind.Managed() && len(proposals) > 0 && len(steps) == 0 {
		steps = append(steps, x.supportStep())
	}
	return steps, refusals
}

// A fitting turns proposals into steps, one at a time.
type fitting struct {
	Situation
	evidence recovery.RunEvidence
	// conditions are those of remedies that the run can decide, with their values.
	conditions map[effect.When]bool

	steps    []advice.Step
	withheld []withheldStep
	rejected []advice.Rejection
	// looks get the evidence that withheld steps lack.
	looks []advice.Step

	// isRepairOffered says that the last repair was accepted, so that a remedy with Then can complete it.
	isRepairOffered bool
	// repairStart is the index of that repair in steps, or 0 if an earlier step has its command.
	repairStart int
}

func (f *fitting) add(p advice.Proposal) {
	condition := p.When
	holds, isDecided := f.decide(p.Remedy)
	if isDecided {
		p.When = ""
	}
	s, applies := f.Step(p.Remedy)
	s.Grounds = p.Grounds
	if f.evidence.Alone && comparesMembers(s) {
		return
	}
	isAccepted := false
	switch {
	case !applies, p.Then && !f.isRepairOffered:
	case isDecided && !holds && condition.IsUnless():
		f.reject(s, "the run shows that "+condition.Clause())
	case isDecided && !holds:
		f.reject(s, "it is only right if "+condition.Clause()+", and the run shows otherwise")
	default:
		isAccepted = f.passesReview(&s)
	}
	if isAccepted {
		f.accept(f.guarded(s, p.Remedy))
	}
	if p.Role.Or(p.Risk) == checks.Repair {
		f.isRepairOffered = isAccepted
	}
}

// passesReview completes a step, or rejects it and adds the step that its veto offers instead.
func (f *fitting) passesReview(s *advice.Step) bool {
	var loss recovery.Loss
	if s.Line.Effect.LosesData() {
		loss = f.reviewLoss(*s, f.evidence)
	}
	veto, isVetoed := f.review(s, f.evidence, loss)
	if !isVetoed {
		f.offerStartOfMachines(loss.Vanished, *s)
		return true
	}
	if veto.Loss != nil && loss.Unproven {
		for _, look := range f.lookAtMembers(s.Line.Effect, loss.Unseen, f.evidence) {
			look.Grounds = s.Grounds
			f.looks = advice.Add(f.looks, look)
		}
	}
	f.withheld = append(f.withheld, withheldStep{*s, veto})
	f.reject(*s, veto.Why)
	if instead, applies := f.Step(veto.Instead); applies && veto.Instead.Title != "" {
		instead.Grounds = s.Grounds
		f.steps = advice.Add(f.steps, instead)
	}
	return false
}

// offerStartOfMachines puts the gentler repair before one that gives up machines, unless a remedy has done so.
func (f *fitting) offerStartOfMachines(nodes []string, lossy advice.Step) {
	if len(nodes) == 0 || !isRepair(lossy) || slices.ContainsFunc(f.steps, isRepair) {
		return
	}
	if start, applies := f.startMachines(nodes); applies {
		start.Grounds = lossy.Grounds
		f.steps = append(f.steps, start)
	}
}

// withLooks adds the steps that get the evidence for a withheld repair. They come first if no repair is left.
func (f *fitting) withLooks(steps []advice.Step) (all []advice.Step) {
	ordered := slices.Concat(f.looks, steps)
	if slices.ContainsFunc(steps, isRepair) {
		ordered = slices.Concat(steps, f.looks)
	}
	for _, s := range ordered {
		if isRepair(s) || len(f.looks) == 0 {
			all = append(all, s)
		} else {
			all = advice.Add(all, s)
		}
	}
	return all
}

func isRepair(s advice.Step) bool { return s.Role == checks.Repair }

func (f *fitting) accept(s advice.Step) {
	if s.Then { // two repairs may end with the same step
		f.steps = slices.Concat(f.steps[:f.repairStart], advice.Add(f.steps[f.repairStart:], s))
		return
	}
	before := len(f.steps)
	f.steps = advice.Add(f.steps, s)
	f.repairStart = 0
	if len(f.steps) > before {
		f.repairStart = before
	}
}

func (f *fitting) reject(s advice.Step, reason string) {
	f.rejected = append(f.rejected, advice.Rejection{Step: s, Reason: reason})
}
