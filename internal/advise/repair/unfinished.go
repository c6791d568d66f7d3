package repair

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// EndUnfinishedEdit gives the finding about an unfinished edit of an object the two ways to end it.
func EndUnfinishedEdit(v *checks.Verdict, id string) {
	restore := checks.Remedy{
		Title:  "restore the changed fields and end the edit",
		Action: &edit.Undo{ID: id},
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: "make the edit again"},
	}
	keep := checks.Remedy{
		Title:  "end the edit and leave the object as it is",
		If:     "the edit works as intended",
		Action: &edit.Undo{ID: id, Keep: true},
		Risk:   checks.Safe,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal},
	}
	v.OnlyRemedy(restore, keep)
}
