// Package journal keeps one file for each edit of ktriage fix: what it replaced, and how far it got.
package journal

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// NodeDir holds the edits of a node's files. It is fixed, so that doctor finds them.
const NodeDir = "/var/lib/ktriage/edits"

const version = 1

// A Stage is how far an edit got.
type Stage string

// The stages. The first three are unfinished.
const (
	Applying  Stage = "applying"
	Verifying Stage = "verifying"
	Restoring Stage = "restoring"
	Done      Stage = "done"
	Kept      Stage = "kept"     // ended by the operator, without verification
	Restored  Stage = "restored" // after a failure
	Undone    Stage = "undone"
)

// Unfinished reports whether an edit in this stage is running, or was killed.
func (s Stage) Unfinished() bool { return s == Applying || s == Verifying || s == Restoring }

// InEffect reports whether an edit in this stage can be undone.
func (s Stage) InEffect() bool { return s != Restored && s != Undone }

// A Kind is a kind of target.
type Kind string

// The kinds.
const (
	File   Kind = "file"
	Object Kind = "object"
	// Revert is an edit of a node's files that creates one, or that restarts a systemd service. Earlier releases cannot undo
	// such an edit, and refuse a kind that they do not know.
	Revert Kind = "file-revert"
)

// An Entry records one edit.
type Entry struct {
	Version int       `json:"version"`
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	Stage   Stage     `json:"stage"`
	Kind    Kind      `json:"kind"`
	// Target names what is edited, for the operator. Scope tells equal names apart, as by the cluster's UID.
	Target string `json:"target"`
	Scope  string `json:"scope,omitempty"`
	// Server is the URL of an object's API server. It is also the Scope if the cluster's UID could not be read.
	Server string `json:"server,omitempty"`
	// Program reads the edited file.
	Program string `json:"program,omitempty"`
	// Encrypts says that the new content may have encrypted objects which the previous one cannot read.
	Encrypts bool   `json:"encrypts,omitempty"`
	Items    []Item `json:"items"`
	// Unverified says that the edit is done, but was not verified.
	Unverified bool `json:"unverified,omitempty"`
	// Data is what else the kind needs for an undo.
	Data json.RawMessage `json:"data,omitempty"`

	// Running says that a process is working on the edit.
	Running bool `json:"-"`
}

// Concerns reports whether an object was edited in the cluster with a UID, which may be unknown, and a Server.
func (e *Entry) Concerns(uid, server string) bool {
	if uid != "" && e.Scope != e.Server {
		return e.Scope == uid
	}
	return e.Server == server
}

// An Item is a file or object that an edit changes.
type Item struct {
	Name   string `json:"name"`
	Before []byte `json:"before"`
	After  string `json:"after,omitempty"` // the Digest of the new content; empty if the edit removes the item
}

// Digest identifies content.
func Digest(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }

// A Dir is the directory of a journal.
type Dir string

// Entries returns the edits, oldest first. It returns those that it could read even with an error.
func (d Dir) Entries() ([]*Entry, error) {
	// An edit may begin or end during the listing.
	running := []string{d.Holder(), ""}
	files, err := os.ReadDir(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all []*Entry
	for _, f := range files {
		id, ok := strings.CutSuffix(f.Name(), ".json")
		if !ok || !f.Type().IsRegular() {
			continue
		}
		e := new(Entry)
		b, bad := os.ReadFile(d.File(id))
		if bad == nil {
			bad = json.Unmarshal(b, e)
		}
		if bad == nil && (e.Version != version || e.ID != id || len(e.Items) == 0) {
			bad = fmt.Errorf("not a journal entry of version %d", version)
		}
		if bad != nil {
			err = errors.Join(err, fmt.Errorf("read %s: %w", d.File(id), bad))
			continue
		}
		all = append(all, e)
	}
	running[1] = d.Holder()
	for _, e := range all {
		e.Running = e.Stage.Unfinished() && slices.Contains(running, e.ID)
	}
	slices.SortStableFunc(all, func(a, b *Entry) int { return a.Created.Compare(b.Created) })
	return all, err
}

// File returns the path of an entry.
func (d Dir) File(id string) string { return filepath.Join(string(d), id+".json") }

// NewID returns an ID that no entry has.
func (d Dir) NewID() string {
	for b := make([]byte, 3); ; {
		rand.Read(b)
		if _, err := os.Lstat(d.File(hex.EncodeToString(b))); err != nil {
			return hex.EncodeToString(b)
		}
	}
}

// Save writes an entry durably.
func (d Dir) Save(e *Entry) error {
	e.Version = version
	b, err := json.MarshalIndent(e, "", "  ")
	if err != nil {
		return err
	}
	return Replace(d.File(e.ID), append(b, '\n'), nil)
}

// Lock reserves the journal for an edit until unlock is called or the process ends.
func (d Dir) Lock(id string) (unlock func(), err error) {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(string(d), "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	// A reader holds the lock for a moment.
	for try := 0; !TryLock(f, true); try++ {
		if try == 10 {
			f.Close()
			return nil, fmt.Errorf("another edit (%s) is running", d.Holder())
		}
		time.Sleep(20 * time.Millisecond)
	}
	err = f.Truncate(0)
	if _, werr := f.WriteString(id); errors.Join(err, werr) != nil {
		return nil, errors.Join(err, werr, f.Close())
	}
	return func() { f.Close() }, nil
}

// Holder returns the ID of the running edit, or "".
func (d Dir) Holder() string {
	f, err := os.Open(filepath.Join(string(d), "lock"))
	if err != nil {
		return ""
	}
	defer f.Close()
	if TryLock(f, false) {
		return ""
	}
	id := make([]byte, 32)
	n, _ := f.Read(id)
	return string(id[:n])
}
