package run

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A prefetch reads the logs of the first sample's suspects while the window runs. It is filled before the follow-up begins.
type prefetch struct {
	problems []diagnose.Problem        // of the first sample
	reads    map[string]*prefetchedLog // by the key of the request
}

type prefetchedLog struct {
	done  chan struct{} // closed when the other fields are set
	reply collectors.Reply
	body  []byte
	err   error
}

// prefetchLogs starts the requests that a follow-up on the result would make, and does not wait for them.
func (s Spec) prefetchLogs(ctx context.Context, r Result) {
	instances := s.logsToRead(r)
	if len(instances) == 0 {
		return
	}
	reads := map[string]*prefetchedLog{}
	var mu sync.Mutex
	starter := sourceFunc(func(_ context.Context, req collectors.Request) (*collectors.Reply, error) {
		log := &prefetchedLog{done: make(chan struct{})}
		mu.Lock()
		defer mu.Unlock()
		reads[req.Key()] = log
		go func() {
			defer close(log.done)
			log.err = log.fetch(ctx, s.Source, req)
		}()
		return nil, collectors.Gapf(collectors.NotAsked, "the log is being read")
	})
	bounds := logs.Covering(cmp.Or(s.LookBack, lookback.Default))
	collectors.Collect(ctx, logsOf(starter, instances, bounds), s.Started, 0, collectors.Options{Known: logs.Forget(r.Snapshot)}, logs.Seen)
	s.shortcut.logs = prefetch{r.Diagnosis.Problems, reads}
}

func (l *prefetchedLog) fetch(ctx context.Context, src collectors.Source, req collectors.Request) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = collectors.Gapf(collectors.Bug, "%s: %v", req.Key(), r)
		}
	}()
	reply, err := src.Fetch(ctx, req)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	l.reply = *reply
	l.body, err = io.ReadAll(reply.Body) // the request bounds its size
	return err
}

// hasFailed reports whether the read has ended with an error already. It may succeed after the window.
func (l *prefetchedLog) hasFailed() bool {
	select {
	case <-l.done:
		return l.err != nil
	default:
		return false
	}
}

// source returns src with the logs that were read already. That of an instance with a problem which only the window
// has shown is read again, since the lines about it may be new too.
func (p prefetch) source(src collectors.Source, problems []diagnose.Problem, instances []cluster.Instance) collectors.Source {
	later := slices.DeleteFunc(slices.Clone(problems), func(now diagnose.Problem) bool {
		return slices.ContainsFunc(p.problems, func(then diagnose.Problem) bool { return includes(now, then.Root) })
	})
	outdated := suspects(Result{Diagnosis: diagnose.Diagnosis{Problems: later}}, instances)
	return sourceFunc(func(ctx context.Context, req collectors.Request) (*collectors.Reply, error) {
		log := p.reads[req.Key()]
		if log == nil || log.hasFailed() || slices.ContainsFunc(outdated, func(i cluster.Instance) bool { return logs.IsLogOf(req, i) }) {
			return src.Fetch(ctx, req)
		}
		select {
		case <-log.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if log.err != nil {
			return nil, log.err
		}
		reply := log.reply
		reply.Body = io.NopCloser(bytes.NewReader(log.body))
		return &reply, nil
	})
}

func includes(p diagnose.Problem, f checks.Finding) bool {
	return slices.ContainsFunc(p.Findings(), func(g checks.Finding) bool { return g.Check == f.Check && g.Target.Is(f.Target) })
}
