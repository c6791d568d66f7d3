// Package restore repairs a configuration file from an earlier copy, and takes as little from that copy as it can.
//
// The file may have been changed on purpose since the copy was made. The diagnosis and the edit on the node both call [Plan],
// each with the facts that it has.
package restore

import (
	"cmp"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/syntaxfix"
)

// A Request has what is known about a faulty file.
type Request struct {
	Type host.FileType
	Role host.Role
	// Present is empty if the file is missing.
	Present []byte
	// Copy is a valid earlier content. Saved is when it was made or last seen to work, and may be zero.
	Copy  []byte
	Saved time.Time
	// LaterChange is set if the file may have been changed between the copy and the fault.
	LaterChange *host.Trace
	// Error is the last error of the program that reads the file, if it is known.
	Error string
	// Node and Mirror show what a static pod last ran with. Mirror may be nil.
	Node   host.Node
	Mirror *Mirror
	// IsPathInUse reports whether a change lets the program write to a path that holds something else. It is nil away from the node.
	IsPathInUse func(setup.Change) bool
}

// An OutdatedError says that lost content would come from a copy that may lack a later change.
type OutdatedError struct{ host.Trace }

func (e OutdatedError) Error() string { return "the copy may lack a later change: " + e.Trace.String() }

// A Result is the new content of a file.
type Result struct {
	Text []byte
	// Notes tell the operator what is kept and what is lost.
	Notes []string
	// MayBeOutdated says that lost content comes from the copy, and that nothing shows whether it had changed since.
	MayBeOutdated bool
}

// Plan returns the smallest repair of a file, or the reason why the copy must not be used.
func Plan(r Request) (Result, error) {
	if format, hasSyntax := content.FormatOf(r.Type); hasSyntax {
		if fix, ok := syntaxfix.Correct(format, r.Present); ok && IsLoadable(r.Type, fix.Text) {
			return Result{Text: fix.Text, Notes: []string{"corrects only the syntax: " + fix.Description}}, nil
		}
	}
	result, err := r.takeBackFault()
	if r.Type == host.ManifestFile {
		result, err = r.withLastRun(result, err)
	}
	if err != nil {
		// A setting that must stay is the more useful reason.
		return Result{}, cmp.Or(r.checkKept(r.Copy), err)
	}
	if result.MayBeOutdated && r.LaterChange != nil {
		return Result{}, OutdatedError{*r.LaterChange}
	}
	if result.MayBeOutdated {
		result.Notes = append(result.Notes, "WARNING: ktriage cannot tell whether the missing content was changed after the copy was made; any such change is lost")
	}
	return result, r.checkKept(result.Text)
}

// IsLoadable reports whether a file's reader accepts its form. A truncated manifest is often valid YAML, but no complete pod.
func IsLoadable(t host.FileType, text []byte) bool {
	if t != host.ManifestFile {
		return content.IsValid(t, text)
	}
	_, err := content.ParsePod(text)
	return err == nil && host.ParseManifest("", text).Broken == ""
}
