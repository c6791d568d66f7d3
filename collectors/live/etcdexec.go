package live

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/internal/hop"
	"github.com/ktriage/ktriage/internal/live/etcdexec"
)

// execPods caches the control-plane pods, in which --etcd-via exec runs etcdctl.
type execPods struct {
	mu   sync.Mutex
	pods []cluster.Instance
}

func (e *execPods) get(ctx context.Context, s *Source) ([]cluster.Instance, *collectors.Gap) {
	e.mu.Lock()
	defer e.mu.Unlock()
	var gap *collectors.Gap
	if e.pods == nil {
		e.pods, gap = cluster.Instances.One(collectors.Collect(ctx, s, time.Now(), 0, collectors.Options{}, cluster.Instances).Snapshot)
	}
	return e.pods, gap
}

// EtcdExec returns a connection to the member at host:port that goes through
// etcdctl in its pod. Like EtcdTLS, it also serves code that changes etcd.
func (s *Source) EtcdExec(ctx context.Context, addr string) (grpc.ClientConnInterface, error) {
	k, gap := s.kube()
	if gap != nil {
		return nil, gap
	}
	pods, gap := s.execPods.get(ctx, s)
	if gap != nil {
		return nil, gap
	}
	for _, p := range pods {
		if p.Role != cluster.RoleEtcd || etcd.PodAddress(p) != addr {
			continue
		}
		wrapper, flags, ok := etcd.PodEtcdctl(p, "https://"+addr)
		if !ok {
			return nil, collectors.Gapf(collectors.NotAsked, "pod %s has no certificate flags, which --etcd-via exec needs", p.Pod)
		}
		run := etcdexec.InPod(k.config, k.base, p.Namespace, p.Pod)
		return &etcdexec.Conn{Run: run, Wrapper: wrapper, Flags: flags}, nil
	}
	return nil, collectors.Gapf(collectors.NotAsked, "no etcd pod advertises %s", addr)
}

// execEtcd is callEtcd through the member's pod.
func (s *Source) execEtcd(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	call, err := etcdCall(strings.TrimPrefix(u.Path, "/"), u.Query())
	if err != nil {
		return nil, collectors.Gapf(collectors.NoPath, "%s is not available through --etcd-via exec", a.way)
	}
	conn, err := s.EtcdExec(ctx, u.Host)
	if err != nil {
		gap := collectors.AsGap(err, collectors.NoPath).Prefix(a.way + ": ")
		gap.Hop = collectors.HopAPIServer
		return nil, gap
	}
	release, err := s.turn(ctx, "exec", a.Request)
	if err != nil {
		return nil, noTurn(ctx, err).gap(a.way)
	}
	defer release()
	within := s.etcdCallTime(u, s.config.RequestTimeout)
	inner, cancel := context.WithTimeout(ctx, 2*within) // half of it is etcdctl's
	defer cancel()
	began := time.Now()
	resp, err := call(inner, conn)
	if err != nil {
		return nil, explainExec(ctx, err, within).gap(a.way + " by exec")
	}
	reply, gap := asJSON(a.way, resp)
	// Most of the time is etcdctl's startup, which must not look like a stalled
	// member. Only the guard on slow reads gets it, as an upper bound.
	if gap == nil && u.Path == "/kv/range" {
		reply.Elapsed, reply.Relayed = time.Since(began), true
	}
	return reply, gap
}

// explainExec tells etcd's own errors from those of the path to its container.
func explainExec(ctx context.Context, err error, within time.Duration) failure {
	switch {
	case status.Code(err) == codes.Unimplemented:
		return failure{reason: collectors.NotAsked, words: status.Convert(err).Message(), remedy: "replace --etcd-via exec with --ssh, or run ktriage as root on a control-plane node"}
	case ctx.Err() != nil || !errors.As(err, new(*etcdexec.StreamError)):
		return explainRPC(ctx, err, &link{}, within)
	case apierrors.IsForbidden(err):
		return failure{
			reason: collectors.Forbidden, hop: collectors.HopAPIServer, status: http.StatusForbidden, words: quote(err.Error()),
			remedy: "--etcd-via exec needs get and create on pods/exec for the etcd pods",
		}
	}
	return failure{reason: collectors.NoPath, hop: hop.Rejected(http.StatusInternalServerError, err.Error()), words: quote(err.Error())}
}
