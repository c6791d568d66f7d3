package recovery

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/etcdfile"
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
	case v.Trace == etcdfile.Missing:
		return Diverged
	case v.Trace == etcdfile.Found, v.Compared && continues(v.Members, db.Members):
		return Holds
	}
	return Unproven
}

// CompareFiles returns how a snapshot stands to a database.
func CompareFiles(snapshot, db etcdfile.Identified) Relation {
	v := View{Members: snapshot.Members, Revision: snapshot.Revision, Compared: true, Match: MatchOf(snapshot.Identity, db.Identity)}
	// An untouched restore has no writes of its own.
	if db.Bumped || len(db.Latest) > 0 && slices.Equal(snapshot.Latest, db.Latest) {
		v.Trace = etcdfile.Found
	}
	return Compare(v, db)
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

// Describe says what is wrong with the store that is called name, given its revision.
func (r Relation) Describe(name string, revision int64, db etcdfile.Identified) string {
	switch r {
	case Empty:
		return fmt.Sprintf("%s holds no Kubernetes data, but %s has %d keys", name, db.Name, db.Keys)
	case Foreign:
		return fmt.Sprintf("%s has another kube-system UID than %s, as after a start with an empty data directory", name, db.Name)
	case Older:
		return fmt.Sprintf("%s is %d revisions ahead of %s", db.Name, db.LastWrite()-revision, name)
	case Diverged:
		return fmt.Sprintf("%s lacks the last writes of %s, as after a restore", name, db.Name)
	}
	return fmt.Sprintf("nothing shows that %s has the last writes of %s", name, db.Name)
}
