package live

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
)

// A fingerprint is what the API server returned of objects that its etcd must hold.
type fingerprint struct {
	uid    string           // of the kube-system Namespace
	rev    int64            // its resourceVersion
	leases map[string]int64 // resourceVersions of Leases in kube-system, by name
}

// identifyCall compares etcd's data with a fingerprint. It only reads, so it
// works under NOSPACE. The one value it reads, the Namespace, is not returned.
func identifyCall(q url.Values) (rpc, error) {
	rev, err := number(q, "rev")
	if err != nil {
		return nil, err
	}
	f := fingerprint{uid: q.Get("uid"), rev: rev, leases: map[string]int64{}}
	if f.uid == "" {
		return nil, errors.New("identifying a store needs the UID of kube-system")
	}
	for _, l := range q["lease"] {
		text, name, _ := strings.Cut(l, ".")
		if f.leases[name], err = strconv.ParseInt(text, 10, 64); err != nil {
			return nil, fmt.Errorf("lease=%s is not REVISION.NAME", l)
		}
	}
	return func(ctx context.Context, c grpc.ClientConnInterface) (any, error) {
		kv := pb.NewKVClient(c)
		match, err := f.compare(ctx, kv, path.Join("/", q.Get("prefix")))
		if err != nil || match == etcd.SameStore || match == etcd.DivergedStore {
			return match, err
		}
		return f.search(ctx, kv, match), nil
	}, nil
}

// maxDirectories bounds the search for an --etcd-prefix that no pod shows.
const maxDirectories = 32

// search looks for the store under other prefixes, since several clusters may share one etcd. It returns found unless
// it learns more.
func (f fingerprint) search(ctx context.Context, kv pb.KVClient, found etcd.Match) etcd.Match {
	_ = searchPrefixes(ctx, kv, func(prefix string) (bool, error) { // an error ends the search
		if found == etcd.SameStore || found == etcd.DivergedStore {
			return true, nil
		}
		match, err := f.compare(ctx, kv, prefix)
		found = cmp.Or(match, found)
		return match != "", err
	})
	return found
}

// searchPrefixes calls holdsCluster for the parents of the first key of each directory, from the deepest up to the
// first that holds one.
func searchPrefixes(ctx context.Context, kv pb.KVClient, holdsCluster func(prefix string) (bool, error)) error {
	from := "/"
	for range maxDirectories {
		// "0" is the byte after "/".
		next, err := firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(from), RangeEnd: []byte("0"), KeysOnly: true})
		if err != nil || next == nil {
			return err
		}
		from = string(next.Key) + "\x00"
		for dir := path.Dir(string(next.Key)); dir != "/"; dir = path.Dir(dir) {
			from = dir + "0"
			holds, err := holdsCluster(dir)
			if err != nil {
				return err
			}
			if holds {
				break
			}
		}
	}
	return nil
}

// compare checks the store under one prefix. It returns "" if there is none.
func (f fingerprint) compare(ctx context.Context, kv pb.KVClient, prefix string) (etcd.Match, error) {
	ns, err := firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(path.Join(prefix, "namespaces/kube-system"))})
	if err != nil || ns == nil {
		return "", err
	}
	plain, err := etcdvalue.Unframe(ns.Value)
	isUnreadable := err != nil // as when it is encrypted
	if (isUnreadable && ns.ModRevision != f.rev) || (!isUnreadable && !bytes.Contains(plain, []byte(f.uid))) {
		return etcd.OtherStore, nil
	}
	switch agree, diverged := f.compareLeases(ctx, kv, prefix); {
	case diverged:
		return etcd.DivergedStore, nil
	case isUnreadable && agree < 2: // new clusters create kube-system at much the same revision
		return "", nil
	}
	return etcd.SameStore, nil
}

// leaseCheckTimeout bounds the linearizable reads, which hang without quorum.
const leaseCheckTimeout = time.Second

// compareLeases checks that each Lease was written at the revision that the API
// server reported. Unlike the UID, that tells a store from a restored copy.
func (f fingerprint) compareLeases(ctx context.Context, kv pb.KVClient, prefix string) (agree int, diverged bool) {
	ctx, cancel := context.WithTimeout(ctx, leaseCheckTimeout)
	defer cancel()
	compacted := 0
	for name, rev := range f.leases {
		key := []byte(path.Join(prefix, "leases/kube-system", name))
		resp, err := kv.Range(ctx, &pb.RangeRequest{Key: key, KeysOnly: true})
		if err != nil {
			return agree, false
		}
		if len(resp.Kvs) == 0 {
			continue // deleted since, or Leases have an etcd of their own
		}
		lease := resp.Kvs[0]
		if lease.ModRevision > rev { // renewed since
			lease, err = firstKey(ctx, kv, &pb.RangeRequest{Key: key, KeysOnly: true, Revision: rev})
		}
		switch {
		case errors.Is(rpctypes.Error(err), rpctypes.ErrCompacted):
			compacted++
		case err != nil:
			return agree, false
		case lease.GetModRevision() != rev:
			return agree, true
		default:
			agree++
		}
	}
	// One renewal may race with a compaction. If all seem to, this etcd is far ahead.
	return agree, agree == 0 && compacted > 1
}

// firstKey reads the first key of a range from the member's own copy; nil if there is none.
func firstKey(ctx context.Context, kv pb.KVClient, req *pb.RangeRequest) (*mvccpb.KeyValue, error) {
	req.Serializable, req.Limit = true, 1
	resp, err := kv.Range(ctx, req)
	if err != nil || len(resp.Kvs) == 0 {
		return nil, err
	}
	return resp.Kvs[0], nil
}
