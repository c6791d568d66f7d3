package host

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var plainPath = lazyregexp.New(`^/[\w./:+-]+$`)

func needsQuotes(path string) bool { return !plainPath().MatchString(path) }

// blameBackups names the saved snapshots without which etcd would have enough room. It offers to move them to a file system
// that has room, and reports whether it did.
func blameBackups(v *checks.Verdict, disks host.Disks, full host.Place) (isOffered bool) {
	if full.What != host.DataPlace {
		return false
	}
	var paths []string
	var size int64
	for _, saved := range disks.Saved {
		paths, size = append(paths, saved.Path), size+saved.Size
	}
	if left := float64(full.Free) + float64(size); size == 0 || left < max(spaceOfLog, min(spaceWarn*float64(full.Size), spacePlenty)) {
		return false
	}
	v.Note(checks.NoteReason, "saved snapshots in %s take %s", checks.List(paths, 2), checks.Bytes(size))
	target := disks.Backups
	if target == nil {
		return false
	}
	staysAboveEviction := float64(target.Free)-float64(size) > min(spaceEvict*float64(target.Size), spacePlenty)
	if target.Mount == full.Mount || target.Source == full.Source || target.ReadOnly || !staysAboveEviction || slices.ContainsFunc(paths, needsQuotes) {
		return false
	}
	v.OnlyRemedy(checks.Remedy{
		Title:   fmt.Sprintf("move %s of saved snapshots to a new directory in %s; then make the backup job write elsewhere", checks.Bytes(size), host.BackupsDir),
		Command: fmt.Sprintf(`mkdir -p %[1]s && mv -t "$(mktemp -d %[1]s/etcd-snapshots.XXXXXX)" %[2]s`, host.BackupsDir, strings.Join(paths, " ")),
		Unless:  "a backup or a restore is using them",
		Risk:    checks.Disruptive, Where: effect.Node, Effect: effect.Unrelated, Cost: effect.Cost{Confined: true, Undo: "move them back"},
	})
	return true
}
