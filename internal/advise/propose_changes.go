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
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A linkedDrift is a drift with its link to a problem.
type linkedDrift struct {
	drift.Drift
	link link.Link
}

// evidence says what differs, and what ties that to the problem.
func (d linkedDrift) evidence() string { return d.Drift.String() + ", and " + d.link.Reason }

// grounds returns those of the repair that takes the drift back.
func (d linkedDrift) grounds(basis advice.Basis) advice.Grounds {
	g := advice.Grounds{Basis: basis, Evidence: d.evidence(), Change: &d.Drift, Tie: advice.Circumstantial}
	if d.link.Strength == link.Named {
		g.Tie = advice.Named
	}
	return g
}

// linked returns those of some drifts that are linked to a problem for a purpose.
func (r Run) linked(purpose link.Purpose, drifts drift.List, problem diagnose.Problem) []linkedDrift {
	var linked []linkedDrift
	failure := problem.Failure()
	for _, d := range drifts {
		if l := link.Of(purpose, d, failure, r.Snapshot.At); l.Exists() {
			linked = append(linked, linkedDrift{d, l})
		}
	}
	return linked
}

// correctBlamedFlag proposes the command of a check that has found the fault in the flag whose change is the cause.
// For example, a change of etcd's --data-dir has no revert, but another check has a command for a path that
// is not mounted.
func (c Case) correctBlamedFlag() []Repair {
	fault, found := c.problem.FaultInBlamedFlag()
	if !found || c.problem.Root.Observation.Over() {
		return nil
	}
	grounds := advice.Grounds{Basis: advice.BlamedFlag, Evidence: "the check " + string(fault.Check) + " has found a fault in the blamed flag"}
	if repairs := fitRemedies(c.subject.Of(fault), grounds, c.run.specificRemedies(fault)...); repairs.hasCommand() {
		return repairs
	}
	return nil
}

// whyFlagStays objects to that command if the problem has another.
func (k contest) whyFlagStays(r Repair) string {
	if r.Grounds.Basis == advice.BlamedFlag && k.ranked.weakerThan(advice.BlamedFlag).hasCommand() {
		return hasOwnCommand
	}
	return ""
}

// revertLinkedChanges proposes the revert of each changed setting or file that is linked to the problem.
// For example, an error says that an HTTP proxy is in the way, and HTTPS_PROXY was just added to the API server.
func (c Case) revertLinkedChanges() (repairs []Repair) {
	if c.problem.Root.Observation.Over() {
		return nil
	}
	for _, d := range c.run.linked(link.RevertChange, c.run.Drifts, c.problem) {
		switch {
		case d.Kind == drift.WholeFile:
			repairs = append(repairs, c.restoreFile(d)...)
		case c.problem.Condition != condition.ConfigChanged: // otherwise the diagnosis has chosen among the settings
			repairs = append(repairs, c.revertSetting(d)...)
		}
	}
	return repairs
}

// revertSetting returns the step that takes back a setting, if it has a command and nothing speaks against it.
// An edit that is the operator's decision, as that of --cluster-cidr is, counts only for a setting that the
// problem names.
func (c Case) revertSetting(setting linkedDrift) []Repair {
	grounds := setting.grounds(advice.LinkedChange)
	for _, s := range advice.Flatten(fitRemedies(c.subject.Of(*setting.Finding), grounds, c.run.specificRemedies(*setting.Finding)...)) {
		if deletesObject(s.Action) { // revertTracedObjects proposes that, and a bypass can outrank it
			continue
		}
		isNamedEdit := s.Action != nil && grounds.Tie == advice.Named
		if s.CanBePasted() && (edit.RevertOf(s.Action) != nil || isNamedEdit) {
			return []Repair{advice.NewRepair(grounds, s)}
		}
	}
	return nil
}

// restoreFile returns the repair that replaces a file.
// It also covers the other nodes on which the problem occurs, or on which the file has had the same edit.
func (c Case) restoreFile(file linkedDrift) []Repair {
	grounds := file.grounds(advice.LinkedChange)
	if file.Version.Outdated != nil && grounds.Tie == advice.Named {
		// That step has no command, but no other repair can work without the file.
		return fitRemedies(c.subject, grounds, repair.Replace(file.Drift))
	}
	commandsFor := func(d drift.Drift) []Repair {
		repairs := fitRemedies(c.subject, grounds, repair.Replace(d))
		return slices.DeleteFunc(repairs, func(r Repair) bool { return r.First().Action == nil || !r.First().CanBePasted() })
	}
	repairs := commandsFor(file.Drift)
	if len(repairs) == 0 {
		return nil
	}
	for _, other := range c.run.Drifts {
		if other.Kind != drift.WholeFile || other.File != file.File || other.IsOn(file.Version.Node) {
			continue
		}
		isOnItsNode := func(f checks.Finding) bool { return link.MayBeOnNodeOf(f, other) }
		if other.Present.Text == file.Present.Text || slices.ContainsFunc(c.problem.Siblings, isOnItsNode) {
			repairs = advice.Cover(c.subject.At, repairs, commandsFor(other))
		}
	}
	return repairs
}

