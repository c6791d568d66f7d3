package etcdexec

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func unsupported(what string) error {
	return status.Errorf(codes.Unimplemented, "%s is not available through --etcd-via exec", what)
}

// NewStream fails: see KeepAlive and SaveSnapshot.
func (c *Conn) NewStream(_ context.Context, _ *grpc.StreamDesc, method string, _ ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, unsupported(method)
}

// Invoke translates the requests that ktriage makes into etcdctl subcommands.
func (c *Conn) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	run := func(args ...string) error { return c.decode(ctx, reply, "", args...) }
	switch r := request.(type) {
	case *pb.StatusRequest:
		return c.decode(ctx, &[1]struct{ Status any }{{reply}}, "", "endpoint", "status")
	case *pb.HashKVRequest:
		return c.decode(ctx, &[1]struct{ HashKV any }{{reply}}, "", "endpoint", "hashkv", fmt.Sprint("--rev=", r.Revision))
	case *pb.MemberListRequest:
		if !r.Linearizable {
			return run("member", "list", "--consistency=s")
		}
		return run("member", "list")
	case *pb.MemberRemoveRequest:
		return run("member", "remove", fmt.Sprintf("%x", r.ID))
	case *pb.RangeRequest:
		// Bulk values would carry Secrets through the exec stream, and an argument cannot hold NUL.
		if len(r.RangeEnd) > 0 && !r.KeysOnly || slices.Contains(slices.Concat(r.Key, r.RangeEnd), 0) {
			return unsupported("scanning the keyspace")
		}
		return run(getArgs(r)...)
	case *pb.PutRequest:
		return run("put", "--", string(r.Key), string(r.Value))
	case *pb.DeleteRangeRequest:
		return run(withRange([]string{"del"}, r.Key, r.RangeEnd)...)
	case *pb.TxnRequest:
		return c.createKey(ctx, r, reply.(*pb.TxnResponse))
	case *pb.LeaseGrantRequest:
		return run("lease", "grant", fmt.Sprint(r.TTL))
	case *pb.LeaseRevokeRequest:
		return run("lease", "revoke", fmt.Sprintf("%x", r.ID))
	case *pb.LeaseTimeToLiveRequest:
		return run("lease", "timetolive", fmt.Sprintf("%x", r.ID))
	case *pb.AuthRoleListRequest:
		return run("role", "list")
	case *pb.AuthRoleAddRequest:
		return run("role", "add", "--", r.Name)
	case *pb.AuthRoleDeleteRequest:
		return run("role", "delete", "--", r.Role)
	case *pb.MoveLeaderRequest:
		return run("move-leader", fmt.Sprintf("%x", r.TargetID))
	case *pb.CompactionRequest:
		return c.confirm(ctx, "compacted revision", "compaction", fmt.Sprint("--physical=", r.Physical), fmt.Sprint(r.Revision))
	case *pb.DefragmentRequest:
		return c.confirm(ctx, "Finished defragmenting", "defrag")
	case *pb.AlarmRequest:
		switch r.Action {
		case pb.AlarmRequest_GET:
			return run("alarm", "list")
		case pb.AlarmRequest_DEACTIVATE:
			return c.disarm(ctx, r, reply.(*pb.AlarmResponse))
		}
	}
	return unsupported(method)
}

func getArgs(r *pb.RangeRequest) []string {
	limit := r.Limit
	if r.CountOnly { // --count-only has no JSON form, but every response has the count
		limit = 1
	}
	args := []string{"get", fmt.Sprint("--limit=", limit), fmt.Sprint("--rev=", r.Revision), fmt.Sprint("--keys-only=", r.KeysOnly)}
	if r.Serializable {
		args = append(args, "--consistency=s")
	}
	return withRange(args, r.Key, r.RangeEnd)
}

func withRange(args []string, key, end []byte) []string {
	if len(end) == 0 {
		return append(args, "--", string(key))
	}
	return append(args, "--", string(key), string(end))
}

// disarm clears all alarms, since etcdctl cannot select one. The caller lists
// them just before; another kind that was raised in between is an error.
func (c *Conn) disarm(ctx context.Context, r *pb.AlarmRequest, reply *pb.AlarmResponse) error {
	if err := c.decode(ctx, reply, "", "alarm", "disarm"); err != nil {
		return err
	}
	for _, a := range reply.Alarms {
		if a.Alarm != r.Alarm {
			return fmt.Errorf("etcdctl also disarmed %s of member %x, which had just been raised", a.Alarm, a.MemberID)
		}
	}
	return nil
}

// createKey runs the one transaction that a lock needs: put a key if it is absent, else get it.
func (c *Conn) createKey(ctx context.Context, r *pb.TxnRequest, reply *pb.TxnResponse) error {
	if len(r.Compare) != 1 || r.Compare[0].Target != pb.Compare_CREATE || len(r.Success) != 1 || r.Success[0].GetRequestPut() == nil {
		return unsupported("this transaction")
	}
	put := r.Success[0].GetRequestPut()
	script := fmt.Sprintf("create(%[1]q) = \"0\"\n\nput --lease=%[2]x %[1]q %[3]q\n\nget %[1]q\n\n", put.Key, put.Lease, put.Value)
	var out struct {
		Succeeded bool
		Responses [1]struct {
			Response struct {
				Range *pb.RangeResponse `json:"response_range"`
				Old   *pb.RangeResponse `json:"ResponseRange"` // of etcdctl 3.4
			}
		}
	}
	if err := c.decode(ctx, &out, script, "txn"); err != nil {
		return err
	}
	reply.Succeeded = out.Succeeded
	got := cmp.Or(out.Responses[0].Response.Range, out.Responses[0].Response.Old)
	reply.Responses = []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseRange{ResponseRange: got}}}
	return nil
}

// KeepAlive renews a lease once.
func (c *Conn) KeepAlive(ctx context.Context, id int64) error {
	return c.decode(ctx, &struct{}{}, "", "lease", "keep-alive", "--once", fmt.Sprintf("%x", id))
}
