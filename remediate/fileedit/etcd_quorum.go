package fileedit

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/txn"
)

// checkQuorum asks the members of a running etcd, and has the recipes' guard decide about its restart.
func (n *Node) checkQuorum(ctx context.Context, in part, allowSmall bool, d txn.Direction) (note string, err error) {
	members, err := n.members(ctx, in.pod)
	if err != nil {
		// Its probe may fail while it serves, so it counts as down only if its client port does too. A member that
		// an edit has cut off from its peers may still pass its probe.
		own := member{ClientURLs: strings.Split(setting(in.pod, "advertise-client-urls"), ",")}
		if (!in.ok() && n.memberHealth(ctx, in.pod, own) != nil) || (d == txn.Back && n.saysItIsCutOff(ctx, in.pod)) {
			return "this etcd member is already down", nil
		}
		return "", fmt.Errorf("cannot tell whether etcd keeps quorum without this member: %w", err)
	}
	// Members that all seem down beside a passing probe may only refuse our certificate. An edit has shown that they do not.
	restart := remediate.MemberRestart{AllowSmall: allowSmall, MayBeDown: !in.ok() || d == txn.Back}
	restart.Members = make([]remediate.Member, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		seen := &restart.Members[i]
		seen.Name, seen.IsLearner, seen.Restarts = m.name(), m.IsLearner, m.self
		asking.Go(func() { seen.ServesReads = n.memberHealth(ctx, in.pod, m) == nil })
		asking.Go(func() { seen.Status, seen.NoStatus = n.memberStatus(ctx, in.pod, m) })
	}
	asking.Wait()
	return restart.Check()
}

// memberStatus asks a member for its place in Raft. That needs neither quorum nor an API server.
func (n *Node) memberStatus(ctx context.Context, pod *content.Pod, m member) (etcd.State, error) {
	if len(m.ClientURLs) == 0 {
		return etcd.State{}, errors.New("it has never started")
	}
	u, err := url.Parse(m.ClientURLs[0])
	if err != nil {
		return etcd.State{}, err
	}
	security := insecure.NewCredentials()
	if u.Scheme == "https" { // the serving certificate is not verified, because it may be the fault
		security = credentials.NewTLS(&tls.Config{InsecureSkipVerify: true, Certificates: n.peerCertificates(pod)})
	}
	conn, err := grpc.NewClient("passthrough:///"+u.Host, grpc.WithTransportCredentials(security), grpc.WithNoProxy())
	if err != nil {
		return etcd.State{}, err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	s, err := pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
	return etcd.State{
		Version: s.GetVersion(), Leader: s.GetLeader(), Term: s.GetRaftTerm(), RaftIndex: s.GetRaftIndex(), AppliedIndex: s.GetRaftAppliedIndex(),
	}, err
}
