// Package top polls a cluster, or replays captures, and shows the board on a terminal.
package top

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/rounds"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report/view/board"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/loop"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Options describe one ktriage top.
type Options struct {
	Source   run.Options
	Checks   []*checks.Check
	Interval time.Duration
	Once     bool // print one frame
	Color    bool
}

// Run shows the board until the user quits or ctx ends. Without a terminal it prints one frame.
func Run(ctx context.Context, env *run.Env, opts Options) error {
	w := &watcher{Env: env, loop: loop.New(env.Now, opts.Interval), board: board.New(), checks: opts.Checks, started: env.Now()}
	w.view = board.View{Color: opts.Color, Columns: 80}
	moments, err := openAll(ctx, env, opts.Source)
	if err != nil {
		return err
	}
	defer func() {
		for _, o := range moments {
			o.Close()
		}
	}()
	tty := w.terminal()
	w.resize()
	if opts.Once || !env.StdoutTTY || tty == nil {
		return w.once(ctx, moments)
	}
	job := loop.Job{
		Open: func(context.Context) (*run.Origin, error) { return &run.Origin{Close: func() {}}, nil },
		Failed: func(err error) {
			w.locked(func() { w.view.Asking, w.view.Note = board.Asking{}, term.Clean(err.Error()) })
		},
	}
	if moments[0].Meta == nil {
		job.Origin, moments = moments[0], nil // the loop closes it
		job.Open = func(ctx context.Context) (*run.Origin, error) { return env.Quiet().Open(ctx, opts.Source) }
		w.source = rounds.New(job.Origin.Source)
	}
	w.moments = moments
	if env.Getenv("TERM") == "dumb" {
		return w.lines(ctx, job)
	}
	return w.live(ctx, tty, job)
}

// step shows the next capture, or polls the cluster.
func (w *watcher) step(ctx context.Context, o *run.Origin) loop.Step {
	switch {
	case w.moments != nil:
		w.play(ctx)
		return loop.Step{}
	case w.rounds == 0: // there is no board to show yet
		p := w.Progress(o, firstWindow)
		defer p.Done()
		return w.poll(ctx, o, p.Progress)
	}
	return w.poll(ctx, o, func(done, all int) {
		w.locked(func() { w.view.Asking.Done, w.view.Asking.All = done, all })
	})
}

// openAll opens the live cluster, or each capture in order of time.
func openAll(ctx context.Context, env *run.Env, opts run.Options) ([]*run.Origin, error) {
	if len(opts.From) < 2 {
		o, err := env.Open(ctx, opts)
		if err != nil {
			return nil, err
		}
		return inOrder(o), nil
	}
	var out []*run.Origin
	for _, name := range opts.From {
		one := opts
		one.From = []string{name}
		o, err := env.Open(ctx, one)
		if err != nil {
			return nil, err
		}
		out = append(out, inOrder(o)...)
	}
	slices.SortStableFunc(out, func(x, y *run.Origin) int { return x.Meta.StartedAt.Compare(y.Meta.StartedAt) })
	return out, nil
}

func inOrder(o *run.Origin) []*run.Origin {
	return slices.DeleteFunc([]*run.Origin{o.Before, o, o.After}, func(o *run.Origin) bool { return o == nil })
}

// once writes one look: the last of several recordings, with what was before.
func (w *watcher) once(ctx context.Context, moments []*run.Origin) error {
	w.view.Rows = 0
	some, status := false, checks.Unknown
	for i, o := range moments {
		rep, m := w.Diagnose(ctx, o, run.Job{Checks: w.checks})
		at := w.Now()
		if o.Meta != nil {
			at = m.StartedAt.Add(o.Window)
			w.view.Note = recordedAt(i+1, len(moments), m.StartedAt)
		}
		w.board.Saw(at, rep.Vitals)
		w.show(at, rep)
		w.view.Now, some, status = at, len(rep.Vitals) > 0, rep.Status
	}
	if failure := w.Access.Failure(); failure != nil && !some {
		return failure
	}
	if err := w.print(); err != nil {
		return err
	}
	if !some {
		return run.ErrNoMetrics
	}
	if status == checks.Critical {
		return run.ErrCritical
	}
	return nil
}

func recordedAt(i, n int, at time.Time) string {
	when := at.UTC().Format(time.DateTime + " MST")
	if n == 1 {
		return "captured " + when
	}
	return fmt.Sprintf("capture %d of %d, taken %s", i, n, when)
}

// startFailure says why there will never be anything to watch, or returns nil. An API server that is down is worth watching.
func (w *watcher) startFailure() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if failure := w.Access.Failure(); failure != nil && failure.Kind != access.Unreachable && !w.board.HasNumbers() {
		return failure
	}
	return nil
}

// print writes the board as lines, whole.
func (w *watcher) print() error {
	v := w.view
	v.Rows = 0
	text := strings.Join(w.board.Frame(&v), "\n") + "\n"
	_, err := fmt.Fprint(w.Stdout, w.Rename(text, w.nodeCommands...))
	return err
}
