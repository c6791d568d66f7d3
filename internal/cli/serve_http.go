package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/publish/exporter"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/run/loop"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const (
	// leaving is how long answers may take that are being given when the program is
	// told to end.
	leaving = 5 * time.Second
	// judging is how long a run may take beyond --timeout, which bounds what it
	// collects: judging takes less than a second on a cluster of thousands of pods.
	judging = 30 * time.Second
)

// serveOptions describe one ktriage serve.
type serveOptions struct {
	Source   run.Options
	Checks   []*checks.Check
	Named    []string // on-demand checks to run too
	Listen   string
	Interval time.Duration
	Storage  delivery.Options // may name no place
	Kube     *run.Kubeconfig  // for its ConfigMap
}

// serve serves until ctx ends.
func serve(ctx context.Context, env *run.Env, opts serveOptions) error {
	// What is wrong with the command line or the kubeconfig is told at once.
	o, err := env.Open(ctx, opts.Source)
	if err != nil {
		return err
	}
	deep := o.Deep
	o.Close()
	store, err := delivery.Open(ctx, env, opts.Kube, &opts.Storage)
	if err != nil {
		return err
	}
	defer store.Close()
	l, err := net.Listen("tcp", opts.Listen)
	if err != nil {
		return usererr.Hint(fmt.Errorf("--listen: %w", err), "another port, for example: --listen 127.0.0.1:0")
	}
	e := exporter.New(env.Now, opts.Interval, o.Timeout+judging)
	env.Note("serving on http://%s/", l.Addr())
	return serving(ctx, l, e, func(ctx context.Context) {
		loop.New(env.Now, opts.Interval).Run(ctx, loop.Job{
			Open: func(ctx context.Context) (*run.Origin, error) {
				e.Began()
				return env.Open(ctx, opts.Source)
			},
			Round: func(ctx context.Context, o *run.Origin) loop.Step {
				rep := store.Diagnose(ctx, o, run.Job{Checks: run.AtDepth(opts.Checks, deep, opts.Named...), Partial: len(opts.Named) > 0})
				if ctx.Err() == nil { // a run that was cut short is no report
					e.Ended(rep, nil)
					env.WarnOfAccess(rep)
					kept := store.Deliver(ctx, rep)
					env.Note("%s: %s%s, in %.0fs%s", rep.Status, checks.Count(len(rep.Problems), "problem"), kept.Episodes, rep.DurationSeconds, kept.Places)
				}
				return loop.Step{Waited: o.Window, Reopen: true} // a source serves one diagnosis
			},
			Failed: func(err error) {
				e.Ended(nil, err)
				env.Note("the run made no report: %v", err)
			},
		})
	})
}

// serving answers requests while run runs, and ends when that does, or when it
// cannot answer any more.
func serving(ctx context.Context, l net.Listener, h http.Handler, run func(context.Context)) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s := &http.Server{
		Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10, ErrorLog: log.New(io.Discard, "", 0), // what clients do wrong is theirs
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			cancel(fmt.Errorf("serve: %w", err))
		}
	}()
	run(ctx)
	broken := context.Cause(ctx)
	end, stop := context.WithTimeout(context.WithoutCancel(ctx), leaving)
	defer stop()
	if err := s.Shutdown(end); err != nil {
		_ = s.Close()
	}
	<-done
	if errors.Is(broken, context.Canceled) {
		return nil // it was told to end
	}
	return broken
}
