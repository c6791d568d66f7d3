package identity

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// maxParts bounds the parts of a problem, because scheduled runs store them.
const maxParts = 100

// Parts returns one identity for each thing that has a problem's cause. For example, a disk that is slow on two members has
// two parts. Unlike the problem's own identity, a part does not change when the problem spreads or shrinks.
func (p Problem) Parts(entities *entity.List) []Identity {
	whole := p.identity(entities)
	if _, isFault := p.faultOfSetting(located(p.Root, entities).Owner.Program, entities); isFault {
		return []Identity{whole}
	}
	return PartsOf(append([]checks.Finding{p.Root}, p.Siblings...), entities)
}

// PartsOf returns the parts of some findings, in a fixed order.
func PartsOf(findings []checks.Finding, entities *entity.List) (parts []Identity) {
	for _, f := range findings {
		id := located(f, entities)
		workloads := workloadsOf(f)
		if id.Owner.Kind != KindWorkload || len(workloads) == 0 {
			for _, detail := range detailsOf(f, id) {
				parts = append(parts, Identity{id.Cause.with(detail), id.Owner})
			}
			continue
		}
		for _, w := range workloads {
			parts = append(parts, Identity{id.Cause, w})
		}
		for _, other := range f.Values(OtherWorkload) {
			reason, workload, _ := strings.Cut(other, " ")
			parts = append(parts, Identity{Cause(id.Cause.Condition()).with(reason), ParseWorkload(workload)})
		}
	}
	return Distinct(parts)
}

// detailsOf tells apart the faults that have one identity, such as two certificates of a node. It returns at least "".
func detailsOf(f checks.Finding, id Identity) []string {
	switch kind := id.Cause.Condition(); {
	case id.Owner == DefaultRBAC:
		return []string{f.Subject.Name}
	case kind == c.CertExpired:
		return []string{strings.TrimPrefix(cmp.Or(f.Subject.Name, string(f.Subject.Program)), "/")}
	case kind == c.ConfigInvalid && id.Cause == Cause(kind):
		return []string{strings.TrimPrefix(settingOf(f), "/")}
	case f.Has(OfNodes) && f.Status != checks.Critical && len(f.Values(OtherWorkload)) > 0: // an outage is one fault, whoever waits
		var names []string
		for _, other := range f.Values(OtherWorkload) {
			_, workload, _ := strings.Cut(other, " ")
			w := ParseWorkload(workload)
			names = append(names, w.Namespace+"/"+w.Name)
		}
		return names
	}
	return []string{""}
}

// Distinct sorts identities, and drops repeated ones and those past the limit of a problem's parts.
func Distinct(ids []Identity) []Identity {
	ids = slices.Clone(ids)
	slices.SortFunc(ids, func(a, b Identity) int {
		x, y := a.Owner, b.Owner
		return cmp.Or(cmp.Compare(a.Cause, b.Cause), cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Program, y.Program),
			cmp.Compare(x.Node, y.Node), cmp.Compare(x.Namespace, y.Namespace), cmp.Compare(x.Name, y.Name))
	})
	ids = slices.Compact(ids)
	return ids[:min(len(ids), maxParts)]
}

// ParseWorkload reads "Deployment shop/web".
func ParseWorkload(text string) c.Ref {
	kind, id, _ := strings.Cut(text, " ")
	return workloadOf(namespaced(c.RefKind(kind), id))
}
