package sequence

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/live/journal"
)

const version = 1

// A Store is a directory with one file for each run of a plan.
type Store struct{ dir journal.Dir }

// StoreIn returns the store of a state directory.
func StoreIn(stateDir string) Store { return Store{journal.Dir(filepath.Join(stateDir, "plans"))} }

// NewID returns an ID that no record has.
func (s Store) NewID() string { return s.dir.NewID() }

// Records returns the plans, the newest first. It returns those that it could read even with an error.
func (s Store) Records() ([]*Record, error) {
	files, err := os.ReadDir(string(s.dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all []*Record
	for _, file := range files {
		id, isRecord := strings.CutSuffix(file.Name(), ".json")
		if !isRecord {
			continue
		}
		record, unreadable := s.Find(id)
		if err = errors.Join(err, unreadable); record != nil {
			all = append(all, record)
		}
	}
	slices.SortStableFunc(all, func(a, b *Record) int { return b.Created.Compare(a.Created) })
	return all, err
}

// Find returns nil if there is no plan with the ID.
func (s Store) Find(id string) (*Record, error) {
	if id == "" || strings.ContainsAny(id, `/\.`) {
		return nil, nil
	}
	text, err := os.ReadFile(s.dir.File(id))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	record := new(Record)
	if err == nil {
		err = json.Unmarshal(text, record)
	}
	if err == nil {
		err = record.validate(id)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.dir.File(id), err)
	}
	return record, nil
}

// Named is Find for an ID that a person gives. That of a report's plan or problem stands for the latest run of it.
func (s Store) Named(id string) (*Record, error) {
	if record, err := s.Find(id); record != nil || err != nil || id == "" {
		return record, err
	}
	all, _ := s.Records() // ktriage fix undo --list reports an unreadable one
	for _, record := range all {
		if record.HasStarted() && (record.Plan == id || record.Problem.ID == id) {
			return record, nil
		}
	}
	return nil, nil
}

func (r *Record) validate(id string) error {
	if r.Version != version || r.ID != id || len(r.Steps) == 0 {
		return fmt.Errorf("not the journal of a plan, in version %d", version)
	}
	if i := slices.IndexFunc(r.Steps, func(s Step) bool { return s.Fix.Action == nil }); i >= 0 {
		return fmt.Errorf("step %d has no command", i+1)
	}
	return nil
}

// Lock reserves the store for a plan until unlock is called or the process ends.
func (s Store) Lock(id string) (unlock func(), err error) { return s.dir.Lock(id) }

// IsRunning reports whether a process is working on a plan.
func (s Store) IsRunning(id string) bool { return s.dir.Holder() == id }

// Save writes a record durably. The caller must hold the lock.
func (s Store) Save(r *Record) error {
	r.Version = version
	text, err := json.MarshalIndent(r, "", "  ")
	if err == nil {
		err = journal.Replace(s.dir.File(r.ID), append(text, '\n'), nil)
	}
	if err != nil {
		return fmt.Errorf("write the journal of plan %s: %w", r.ID, err)
	}
	return nil
}
