package recovery

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A Relation says how one store stands to another that it would replace.
type Relation int

// The relations. Only Holds allows a replacement.
const (
	Unproven Relation = iota // nothing shows that it has the other's last writes
	Holds                    // it has every write of the other
	Empty
	Foreign  // it has another kube-system UID
	Older    // its revision is lower
	Diverged // its revision is not lower, but it lacks writes of the other
)

// Compare returns how a store, described as a view that was compared with db, stands to db.
func Compare(v View, db etcdfile.Identified) Relation {
	switch {
	case db.Keys == 0:
		return Holds
	case v.Revision <= 1, v.Compared && db.UID != "" && v.Match == "":
		return Empty
	case db.UID != "" && v.Match == etcd.OtherStore:
		return Foreign
	case v.Revision < db.LastWrite():
		return Older
	case v.Trace.Result == etcdfile.Missing:
		return Diverged
	// Member IDs alone prove nothing: members that were rolled back keep theirs.
	case v.Trace.Result == etcdfile.Found, v.Trace.Result == etcdfile.Partial && continues(v.Members, db.Members):
		return Holds
	}
	return Unproven
}

// snapshotView describes a snapshot as a member that was compared with the local database.
func (s Survey) snapshotView(snapshot etcdfile.Identified) View {
	db := s.Files.Store
	v := View{
		Members: snapshot.Members, Revision: snapshot.Revision,
		Compared: true, Match: MatchOf(snapshot.Identity, db.Identity), Trace: s.Files.InSnapshot,
	}
	// An untouched restore has no writes of its own.
	if db.Bumped || len(db.Latest) > 0 && slices.Equal(snapshot.Latest, db.Latest) {
		v.Trace = etcdfile.Trace{Result: etcdfile.Found}
	}
	return v
}

// MatchOf compares a database's kube-system UID with another's. It is empty if the first has none.
func MatchOf(db, other etcdfile.Identity) etcd.Match {
	switch db.UID {
	case "":
		return ""
	case other.UID:
		return etcd.SameStore
	}
	return etcd.OtherStore
}

// continues reports whether a member list descends from an earlier one through Raft. A restore gives
// new IDs to members that had joined, but may give the first member its old one.
func continues(now, before []etcdfile.Member) bool {
	shared := 0
	for _, m := range before {
		if listsID(now, m.ID) {
			shared++
		}
	}
	return shared > 1 && shared > len(before)/2
}

// Describe says what is wrong with the store that is called name.
func (r Relation) Describe(name string, v View, db etcdfile.Identified) string {
	switch r {
	case Empty:
		return fmt.Sprintf("%s holds no Kubernetes data, but %s has %d keys", name, db.Name, db.Keys)
	case Foreign:
		return fmt.Sprintf("%s has another kube-system UID than %s, as after a start with an empty data directory", name, db.Name)
	case Older:
		return fmt.Sprintf("%s is %d revisions ahead of %s", db.Name, db.LastWrite()-v.Revision, name)
	case Diverged:
		return fmt.Sprintf("%s lacks the last writes of %s, such as one to %q, as after a restore or a rollback", name, db.Name, v.Trace.Key)
	}
	if v.Trace.Result == etcdfile.Absent {
		return fmt.Sprintf("%s lacks %q, which %s has; its compacted history does not show whether it deleted that key or never had it",
			name, v.Trace.Key, db.Name)
	}
	return fmt.Sprintf("nothing shows that %s has the last writes of %s", name, db.Name)
}
