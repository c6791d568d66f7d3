package live

import (
	"context"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/ktriage/ktriage/collectors/etcd"
)

// sortedKeys is a store without values.
type sortedKeys struct {
	pb.KVClient
	keys []string
}

func (s *sortedKeys) Range(_ context.Context, r *pb.RangeRequest, _ ...grpc.CallOption) (*pb.RangeResponse, error) {
	reply := new(pb.RangeResponse)
	for _, key := range s.keys {
		if key >= string(r.Key) && key < string(r.RangeEnd) && int64(len(reply.Kvs)) < r.Limit {
			reply.Kvs = append(reply.Kvs, &mvccpb.KeyValue{Key: []byte(key)})
		}
	}
	return reply, nil
}

func (s *sortedKeys) DeleteRange(_ context.Context, r *pb.DeleteRangeRequest, _ ...grpc.CallOption) (*pb.DeleteRangeResponse, error) {
	before := len(s.keys)
	s.keys = slices.DeleteFunc(s.keys, func(key string) bool { return key >= string(r.Key) && key < string(r.RangeEnd) })
	return &pb.DeleteRangeResponse{Deleted: int64(before - len(s.keys))}, nil
}

func TestOnlyTheEventsOfTheNamespaceAreDeleted(t *testing.T) {
	others := []string{"/registry/events.example.com/ci/a", "/registry/events/ci-2/a", "/registry/events/ci0/a", "/registry/pods/ci/a"}
	for namespace, want := range map[string]int{"ci": 5, "..": 0} {
		store := sortedKeys{keys: slices.Clone(others)}
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			store.keys = append(store.keys, "/registry/events/ci/"+name)
		}
		slices.Sort(store.keys)
		prefix := etcd.EventKeys("/registry", namespace)
		for from := []byte(prefix); from != nil; {
			deleted, next, err := deleteBatch(t.Context(), &store, from, []byte(clientv3.GetPrefixRangeEnd(prefix)), 2)
			if err != nil || deleted > 2 {
				t.Fatalf("a batch has deleted %d keys: %v", deleted, err)
			}
			from = next
		}
		isGone := func(key string) bool { return !slices.Contains(store.keys, key) }
		if len(store.keys) != len(others)+5-want || slices.ContainsFunc(others, isGone) {
			t.Errorf("%s: %q are left", namespace, store.keys)
		}
	}
}
