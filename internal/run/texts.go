package run

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/atomicfile"
)

// A textStore is a directory with the content of the configuration files that the local records list, named by their digests.
// Records are also in reports and captures, which people share, so the content is kept apart from them.
type textStore string

// texts returns "" if runs keep no record. Such a store has nothing.
func (env *Env) texts() textStore {
	if !env.Remembers() {
		return ""
	}
	if dir, err := env.StateDir(""); err == nil {
		return textStore(filepath.Join(dir, "healthy", "files"))
	}
	return ""
}

func (s textStore) path(digest string) string { return filepath.Join(string(s), filepath.Base(digest)) }

func (s textStore) read(digest string) (text string, ok bool) {
	if s == "" {
		return "", false
	}
	b, err := os.ReadFile(s.path(digest))
	return string(b), err == nil && host.TextDigest(b) == digest
}

// filter returns a record without the files that the store cannot restore. The record may be nil.
func (s textStore) filter(r *healthy.Record) *healthy.Record {
	isLost := func(p healthy.Part) bool {
		if p.File.Digest == "" {
			return false
		}
		_, isStored := s.read(p.File.Digest)
		return !isStored
	}
	if r == nil || !slices.ContainsFunc(r.Setup.Parts, isLost) {
		return r
	}
	kept := *r
	kept.Setup.Parts = slices.DeleteFunc(slices.Clone(r.Setup.Parts), isLost)
	return &kept
}

// unlistedFor is how long a text stays after the last healthy run that listed it. Other clusters' records share the store.
const unlistedFor = 2 * healthy.Memory

// keep stores the texts that a record lists, and removes those that no record has listed for long.
func (s textStore) keep(r *healthy.Record, nodes filecopy.Nodes) (err error) {
	for _, p := range r.Setup.Parts {
		if p.File.Digest == "" || s == "" {
			continue
		}
		if _, isStored := s.read(p.File.Digest); isStored {
			err = errors.Join(err, os.Chtimes(s.path(p.File.Digest), time.Time{}, r.At))
		} else if text, ok := nodes.Text(p.File.Digest); ok {
			err = errors.Join(err, os.MkdirAll(string(s), 0o700), atomicfile.WriteFile(s.path(p.File.Digest), []byte(text)))
		}
	}
	entries, _ := os.ReadDir(string(s)) // it does not exist until a run has seen a node
	for _, e := range entries {
		if info, unread := e.Info(); unread == nil && r.At.Sub(info.ModTime()) > unlistedFor {
			err = errors.Join(err, os.Remove(s.path(e.Name())))
		}
	}
	return err
}

// withoutReplacedFiles drops the earlier version of each file whose present content stays on its node. The record would
// otherwise carry that version along, and restoring it would lose everything that has changed since.
func withoutReplacedFiles(parts []healthy.Part, nodes filecopy.Nodes) []healthy.Part {
	parts = slices.Clone(parts)
	for _, n := range nodes {
		for _, v := range n.Files.Versions {
			if !v.HasCredential || v.IsFaulty() {
				continue
			}
			parts = slices.DeleteFunc(parts, func(p healthy.Part) bool {
				return p.Name == n.Node.Name && p.File.Path == v.Path && p.File.Digest != v.Digest
			})
		}
	}
	return parts
}
