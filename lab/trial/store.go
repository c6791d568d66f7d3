package trial

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// DefaultDir holds the results of all measurements. It is relative to lab/, and so part of the repository.
const DefaultDir = "results/trials"

// A Retention says which results of a fault a store keeps.
type Retention int

const (
	// EachBuild keeps one result for each build, in DIR/BUILD/FAULT.json.
	EachBuild Retention = iota
	// LatestBuild keeps only the latest result, in DIR/FAULT.json.
	LatestBuild
)

// A Record is the file of one result.
type Record[R any] struct {
	Fault  string    `json:"fault"`
	Digest string    `json:"digest,omitempty"`
	Build  string    `json:"build"`
	Saved  time.Time `json:"saved,omitzero"`
	Result R         `json:"result"`
}

// Identity is that of the fault when it was tried.
func (r Record[R]) Identity() Identity { return Identity{ID: r.Fault, Digest: r.Digest} }

// A Store is a directory with one file for each result.
type Store[R any] struct {
	dir       string
	retention Retention

	mu sync.Mutex
	// records are by file name.
	records map[string]Record[R]
}

// Open reads the results in a directory, which need not exist.
func Open[R any](dir string, retention Retention) (*Store[R], error) {
	s := &Store[R]{dir: dir, retention: retention, records: map[string]Record[R]{}}
	pattern := "*/*.json"
	if retention == LatestBuild {
		pattern = "*.json"
	}
	names, err := fs.Glob(os.DirFS(dir), pattern)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		file := filepath.Join(dir, name)
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		var record Record[R]
		if err := json.Unmarshal(data, &record); err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
		if want := s.file(record.Fault, record.Build); file != want {
			return nil, fmt.Errorf("%s is not the file of a result: that of %q would be %s", file, record.Fault, want)
		}
		s.records[file] = record
	}
	return s, nil
}

func (s *Store[R]) file(fault, build string) string {
	name := FileName(fault)
	if name != fault { // two IDs must not share a file
		name += "-" + Digest([]byte(fault))[:6]
	}
	if s.retention == LatestBuild {
		return filepath.Join(s.dir, name+".json")
	}
	return filepath.Join(s.dir, build, name+".json")
}

// Captures is the directory for a trial's reports and captures. They are large, so git ignores it.
func (s *Store[R]) Captures(fault string) string {
	return filepath.Join(s.dir, "captures", FileName(fault))
}

// Get returns a build's result of a fault, unless the fault was edited since.
func (s *Store[R]) Get(id Identity, build string) (result R, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	record, exists := s.records[s.file(id.ID, build)]
	if !exists || record.Build != build || record.Digest != id.Digest {
		return result, false
	}
	return record.Result, true
}

// Records lists the results of all builds, the oldest first.
func (s *Store[R]) Records() []Record[R] {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.records), func(a, b Record[R]) int {
		return cmp.Or(a.Saved.Compare(b.Saved), cmp.Compare(a.Fault, b.Fault), cmp.Compare(a.Build, b.Build))
	})
}

// Save adds or replaces a result. Its file is never left half written.
func (s *Store[R]) Save(id Identity, build string, result R) error {
	record := Record[R]{Fault: id.ID, Digest: id.Digest, Build: build, Saved: time.Now().UTC().Truncate(time.Second), Result: result}
	data, err := json.MarshalIndent(record, "", "  ")
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	file := s.file(id.ID, build)
	if err := WriteFile(file+".new", append(data, '\n'), 0o644); err != nil {
		return err
	}
	if err := os.Rename(file+".new", file); err != nil {
		return err
	}
	s.records[file] = record
	return nil
}
