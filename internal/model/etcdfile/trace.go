package etcdfile

import (
	"cmp"
	"errors"
	"slices"
)

// A Write is one revision of a key.
type Write struct {
	Key      string
	Revision int64
	Created  int64 `json:",omitempty"` // the key's create revision; 0 for a deletion
	Version  int64 `json:",omitempty"` // counts the key's puts since then
	Deleted  bool  `json:",omitempty"`
	// Routine says that the control plane rewrites and deletes such keys by itself, as it does Leases and Events.
	Routine bool `json:",omitempty"`
}

// A Trace says whether a store's history includes the writes of a database.
type Trace struct {
	Result TraceResult
	Key    string // a write that is Missing or Absent
}

// A TraceResult is the strength of that evidence.
type TraceResult string

// The results. All but Found and Missing arise only after the store was compacted.
const (
	Untraced TraceResult = ""        // no write could be compared
	Found    TraceResult = "found"   // it has the last write
	Partial  TraceResult = "partial" // it has every recent lasting object, as it was or changed since
	Absent   TraceResult = "absent"  // it lacks a lasting object, which it may have deleted or never had
	Missing  TraceResult = "missing" // it contradicts a write
)

// A Store returns a key as it was at a revision, or as it is for 0. The Write is zero if the key is absent.
type Store func(key string, revision int64) (Write, error)

// The errors of a Store that say something about the history.
var (
	ErrCompacted = errors.New("the revision is compacted")
	ErrFuture    = errors.New("the revision is in the future")
)

// LatestWrites is too many for two diverged stores to share by chance.
const LatestWrites = 16

// Witnesses returns the writes by which the database is recognised in another store, the newest first.
func (db Identified) Witnesses() []Write {
	writes := slices.Concat(db.Latest, db.Recent)
	slices.SortFunc(writes, func(a, b Write) int { return cmp.Or(cmp.Compare(b.Revision, a.Revision), cmp.Compare(a.Key, b.Key)) })
	return slices.Compact(writes)
}

// Trace looks for a database's witnesses. Revisions alone cannot show that the store has them: one that was restored
// or rolled back counts on by itself. But two stores that share a write share all earlier ones, so only the writes
// after the last shared one are in doubt.
func (s Store) Trace(writes []Write) (Trace, error) {
	var shared int64 // the histories are equal up to this revision
	var absent Write
	compacted, confirmed, seen := false, 0, map[string]bool{}
	for _, w := range writes {
		var c comparison
		var err error
		if !compacted {
			c, err = s.inHistory(w)
			compacted = errors.Is(err, ErrCompacted)
		}
		if compacted {
			if seen[w.Key] {
				continue // only a key's last write can be compared with its current state
			}
			c, err = s.inCurrentState(w, writes[0].Revision)
		}
		switch {
		case c.contradicts, errors.Is(err, ErrFuture):
			return Trace{Missing, w.Key}, nil
		case err != nil:
			return Trace{}, err
		case c.absent && !w.Routine && w.Created > absent.Created:
			absent = w
		}
		seen[w.Key], shared = true, max(shared, c.shared)
		if w.Revision <= shared {
			if confirmed++; confirmed == LatestWrites {
				break
			}
		}
	}
	switch {
	case absent.Created > shared: // otherwise the store had the key, and has deleted it
		return Trace{Absent, absent.Key}, nil
	case shared == 0:
		return Trace{}, nil
	case shared == writes[0].Revision:
		return Trace{Result: Found}, nil
	}
	return Trace{Result: Partial}, nil
}

// A comparison is what one write shows.
type comparison struct {
	shared      int64 // a revision at which both stores wrote the key
	contradicts bool
	absent      bool
}

func (s Store) inHistory(w Write) (comparison, error) {
	then, err := s(w.Key, w.Revision)
	same := then.Revision == w.Revision
	if w.Deleted && err == nil && then.Revision == 0 { // a store that never had the key lacks it too
		then, err = s(w.Key, w.Revision-1)
		same = then.Revision != 0
	} else if w.Deleted {
		same = false
	}
	if err != nil || !same {
		return comparison{contradicts: err == nil}, err
	}
	return comparison{shared: w.Revision}, nil
}

// inCurrentState compares a key's last write in a database whose own last revision is last.
func (s Store) inCurrentState(w Write, last int64) (comparison, error) {
	switch now, err := s(w.Key, 0); {
	case err != nil:
		return comparison{}, err
	case now.Revision == 0, now.Created > last: // deleted, and perhaps created again
		return comparison{absent: !w.Deleted}, nil
	case now.Created != w.Created:
		return comparison{contradicts: true}, nil
	case now.Revision == w.Revision:
		return comparison{shared: w.Revision}, nil
	case now.Revision <= last || now.Version <= w.Version:
		return comparison{contradicts: true}, nil
	}
	return comparison{shared: w.Created}, nil
}
