package fix

import (
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/session"
)

// A LoadResult is what a write load measured.
type LoadResult struct {
	*etcdview.Perf
	KeysLeft bool // the cleanup did not finish
}

// LoadTest writes a load to etcd if its guards pass. A load that fails partway
// returns its result and the error.
func LoadTest(ctx context.Context, env *run.Env, opts run.Options, state string, l remediate.WriteLoad,
	series *collectors.Fact[etcd.Series]) (*LoadResult, error) {
	if err := opts.Validate(); err != nil {
		return nil, err
	}
	dir, err := env.StateDir(state)
	if err != nil {
		return nil, err
	}
	recipe, _ := remediate.Find(edit.Defragment) // which tells who the members are that a lock is taken of
	env.Note("checking that etcd can take the load")
	before, clients, err := collectFresh(ctx, env, opts, opts.Window, slices.Concat(checks.Facts(l.LoadChecks()), recipe.StateFacts(), []collectors.Any{etcd.Members})...)
	if err != nil {
		return nil, err
	}
	if failure := env.Access.Failure(); failure != nil {
		return nil, failure
	}
	if no := remediate.WhyNot(checks.Run(before, l.LoadChecks())); len(no) > 0 {
		return nil, usererr.Hint(fmt.Errorf("the load is refused, and nothing was written:\n  %s", oneLines(no)),
			"ktriage doctor shows what to do about it; ktriage etcd perf without --load measures without writing")
	}
	w := &writer.Load{
		TLS: clients.TLS, Login: clients.Login, Version: env.Version,
		Progress: func(done int, of string) { env.ProgressNote("%d of %s writes", done, of) },
	}
	if w.Endpoints, err = writeTo(before, clients); err != nil {
		return nil, fmt.Errorf("the load is refused, and nothing was written: %w", err)
	}
	of, err := recipe.ReadState(before)
	if err == nil {
		err = remediate.Identify(before)
	}
	if err != nil {
		return nil, fmt.Errorf("the load is refused, and nothing was written: %w", err)
	}
	journal, err := writer.OpenJournal(filepath.Join(dir, "journal"), l.ID())
	if err != nil {
		return nil, err
	}
	defer journal.Close()
	who := session.Identity(env.Version)
	var kube writer.KubeLock
	if conf, err := opts.Kube.ToRESTConfig(); err == nil && of.Kubernetes {
		if k, err := writer.NewKube(conf, "ktriage/"+env.Version); err == nil {
			kube = k
		}
	}
	act := writer.New(writer.Config{State: of, Login: clients.Login, Agent: "ktriage/" + env.Version, TLS: func(addr string) (*tls.Config, error) {
		if clients.Plain(addr) {
			return nil, nil
		}
		return clients.TLS, nil
	}})
	lock, err := act.Acquire(ctx, dir, fmt.Sprintf("%s@%s pid %d, %s", who.User, who.Host, who.PID, l.ID()), kube)
	if err != nil {
		return nil, fmt.Errorf("the load is refused, and nothing was written: %w", err)
	}
	defer lock.Release()
	env.Note("journal %s; locked by %s", journal.Name(), lock.Kinds())
	looks := func(ctx context.Context, _ time.Time, cs []*checks.Check) []checks.Finding {
		snap, _, err := collectFresh(ctx, env, opts, time.Second, checks.Facts(cs)...)
		if err != nil {
			return nil
		}
		return checks.Run(snap, cs)
	}
	var during *collectors.Snapshot
	write := func(ctx context.Context, x remediate.WriteLoad) error {
		env.Note("writing up to %d times, %d a second for %s, at most %s, under %s; Ctrl-C stops and cleans up", l.Writes(), l.Rate, l.For, checks.Bytes(l.Bytes()), l.Prefix)
		quiet := *env
		quiet.StderrTTY = false // the load reports its own progress
		var wg sync.WaitGroup
		wg.Go(func() { during, _, _ = collectFresh(ctx, &quiet, opts, l.For, etcdview.PerfFacts(series)...) })
		err := w.Do(ctx, x)
		env.EraseProgress()
		if err != nil && ctx.Err() != nil {
			env.Note("interrupted")
		}
		wg.Wait()
		return err
	}
	load := &remediate.LoadRun{Load: l, Look: looks, Do: write, Lock: lock, Journal: remediate.NewJournal(journal, nil), Clock: writer.Clock{}, Who: who}
	begun, err := load.Run(ctx)
	if !begun || during == nil {
		return nil, fmt.Errorf("the load test did not run: %w", err)
	}
	doc := etcdview.NewPerf(during, "live", series, true)
	doc.AddLoad(w.Result)
	etcdview.ConnectGaps(env.Connection, doc.Gaps)
	return &LoadResult{Perf: doc, KeysLeft: w.Result.Left != 0}, err
}

// collectFresh collects over a window from a new source.
func collectFresh(ctx context.Context, env *run.Env, opts run.Options, window time.Duration,
	facts ...collectors.Any) (*collectors.Snapshot, live.EtcdClients, error) {
	opts.Window, opts.Timeout = window, max(opts.Timeout, window+30*time.Second)
	o, err := env.Connect(opts)
	if err != nil {
		return nil, live.EtcdClients{}, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	snap := env.Collect(ctx, o, nil, facts...)
	return snap, o.Live.EtcdClients(), nil
}

// writeTo lists the members' addresses. All must be spoken to in one way.
func writeTo(s *collectors.Snapshot, c live.EtcdClients) ([]string, error) {
	m, gap := etcd.Members.One(s)
	if gap != nil {
		return nil, gap
	}
	var out []string
	plain := 0
	for _, x := range m.Members {
		switch {
		case !x.Started || x.Client == "" || x.Learner:
			continue
		case c.Plain(x.Client):
			plain++
			out = append(out, "http://"+x.Client)
		default:
			out = append(out, "https://"+x.Client)
		}
	}
	if len(out) == 0 || plain > 0 && plain < len(out) {
		return nil, fmt.Errorf("no single client can reach all etcd members' addresses")
	}
	return out, nil
}

// oneLines puts each text on a line of its own, made safe for a terminal.
func oneLines(all []string) string {
	var out []string
	for _, s := range all {
		out = append(out, term.Clean(s))
	}
	return strings.Join(out, "\n  ")
}
