package recovery

import (
	"fmt"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A Bound says which data on a node a snapshot may replace without the operator's consent. The runbook
// enforces it on each node, when its etcd has stopped: no other node can read that database.
type Bound struct {
	UpTo int64 // any revision up to this one
	Also int64 // and this one, which was shown to add nothing; 0 if there is none

	// Loss says what replacing the node's data is already known to lose; it may be empty.
	Loss string
	// Separate says that the node has left the cluster, so that its data is no substitute for the snapshot.
	Separate bool
	// CannotCopy says that a copy of the node's database would not keep what Loss names.
	CannotCopy bool
}

// restoreJump is a rise in revision that only --bump-revision explains.
const restoreJump = 100_000_000

// BoundFor returns the bound of one member's node. The survey must be SurveyedFor the snapshot.
func (s Survey) BoundFor(p staticetcd.Peer, snapshot etcdfile.Identified, restored bool) Bound {
	b := Bound{UpTo: snapshot.Revision}
	if (restored || len(snapshot.Members) == 1) && !Lists(snapshot.Members, p) {
		b.UpTo = 1 // the revisions of a cluster that it was not part of say nothing about its data
	}
	store, hadPeers := s.Files.Store, len(snapshot.Members) > 1
	file := s.snapshotView(snapshot)
	relation := Compare(file, store)
	if store.Bumped && relation == Holds {
		b.Also = store.Revision // an earlier restore, which the other nodes share
	}
	if s.Node.HasURL(p.URLs) && store.Keys > 0 {
		if relation == Holds {
			b.Also = store.Revision
		} else {
			b.UpTo, b.Loss = 1, relation.Describe("the snapshot", file, store)
		}
		b.Separate = hadPeers && len(store.Members) == 1 && (relation == Foreign || store.Revision > snapshot.Revision+restoreJump)
	}
	if s.Node.HasURL(p.URLs) {
		if loss := s.lossBeyondDatabase(snapshot, relation); loss != "" {
			b.UpTo, b.Also, b.Loss, b.CannotCopy = 1, 0, loss, true
		}
	}
	v, running := s.ViewOf(p)
	if !running || v.Revision <= 1 {
		return b
	}
	continued := Compare(v, snapshot)
	b.Separate = hadPeers && v.Alone() && (continued != Holds && continued != Unproven || v.Revision > snapshot.Revision+restoreJump)
	switch {
	case b.Loss != "" || v.Revision == b.Also:
	case b.Separate:
		b.Loss = p.Label() + " runs a separate cluster of one, whose own writes the snapshot lacks"
	case snapshot.UID != "" && v.Match == etcd.OtherStore:
		b.UpTo, b.Loss = 1, p.Label()+" has data with another kube-system UID than the snapshot"
	case v.Revision > snapshot.Revision:
		b.Loss = Older.Describe("the snapshot", file, etcdfile.Identified{Summary: etcdfile.Summary{Name: p.Label(), Revision: v.Revision}})
	}
	return b
}

// lossBeyondDatabase says what a snapshot may lose although it has all that can be read in the node's database, or returns "".
func (s Survey) lossBeyondDatabase(snapshot etcdfile.Identified, relation Relation) string {
	store, wal := s.Files.Store, s.Files.WAL
	lacksOnlyWAL := relation == Older && snapshot.Revision >= store.Revision-wal.Replayed
	switch doubt := s.Files.doubt(); {
	case relation != Holds && !lacksOnlyWAL:
		return ""
	case doubt != "":
		return "ktriage cannot tell whether the snapshot has all writes of " + s.Node.Label() + ", because " + doubt
	case lacksOnlyWAL:
		return fmt.Sprintf("The snapshot lacks committed writes that are only in the WAL of %s, such as one to %q. "+
			"etcd adds them to its database when it starts, even without quorum", s.Node.Label(), store.Latest[0].Key)
	}
	for _, w := range wal.Uncommitted {
		if w.Revision > snapshot.Revision {
			return fmt.Sprintf("The WAL of %s ends with writes that the snapshot lacks and that may have been acknowledged, such as one to %q",
				s.Node.Label(), w.Key)
		}
	}
	return ""
}
