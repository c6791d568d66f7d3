package session

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// A recoverySource adapts a session's sources to a membership change. A nil one changes nothing.
type recoverySource struct {
	collectors.Source
	window  time.Duration
	session *Session
	subject string // client address of the member that is removed, once there is a plan
	noAPI   bool   // the API server is presumed down, so nothing waits for it
	offNode bool   // the change is not about this machine, whose files may be those of another cluster
}

func (r *recoverySource) over(src collectors.Source, window time.Duration) collectors.Source {
	if r == nil {
		return src
	}
	adapted := *r
	adapted.Source, adapted.window = src, window
	return &adapted
}

func (r *recoverySource) Fetch(ctx context.Context, req collectors.Request) (*collectors.Reply, error) {
	switch {
	case req.URL == staticetcd.NodeURL || strings.HasPrefix(req.URL, recovery.FilesURL):
		return r.session.answerAboutNode(ctx, req.URL, r.offNode)
	case r.noAPI && strings.HasPrefix(req.URL, "kube:"):
		return nil, collectors.Gapf(collectors.Unreachable, "the API server is not used during this recovery")
	case req.URL == "etcd://"+r.subject+"/member/list": // its list is stale, or takes two timeouts
		return nil, collectors.Gapf(collectors.NotAsked, "%s is the member that is being removed", r.subject).With(endpointsHint)
	}
	// A diagnosis cuts its window short, and drops requests, when a dead target has used
	// up the time. Here one always does, and the full window is the evidence.
	if req.After = 0; req.Sample == collectors.Last {
		if err := (writer.Clock{}).Sleep(ctx, r.window); err != nil {
			return nil, collectors.AsGap(err, collectors.Canceled)
		}
	}
	return r.Source.Fetch(ctx, req)
}

func (s *Session) answerAboutNode(ctx context.Context, url string, offNode bool) (*collectors.Reply, error) {
	if offNode {
		return nil, collectors.Gapf(collectors.NotAsked, "this node's files are not used")
	}
	node, err := s.observeNode()
	if err != nil {
		return nil, collectors.Gapf(collectors.Absent, "%v", err).With(nodeHint)
	}
	var answer any = node
	if url != staticetcd.NodeURL {
		answer = s.localFiles(ctx, node, strings.HasSuffix(url, recovery.InClusterQuery))
	}
	body, err := json.Marshal(answer)
	return &collectors.Reply{At: time.Now(), From: url, Body: io.NopCloser(bytes.NewReader(body))}, err
}

const (
	nodeHint      = "run it as root on the member's kubeadm control-plane node; in a container, add --host-root"
	endpointsHint = "name a healthy member: --etcd-endpoints https://HOST:2379"
)

// inspectNode returns the local node, or a refusal.
func (s *Session) inspectNode() (staticetcd.Node, error) {
	if s.ViaExec {
		return staticetcd.Node{}, &remediate.Refusal{Err: errors.New("--etcd-via exec does not reach a node's files"), Hint: nodeHint}
	}
	node, err := etcdnode.Root(s.HostRoot).Inspect()
	switch {
	case errors.Is(err, etcdnode.ErrNoManifest):
		return node, &remediate.Refusal{Err: err, Hint: nodeHint + "; if you moved the manifest, put it at " + staticetcd.StoppedManifest}
	case errors.Is(err, etcdnode.ErrNotMain):
		return node, &remediate.Refusal{Err: err, Hint: "recovery expects the main etcd in " + staticetcd.Manifest}
	case errors.Is(err, fs.ErrPermission):
		return node, &remediate.Refusal{Err: err, Hint: nodeHint}
	}
	return node, err
}

// prepareRecovery makes the session ready to plan a membership change.
func (s *Session) prepareRecovery(ctx context.Context, r *remediate.Recipe) error {
	if !r.ChangesMembership() {
		return nil
	}
	s.recovery = &recoverySource{session: s, offNode: r != &remediate.MemberReplace}
	if s.recovery.offNode {
		return nil
	}
	node, err := s.inspectNode()
	if err != nil {
		return err
	}
	survey, err := s.survey(ctx, node, recovery.Surveyed)
	if err != nil {
		return err
	}
	s.fallback = survey.Endpoints()
	return nil
}

// survey asks every known member, on a node whose own etcd and API server may be down.
func (s *Session) survey(ctx context.Context, node staticetcd.Node, fact *collectors.Fact[recovery.Survey]) (recovery.Survey, error) {
	s.fallback = []string{node.ClientURL()} // tells the source whether the members use TLS
	snap, err := s.collect(ctx, s.Now(), 0, []collectors.Any{fact})
	if err != nil {
		return recovery.Survey{}, err
	}
	survey, gap := fact.One(snap)
	if err := context.Cause(ctx); err != nil {
		return survey, err
	}
	if gap != nil {
		return survey, gap
	}
	return survey, nil
}

// explainNoSnapshot adds the way to save the local data when no member answers. An etcd that started
// without quorum holds its database but serves no client.
func (s *Session) explainNoSnapshot(snap *collectors.Snapshot, err error) error {
	members, gap := etcd.Members.One(snap)
	node, nodeErr := s.inspectNode()
	if members.Listed || nodeErr != nil || !etcdnode.Root(s.HostRoot).Exists(node.Database()) {
		return nil
	}
	otherwise := "if a member answers elsewhere, name it: --etcd-endpoints https://HOST:2379"
	if why := cmp.Or(gap, members.Why); !why.TargetFailed() && why.Remedy != "" {
		otherwise = "if a member is serving, " + why.Remedy
	}
	local := recovery.Survey{At: s.Now(), OnNode: true, Node: node}
	return &remediate.Refusal{Err: err, Hint: recovery.Hint(
		recovery.Option{
			Why:      "an etcd that is stopped, or that started without quorum, serves no snapshot; copy its database instead",
			Commands: local.RestoreFrom(node.Peer)[:1],
		},
		recovery.Option{Why: otherwise},
	)}
}

// resumeRecovery points the session at the survivors of a plan. By now the files that
// led to them may have been moved.
func (s *Session) resumeRecovery(p *remediate.Plan) {
	if p.Subject == nil {
		return
	}
	subject, _ := p.State.Member(p.Subject.Name)
	s.recovery = &recoverySource{
		session: s, subject: subject.Client, noAPI: !p.State.Kubernetes && !s.ViaExec, offNode: p.Recipe != remediate.MemberReplace.ID,
	}
	s.fallback = nil
	for _, m := range p.Survivors() {
		s.fallback = append(s.fallback, m.Client)
	}
}
