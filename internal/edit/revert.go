package edit

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Revert marks an edit that takes a change back. ktriage fix revert finds such an edit by repeating the diagnosis, so its
// command stays short however much the edit restores.
type Revert struct {
	// Source is where the good values come from, such as "the last healthy run" or "cp-2".
	Source string
	// Found has each setting as the diagnosis found it, as NAME=VALUE. A long value may be a digest.
	// It is part of the ID, so the ID no longer matches once the setting has changed again.
	Found []string
	// Modified has the modification times of the files that the diagnosis read, by node and then by path.
	// A node refuses the edit if one of its files is newer.
	Modified map[string]map[string]time.Time
	// Unsafe says what may depend on the change by now, and the safe way to take it back. Such a revert is refused.
	Unsafe string
}

// id identifies the edit whose explicit command has these arguments.
func (r *Revert) id(args []string) string {
	sum := sha256.Sum256([]byte(strings.Join(slices.Concat(args, r.Found), "\x00")))
	return fmt.Sprintf("%.3x", sum)
}

// longestExplicit is the length up to which a command names its changes. That fits two lines, with --ssh.
const longestExplicit = 120

// shorten returns the explicit command if there is one and it can be read at a glance. That command works anywhere, whereas
// ktriage fix revert needs the same source of good values as the run that printed it.
func (r *Revert) shorten(args []string, hasCommand bool) []string {
	text := strings.Join(args, " ")
	if r == nil || (hasCommand && len(text) <= longestExplicit && !strings.ContainsAny(text, "\n\\")) {
		return args
	}
	return []string{"fix", "revert", r.id(args)}
}

// RevertID returns the argument of ktriage fix revert. The edit must have a Revert.
func (f *File) RevertID() string { return f.Revert.id(f.explicitArgs()) }

// RevertID returns the argument of ktriage fix revert. The edit must have a Revert.
func (o *Object) RevertID() string { return o.Revert.id(o.explicitArgs()) }

// hasFlags reports whether a subcommand of ktriage fix has a flag for each change.
func hasFlags(changes []Change) bool {
	return !slices.ContainsFunc(changes, func(c Change) bool { return slices.Contains(revertOnly, c.Op) })
}

// revertOnly lists the operations that only ktriage fix revert makes.
var revertOnly []Op
