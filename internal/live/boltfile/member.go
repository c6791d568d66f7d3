package boltfile

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A Member is the data of an etcd member.
type Member struct {
	// Identified is its database, with the committed writes that are only in the WAL.
	etcdfile.Identified
	WAL WAL
}

// A WAL is what a member's write-ahead log adds to its database.
type WAL struct {
	// Cluster and Member are hexadecimal IDs. Commit is the last index that the member knew to be committed.
	Cluster, Member string
	Commit          uint64
	// Flaw says why the log does not show all writes.
	Flaw string
	// Replayed is the number of revisions that it has added to the database.
	Replayed int64
	// Uncommitted are later writes to lasting objects. Clients may have seen them succeed, because etcd does not sync
	// the commit index.
	Uncommitted []etcdfile.Write
}

// IdentifyMember is Identify for the database of a member together with its WAL. It reads a copy if etcd runs.
// The WAL's IDs and position are set even if the database is damaged or cannot be read.
func IdentifyMember(ctx context.Context, database, walDir string) (Member, error) {
	var m Member
	read := func(f *os.File) (err error) {
		m, err = identifyMember(ctx, f, walDir)
		return err
	}
	f, err := openRegular(database)
	if err == nil {
		err = read(f)
	}
	if errors.Is(err, ErrLocked) {
		err = readCopy(ctx, database, read)
	}
	if err != nil || !m.Scanned {
		m.WAL = walOf(readWAL(ctx, walDir, math.MaxUint64))
	}
	return m, err
}

func walOf(log *raftLog, flaw error) WAL {
	w := WAL{Cluster: log.cluster, Member: log.member, Commit: log.commit}
	if flaw != nil {
		w.Flaw = flaw.Error()
	}
	return w
}

func identifyMember(ctx context.Context, f *os.File, walDir string) (m Member, err error) {
	var log *raftLog
	var requests []*pb.InternalRaftRequest
	var r *replay
	var flaw error
	s := newScan(keyspace.Options{Depth: 1})
	s.identity = &m.Identified
	s.onApplied = func(index uint64) {
		if log, flaw = readWAL(ctx, walDir, index); flaw == nil {
			requests, flaw = log.decode()
		}
		r = newReplay(requests)
		s.onKeyValue = r.load
	}
	m.Summary, _, err = s.run(ctx, f)
	if m.Recent = s.recent.writes(); err != nil || !m.Scanned {
		return m, err
	}
	m.WAL = walOf(log, flaw)
	r.revision, r.alarms = m.Revision, m.Alarms
	var committed []leasedKey
	for i, request := range requests {
		writes, err := r.apply(request)
		if err != nil {
			m.WAL.Flaw = err.Error()
			break
		}
		for _, w := range writes {
			if log.after+uint64(i) < log.commit {
				committed = append(committed, w)
			} else if !w.Routine && !w.isHeartbeat() {
				m.WAL.Uncommitted = append(m.WAL.Uncommitted, w.Write)
			}
		}
	}
	m.add(committed)
	return m, nil
}

// decode returns the log's requests. Those that are none are empty.
func (l *raftLog) decode() (requests []*pb.InternalRaftRequest, _ error) {
	if next := l.after + uint64(len(l.requests)); l.last != next {
		return nil, fmt.Errorf("it ends at entry %d, and does not continue the database, which has entry %d", l.last, l.after)
	}
	for _, data := range l.requests {
		request := new(pb.InternalRaftRequest)
		if proto.Unmarshal(data, request) != nil { // a request of the v2 API, which etcd 3.5 still sends for its member attributes
			request.Reset()
		}
		requests = append(requests, request)
	}
	return requests, nil
}

// add adds committed writes, the oldest first, unless all are heartbeats.
func (m *Member) add(writes []leasedKey) {
	if !slices.ContainsFunc(writes, func(w leasedKey) bool { return !w.isHeartbeat() }) {
		return
	}
	last := writes[len(writes)-1].Revision
	m.WAL.Replayed, m.Revision, m.Bumped = last-m.Revision, last, false
	for _, w := range writes {
		m.Latest = append(m.Latest, w.Write)
	}
	slices.SortStableFunc(m.Latest, func(a, b etcdfile.Write) int { return int(b.Revision - a.Revision) })
}
