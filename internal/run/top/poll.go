package top

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/collectors/rounds"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/board"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/loop"
)

// The pace of judging. All that a run of ktriage doctor asks is asked again then,
// but for the first looks.
const (
	firstWindow = 2 * time.Second // of the first numbers, which are not judged
	judgeLeast  = 15 * time.Second
	judgeMost   = 45 * time.Second
)

// A watcher is one run of ktriage top.
type watcher struct {
	*run.Env
	loop    *loop.Loop
	checks  []*checks.Check
	started time.Time

	origin *run.Origin // of the last round
	spent  int         // requests of the origins before it
	source *rounds.Source
	rounds int

	mu      sync.Mutex // of the rest, which the terminal reads during a round
	board   *board.Board
	view    board.View
	judge   time.Time     // when to judge again
	moments []*run.Origin // recordings; nil if live
	shown   int

	nodeCommands []string // of the report on the board
}

// A seen is what came of one round.
type seen struct {
	at     time.Time // when it began: nothing in it is older
	took   time.Duration
	vitals []vitals.Vital
	report *report.Report // nil if it was not judged
}

// poll is one round on a live cluster.
func (w *watcher) poll(ctx context.Context, o *run.Origin, progress func(done, all int)) loop.Step {
	if w.origin != nil && w.origin != o {
		w.spent += w.origin.Cost().Requests
	}
	w.origin = o
	w.source.Use(o.Source)
	var judge bool
	w.locked(func() {
		judge = !w.Now().Before(w.judge)
		w.view.Asking, w.view.Note = board.Asking{Since: w.Now(), Judging: judge}, ""
	})
	s := w.round(ctx, judge, progress)
	var step loop.Step
	w.locked(func() {
		if w.view.Asking = (board.Asking{}); ctx.Err() == nil {
			step.AtOnce = w.take(s)
		}
	})
	if w.rounds == 1 {
		step.Waited = firstWindow
	}
	return step
}

func (w *watcher) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// round looks at the cluster once, and judges it if that is due.
func (w *watcher) round(ctx context.Context, diagnoses bool, progress func(done, all int)) (out seen) {
	ctx, cancel := context.WithTimeout(ctx, w.origin.Timeout)
	defer cancel()
	w.rounds++
	at := w.Now()
	back := w.origin.Window
	facts, opts := vitals.Facts(), collectors.Options{Progress: progress}
	if diagnoses {
		back = run.MaxWindow
		facts, opts.Value = slices.Concat(report.Facts, checks.Facts(w.checks), facts), checks.Values(w.checks)
	}
	w.source.Begin(at, back)
	window := min(back, max(firstWindow, at.Sub(w.started)))
	snap := collectors.Collect(ctx, w.source, at, window, opts, facts...).Snapshot
	out = seen{at: at, took: w.Now().Sub(at)}
	if w.rounds == 1 { // a first look had to be waited for
		out.at, out.took = at.Add(firstWindow), max(0, out.took-firstWindow)
	}
	if !diagnoses || w.rounds == 1 {
		out.vitals = redact.Output(vitals.WithThresholds(vitals.Read(snap, budget.All(snap)...), w.checks, w.Config.Tuning))
		return out
	}
	findings := checks.RunWith(snap, w.checks, w.Config.Tuning)
	if at.Sub(w.started) < run.MaxWindow && run.NeedsSamples(findings, at.Sub(w.started)) {
		return out // as ktriage doctor, it watches for longer before it says so
	}
	result := judge.Judge{Suppressions: w.Config.Suppressions}.Sample(run.Result{Snapshot: snap, Checks: w.checks, Findings: findings})
	out.report = report.New(w.ReportOf(w.origin, result, out.took, w.origin.Cost()))
	return out
}

// take puts what was seen on the board, and reports whether to look again at once.
func (w *watcher) take(s seen) (again bool) {
	now := w.Now()
	if s.vitals != nil || s.report == nil && w.rounds == 1 {
		w.board.Saw(s.at, s.vitals)
	}
	switch {
	case s.report != nil:
		if s.at.Sub(w.board.Looked()) > run.MaxWindow {
			// Judging has its numbers from a longer window. Where it takes that long they
			// are better than those of before.
			w.board.Saw(s.at, s.report.Vitals)
		}
		w.show(s.at, s.report)
		w.judge = now.Add(min(judgeMost, max(judgeLeast, 2*s.took)))
	case w.rounds == 1:
		w.judge = w.started.Add(w.origin.Window)
	case s.vitals != nil:
		silent, back := w.board.Turns()
		if silent || back {
			w.judge = now
		}
		again = silent
	}
	requests := w.spent + w.origin.Cost().Requests
	w.view.Cost = fmt.Sprintf("sending %.1f requests/s", float64(requests)/max(1, now.Sub(w.started).Seconds()))
	return again
}

// play shows the next recording.
func (w *watcher) play(ctx context.Context) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.shown == len(w.moments) {
		return
	}
	o := w.moments[w.shown]
	w.shown++
	rep, m := w.Diagnose(ctx, o, run.Job{Checks: w.checks})
	at := m.StartedAt.Add(o.Window)
	w.board.Saw(at, rep.Vitals)
	w.show(at, rep)
	w.view.Now = at
	w.view.Note = recordedAt(w.shown, len(w.moments), m.StartedAt)
	if w.shown < len(w.moments) {
		every, _ := w.loop.Pace()
		w.view.Note += fmt.Sprintf(", the next in %s (space pauses)", every)
	}
}

// show puts a report on the board.
func (w *watcher) show(at time.Time, rep *report.Report) {
	w.board.Judge(at, rep)
	w.nodeCommands = rep.NodeCommands()
}
