package boltfile

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// Trace looks for another database's writes, the newest first, in a file.
func Trace(ctx context.Context, path string, writes []etcdfile.Write) (etcdfile.Trace, error) {
	f, err := os.Open(path)
	if err != nil {
		return etcdfile.Trace{}, err
	}
	s := newScan(keyspace.Options{Depth: 1})
	s.wanted = map[string][]etcdfile.Write{}
	for _, w := range writes {
		s.wanted[w.Key] = nil
	}
	if summary, _, err := s.run(ctx, f); err != nil {
		return etcdfile.Trace{}, err
	} else if summary.Damage != "" {
		return etcdfile.Trace{}, errors.New(summary.Damage)
	}
	return etcdfile.Store(s.keyAt).Trace(writes)
}

func (s *scan) keyAt(key string, revision int64) (etcdfile.Write, error) {
	switch revision = cmp.Or(revision, s.Revision); {
	case revision > s.Revision:
		return etcdfile.Write{}, etcdfile.ErrFuture
	case revision < s.pruned:
		return etcdfile.Write{}, etcdfile.ErrCompacted
	}
	history := s.wanted[key]
	if i := slices.IndexFunc(history, func(w etcdfile.Write) bool { return w.Revision <= revision }); i >= 0 && !history[i].Deleted {
		return history[i], nil
	}
	return etcdfile.Write{}, nil
}

// routineResources are created and deleted, or rewritten, by controllers and kubelets all day.
var routineResources = []string{
	"leases", "events", "nodes", "pods", "jobs", "replicasets", "controllerrevisions", "endpoints", "endpointslices",
	"certificatesigningrequests", "volumeattachments", "ipaddresses",
}

// writeOf converts an mvccpb.KeyValue.
func writeOf(kv message, revision uint64, tombstone bool) etcdfile.Write {
	w := etcdfile.Write{
		Key: string(kv[1].bytes), Revision: int64(revision), Created: int64(kv[2].varint), Version: int64(kv[4].varint), Deleted: tombstone,
	}
	resource, _ := etcdkey.ResourceOf(w.Key)
	expires, ownedCustomResource := kv[6].varint != 0, bytes.HasPrefix(kv[5].bytes, []byte("{")) && bytes.Contains(kv[5].bytes, []byte(`"ownerReferences":[{`))
	w.Routine = expires || ownedCustomResource || slices.Contains(routineResources, resource)
	return w
}

// maxRecent bounds each list of recent, and so the reads by which a member is compared.
const maxRecent = 200

// recent selects Identified.Recent from the last write of each key, given the newest first.
type recent struct {
	changed []etcdfile.Write // lasting keys
	// A key that still has its create revision in another store shows how far the histories are equal,
	// however often it was written since.
	created, createdRoutine []etcdfile.Write
}

func (r *recent) add(w etcdfile.Write) {
	if !w.Routine && len(r.changed) < maxRecent {
		r.changed = append(r.changed, w)
	}
	list := &r.created
	if w.Routine {
		list = &r.createdRoutine
	}
	if w.Deleted {
		return
	}
	if *list = append(*list, w); len(*list) > 2*maxRecent {
		*list = createdLast(*list)
	}
}

func (r *recent) writes() []etcdfile.Write {
	return slices.Concat(r.changed, createdLast(r.created), createdLast(r.createdRoutine))
}

func createdLast(writes []etcdfile.Write) []etcdfile.Write {
	slices.SortFunc(writes, func(a, b etcdfile.Write) int { return cmp.Compare(b.Created, a.Created) })
	return writes[:min(len(writes), maxRecent)]
}
