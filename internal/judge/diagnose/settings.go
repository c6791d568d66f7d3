package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/order"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mostRivals is how many other changes a blame names.
const mostRivals = 2

// A blame is the diagnosis that a setting causes what is below it.
type blame struct {
	certain bool
	rivals  []*observation
	equal   []*observation // changes of the same file that are as likely
	proven  bool           // by more than time and place
}

// A changedSetting is the observation that reports a drift.
type changedSetting struct {
	*observation
	drift drift.Drift
}

func (t *topology) changedSettings() (all []changedSetting) {
	for _, o := range t.byKind[c.ConfigChanged] {
		if d, isLoaded := drift.OfFinding(*o.Finding, o.programs, o.node); isLoaded {
			all = append(all, changedSetting{o, d})
		}
	}
	return all
}

// A settingCandidate is a changed setting that package link ties to one failure.
type settingCandidate struct {
	*observation
	link.Evidence
	suspect setup.Suspect
	reason  string

	deliberate bool // it is of a kind that is usually made on purpose
	superseded bool // its file has had a later edit that can be the cause too
}

// settingCandidates lists the settings that can explain a root, the best first, and the changes that cannot.
func (s *solver) settingCandidates(root *observation, settings []changedSetting) (linked []settingCandidate, refused []edge) {
	failure := s.failureOf(root, settings)
	var faultyFile string
	for _, setting := range settings {
		if s.tree.descends(setting.observation, root) {
			continue
		}
		refuse := func(m Misfit) { refused = append(refused, edge{cause: setting.observation, effect: root, misfit: m}) }
		switch l := link.Of(link.Blame, setting.drift, failure, s.latest); {
		case l.Exists():
			linked = append(linked, newSettingCandidate(setting, l))
		case l.Objection == link.SettingDiagnosed:
			return nil, nil
		case l.Objection == link.FileDiagnosed:
			faultyFile = link.FileOf(setting.drift)
		case l.Objection == link.Untimely:
			refuse(OtherTime)
		case l.Objection == link.OffPath && setting.drift.Edit != setup.Custom:
			refuse(cmp.Or(unless(l.Evidence.IsHere, OtherPlace), OtherKind))
		}
	}
	if faultyFile != "" { // only a change that made the program use that file says more
		linked = slices.DeleteFunc(linked, func(x settingCandidate) bool { return x.suspect.New != faultyFile })
	}
	markSuperseded(linked)
	slices.SortStableFunc(linked, settingCandidate.compare)
	return linked, refused
}

func newSettingCandidate(setting changedSetting, l link.Link) settingCandidate {
	suspect := setting.drift.Suspect()
	return settingCandidate{
		observation: setting.observation,
		Evidence:    l.Evidence,
		suspect:     suspect,
		reason:      l.Reason,
		deliberate:  suspect.IsUsuallyDeliberate(setting.programs),
	}
}

// edits are in the order of how often they break something.
var edits = []setup.Edit{setup.Removed, setup.Altered, setup.Added, setup.Touched, setup.Custom}

func (a settingCandidate) compare(b settingCandidate) int {
	return cmp.Or(
		order.TrueFirst(a.IsFault, b.IsFault),
		order.TrueFirst(a.IsMentioned, b.IsMentioned),
		order.TrueFirst(a.IsReached, b.IsReached),
		order.TrueFirst(a.suspect.Edit != setup.Touched, b.suspect.Edit != setup.Touched),
		order.TrueFirst(a.IsServed, b.IsServed),
		order.TrueFirst(!a.deliberate, !b.deliberate),
		order.TrueFirst(!a.superseded, !b.superseded),
		order.TrueFirst(!a.suspect.Peripheral, !b.suspect.Peripheral),
		slices.Index(edits, a.suspect.Edit)-slices.Index(edits, b.suspect.Edit),
		b.suspect.At.Compare(a.suspect.At),
	)
}

