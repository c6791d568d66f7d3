package live

import (
	"context"
	"fmt"
	"strconv"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/remediate"
)

// batchTimeout bounds the two requests that delete one batch of keys.
const batchTimeout = 2 * time.Minute

// deleteEventKeys deletes Events in batches. It can be repeated after an interruption.
func (a *Actuator) deleteEventKeys(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	batch, err := strconv.ParseInt(x.Args[remediate.ArgBatch], 10, 64)
	if err != nil || batch <= 0 {
		return nil, notDone("%q is not a number of keys", x.Args[remediate.ArgBatch])
	}
	c, err := a.any(ctx)
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	defer c.Close()
	prefix := etcd.EventKeys(x.Args[remediate.ArgPrefix], x.Args[remediate.ArgNamespace])
	end := []byte(clientv3.GetPrefixRangeEnd(prefix))
	var total int64
	for from := []byte(prefix); from != nil && err == nil; {
		var deleted int64
		deleted, from, err = deleteBatch(ctx, pb.NewKVClient(c), from, end, batch)
		total += deleted
	}
	outcome := remediate.Outcome{remediate.OutDeleted: strconv.FormatInt(total, 10)}
	if err != nil {
		return outcome, fmt.Errorf("delete the keys under %s: %w", prefix, err)
	}
	return outcome, nil
}

// deleteBatch deletes the first keys of a range. It returns the key that follows them, or nil if none is left.
func deleteBatch(ctx context.Context, kv pb.KVClient, from, end []byte, size int64) (deleted int64, next []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	listed, err := kv.Range(ctx, &pb.RangeRequest{Key: from, RangeEnd: end, Limit: size + 1, KeysOnly: true})
	if err != nil {
		return 0, nil, err
	}
	if int64(len(listed.Kvs)) > size {
		next = listed.Kvs[size].Key
		end = next
	}
	reply, err := kv.DeleteRange(ctx, &pb.DeleteRangeRequest{Key: from, RangeEnd: end})
	return reply.GetDeleted(), next, err
}
