package machine

import (
	"errors"
	"io/fs"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/journal"
)

// edits returns nil if the journal may not be read.
func (s *Source) edits() *host.Edits {
	entries, err := journal.Dir(s.at(journal.NodeDir)).Entries()
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	edits := new(host.Edits)
	if err != nil {
		edits.Unreadable = "an entry in " + journal.NodeDir + " cannot be read; ktriage fix undo --list names it" // the error may quote content
	}
	for _, e := range entries {
		if e.Stage.Unfinished() && !e.Running {
			edits.Unfinished = append(edits.Unfinished, host.Edit{ID: e.ID, Target: e.Target, Program: e.Program, Stage: string(e.Stage), Encrypts: e.Encrypts})
		}
	}
	return edits
}