// revertedSettings returns the linked settings that some repairs take back. The report has the time of a whole file already.
func revertedSettings(repairs ranking) (settings []origin.Origin) {
	for _, r := range repairs.of(advice.LinkedChange) {
		if change := r.Grounds.Change; change.Kind != drift.WholeFile {
			settings = append(settings, change.AsOrigin())
		}
	}
	return settings
}

// whyAnotherChange objects to the revert of every linked change but the one that is most closely linked.
// It objects to that one too if no error names it, and another is linked as closely.
func (k contest) whyAnotherChange(r Repair) string {
	if r.Grounds.Basis != advice.LinkedChange {
		return ""
	}
	reverts := k.ranked.of(advice.LinkedChange)
	best := slices.MaxFunc(reverts, byEvidence) // of equals, it returns the first
	own, likeliest := r.Grounds.Change, best.Grounds.Change
	switch {
	case best.Grounds.Tie != advice.Named && slices.ContainsFunc(reverts, func(other Repair) bool { return areRivals(best, other) }):
		return "several changes fit the failure, and no error names one of them"
	case own == likeliest:
		return ""
	case r.Grounds.Tie < best.Grounds.Tie:
		return "the problem points to another change"
	case own.File == likeliest.File && own.Kind == drift.WholeFile && likeliest.Kind == drift.Setting:
		return "the revert of one setting keeps the rest of the file"
	}
	return "another change is linked as closely, and is no older"
}

// byEvidence orders reverts by their link, and then by the time of the change.
// A setting and its own file differ only by their link. The run lists settings first, so the setting wins a tie.
func byEvidence(a, b Repair) int {
	x, y := a.Grounds.Change, b.Grounds.Change
	byLink := cmp.Compare(a.Grounds.Tie, b.Grounds.Tie)
	if x.File == y.File && x.Kind != y.Kind {
		return byLink
	}
	return cmp.Or(byLink, x.At.Compare(y.At))
}

// areRivals reports whether two changes are linked as closely, and take different commands to revert.
func areRivals(a, b Repair) bool {
	x, y := a.Grounds.Change, b.Grounds.Change
	isSameFile := x.File == y.File && (x.Kind == drift.WholeFile || y.Kind == drift.WholeFile)
	return a.Grounds.Tie == b.Grounds.Tie && !isSameFile && a.First().Line.Text != b.First().Line.Text
}

// whyChangeStays objects to the revert of a linked change if a repair with weaker evidence is better.
func (k contest) whyChangeStays(r Repair) string {
	if r.Grounds.Basis != advice.LinkedChange {
		return ""
	}
	others := k.ranked.weakerThan(advice.LinkedChange)
	switch change := r.Grounds.Change; {
	case change.Kind == drift.WholeFile && k.needsWholeFile(*change, others):
	case k.problem.Condition == condition.ConfigChanged:
		return "the diagnosis blames one setting, and a whole file would take back more"
	case others.hasCommand():
		return hasOwnCommand
	}
	return ""
}

// needsWholeFile reports whether the best of the other repairs cannot do without the good version of a file.
func (c Case) needsWholeFile(file drift.Drift, others ranking) bool {
	blamed, isBlamed := setup.SuspectOf(c.problem.Root)
	switch {
	case isBlamed && blamed.File == "" && blamed.Edit == setup.Removed: // the setting went with its file
		isLostUnitFile := file.Version.Missing && file.Version.Type == host.UnitFile
		return isLostUnitFile && link.StopsReader(file, c.problem.Failure())
	case isBlamed:
		hasOnlyDefault := c.problem.Root.Has(condition.Inferred)
		return cmp.Or(blamed.File, blamed.Setting) == file.File && (!others.hasCommand() || hasOnlyDefault)
	}
	if others.leader().IsEmpty() || !file.Version.IsFaulty() || !link.StopsReader(file, c.problem.Failure()) {
		return false
	}
	// A restart cannot load the file.
	// Package filecopy has preferred the good version to any copy that would be put back.
	return others.best().Action == nil || putsBackCopy(others.best())
}

func putsBackCopy(s advice.Step) bool {
	file, isFile := s.Action.(*edit.File)
	return isFile && slices.ContainsFunc(file.Changes, func(c edit.Change) bool { return c.Op == edit.PutBack })
}
