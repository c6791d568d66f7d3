package boltfile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

const (
	revisionSize = 17       // main, '_', sub; a tombstone has one more byte
	namedHistory = 64 << 10 // bytes of history from which a key's name is kept
	maxListed    = 10
)

// A scan summarises etcd's buckets. It knows keys by a 64-bit hash, so that millions fit in memory.
type scan struct {
	onCurrent func(key, value []byte) // if set, gets each current key, from the newest to the oldest
	// If they are set, onApplied gets the index of the last Raft entry in the database, and then onKeyValue the record of each current key.
	onApplied  func(index uint64)
	onKeyValue func(kv message, revision uint64)

	etcdfile.Summary
	identity *etcdfile.Identified // nil unless it is wanted
	recent   recent
	wanted   map[string][]etcdfile.Write // gets the history of its keys, the newest first
	pruned   int64                       // the history before it may be incomplete
	prefix   []byte
	tally    *keyspace.Tally
	seed     maphash.Seed
	seen     map[uint64]history
	named    map[uint64]etcdfile.Share
}

// history is the part of a key's history that is not yet in scan.named.
type history struct{ count, bytes uint32 }

func newScan(o keyspace.Options) *scan {
	return &scan{
		prefix: []byte(o.Prefix), tally: keyspace.NewTally(o), seed: maphash.MakeSeed(),
		seen: map[uint64]history{}, named: map[uint64]etcdfile.Share{},
	}
}

func (s *scan) buckets(ctx context.Context, tx *bolt.Tx) error {
	keys, meta := tx.Bucket([]byte("key")), tx.Bucket([]byte("meta"))
	if keys == nil || meta == nil {
		if tx.Bucket([]byte("members_removed")) != nil {
			return damagef("the key or meta bucket is missing")
		}
		return ErrNotEtcd
	}
	if v := meta.Get([]byte("finishedCompactRev")); len(v) >= revisionSize {
		s.Compacted = int64(binary.BigEndian.Uint64(v))
	}
	s.Revision, s.pruned = max(1, s.Compacted), s.Compacted
	if v := meta.Get([]byte("scheduledCompactRev")); len(v) >= revisionSize {
		s.pruned = max(s.pruned, int64(binary.BigEndian.Uint64(v)))
	}
	if err := cmp.Or(forEach(tx, "members", s.member), forEach(tx, "alarm", s.alarm)); err != nil {
		return err
	}
	if s.onApplied != nil {
		var index uint64
		if v := meta.Get([]byte("consistent_index")); len(v) == 8 {
			index = binary.BigEndian.Uint64(v)
		}
		s.onApplied(index)
	}
	if err := s.revisions(ctx, keys.Cursor()); err != nil {
		return err
	}
	for _, g := range s.tally.Usage().Groups {
		if g.Bytes > s.Largest.Bytes {
			s.Largest = etcdfile.Share{Name: g.Resource, Count: g.Keys, Bytes: g.Bytes}
		}
	}
	all := slices.SortedFunc(maps.Values(s.named), func(a, b etcdfile.Share) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Name, b.Name))
	})
	s.HistoryByKey = all[:min(len(all), maxListed)]
	return nil
}

func forEach(tx *bolt.Tx, bucket string, f func(k, v []byte) error) error {
	if b := tx.Bucket([]byte(bucket)); b != nil {
		return b.ForEach(f)
	}
	return nil
}

func (s *scan) member(_, v []byte) error {
	var m struct {
		ID        uint64
		Name      string
		PeerURLs  []string
		IsLearner bool
	}
	if json.Unmarshal(v, &m) != nil {
		return damagef("the member list cannot be decoded")
	}
	id := strconv.FormatUint(m.ID, 16)
	s.Members = append(s.Members, etcdfile.Member{ID: id, Name: m.Name, PeerURLs: m.PeerURLs, Learner: m.IsLearner})
	return nil
}

