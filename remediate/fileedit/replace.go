package fileedit

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/parse/syntaxfix"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A replacement is a file with its present and its new content. before is nil if the file does not exist.
type replacement struct {
	file          string
	fileType      host.FileType
	before, after []byte
	isCorrection  bool            // after is before with its syntax corrected
	mirror        *restore.Mirror // of a manifest; may be nil
}

// planReplacement plans to correct one file, or to repair it from a copy. The guards then compare the two contents, as
// for any edit. The caller adds the file.
func (e *Edit) planReplacement(f *edit.File, reader host.Role) (replacement, error) {
	r, err := e.node.readReplacement(f)
	if err != nil {
		return r, err
	}
	err = e.narrowReplacement(f, reader, &r)
	return r, err
}

// narrowReplacement narrows the replacement that f asks for, and makes its file the main one.
func (e *Edit) narrowReplacement(f *edit.File, reader host.Role, r *replacement) error {
	source := f.Revert.Replacement
	request := restore.Request{
		Role:        reader,
		Saved:       source.Saved,
		Error:       source.Error,
		LaterChange: e.node.tracesOf(reader, *r).Since(source.Saved),
	}
	if err := e.narrow(r, request); err != nil {
		return usererr.Hint(fmt.Errorf("%s is not replaced: %w", r.file, err),
			"correct the file by hand; the earlier content is in "+placeOfCopy(f))
	}
	e.Entry.Kind = journal.Revert
	e.setMainFile(r.file)
	return nil
}

// tracesOf returns the signs that a file was changed before its fault.
func (n *Node) tracesOf(reader host.Role, r replacement) host.Traces {
	if r.fileType == host.ManifestFile {
		return n.found.ManifestTraces(reader)
	}
	version := host.Version{Role: reader, Type: r.fileType, Path: r.file}
	return machine.Traces(machine.Config{Root: string(n.root)}, version)
}

// placeOfCopy says where the operator finds the content that a replacement uses.
func placeOfCopy(f *edit.File) string {
	if len(f.Revert.Replicas) > 0 {
		return "the same file on " + f.Revert.Replicas[0]
	}
	recorded := "healthy/files/" + f.Changes[0].Value + " in ktriage's state directory, where doctor ran"
	return cmp.Or(f.Revert.Replacement.Backup, recorded)
}

// narrow reduces a replacement to what repairs the file, and refuses one that would lose a setting that must stay.
func (e *Edit) narrow(r *replacement, request restore.Request) error {
	if r.isCorrection {
		return nil
	}
	request.Type = r.fileType
	request.Present = r.before
	request.Copy = r.after
	request.Node = e.node.found
	request.Mirror = r.mirror
	result, err := restore.Plan(request)
	if err != nil {
		return err
	}
	r.after = result.Text
	e.notes = append(e.notes, result.Notes...)
	if pod, _ := content.ParsePod(r.after); pod != nil && result.MayBeOutdated {
		return e.node.checkNoNewerConfiguration(pod, request.Saved)
	}
	return nil
}

// addReplacement gives a missing file the owner and mode of its backup, which may hold a credential.
func (e *Edit) addReplacement(f *edit.File, r replacement) error {
	err := e.add(r.file, r.before, r.after)
	if backup := f.Revert.Replacement.Backup; err == nil && r.before == nil && backup != "" {
		e.attributes[r.file], err = attributesOf(e.node.resolve(backup))
	}
	return err
}

func refuseReplacement(r replacement, err error) error {
	return usererr.Hint(fmt.Errorf("%s is not replaced: %w", r.file, err), "correct the file by hand")
}

func refuseOtherFile(f *edit.File, r replacement) error {
	return refuseReplacement(r, fmt.Errorf("it is not the %s that this node uses", f.Kind))
}

// readReplacement gets the new content from its source, and checks that it is the one that the diagnosis chose.
func (n *Node) readReplacement(f *edit.File) (r replacement, err error) {
	if len(f.Changes) != 1 || f.Revert == nil || f.Revert.Replacement == nil {
		return r, errors.New("a file cannot be replaced and changed in one edit")
	}
	source := f.Revert.Replacement
	r.file = f.Changes[0].Name
	r.fileType = source.Type
	if r.before, err = n.read(r.file); err != nil {
		return r, err
	}
	switch {
	case source.IsRemote:
		r.after = []byte(source.Text)
	case source.Backup != "":
		dir := n.existingDirectoryOf(r.file)
		if r.after, _, err = trusted.Read(n.resolve(source.Backup), n.resolve(dir), maxManifestSize); err != nil {
			return r, err
		}
	default:
		format, _ := content.FormatOf(r.fileType)
		fix, _ := syntaxfix.Correct(format, r.before) // without one, the digest differs
		r.after = fix.Text
		r.isCorrection = true
	}
	isDiagnosed := r.after != nil && host.TextDigest(r.after) == f.Changes[0].Value
	if !isDiagnosed || !content.IsValid(r.fileType, r.after) {
		return r, fmt.Errorf("the new content of %s, from %s: %w", r.file, f.Revert.Source, txn.ErrChanged)
	}
	return r, nil
}

// existingDirectoryOf returns the directory of a file or, if that was deleted too, the nearest one above it.
func (n *Node) existingDirectoryOf(file string) string {
	dir := path.Dir(file)
	for len(dir) > 1 && !n.root.Exists(dir) {
		dir = path.Dir(dir)
	}
	return dir
}
