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
	// A node refuses the edit if one of its files has another time. The time of a missing file is zero.
	Modified map[string]map[string]time.Time
	// Unsafe says what may depend on the change by now, and the safe way to take it back. Such a revert is refused.
	Unsafe string
	// AddsOldKey says that it trusts a ServiceAccount key that may have been replaced because it leaked. It needs [TrustOldKeysFlag].
	AddsOldKey bool `json:",omitempty"`
	// Replicas are the nodes that have the good values, if those come from other nodes. The diagnosis must visit them again.
	Replicas []string
	// Replacement is set if the edit replaces a whole file.
	Replacement *Replacement `json:",omitempty"`
	// KeepExplicit says that ktriage fix revert might find another edit, because it reads files that this run has not seen.
	KeepExplicit bool
}

// TrustOldKeysFlag allows a revert with [Revert.AddsOldKey]. No printed command has it, so that only the operator can add it.
const TrustOldKeysFlag = "trust-old-keys"

// UnprovenFlag lets --yes confirm a revert that may take back a deliberate change.
const UnprovenFlag = "allow-unproven"

// What an operator is told about such a revert.
const (
	UnprovenDoubt = "no error or measurement ties this change to a failure, so it may be deliberate"
	UnprovenHint  = "decide on a terminal and without --yes; or read the diff with --dry-run in place of --yes, and add --" + UnprovenFlag
)

// RevertOf returns the Revert of a remedy's action, or nil.
func RevertOf(action any) *Revert {
	switch a := action.(type) {
	case *File:
		return a.Revert
	case *Object:
		return a.Revert
	}
	return nil
}

// IsUnsafe reports whether ktriage refuses the revert. r may be nil.
func (r *Revert) IsUnsafe() bool { return r != nil && r.Unsafe != "" }

// IsRevertCommand reports whether arguments are those of ktriage fix revert.
func IsRevertCommand(args []string) bool { return len(args) > 1 && args[1] == revertCommand }

const revertCommand = "revert"

// A TakeBack makes the revert with an ID, which a new diagnosis has to find. Without an ID, it lists the reverts.
type TakeBack struct{ ID string }

// Args returns the arguments of the command.
func (t *TakeBack) Args() []string {
	if t.ID == "" {
		return []string{"fix", revertCommand}
	}
	return []string{"fix", revertCommand, t.ID}
}

// Changes to a manifest or the kubelet's configuration that only a revert makes.
const (
	Restore Op = "restore" // Name=Value, as Set; Name may begin with OwnContainer
	Unset   Op = "unset"   // Name, as Remove, but a map or list that is left empty is removed too
	Unmount Op = "unmount" // Name, a mountPath; it stays if a flag names a path in it
	Remount Op = "remount" // Name=Value, a mountPath and its hostPath

	PrependFlag Op = "prepend-flag" // Name=Value, ahead of the other values of a repeated flag
)

// OwnContainer begins the path of a field of the component's own container.
const OwnContainer = "container."

// id identifies the edit whose explicit command has these arguments. Their order depends on which setting was blamed.
func (r *Revert) id(args []string) string {
	words := slices.Concat(args, r.Found)
	slices.Sort(words)
	sum := sha256.Sum256([]byte(strings.Join(words, "\x00")))
	return fmt.Sprintf("%.3x", sum)
}

// longestExplicit is the length up to which a command names its changes. That fits two lines, with --ssh.
const longestExplicit = 120

// shorten returns the explicit command if there is one and it can be read at a glance. That command works anywhere, whereas
// ktriage fix revert needs the same source of good values as the run that printed it.
func (r *Revert) shorten(args []string, hasCommand bool, id func() string) []string {
	text := strings.Join(args, " ")
	isShort := len(text) <= longestExplicit && !strings.ContainsAny(text, "\n\\")
	if r == nil || (hasCommand && (isShort || r.KeepExplicit)) {
		return args
	}
	return []string{"fix", revertCommand, id()}
}

// RevertID returns the argument of ktriage fix revert. The edit must have a Revert.
func (f *File) RevertID() string {
	changes := *f
	changes.SingleMember = false // which follows the member's health
	return f.Revert.id(changes.explicitArgs())
}

// RevertID returns the argument of ktriage fix revert. The edit must have a Revert.
func (o *Object) RevertID() string { return o.Revert.id(o.explicitArgs()) }

// hasFlags reports whether a subcommand of ktriage fix has a flag for each change.
func hasFlags(changes []Change) bool {
	return !slices.ContainsFunc(changes, func(c Change) bool { return slices.Contains(revertOnly, c.Op) })
}

// revertOnly lists the operations that only ktriage fix revert makes.
var revertOnly = slices.Concat([]Op{Restore, Unset, Unmount, Remount, PrependFlag, Replace, PutBack, Reissue, PutBackCA, PutBackCAKey, TrustKeys}, objectOps)
