package live

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/remediate"
)

// A Config is what it takes to reach a cluster.
type Config struct {
	State remediate.State                        // of the plan: which members there are
	TLS   func(addr string) (*tls.Config, error) // how to speak to host:port; nil without TLS
	Kube  *Kube                                  // nil if there is no Kubernetes
	Agent string                                 // names this program to servers

	// Login, if set, returns the options with which one connection logs in as an etcd user.
	Login func() []grpc.DialOption

	// Dial, if set, connects to host:port through another machine, which adds TLS.
	Dial func(ctx context.Context, addr string) (net.Conn, error)

	// Exec, if set, replaces direct connections: it reaches host:port through etcdctl in its pod.
	Exec func(ctx context.Context, addr string) (grpc.ClientConnInterface, error)

	Subject  *remediate.Subject // of the plan
	HostRoot string             // where the node's root is mounted; empty on the node itself
	// Node, if set, is told about the local member.
	Node Node
}

// An Actuator carries out actions. It tries nothing twice.
type Actuator struct{ config Config }

// New makes an Actuator. It dials nobody.
func New(c Config) *Actuator { return &Actuator{c} }

func notDone(format string, a ...any) error { return &remediate.NotDone{Err: fmt.Errorf(format, a...)} }

// brief is how long a call may take that does little: a member that is well
// answers in milliseconds.
const brief = 10 * time.Second

// Do carries out an action. A defragmentation and a compaction have no
// deadline: a client that gives up does not stop them, it only stops knowing.
func (a *Actuator) Do(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	switch x.Kind {
	case remediate.Defragment:
		return a.defragment(ctx, x)
	case remediate.Compact:
		return a.compact(ctx, x)
	case remediate.DeleteEventKeys:
		return a.deleteEventKeys(ctx, x)
	case remediate.MoveLeader:
		return a.moveLeader(ctx, x)
	case remediate.Disarm:
		return a.disarm(ctx, x)
	case remediate.VerifyWrite:
		return a.verifyWrite(ctx)
	case remediate.Snapshot:
		return a.snapshot(ctx, x)
	case remediate.DeleteSnapshot:
		return nil, a.deleteOnNode(ctx, x)
	case remediate.RemoveMember, remediate.AddLearner, remediate.PromoteLearner:
		return a.changeMembership(ctx, x.Kind)
	case remediate.DisarmCorrupt:
		return a.disarmCorrupt(ctx)
	case remediate.StopMember, remediate.MoveData:
		return a.changeStaticPod(x)
	case remediate.StartMember:
		outcome, err := a.changeStaticPod(x)
		if err == nil && a.config.Node != nil {
			a.config.Node.MemberStarting(ctx)
		}
		return outcome, err
	}
	if a.config.Kube == nil {
		return nil, notDone("there is no kubeconfig to change objects with")
	}
	switch x.Kind {
	case remediate.OpenHook:
		return a.config.Kube.openHook(ctx, x)
	case remediate.RemoveAPIService:
		return a.config.Kube.removeAPIService(ctx, x)
	case remediate.PruneEvents:
		return a.config.Kube.pruneEvents(ctx, x)
	case remediate.HandOver:
		return a.config.Kube.handOver(ctx, x)
	}
	return nil, notDone("there is no action %q", x.Kind)
}

// A conn is a connection to one member, which said that it is the one.
type conn struct {
	grpc.ClientConnInterface
	client *clientv3.Client // nil through exec
	status *pb.StatusResponse
}

// member connects to a member by its name and makes sure who answers: an
// address may have been given to another, or lead to another cluster.
func (a *Actuator) member(ctx context.Context, name string) (*conn, error) {
	return a.memberWithin(ctx, name, brief)
}

// memberWithin is member with another time limit for the answer.
func (a *Actuator) memberWithin(ctx context.Context, name string, limit time.Duration) (*conn, error) {
	m, ok := a.config.State.Member(name)
	if !ok {
		return nil, fmt.Errorf("%s is not a member in the plan", name)
	}
	c, err := a.dial(ctx, m.Client)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", name, err)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	st, err := pb.NewMaintenanceClient(c).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true))
	switch {
	case err != nil:
		err = fmt.Errorf("identify %s: %w", name, err)
	case strconv.FormatUint(st.GetHeader().GetMemberId(), 16) != m.ID || strconv.FormatUint(st.Header.ClusterId, 16) != a.config.State.ClusterID:
		err = fmt.Errorf("the address of %s is served by member %x of cluster %x", name, st.GetHeader().GetMemberId(), st.GetHeader().GetClusterId())
	default:
		c.status = st
		return c, nil
	}
	c.Close()
	return nil, err
}

func (c *conn) Close() {
	if c.client != nil {
		c.client.Close() // of no consequence: each call was answered
	}
}

