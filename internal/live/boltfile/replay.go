package boltfile

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A replay applies the requests that are only in the WAL to the keys of a database, as etcd would at its next start.
// It knows the requests that Kubernetes sends.
type replay struct {
	revision int64
	alarms   []etcdfile.Alarm
	// keys has the current state of those that the requests can touch.
	keys map[string]leasedKey
	// named and revoked are the keys and leases that the requests name.
	named   map[string]bool
	revoked map[int64]bool
}

type leasedKey struct {
	etcdfile.Write
	lease int64
}

// isHeartbeat reports whether the write only shows that the cluster is alive. No operator would miss it.
func (k leasedKey) isHeartbeat() bool {
	resource, _ := etcdkey.ResourceOf(k.Key)
	return k.lease != 0 || resource == "leases" || k.Key == "compact_rev_key"
}

var errUnknownRequest = errors.New("it has a request that ktriage cannot replay")

func newReplay(requests []*pb.InternalRaftRequest) *replay {
	r := &replay{keys: map[string]leasedKey{}, named: map[string]bool{}, revoked: map[int64]bool{}}
	for _, request := range requests {
		txn := asTxn(request)
		for _, c := range txn.GetCompare() {
			r.named[string(c.Key)] = true
		}
		for _, op := range slices.Concat(txn.GetSuccess(), txn.GetFailure()) {
			r.named[string(op.GetRequestPut().GetKey())], r.named[string(op.GetRequestDeleteRange().GetKey())] = true, true
		}
		if revoke := request.GetLeaseRevoke(); revoke != nil {
			r.revoked[revoke.ID] = true
		}
	}
	return r
}

// asTxn returns a put or a deletion as a transaction. It is nil for a request that is none of the three.
func asTxn(request *pb.InternalRaftRequest) *pb.TxnRequest {
	switch {
	case request.GetPut() != nil:
		return &pb.TxnRequest{Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: request.Put}}}}
	case request.GetDeleteRange() != nil:
		return &pb.TxnRequest{Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: request.DeleteRange}}}}
	}
	return request.GetTxn()
}

// load takes note of a current key of the database, given as an mvccpb.KeyValue.
func (r *replay) load(kv message, revision uint64) {
	if lease := int64(kv[6].varint); r.named[string(kv[1].bytes)] || r.revoked[lease] {
		r.keys[string(kv[1].bytes)] = leasedKey{writeOf(kv, revision, false), lease}
	}
}

// apply returns the writes of a request. They share one revision.
func (r *replay) apply(request *pb.InternalRaftRequest) (writes []leasedKey, _ error) {
	if r.hasAlarm(etcdfile.Corrupt) {
		return nil, nil
	}
	if revoke := request.GetLeaseRevoke(); revoke != nil {
		for _, key := range slices.Sorted(maps.Keys(r.keys)) {
			if r.keys[key].lease == revoke.ID {
				writes = append(writes, r.delete(key)...)
			}
		}
	}
	ops, err := r.branchOf(asTxn(request))
	if err != nil {
		return nil, err
	}
	for _, op := range ops {
		switch put, deletion := op.GetRequestPut(), op.GetRequestDeleteRange(); {
		case op.GetRequestTxn() != nil, len(deletion.GetRangeEnd()) > 0:
			return nil, errUnknownRequest
		case put != nil:
			writes = append(writes, r.put(put))
		case deletion != nil:
			writes = append(writes, r.delete(string(deletion.Key))...)
		}
	}
	if len(writes) > 0 {
		r.revision++
	}
	return writes, nil
}

func (r *replay) hasAlarm(kind etcdfile.AlarmType) bool {
	return slices.ContainsFunc(r.alarms, func(a etcdfile.Alarm) bool { return a.Type == kind })
}

// branchOf returns the operations that a transaction carries out. It may be nil.
func (r *replay) branchOf(txn *pb.TxnRequest) ([]*pb.RequestOp, error) {
	isPut := func(op *pb.RequestOp) bool { return op.GetRequestPut() != nil }
	if r.hasAlarm(etcdfile.NoSpace) && slices.ContainsFunc(slices.Concat(txn.GetSuccess(), txn.GetFailure()), isPut) {
		return nil, nil
	}
	for _, c := range txn.GetCompare() {
		var order int
		switch key := r.keys[string(c.Key)]; {
		case len(c.RangeEnd) > 0:
			return nil, errUnknownRequest
		case c.Target == pb.Compare_MOD:
			order = cmp.Compare(key.Revision, c.GetModRevision())
		case c.Target == pb.Compare_CREATE:
			order = cmp.Compare(key.Created, c.GetCreateRevision())
		case c.Target == pb.Compare_VERSION:
			order = cmp.Compare(key.Version, c.GetVersion())
		default:
			return nil, errUnknownRequest
		}
		holds := map[pb.Compare_CompareResult]bool{
			pb.Compare_EQUAL: order == 0, pb.Compare_NOT_EQUAL: order != 0, pb.Compare_GREATER: order > 0, pb.Compare_LESS: order < 0,
		}
		if !holds[c.Result] {
			return txn.GetFailure(), nil
		}
	}
	return txn.GetSuccess(), nil
}

func (r *replay) put(request *pb.PutRequest) leasedKey {
	old := r.keys[string(request.Key)]
	var kv message
	kv[1].bytes, kv[5].bytes, kv[6].varint = request.Key, request.Value, uint64(request.Lease)
	kv[2].varint, kv[4].varint = uint64(cmp.Or(old.Created, r.revision+1)), uint64(old.Version+1)
	written := leasedKey{writeOf(kv, uint64(r.revision+1), false), request.Lease}
	r.keys[written.Key] = written
	return written
}

// delete returns the tombstone of a key, or nothing if there is no such key.
func (r *replay) delete(key string) []leasedKey {
	old, exists := r.keys[key]
	if !exists {
		return nil
	}
	delete(r.keys, key)
	return []leasedKey{{etcdfile.Write{Key: key, Revision: r.revision + 1, Deleted: true, Routine: old.Routine}, old.lease}}
}
