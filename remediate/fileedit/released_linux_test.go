package fileedit

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/ktriage/ktriage/internal/live/journal"
)

// Each archive has a release's journal and the edited files, as they were when the verification began.
// The test is here and not in internal/dev/compat, because only the rig can stand in for systemd.
func TestUnfinishedEditsOfReleasesAreUndone(t *testing.T) {
	t.Parallel()
	archives, _ := filepath.Glob("../../internal/dev/compat/testdata/*/file-edits/*.txtar")
	if len(archives) == 0 {
		t.Fatal("no edits were found")
	}
	restartedUnits := map[string]string{"drop-in": kubeletUnit, "runtime": containerdUnit}
	for _, file := range archives {
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t)
			archive, err := txtar.ParseFile(file)
			r.must(err)
			for _, f := range archive.Files {
				r.must(r.Write(f.Name, string(f.Data)))
			}
			entry := r.last()
			if !entry.Stage.Unfinished() || len(entry.Items) == 0 {
				t.Fatalf("got %+v, want an unfinished edit", entry)
			}
			e, err := r.node().Open(entry)
			r.must(err)
			own, err := attributesOf(r.Root)
			r.must(err)
			for path, a := range e.attributes { // root made the edit, but anybody may run the test
				a.UID, a.GID = own.UID, own.GID
				e.attributes[path] = a
			}
			r.must(r.runner.Undo(t.Context(), entry, e))
			for _, it := range entry.Items {
				want := string(it.Before)
				if it.Before == nil {
					want = "(absent)"
				}
				r.holds(it.Name, want)
			}
			if got := r.last().Stage; got != journal.Undone {
				t.Errorf("got the stage %s, want %s", got, journal.Undone)
			}
			if unit := restartedUnits[name]; unit != "" && !strings.Contains(strings.Join(r.calls, "\n"), "restart "+unit) {
				t.Errorf("got the calls %q, want a restart of %s", r.calls, unit)
			}
		})
	}
}
