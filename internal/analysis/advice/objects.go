package advice

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

// coverObject extends the repairs of one API object to another that has the same problem, given that object's repairs.
// Each repair gains the same sort of edit of the other object. If the other object has no such edit, the first repair
// that keeps its object gains the first such repair of the other.
func coverObject(repairs, others []Repair) {
	isCovered := false
	for i, own := range repairs {
		if n := slices.IndexFunc(others, own.isSameSortOfEdit); n >= 0 {
			repairs[i].join(others[n])
			isCovered = isCovered || own.keepsObject()
		}
	}
	first := slices.IndexFunc(repairs, Repair.keepsObject)
	other := slices.IndexFunc(others, Repair.keepsObject)
	if isCovered || first < 0 || other < 0 {
		return
	}
	// The repair of a webhook's backend also serves its other configurations.
	isNamespaced := func(r Repair) bool { return r.First().object().Namespace != "" }
	if isNamespaced(repairs[first]) == isNamespaced(others[other]) {
		repairs[first].join(others[other])
	}
}

// join adds the repair of another object. Its edit goes after the leading edits, so that no step which is taken by hand
// comes between them. The commands that complete it, such as a restart of its workload, come last.
func (r *Repair) join(other Repair) {
	edits := r.Before(func(s Step) bool { return s.object() == nil })
	if next := other.First(); !edits.hasCommandOf(next) {
		if next.What == r.First().What {
			next.What = "do the same for " + next.object().Resource + " " + next.object().Name
		}
		isStated := func(p Precondition) bool { return slices.Contains(r.First().Needs, p) }
		next.Needs = slices.DeleteFunc(slices.Clone(next.Needs), isStated)
		r.Steps = slices.Insert(r.Steps, len(edits.Steps), next)
	}
	for _, next := range other.Steps[1:] {
		if next.Role == checks.Repair && next.CanBePasted() && !r.hasCommandOf(next) {
			r.Steps = append(r.Steps, next)
		}
	}
}

func (r Repair) hasCommandOf(other Step) bool {
	return r.Has(func(s Step) bool { return s.Line.Text == other.Line.Text })
}

// object returns the edit of a repair that changes an API object, or nil.
func (s Step) object() *edit.Object {
	if o, ok := s.Action.(*edit.Object); ok && s.Role == checks.Repair && s.Line.Text != "" {
		return o
	}
	return nil
}

// EditsSameObject reports whether two repairs change the same API object.
func (s Step) EditsSameObject(other Step) bool {
	a := s.object()
	b := other.object()
	if a == nil || b == nil {
		return false
	}
	return strings.EqualFold(a.Resource, b.Resource) && a.Namespace == b.Namespace && a.Name == b.Name
}

// keepsObject reports whether a repair begins by changing the fields of an API object.
func (r Repair) keepsObject() bool {
	s := r.First()
	return s.object() != nil && s.CanBePasted() && s.sortOfEdit() != removal
}

func (r Repair) isSameSortOfEdit(other Repair) bool {
	a, b := r.First(), other.First()
	return a.object() != nil && b.object() != nil && a.sortOfEdit() == b.sortOfEdit()
}

// An editSort is what an edit does, whatever the object, the list item and the value.
type editSort struct {
	op       edit.Op
	field    string
	isRevert bool
}

// removal is the deletion of an object, or the removal of an item from one of its lists.
var removal = editSort{op: edit.Delete}

func (s Step) sortOfEdit() editSort {
	change := s.object().Changes[0]
	field := change.Name[strings.LastIndexByte(change.Name, ']')+1:]
	switch {
	case change.Op == edit.Delete, change.Op == edit.Remove && field == "":
		return removal
	case change.Op == edit.Create: // its name is the manifest
		return editSort{op: edit.Create}
	}
	return editSort{op: change.Op, field: field, isRevert: s.object().Revert != nil}
}
