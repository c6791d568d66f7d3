package machine

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/shirou/gopsutil/v3/common"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/model/activity"
)

// A Config says which machine is read.
type Config struct {
	Root string // where its file system is; empty for /
	Proc string // where its /proc is; Root/proc if empty
	Sys  string // where its /sys is; Root/sys if empty
	Dev  string // where its /dev is; Root/dev if empty

	// KeepPriority stops New from lowering the CPU and I/O priority of the process.
	KeepPriority bool
	// ForPeer says that the replies go to another machine. They then have the content of a file only if all of it is known to be safe.
	ForPeer bool
}

// A Source reads the machine. It is safe for use by several goroutines.
type Source struct {
	config Config
	// rest answers what is not asked of the node; may be nil.
	rest collectors.Source

	mu    sync.Mutex
	first map[string]time.Time
	cost  collectors.Cost

	node func() host.Node // read once: the other answers follow from it

	// stored has the members in etcd's database, by their peer URLs.
	stored     map[string]string
	storedOnce sync.Once

	sampler *Sampler
}

// New makes a Source. Requests of other schemes than its own go to rest, if it
// is not nil.
func New(c Config, rest collectors.Source) *Source {
	if !c.KeepPriority {
		give(10)
	}
	return newSource(c, rest)
}

// EtcdData is the folder that the etcd of a machine has its data in, as its
// process or its manifest names it; empty if there is none. Unlike New it leaves
// this process's place before processors and disks as it is.
func EtcdData(c Config) string {
	s := newSource(c, nil)
	if dir := s.dataDir(s.node()); dir != "" {
		return s.at(dir)
	}
	return ""
}

func newSource(c Config, rest collectors.Source) *Source {
	c.Root = strings.TrimSuffix(c.Root, "/")
	for _, x := range []struct {
		dir  *string
		name string
	}{{&c.Proc, "proc"}, {&c.Sys, "sys"}, {&c.Dev, "dev"}} {
		if *x.dir == "" {
			*x.dir = c.Root + "/" + x.name
		}
	}
	s := &Source{config: c, rest: rest, first: map[string]time.Time{}}
	s.node = sync.OnceValue(s.readNode)
	s.sampler = newSampler(s)
	return s
}

// within bounds each answer. A machine that works tells it in some ms, and one of
// whose processors others want fifteen times as much was seen to need over 8 s. A
// disk that hangs must not hang ktriage.
const within = 20 * time.Second

// Cost is what was asked so far.
func (s *Source) Cost() collectors.Cost {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cost
}

// Fetch answers a request as collectors.Source says.
func (s *Source) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	u, err := url.Parse(r.URL)
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "%q is not a URL", r.URL)
	}
	mine := u.Scheme == "host" || r.URL == "log:/signatures"
	if !mine {
		if s.rest != nil && u.Scheme == "config" && u.Path == "/pki" {
			return s.rest.Fetch(ctx, r)
		}
		return nil, collectors.Gapf(collectors.OutOfScope, "%s: only the node itself was looked at", r.URL)
	}
	if err := s.wait(ctx, r); err != nil {
		return nil, collectors.AsGap(err, collectors.Canceled)
	}
	began := time.Now()
	v, gap := s.inTime(ctx, func(ctx context.Context) (any, *collectors.Gap) { return s.read(ctx, r.URL) })
	if gap != nil {
		return nil, gap
	}
	b, err := json.Marshal(v)
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "%s: %v", r.URL, err)
	}
	now := time.Now()
	s.mu.Lock()
	if r.Sample == collectors.First {
		s.first[r.URL] = now
	}
	s.cost.Requests++
	s.cost.Bytes += int64(len(b))
	s.cost.PeakInFlight = 1
	s.mu.Unlock()
	return &collectors.Reply{At: now, Elapsed: now.Sub(began), Status: 200, From: r.URL, Media: "application/json", Body: io.NopCloser(bytes.NewReader(b))}, nil
}

// inTime gives up on what takes too long. The goroutine that hangs in the
// kernel is left behind, as it cannot be ended.
func (s *Source) inTime(ctx context.Context, f func(context.Context) (any, *collectors.Gap)) (any, *collectors.Gap) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	type result struct {
		v   any
		gap *collectors.Gap
	}
	done := make(chan result, 1)
	go func() {
		defer func() {
			if r := recover(); r != nil {
				done <- result{nil, collectors.Gapf(collectors.Bug, "%v", r)}
			}
		}()
		v, gap := f(ctx)
		done <- result{v, gap}
	}()
	select {
	case r := <-done:
		return r.v, r.gap
	case <-ctx.Done():
		return nil, collectors.Gapf(collectors.Timeout, "reading the node timed out after %s: a hung disk or CPU starvation", within)
	}
}

func (s *Source) read(ctx context.Context, what string) (any, *collectors.Gap) {
	ctx = context.WithValue(ctx, common.EnvKey, common.EnvMap{common.HostProcEnvKey: s.config.Proc, common.HostSysEnvKey: s.config.Sys})
	switch what {
	case host.LoadURL:
		return s.load(ctx)
	case host.NodeURL:
		return s.node(), nil
	case host.DisksURL:
		return s.disks(ctx)
	case host.FilesURL:
		return s.files(), nil
	case host.HealthURL:
		return s.health(ctx)
	case host.TailsURL:
		return s.tails(), nil
	case host.PeersURL:
		return s.peers(ctx)
	case host.NetworkURL:
		return s.network(ctx)
	case host.EtcdRoleURL:
		return s.etcdRole(ctx)
	case host.AdvertisedURL:
		return s.advertised(ctx)
	case host.TokensURL:
		return s.tokenKeys()
	case offline.NodeURL:
		return s.auditLog(ctx), nil
	case activity.NodeURL:
		return s.activities(), nil
	case host.KernelURL:
		return s.kernel(ctx), nil
	case host.ContainersURL:
		return s.containers(ctx)
	case "log:/signatures":
		if n := s.node(); !n.IsControlPlane() && !n.Kubelet && len(n.Missed) == 0 {
			return nil, collectors.Gapf(collectors.OutOfScope, "not a control-plane node")
		}
		return s.signatures(), nil
	}
	return nil, collectors.Gapf(collectors.NotAsked, "%s: unknown node request", what)
}

// wait waits for the window before a second look.
func (s *Source) wait(ctx context.Context, r collectors.Request) error {
	if r.Sample != collectors.Last {
		return nil
	}
	s.mu.Lock()
	first, ok := s.first[r.URL]
	s.mu.Unlock()
	if !ok {
		return nil
	}
	t := time.NewTimer(time.Until(first.Add(r.After)))
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