func (a *Actuator) dial(ctx context.Context, addr string) (*conn, error) {
	if a.config.Exec != nil {
		c, err := a.config.Exec(ctx, addr)
		return &conn{ClientConnInterface: c}, err
	}
	conf, err := a.config.TLS(addr)
	if err != nil {
		return nil, err
	}
	endpoint, creds := "http://"+addr, insecure.NewCredentials()
	if conf != nil {
		endpoint, creds = "https://"+addr, credentials.NewTLS(conf)
	}
	options := loginOptions(a.config.Login)
	if a.config.Dial != nil {
		options = append(options, grpc.WithContextDialer(a.config.Dial))
	}
	// The client would try again, and elsewhere, by itself: a defragmentation
	// that is tried again is two at a time.
	client, err := clientv3.New(clientv3.Config{
		Endpoints:       []string{endpoint},
		Logger:          zap.NewNop(),
		MaxUnaryRetries: 1,
		DialOptions: append(options,
			grpc.WithTransportCredentials(creds),
			grpc.WithUserAgent(a.config.Agent),
			grpc.WithDisableRetry(),
			grpc.WithDisableServiceConfig(),
			// Without a deadline, this is what notices that a member is gone.
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 15 * time.Second, Timeout: 30 * time.Second}),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)),
		),
	})
	if err != nil {
		return nil, err
	}
	return &conn{ClientConnInterface: client.ActiveConnection(), client: client}, nil
}

func loginOptions(login func() []grpc.DialOption) []grpc.DialOption {
	if login == nil {
		return nil
	}
	return login()
}

func (a *Actuator) defragment(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	c, err := a.member(ctx, x.Target.Name)
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	defer c.Close()
	if c.status.Leader == c.status.Header.MemberId && x.Args[remediate.ArgInPlace] != "true" {
		return nil, notDone("%s has become the leader: it was not defragmented", x.Target.Name)
	}
	if _, err := pb.NewMaintenanceClient(c).Defragment(ctx, &pb.DefragmentRequest{}); err != nil {
		return nil, fmt.Errorf("defragment %s: %w", x.Target.Name, err)
	}
	out := remediate.Outcome{"noted": "yes"}
	switch err := a.noteDefragmented(ctx, c); {
	case errors.Is(rpctypes.Error(err), rpctypes.ErrNoSpace):
		out["noted"] = "no: NOSPACE is raised"
	case err != nil:
		out["noted"] = "no: " + err.Error()
	}
	return out, nil
}

// noteDefragmented leaves word in etcd, for --min-interval of later runs.
func (a *Actuator) noteDefragmented(ctx context.Context, c *conn) error {
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	id := c.status.Header.MemberId
	prefix, key := etcd.DefragmentedPrefix(id), etcd.DefragmentedKey(id, time.Now())
	kv := pb.NewKVClient(c)
	if _, err := kv.Put(ctx, &pb.PutRequest{Key: []byte(key)}); err != nil {
		return err
	}
	// Those before it are in the way; a run that ends here leaves one more.
	_, err := kv.DeleteRange(ctx, &pb.DeleteRangeRequest{Key: []byte(prefix), RangeEnd: []byte(key)})
	return err
}

// compact compacts, once for all members. Each is then asked for the same
// again: it refuses, since it has done so, but not before the pages are free,
// so that none is defragmented while it still deletes.
func (a *Actuator) compact(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	rev, err := strconv.ParseInt(x.Args[remediate.ArgRevision], 10, 64)
	if err != nil || rev <= 0 {
		return nil, notDone("%q is not a revision", x.Args[remediate.ArgRevision])
	}
	out := remediate.Outcome{"compacted": "yes"}
	for i, m := range a.present() {
		c, err := a.member(ctx, m.Name)
		switch {
		case err != nil && i == 0:
			return nil, &remediate.NotDone{Err: err}
		case err != nil:
			return out, err
		}
		if i == 0 && x.Args[remediate.ArgLatest] == "true" {
			rev = max(rev, c.status.Header.Revision)
		}
		_, err = pb.NewKVClient(c).Compact(ctx, &pb.CompactionRequest{Revision: rev, Physical: true})
		c.Close()
		switch {
		case errors.Is(rpctypes.Error(err), rpctypes.ErrCompacted):
			if i == 0 {
				out["compacted"] = "it was already"
			}
		case err != nil:
			return out, fmt.Errorf("compact to %d by %s: %w", rev, m.Name, err)
		}
	}
	return out, nil
}

// present lists the members that answered when the plan was made, the leader first.
func (a *Actuator) present() []remediate.MemberState {
	var out []remediate.MemberState
	for _, lead := range []bool{true, false} {
		for _, m := range a.config.State.Members {
			down := a.config.Subject != nil && m.ID == a.config.Subject.ID
			for _, d := range a.config.State.Down {
				down = down || d == m.Name
			}
			if !down && (m.Name == a.config.State.Leader) == lead {
				out = append(out, m)
			}
		}
	}
	return out
}

