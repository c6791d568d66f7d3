package etcdexec

import (
	"context"
	"errors"
	"io"
	"math"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/client-go/util/exec"
)

// printing returns a Conn whose etcdctl gives one result, and fails the test if it runs twice.
func printing(t *testing.T, stdout, stderr string, err error) *Conn {
	ran := false
	return &Conn{Run: func(_ context.Context, argv []string, _ string) (string, string, error) {
		if ran {
			t.Errorf("repeated: %q", argv)
		}
		ran = true
		return stdout, stderr, err
	}}
}

func TestDroppedStreamIsNeverSuccess(t *testing.T) {
	for _, request := range []any{
		&pb.DefragmentRequest{}, &pb.CompactionRequest{}, &pb.MoveLeaderRequest{}, &pb.PutRequest{}, &pb.MemberRemoveRequest{},
		&pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE},
	} {
		for _, c := range []*Conn{printing(t, "", "", nil), printing(t, `{"header":`, "", nil), printing(t, "", "", io.EOF)} {
			if err := c.Invoke(t.Context(), "", request, &pb.AlarmResponse{}); !errors.As(err, new(*StreamError)) {
				t.Errorf("%T: got %v, want a StreamError", request, err)
			}
		}
	}
}

func TestEtcdErrorsKeepTheirIdentity(t *testing.T) {
	for message, want := range map[string]error{
		"failed to grant lease (etcdserver: mvcc: database space exceeded)": rpctypes.ErrNoSpace,
		"etcdserver: mvcc: required revision has been compacted":            rpctypes.ErrCompacted,
	} {
		c := printing(t, "", `{"level":"warn"}`+"\nError: "+message+"\n", exec.CodeExitError{Err: io.EOF, Code: 1})
		if _, err := pb.NewKVClient(c).Put(t.Context(), &pb.PutRequest{}); !errors.Is(rpctypes.Error(err), want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestStatusKeepsAllBitsOfAnID(t *testing.T) {
	c := printing(t, `[{"Endpoint":"x","Status":{"header":{"member_id":18446744073709551615},"dbSize":4096}}]`, "", nil)
	st, err := pb.NewMaintenanceClient(c).Status(t.Context(), &pb.StatusRequest{})
	if err != nil || st.GetHeader().GetMemberId() != math.MaxUint64 || st.DbSize != 4096 {
		t.Errorf("got %v, %v", st, err)
	}
}

func TestDisarmingCorruptByAccidentIsReported(t *testing.T) {
	c := printing(t, `{"alarms":[{"memberID":1,"alarm":1},{"memberID":2,"alarm":2}]}`, "", nil)
	request := &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, Alarm: pb.AlarmType_NOSPACE}
	if _, err := pb.NewMaintenanceClient(c).Alarm(t.Context(), request); err == nil || !strings.Contains(err.Error(), "CORRUPT") {
		t.Errorf("got %v", err)
	}
}

func TestValuesAreNotScanned(t *testing.T) {
	_, err := pb.NewKVClient(&Conn{}).Range(t.Context(), &pb.RangeRequest{Key: []byte("/"), RangeEnd: []byte("0")})
	if status.Code(err) != codes.Unimplemented {
		t.Errorf("got %v", err)
	}
}

func TestTheReasonForAnExitIsKept(t *testing.T) {
	const warning = `{"level":"warn","msg":"unrecognized environment variable","environment-variable":"ETCDCTL_API=3"}` + "\n"
	for stderr, want := range map[string]string{
		warning + `{"level":"fatal","msg":"conflicting environment variable","environment-variable":"ETCDCTL_KEY"}`: "conflicting environment variable: ETCDCTL_KEY",
		"env: 'etcdctl': No such file or directory\n":                                                               "env: 'etcdctl': No such file or directory",
		"Deprecated: Use etcdutl.\n\npanic: bad page\n":                                                             "panic: bad page",
		warning: "EOF",
	} {
		_, err := pb.NewKVClient(printing(t, "", stderr, exec.CodeExitError{Err: io.EOF, Code: 1})).Put(t.Context(), &pb.PutRequest{})
		if got := status.Convert(err).Message(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWrapperRunsEtcdctl(t *testing.T) {
	var got string
	c := &Conn{Wrapper: []string{"env", "-u", "X"}, Run: func(_ context.Context, argv []string, _ string) (string, string, error) {
		got = strings.Join(argv, " ")
		return `{"cluster_id":1,"id":255,"ttl":-3,"granted-ttl":60,"keys":null}`, "", nil
	}}
	left, err := pb.NewLeaseClient(c).LeaseTimeToLive(t.Context(), &pb.LeaseTimeToLiveRequest{ID: 255})
	if err != nil || left.TTL != -3 || !strings.HasPrefix(got, "env -u X etcdctl ") || !strings.HasSuffix(got, " lease timetolive ff") {
		t.Errorf("ran %q and got %v, %v", got, left, err)
	}
}

func TestFailedTransactionNamesTheHolder(t *testing.T) {
	request := &pb.TxnRequest{
		Compare: []*pb.Compare{{Target: pb.Compare_CREATE}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{}}}},
	}
	for _, field := range []string{"response_range", "ResponseRange"} {
		c := printing(t, `{"responses":[{"Response":{"`+field+`":{"kvs":[{"value":"eW91","lease":9}]}}}]}`, "", nil)
		txn, err := pb.NewKVClient(c).Txn(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		if kvs := txn.Responses[0].GetResponseRange().GetKvs(); txn.Succeeded || len(kvs) != 1 || string(kvs[0].Value) != "you" {
			t.Errorf("%s: got %v", field, txn)
		}
	}
}
