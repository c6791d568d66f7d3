package fileedit

import (
	"errors"
	"os"
	"path"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

func digest(content []byte) string {
	if content == nil {
		return ""
	}
	return journal.Digest(content)
}

// add makes a file part of the edit. A nil content stands for a file that does not exist.
func (e *Edit) add(file string, before, after []byte) (err error) {
	e.Entry.Items = append(e.Entry.Items, journal.Item{Name: file, Before: before, After: digest(after)})
	e.after[file] = after
	if before == nil {
		e.attributes[file], err = e.node.newAttributes(e.newFileMode)
		return err
	}
	e.attributes[file], err = e.node.attributes(file)
	return err
}

// setMainFile names the file that is in effect both before and after the edit.
func (e *Edit) setMainFile(file string) {
	e.mainFile = file
	e.runningFile = file
}

// contentOf returns what an edited file has after a write in a direction.
func (e *Edit) contentOf(it journal.Item, d txn.Direction) []byte {
	if d == txn.Forward {
		return e.after[it.Name]
	}
	return it.Before
}

// effective returns the content that is in effect after a write in a direction.
func (e *Edit) effective(d txn.Direction) []byte {
	for _, it := range e.Entry.Items {
		if d == txn.Back && it.Name == e.runningFile {
			return it.Before
		}
	}
	return e.after[e.mainFile]
}

// writes reports whether the edit gives a file new content, also through a link.
func (e *Edit) writes(file string) bool {
	for written := range e.after {
		if e.node.resolve(written) == e.node.resolve(file) || written == file {
			return true
		}
	}
	return false
}

// saveCopies keeps the previous files beside the journal, for a restore without ktriage.
func (e *Edit) saveCopies(nameOfCopy func(file string) string) error {
	dir := e.node.root.Path(path.Join(journal.NodeDir, e.Entry.ID))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, it := range e.Entry.Items {
		if it.Before == nil {
			continue
		}
		if err := journal.Replace(filepath.Join(dir, nameOfCopy(it.Name)), it.Before, nil); err != nil {
			return err
		}
	}
	return nil
}

// writeFiles gives each file its new content. The main file is the last.
func (e *Edit) writeFiles() error {
	for _, it := range e.Entry.Items {
		if it.Name == e.mainFile {
			continue
		}
		if err := e.writeFile(it.Name); err != nil {
			return err
		}
	}
	return e.writeFile(e.mainFile)
}

func (e *Edit) writeFile(file string) error {
	return e.node.write(file, e.after[file], e.attributes[file])
}

// restoreFiles gives files their previous content, in order. It goes on after an error.
func (e *Edit) restoreFiles(items []journal.Item) (err error) {
	for _, it := range items {
		err = errors.Join(err, e.node.write(it.Name, it.Before, e.attributes[it.Name]))
	}
	return err
}
