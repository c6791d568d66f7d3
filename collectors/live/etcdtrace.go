package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// traceCall looks for another database's writes, the newest first, in a member. It reads no values.
func traceCall(q url.Values) (rpc, error) {
	var writes []etcdfile.Write
	if err := json.Unmarshal([]byte(q.Get("writes")), &writes); err != nil {
		return nil, fmt.Errorf("writes: %w", err)
	}
	return func(ctx context.Context, c grpc.ClientConnInterface) (any, error) {
		member := etcdfile.Store(func(key string, revision int64) (etcdfile.Write, error) {
			kv, err := firstKey(ctx, pb.NewKVClient(c), &pb.RangeRequest{Key: []byte(key), KeysOnly: true, Revision: revision})
			switch cause := rpctypes.Error(err); {
			case errors.Is(cause, rpctypes.ErrCompacted):
				err = etcdfile.ErrCompacted
			case errors.Is(cause, rpctypes.ErrFutureRev):
				err = etcdfile.ErrFuture
			}
			return etcdfile.Write{Revision: kv.GetModRevision(), Created: kv.GetCreateRevision(), Version: kv.GetVersion()}, err
		})
		return member.Trace(writes)
	}, nil
}
