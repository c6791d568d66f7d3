package advise

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// proposeBlamedFlag proposes the command of a check that has found the fault in the flag whose change is the cause.
// For example, a change of etcd's --data-dir has no revert, but another check has a command for a path that
// is not mounted.
func (p planner) proposeBlamedFlag(r *ranking) {
	if p.problem.Root.Observation.Over() || r.hasCommand() {
		return
	}
	fault, found := p.problem.FaultInBlamedFlag()
	if !found {
		return
	}
	if steps := fitRemedies(p.subject.Of(fault), p.run.offerFor(fault).own...); advice.StartsWithCommand(steps) {
		evidence := "the check " + string(fault.Check) + " has found a fault in the blamed flag"
		r.propose(advice.Grounds{Basis: advice.BlamedFlag, Evidence: evidence}, steps...)
	}
}

// A changeRevert is a linked setting or file with the steps that take it back.
type changeRevert struct {
	linkedDrift
	steps []advice.Step
}

func (c changeRevert) grounds() advice.Grounds {
	return advice.Grounds{Basis: advice.LinkedChange, Evidence: c.evidence(), Tie: c.tie()}
}

// proposeLinkedChange proposes the revert of the changed setting or file that is most closely linked to the problem.
// For example, an error says that an HTTP proxy is in the way, and HTTPS_PROXY was just added to the API server.
// It returns the change if the report does not name it yet.
func (p planner) proposeLinkedChange(r *ranking) []origin.Origin {
	if p.problem.Root.Observation.Over() {
		return nil
	}
	var reverts []changeRevert
	for _, c := range p.changeReverts() {
		if reason := p.whyOwnRepairStands(c.Drift, r); reason != "" {
			r.decline(c.grounds(), c.steps[0], reason)
		} else {
			reverts = append(reverts, c)
		}
	}
	if len(reverts) == 0 {
		return nil
	}
	best := slices.MaxFunc(reverts, byEvidence) // of equals, it returns the first
	if best.link.Strength < link.Named && slices.ContainsFunc(reverts, best.isRivaledBy) {
		for _, c := range reverts {
			r.decline(c.grounds(), c.steps[0], "several changes fit the failure, and no error names one of them")
		}
		return nil
	}
	r.propose(best.grounds(), best.steps...)
	for _, c := range reverts {
		if !c.steps[0].IsSameAs(best.steps[0]) {
			r.decline(c.grounds(), c.steps[0], whyLessLikely(c, best))
		}
	}
	if best.Kind == drift.WholeFile { // the report has the file's time already
		return nil
	}
	return []origin.Origin{best.AsOrigin()}
}

// byEvidence orders reverts by their link, and then by the time of the change.
// A setting and its own file differ only by their link. The run lists settings first, so the setting wins a tie.
func byEvidence(a, b changeRevert) int {
	if a.File == b.File && a.Kind != b.Kind {
		return byStrength(a.linkedDrift, b.linkedDrift)
	}
	return cmp.Or(byStrength(a.linkedDrift, b.linkedDrift), a.At.Compare(b.At))
}

// isRivaledBy reports whether another change is linked as closely, and takes another command to revert.
func (c changeRevert) isRivaledBy(other changeRevert) bool {
	isSameFile := other.File == c.File && (other.Kind == drift.WholeFile || c.Kind == drift.WholeFile)
	return other.link.Strength == c.link.Strength && !isSameFile && other.steps[0].Line.Text != c.steps[0].Line.Text
}

func whyLessLikely(c, best changeRevert) string {
	switch {
	case c.link.Strength < best.link.Strength:
		return "the problem points to another change"
	case c.File == best.File && c.Kind == drift.WholeFile && best.Kind == drift.Setting:
		return "the revert of one setting keeps the rest of the file"
	}
	return "another change is linked as closely, and is no older"
}

// changeReverts returns the linked settings and files that can be taken back.
func (p planner) changeReverts() []changeRevert {
	var reverts []changeRevert
	for _, d := range p.run.linked(link.RevertChange, p.run.Drifts, p.problem) {
		c := changeRevert{linkedDrift: d}
		switch {
		case d.Kind == drift.WholeFile:
			c.steps = p.stepsToRestore(d)
		case p.problem.Condition != condition.ConfigChanged: // otherwise the diagnosis has chosen among the settings
			c.steps = p.stepsToRevert(d)
		}
		if len(c.steps) > 0 {
			reverts = append(reverts, c)
		}
	}
	return reverts
}

