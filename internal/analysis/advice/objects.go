package advice

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

// coverObject extends the repairs of one API object to another that has the same problem, given that object's steps.
// Each repair gains the same sort of edit of the other object. If the other object has no such edit, the first repair
// that keeps its object gains the first such repair of the other.
func coverObject(steps, others []Step) []Step {
	steps = slices.Clone(steps)
	isCovered := false
	for i := 0; i < len(steps); i++ {
		own := steps[i]
		if own.object() == nil || own.Then {
			continue
		}
		if n := slices.IndexFunc(others, own.isSameSortOfEdit); n >= 0 {
			steps = followWithRepair(steps, i, others[n:])
			isCovered = isCovered || own.keepsObject()
		}
	}
	first := slices.IndexFunc(steps, Step.keepsObject)
	other := slices.IndexFunc(others, Step.keepsObject)
	if isCovered || first < 0 || other < 0 {
		return steps
	}
	// The repair of a webhook's backend also serves its other configurations.
	if isNamespaced := steps[first].object().Namespace != ""; isNamespaced == (others[other].object().Namespace != "") {
		steps = followWithRepair(steps, first, others[other:])
	}
	return steps
}

// followWithRepair adds the repair that begins a list of steps to the one that begins at an index.
// The commands that complete it, such as a restart of its workload, come last.
func followWithRepair(steps []Step, begin int, others []Step) []Step {
	steps = followWith(steps, begin, others[0])
	for _, next := range others[1:] {
		if !next.Then {
			break
		}
		end := begin + 1
		for end < len(steps) && steps[end].Then {
			end++
		}
		isListed := slices.ContainsFunc(steps[begin:end], func(s Step) bool { return s.Line.Text == next.Line.Text })
		if next.Role == checks.Repair && next.CanBePasted() && !isListed {
			steps = slices.Insert(steps, end, next)
		}
	}
	return steps
}

// followWith adds the edit of another object to the repair that begins at an index. It goes after that repair's
// leading edits, so that no step which is taken by hand comes between them.
func followWith(steps []Step, begin int, other Step) []Step {
	head := steps[begin]
	end := begin
	for end == begin || (end < len(steps) && steps[end].Then && steps[end].object() != nil) {
		if steps[end].Line.Text == other.Line.Text {
			return steps
		}
		end++
	}
	if other.What == head.What {
		other.What = "do the same for " + other.object().Resource + " " + other.object().Name
	}
	isStated := func(p Precondition) bool { return slices.Contains(head.Needs, p) }
	other.Needs = slices.DeleteFunc(slices.Clone(other.Needs), isStated)
	other.Then = true
	return slices.Insert(steps, end, other)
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

// keepsObject reports whether a step begins a repair that changes the fields of an API object.
func (s Step) keepsObject() bool {
	return s.object() != nil && !s.Then && s.CanBePasted() && s.sortOfEdit() != removal
}

func (s Step) isSameSortOfEdit(other Step) bool {
	return other.object() != nil && !other.Then && s.sortOfEdit() == other.sortOfEdit()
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