// handover is how long a leader may take to hand over; etcd gives it an
// election timeout, which is 50 s at most.
const handover = time.Minute

func (a *Actuator) moveLeader(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	to, ok := a.config.State.Member(x.Args[remediate.ArgTo])
	if !ok {
		return nil, notDone("%s is not a member in the plan", x.Args[remediate.ArgTo])
	}
	id, err := strconv.ParseUint(to.ID, 16, 64)
	if err != nil {
		return nil, notDone("%q is not a member ID", to.ID)
	}
	c, err := a.memberWithin(ctx, x.Target.Name, 2*remediate.SlowMemberTimeout) // through exec, etcdctl gets half
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	defer c.Close()
	if c.status.Leader != c.status.Header.MemberId {
		return nil, notDone("%s is no longer the leader: leadership was not moved", x.Target.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, handover)
	defer cancel()
	if _, err := pb.NewMaintenanceClient(c).MoveLeader(ctx, &pb.MoveLeaderRequest{TargetID: id}); err != nil {
		return nil, fmt.Errorf("transfer leadership to %s: %w", to.Name, err)
	}
	return nil, nil
}

// disarm takes back one alarm of one member. etcd's own client, given a zero
// for either, takes back all of them, CORRUPT too.
func (a *Actuator) disarm(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	if x.Args[remediate.ArgAlarm] != etcd.NoSpace {
		return nil, notDone("ktriage does not disarm %s alarms", x.Args[remediate.ArgAlarm])
	}
	id, err := strconv.ParseUint(x.Args[remediate.ArgMemberID], 16, 64)
	if err != nil || id == 0 {
		return nil, notDone("%q is not a member ID", x.Args[remediate.ArgMemberID])
	}
	c, err := a.any(ctx)
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, brief)
	defer cancel()
	m := pb.NewMaintenanceClient(c)
	list, err := m.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	if err != nil {
		return nil, notDone("list alarms: %w", err)
	}
	raised := false
	for _, al := range list.Alarms {
		if al.Alarm != pb.AlarmType_NOSPACE {
			return nil, notDone("%s is raised by %x: nothing was disarmed", al.Alarm, al.MemberID)
		}
		raised = raised || al.MemberID == id
	}
	if !raised {
		return remediate.Outcome{remediate.OutDisarmed: "it was not raised"}, nil
	}
	if _, err := m.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, MemberID: id, Alarm: pb.AlarmType_NOSPACE}); err != nil {
		return nil, fmt.Errorf("disarm NOSPACE of %x: %w", id, err)
	}
	return remediate.Outcome{remediate.OutDisarmed: remediate.Yes}, nil
}

// any connects to the first member that answers.
func (a *Actuator) any(ctx context.Context) (*conn, error) {
	var errs []error
	for _, m := range a.present() {
		c, err := a.member(ctx, m.Name)
		if err == nil {
			return c, nil
		}
		errs = append(errs, err)
	}
	return nil, errors.Join(errs...)
}

const probeKey = etcd.UpkeepPrefix + "probe"

// verifyWrite writes a key through each member, reads it back from another, and
// deletes it.
func (a *Actuator) verifyWrite(ctx context.Context) (remediate.Outcome, error) {
	var kvs []pb.KVClient
	var names []string
	for _, m := range a.present() {
		c, err := a.member(ctx, m.Name)
		if err != nil {
			return nil, &remediate.NotDone{Err: err}
		}
		defer c.Close()
		kvs, names = append(kvs, pb.NewKVClient(c)), append(names, m.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(len(kvs)+1)*brief)
	defer cancel()
	for i, kv := range kvs {
		value := strconv.FormatInt(time.Now().UnixNano(), 36)
		if _, err := kv.Put(ctx, &pb.PutRequest{Key: []byte(probeKey), Value: []byte(value)}); err != nil {
			return nil, fmt.Errorf("write through %s: %w", names[i], err)
		}
		j := (i + 1) % len(kvs)
		got, err := kvs[j].Range(ctx, &pb.RangeRequest{Key: []byte(probeKey)})
		if err != nil {
			return nil, fmt.Errorf("read back from %s: %w", names[j], err)
		}
		if len(got.Kvs) != 1 || string(got.Kvs[0].Value) != value {
			return nil, fmt.Errorf("%s does not hold what was written through %s", names[j], names[i])
		}
	}
	if _, err := kvs[0].DeleteRange(ctx, &pb.DeleteRangeRequest{Key: []byte(probeKey)}); err != nil {
		return nil, fmt.Errorf("delete the key %s: %w", probeKey, err)
	}
	return remediate.Outcome{"through": strings.Join(names, ", ")}, nil
}