// stepsToRevert returns the step that takes back a setting, if it has a command and nothing speaks against it.
// An edit that is the operator's decision, as that of --cluster-cidr is, counts only for a setting that the
// problem names.
func (p planner) stepsToRevert(setting linkedDrift) []advice.Step {
	for _, s := range fitRemedies(p.subject.Of(*setting.Finding), p.run.offerFor(*setting.Finding).own...) {
		if _, deletes := deletedObject(s); deletes { // proposeObjectRevert weighs that against a bypass
			continue
		}
		isNamedEdit := s.Action != nil && setting.link.Strength == link.Named
		if s.CanBePasted() && (edit.RevertOf(s.Action) != nil || isNamedEdit) {
			return []advice.Step{s}
		}
	}
	return nil
}

// stepsToRestore returns the steps that replace a file.
// They also cover the other nodes on which the problem occurs, or on which the file has had the same edit.
func (p planner) stepsToRestore(file linkedDrift) []advice.Step {
	if file.Version.Outdated != nil && file.link.Strength == link.Named {
		// That step has no command, but no other repair can work without the file.
		return fitRemedies(p.subject, repair.Replace(file.Drift))
	}
	commandsFor := func(d drift.Drift) []advice.Step {
		steps := fitRemedies(p.subject, repair.Replace(d))
		return slices.DeleteFunc(steps, func(s advice.Step) bool { return s.Action == nil || !s.CanBePasted() })
	}
	steps := commandsFor(file.Drift)
	if len(steps) == 0 {
		return nil
	}
	for _, other := range p.run.Drifts {
		if other.Kind != drift.WholeFile || other.File != file.File || other.IsOn(file.Version.Node) {
			continue
		}
		isOnItsNode := func(f checks.Finding) bool { return link.MayBeOnNodeOf(f, other) }
		if other.Present.Text == file.Present.Text || slices.ContainsFunc(p.problem.Siblings, isOnItsNode) {
			steps = advice.Cover(p.subject.At, steps, commandsFor(other))
		}
	}
	return steps
}

// whyOwnRepairStands says why the best repair so far is better than the revert of a linked change, or returns "".
func (p planner) whyOwnRepairStands(change drift.Drift, r *ranking) string {
	isSettingBlamed := p.problem.Condition == condition.ConfigChanged
	if !isSettingBlamed && !r.hasCommand() {
		return ""
	}
	if change.Kind == drift.WholeFile && p.needsWholeFile(change, r) {
		return ""
	}
	if isSettingBlamed {
		return "the diagnosis blames one setting, and a whole file would take back more"
	}
	return "the problem has a repair of its own with a ready command"
}

// needsWholeFile reports whether the best repair so far cannot do without the good version of a file.
func (p planner) needsWholeFile(file drift.Drift, r *ranking) bool {
	blamed, isBlamed := setup.SuspectOf(p.problem.Root)
	switch {
	case isBlamed && blamed.File == "" && blamed.Edit == setup.Removed: // the setting went with its file
		isLostUnitFile := file.Version.Missing && file.Version.Type == host.UnitFile
		return isLostUnitFile && link.StopsReader(file, p.problem.Failure())
	case isBlamed:
		hasOnlyDefault := p.problem.Root.Has(condition.Inferred)
		return cmp.Or(blamed.File, blamed.Setting) == file.File && (!r.hasCommand() || hasOnlyDefault)
	}
	own, found := r.bestRepair()
	if !found || !file.Version.IsFaulty() || !link.StopsReader(file, p.problem.Failure()) {
		return false
	}
	// A restart cannot load the file.
	// Package filecopy has preferred the good version to any copy that would be put back.
	return own.Action == nil || putsBackCopy(own)
}

func putsBackCopy(s advice.Step) bool {
	file, isFile := s.Action.(*edit.File)
	return isFile && slices.ContainsFunc(file.Changes, func(c edit.Change) bool { return c.Op == edit.PutBack })
}
