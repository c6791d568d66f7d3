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
	repairs, refusals := x.Fit(advice.Propose(advice.Grounds{}, remedies...))
	return advice.Flatten(repairs), refusals
}

// Fit returns the repairs for the proposals that the evidence allows, in the order of the proposals.
// A remedy with Then becomes a further step of the repair before it.
func (x Situation) Fit(proposals []advice.Proposal) ([]advice.Repair, Refusals) {
	e := runEvidence(x.Snapshot, x.Findings, x.Finding, x.At.Known["component"])
	if x.isAboutLoneMember(e) {
		e.Alone = true
		e.Stopped = x.LoneMember.IsStopped
	}
	f := fitting{Situation: x, evidence: e, conditions: decided(x.Snapshot, x.Findings, x.Finding, e), open: -1}
	for _, p := range proposals {
		f.add(p)
	}
	kept := withoutManualForms(f.repairs, f.withheld)
	for _, r := range f.repairs {
		if isManualForm(r.First(), f.withheld) {
			f.reject(r.First(), r.Grounds, "it would make a rejected repair by hand, without its guards")
		}
	}
	repairs := f.withLooks(withoutBareRestore(kept))
	refusals := Refusals{Rejected: f.rejected, Vetoes: vetoesToReport(advice.Flatten(repairs), f.withheld)}
	if x.At.Kind.Managed() && len(proposals) > 0 && len(repairs) == 0 {
		repairs = append(repairs, advice.NewRepair(advice.Grounds{}, x.supportStep()))
	}
	return repairs, refusals
}

// A fitting turns proposals into repairs, one at a time.
type fitting struct {
	Situation
	evidence recovery.RunEvidence
	// conditions are those of remedies that the run can decide, with their values.
	conditions map[effect.When]bool

	repairs  []advice.Repair
	withheld []withheldStep
	rejected []advice.Rejection
	// looks get the evidence that withheld steps lack.
	looks []advice.Repair
	// open is the index of the repair that a remedy with Then completes. It is -1 if that repair was not accepted.
	open int
}

func (f *fitting) add(p advice.Proposal) {
	condition := p.When
	holds, isDecided := f.decide(p.Remedy)
	if isDecided {
		p.When = ""
	}
	s, applies := f.Step(p.Remedy)
	if f.evidence.Alone && comparesMembers(s) {
		return
	}
	switch {
	case !applies, p.Then && f.open < 0:
	case isDecided && !holds && condition.IsUnless():
		f.reject(s, p.Grounds, "the run shows that "+condition.Clause())
	case isDecided && !holds:
		f.reject(s, p.Grounds, "it is only right if "+condition.Clause()+", and the run shows otherwise")
	case f.passesReview(&s, p.Grounds):
		f.accept(f.guarded(s, p.Remedy), p.Grounds)
		return
	}
	if p.Role.Or(p.Risk) == checks.Repair {
		f.open = -1
	}
}

// passesReview completes a step, or rejects it and adds the step that its veto offers instead.
func (f *fitting) passesReview(s *advice.Step, g advice.Grounds) bool {
	var loss recovery.Loss
	if s.Line.Effect.LosesData() {
		loss = f.reviewLoss(*s, f.evidence)
	}
	veto, isVetoed := f.review(s, f.evidence, loss)
	if !isVetoed {
		f.offerStartOfMachines(loss.Vanished, *s, g)
		return true
	}
	if veto.Loss != nil && loss.Unproven {
		for _, look := range f.lookAtMembers(s.Line.Effect, loss.Unseen, f.evidence) {
			f.looks, _ = addOnce(f.looks, advice.NewRepair(g, look))
		}
	}
	f.withheld = append(f.withheld, withheldStep{step: *s, veto: veto})
	f.reject(*s, g, veto.Why)
	if instead, applies := f.Step(veto.Instead); applies && veto.Instead.Title != "" {
		f.repairs, _ = addOnce(f.repairs, advice.NewRepair(g, instead))
	}
	return false
}

// offerStartOfMachines puts the gentler repair before one that gives up machines, unless a remedy has done so.
func (f *fitting) offerStartOfMachines(nodes []string, lossy advice.Step, g advice.Grounds) {
	if len(nodes) == 0 || !isRepair(lossy) || slices.ContainsFunc(f.repairs, advice.Repair.IsChange) {
		return
	}
	if start, applies := f.startMachines(nodes); applies {
		f.repairs = append(f.repairs, advice.NewRepair(g, start))
	}
}

// withLooks adds the steps that get the evidence for a withheld repair. They come first if no repair is left.
func (f *fitting) withLooks(repairs []advice.Repair) []advice.Repair {
	all, later := f.looks, repairs
	if slices.ContainsFunc(repairs, advice.Repair.IsChange) {
		all, later = repairs, f.looks
	}
	for _, r := range later {
		all, _ = addOnce(all, r)
	}
	return all
}

func isRepair(s advice.Step) bool { return s.Role == checks.Repair }

func (f *fitting) accept(s advice.Step, g advice.Grounds) {
	if s.Then {
		f.repairs[f.open].Steps = advice.Add(f.repairs[f.open].Steps, s)
		return
	}
	var i int
	if f.repairs, i = addOnce(f.repairs, advice.NewRepair(g, s)); isRepair(s) {
		f.open = i
	}
}

// addOnce appends a repair unless another has its first command. It also returns the index of the one with that command.
func addOnce(repairs []advice.Repair, added advice.Repair) ([]advice.Repair, int) {
	if i := slices.IndexFunc(repairs, func(r advice.Repair) bool { return r.Has(added.First().Repeats) }); i >= 0 {
		return repairs, i
	}
	return append(repairs, added), len(repairs)
}

// reject records why a step does not begin a repair.
func (f *fitting) reject(s advice.Step, g advice.Grounds, reason string) {
	if !s.Then {
		f.rejected = append(f.rejected, advice.Rejection{Step: s, Grounds: g, Reason: reason})
	}
}