// explainsFailure reports whether the setting is proven, or one that the failing function cannot do without.
func (a settingCandidate) explainsFailure() bool {
	return a.IsProven || (a.suspect.Needed && a.IsServed)
}

// isInSameFile reports whether two different settings are in one file of one program.
func (a settingCandidate) isInSameFile(b settingCandidate) bool {
	isValueOnNode := func(s setup.Suspect) bool { return s.Object == "" && s.Edit != setup.Touched }
	areValues := isValueOnNode(a.suspect) && isValueOnNode(b.suspect)
	isSameFile := a.suspect.File == b.suspect.File && slices.Equal(a.programs, b.programs) && compatible(a.node, b.node)
	return areValues && isSameFile && a.suspect.Setting != b.suspect.Setting
}

// markSuperseded marks the changes that a backup shows to be older than another in their file.
func markSuperseded(candidates []settingCandidate) {
	for i, x := range candidates {
		candidates[i].superseded = slices.ContainsFunc(candidates, func(y settingCandidate) bool {
			return x.isInSameFile(y) && y.suspect.At.Sub(x.suspect.At) > drift.ClockSkew
		})
	}
}

// equals returns the other changes of a file against which there is as much evidence as against this one.
// One of them may be deliberate.
func (a settingCandidate) equals(others []settingCandidate) (equal []*observation) {
	if a.explainsFailure() || a.IsReached {
		return nil
	}
	for _, b := range others {
		hasSameEvidence := a.IsServed == b.IsServed && a.deliberate == b.deliberate && a.superseded == b.superseded
		if a.isInSameFile(b) && hasSameEvidence {
			equal = append(equal, b.observation)
		}
	}
	return equal
}

// rulesOut reports whether the evidence against a setting leaves no room for a weaker candidate.
func (a settingCandidate) rulesOut(b settingCandidate) bool {
	isOnlyDated := b.suspect.Edit == setup.Touched && !b.IsMentioned
	return a.IsFault || (a.IsProven && !b.IsProven) || (a.explainsFailure() && isOnlyDated)
}

// markAsCause makes a setting the cause of a root.
func (a settingCandidate) markAsCause(root *observation, others []settingCandidate) {
	isFirst := a.blame == nil
	if isFirst {
		a.blame = &blame{}
		a.State = c.Present
	}
	var rivals []*observation
	for _, other := range others {
		if other.suspect.Setting != a.suspect.Setting && !a.rulesOut(other) && len(rivals) < mostRivals {
			rivals = append(rivals, other.observation)
		}
	}
	goodValueAssumed := a.Has(c.Inferred) && root.Kind != c.ConfigChanged
	certain := len(rivals) == 0 && a.explainsFailure() && !goodValueAssumed
	if isFirst || certain {
		a.blame.certain, a.blame.rivals, a.blame.equal = certain, rivals, a.equals(others)
	}
	a.blame.proven = a.blame.proven || a.explainsFailure() || a.IsReached
}

func (a settingCandidate) edgeTo(root *observation) edge {
	return newEdge(a.observation, root, concurrent, 1, a.reason)
}

// confidence also lists the other changes that could be the cause.
func (b *blame) confidence() (Confidence, []Candidate) {
	if b.certain {
		return Confirmed, nil
	}
	var out []Candidate
	for _, o := range b.rivals {
		d := o.Described()
		withoutNotes := checks.Description{Subject: d.Subject, Cause: d.Cause, Predicate: d.Predicate}
		out = append(out, Candidate{Kind: c.ConfigChanged, Entity: o.Entity, Description: withoutNotes.Sentence()})
	}
	return Likely, out
}

// sameSetting reports whether two findings are about the same setting, or about none.
func sameSetting(a, b *observation) bool {
	x, _ := setup.SuspectOf(*a.Finding)
	y, _ := setup.SuspectOf(*b.Finding)
	return x.Setting == y.Setting
}
