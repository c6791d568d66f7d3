package maintain

import (
	"path/filepath"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/run"
)

// FileJournal returns the journal of the edits of a node's files.
func FileJournal(hostRoot string) journal.Dir {
	return journal.Dir(filepath.Join(hostRoot, journal.NodeDir))
}

// ObjectJournal returns the journal of the user's edits of API objects. An empty stateDir selects the default.
func ObjectJournal(env *run.Env, stateDir string) (journal.Dir, error) {
	dir, err := resolveStateDir(env, stateDir)
	return journal.Dir(filepath.Join(dir, "object-edits")), err
}
