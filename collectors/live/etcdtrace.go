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

	"github.com/ktriage/ktriage/internal/etcdfile"
)

// traceCall looks for another database's latest writes, the newest first, in a member's history.
// Revisions alone cannot show that it has them: a restored copy counts on by itself.
func traceCall(q url.Values) (rpc, error) {
	var writes []etcdfile.Write
	if err := json.Unmarshal([]byte(q.Get("writes")), &writes); err != nil {
		return nil, fmt.Errorf("writes: %w", err)
	}
	return func(ctx context.Context, c grpc.ClientConnInterface) (any, error) {
		result := etcdfile.Untraced
		for i, w := range writes {
			trace, err := traceWrite(ctx, pb.NewKVClient(c), w)
			if err != nil || trace == etcdfile.Missing {
				return trace, err
			}
			if i == 0 {
				result = trace
			}
		}
		return result, nil
	}, nil
}

func traceWrite(ctx context.Context, kv pb.KVClient, w etcdfile.Write) (etcdfile.Trace, error) {
	then, err := firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(w.Key), KeysOnly: true, Revision: w.Revision})
	switch cause := rpctypes.Error(err); {
	case err == nil && (w.Deleted && then == nil || then.GetModRevision() == w.Revision):
		return etcdfile.Found, nil
	case err == nil, errors.Is(cause, rpctypes.ErrFutureRev):
		return etcdfile.Missing, nil
	case !errors.Is(cause, rpctypes.ErrCompacted):
		return etcdfile.Untraced, err
	}
	switch now, err := firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(w.Key), KeysOnly: true}); {
	case err != nil || now == nil || now.ModRevision > w.Revision:
		return etcdfile.Untraced, err
	case now.ModRevision < w.Revision:
		return etcdfile.Missing, nil
	}
	return etcdfile.Found, nil
}