func (s *scan) alarm(k, _ []byte) error {
	m, ok := parseMessage(k) // etcdserverpb.AlarmMember
	if !ok {
		return damagef("the alarm list cannot be decoded")
	}
	who, kind := strconv.FormatUint(m[1].varint, 16), etcdserverpb.AlarmType(m[2].varint)
	if i := slices.IndexFunc(s.Members, func(m etcdfile.Member) bool { return m.ID == who }); i >= 0 {
		who = cmp.Or(s.Members[i].Name, who)
	}
	if kind != etcdserverpb.AlarmType_NONE {
		s.Alarms = append(s.Alarms, etcdfile.Alarm{Type: etcdfile.AlarmType(kind.String()), Member: who})
	}
	return nil
}

// revisions reads from newest to oldest, so the first record of a key is its current state.
func (s *scan) revisions(ctx context.Context, c *bolt.Cursor) error {
	var newer []byte
	putSeen := false
	for k, v := c.Last(); k != nil; k, v = c.Prev() {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		if len(k) < revisionSize || k[8] != '_' || newer != nil && bytes.Compare(k, newer) >= 0 {
			return damagef("revisions are malformed or out of order")
		}
		newer = k
		revision, tombstone := binary.BigEndian.Uint64(k), len(k) > revisionSize
		s.Revision = max(s.Revision, int64(revision))
		if len(v) == 0 { // the marker of etcdutl snapshot restore --bump-revision
			if s.identity != nil && !putSeen && !s.identity.Bumped {
				s.identity.Bumped, s.identity.Latest, s.recent = true, nil, recent{}
			}
			continue
		}
		kv, ok := parseMessage(v) // mvccpb.KeyValue
		key, modified, version, value := kv[1].bytes, kv[3].varint, kv[4].varint, kv[5].bytes
		if !ok || len(key) == 0 || !tombstone && modified != revision {
			return damagef("the record of revision %d cannot be decoded", revision)
		}
		putSeen = putSeen || !tombstone
		if s.identity != nil && len(s.identity.Latest) < etcdfile.LatestWrites {
			s.identity.Latest = append(s.identity.Latest, writeOf(kv, revision, tombstone))
		}
		if history, ok := s.wanted[string(key)]; ok {
			s.wanted[string(key)] = append(history, writeOf(kv, revision, tombstone))
		}
		if !bytes.HasPrefix(key, s.prefix) {
			continue
		}
		hash := maphash.Bytes(s.seed, key)
		_, superseded := s.seen[hash]
		if s.identity != nil && !superseded {
			s.recent.add(writeOf(kv, revision, tombstone))
		}
		if superseded || tombstone {
			s.addHistory(hash, key, len(key)+len(value))
			continue
		}
		s.seen[hash] = history{}
		s.addCurrent(key, value, int64(version))
		if s.onKeyValue != nil {
			s.onKeyValue(kv, revision)
		}
		if s.onCurrent != nil {
			s.onCurrent(key, value)
		}
		if s.identity != nil {
			identify(&s.identity.Identity, key, value, int64(revision))
		}
	}
	return nil
}

func (s *scan) addHistory(hash uint64, key []byte, size int) {
	s.History.Count++
	s.History.Bytes += int64(size)
	h := s.seen[hash]
	h.count++
	h.bytes += uint32(size)
	if n, ok := s.named[hash]; ok || h.bytes >= namedHistory {
		s.named[hash] = etcdfile.Share{Name: string(key), Count: n.Count + int64(h.count), Bytes: n.Bytes + int64(h.bytes)}
		h = history{}
	}
	s.seen[hash] = h
}

func (s *scan) addCurrent(key, value []byte, version int64) {
	s.Keys++
	s.tally.Add(key, int64(len(value)), version)
	if _, isObject := etcdkey.ResourceOf(string(key)); !isObject {
		return
	}
	s.Objects++
	switch plain, err := etcdvalue.Unframe(value); {
	case errors.Is(err, etcdvalue.ErrEncrypted):
		s.Encrypted++
	case errors.Is(err, etcdvalue.ErrUnknownAlgorithm):
		s.UnknownCompression++
	case err != nil || !wellFormed(plain):
		if s.Undecodable++; s.Undecodable <= maxListed {
			s.UndecodableKeys = append(s.UndecodableKeys, string(key))
		}
	}
}
