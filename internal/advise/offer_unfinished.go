package advise

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// An UnfinishedEdit is attached to the finding about an edit of an object that ktriage fix did not finish.
type UnfinishedEdit struct{ ID string }

// offerEndOfEdit offers the two ways to end an unfinished edit.
func (Run) offerEndOfEdit(f checks.Finding) []offer {
	unfinished, found := checks.Attachment[UnfinishedEdit](f)
	if !found {
		return nil
	}
	restore := checks.Remedy{
		Title:  "restore the changed fields and end the edit",
		Action: &edit.Undo{ID: unfinished.ID},
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: "make the edit again"},
	}
	keep := checks.Remedy{
		Title:  "end the edit and leave the object as it is",
		If:     "the edit works as intended",
		Action: &edit.Undo{ID: unfinished.ID, Keep: true},
		Risk:   checks.Safe,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal},
	}
	return unfinishedEdit.offers([]checks.Remedy{restore, keep})
}
