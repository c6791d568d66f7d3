package identity

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Problem is what the identity of a problem is derived from.
type Problem struct {
	Root     checks.Finding
	Siblings []checks.Finding
	// Effects are the symptoms that follow directly from the root or a sibling.
	Effects []checks.Finding
	Ended   bool
}

// Assign returns the identity of each problem of a report. No two of them are equal. entities may be nil.
func Assign(problems []Problem, entities *entity.List) []Identity {
	ids := make([]Identity, len(problems))
	for i, p := range problems {
		ids[i] = p.identity(entities)
	}
	details := []func(i int) string{
		func(i int) string { return settingOf(problems[i].Root) },
		func(i int) string { return string(observed(problems[i].Root)) },
		func(i int) string { return string(problems[i].Root.Check) },
		func(i int) string { return problems[i].Root.Target.String() },
		func(i int) string { return strconv.Itoa(i + 1) },
	}
	for i, p := range problems {
		// A problem that has ended gives way, so that a present one keeps its identity.
		isPresentTwin := func(j int) bool { return !problems[j].Ended }
		if p.Ended && slices.ContainsFunc(twins(ids, i), isPresentTwin) {
			ids[i].Cause = ids[i].Cause.with(string(c.PhaseEnded))
		}
	}
	for _, detail := range details {
		tellApart(ids, detail)
	}
	return ids
}

// twins returns the indexes of all identities that have the ID of one, including its own.
func twins(ids []Identity, of int) (indexes []int) {
	id := ids[of].ID()
	for i := range ids {
		if ids[i].ID() == id {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// tellApart adds a detail to the identities that are equal, if they differ in it. All of them get the detail, so that
// the result does not depend on the order of the problems.
func tellApart(ids []Identity, detail func(i int) string) {
	byID := map[string][]int{}
	for i, id := range ids {
		byID[id.ID()] = append(byID[id.ID()], i)
	}
	for _, equal := range byID {
		differs := func(i int) bool { return detail(i) != detail(equal[0]) }
		if !slices.ContainsFunc(equal, differs) {
			continue
		}
		for _, i := range equal {
			ids[i].Cause = ids[i].Cause.with(detail(i))
		}
	}
}

func settingOf(f checks.Finding) string {
	if f.Change == nil {
		return ""
	}
	return f.Change.Setting
}

func (p Problem) identity(entities *entity.List) Identity {
	id := located(p.Root, entities)
	for _, f := range p.Siblings {
		sibling := located(f, entities)
		id.Owner = sharedOwner(id.Owner, sibling.Owner)
		id.Cause = min(id.Cause, sibling.Cause)
	}
	if fault, ok := p.faultOfSetting(id.Owner.Program, entities); ok {
		return fault
	}
	return id
}

// faultOfSetting returns the identity of the specific fault that a changed setting has given its program, such as an
// OOM kill after a lowered limit. A run that has no good value of the setting reports that fault as the root.
func (p Problem) faultOfSetting(program c.Program, entities *entity.List) (Identity, bool) {
	if p.Root.Observation.Kind != c.ConfigChanged || isChangeOfObject(p.Root) {
		return Identity{}, false
	}
	var faults []Identity
	for _, effect := range p.Effects {
		id := located(effect, entities)
		isSpecific := trait.ClassOf(id.Cause.Condition()) == trait.Specific || id.Cause.Condition() == c.DBNearQuota
		if isSpecific && id.Owner.Kind == c.RefProcess && id.Owner.Program == program {
			faults = append(faults, id)
		}
	}
	if len(faults) == 0 {
		return Identity{}, false
	}
	fault := slices.MinFunc(faults, func(a, b Identity) int { return cmp.Compare(a.Cause, b.Cause) })
	for _, other := range faults {
		if other.Cause == fault.Cause {
			fault.Owner = sharedOwner(fault.Owner, other.Owner)
		}
	}
	return fault, true
}

// located is [Of] with the node named as every viewpoint names it. It also supplies the node that a finding leaves
// out because there is only one.
func located(f checks.Finding, entities *entity.List) Identity {
	id := Of(f)
	if entities == nil || isOfAllInstances(id.Cause.Condition()) {
		return id
	}
	owner := &id.Owner
	switch {
	case owner.Node != "":
		owner.Node = cmp.Or(entities.Nodes.NameOf(owner.Node), owner.Node)
	case owner.Kind == c.RefProcess && slices.Contains(entity.ControlPlane, owner.Program):
		owner.Node = onlyNode(entities, func(i *entity.Instance) bool { return i.Program == owner.Program })
	case owner.Kind == c.RefCertificate, owner.Kind == c.RefFile:
		seenFromWithin := onlyNode(entities, func(i *entity.Instance) bool { return i.Host != nil })
		owner.Node = cmp.Or(f.Viewpoint, seenFromWithin)
	}
	return id
}

// onlyNode returns the node of the matching instances, or "" unless they are all on the same one.
func onlyNode(entities *entity.List, matches func(*entity.Instance) bool) string {
	var nodes []string
	for _, instance := range entities.Instances {
		if matches(instance) && !slices.Contains(nodes, instance.Node) {
			nodes = append(nodes, instance.Node)
		}
	}
	if len(nodes) != 1 {
		return ""
	}
	return nodes[0]
}
