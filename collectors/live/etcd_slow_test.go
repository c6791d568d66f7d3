package live

import (
	"context"
	"net"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ktriage/ktriage/collectors"
)

// A slowMember needs ten minutes for its status. It compares that with the caller's deadline, so that no test has to wait.
type slowMember struct {
	pb.UnimplementedMaintenanceServer
}

func (slowMember) Status(ctx context.Context, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	if deadline, _ := ctx.Deadline(); time.Until(deadline) < 10*time.Minute {
		return nil, status.Error(codes.DeadlineExceeded, "context deadline exceeded")
	}
	return &pb.StatusResponse{Header: &pb.ResponseHeader{MemberId: 1}}, nil
}

func TestOnlyAConnectedMemberGetsMoreTime(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterMaintenanceServer(server, &slowMember{})
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	ask := func(addr string, requestTimeout, wait time.Duration) *collectors.Gap {
		s := newSource(t, Config{Etcd: EtcdFlags{Endpoints: []string{"http://" + addr}}, RequestTimeout: requestTimeout})
		s.WaitForEtcd(wait)
		reply, err := s.Fetch(t.Context(), collectors.Request{Verb: collectors.Call, URL: "etcd://" + addr + "/maintenance/status"})
		if err != nil {
			return collectors.AsGap(err, collectors.Bug)
		}
		reply.Body.Close()
		return nil
	}

	slow := listener.Addr().String()
	wantGap(t, ask(slow, time.Minute, 0), collectors.Timeout, "no answer within")
	if gap := ask(slow, time.Minute, time.Hour); gap != nil {
		t.Errorf("a slow member: %v", gap)
	}
	for name, addr := range map[string]string{"stopped": deadAddr(t), "frozen": muteAddr(t)} {
		if gap := ask(addr, 200*time.Millisecond, time.Hour); !gap.TargetFailed() {
			t.Errorf("a %s member: got %v, want a failure of the member", name, gap)
		}
	}
}
