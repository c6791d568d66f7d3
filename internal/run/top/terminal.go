package top

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/loop"
)

// terminal returns the terminal that keys come from, or nil if there is none to
// show anything on.
func (w *watcher) terminal() *os.File {
	in, ok := w.Stdin.(*os.File)
	if !ok || !w.StdoutTTY || !term.IsTerminal(int(in.Fd())) {
		return nil
	}
	return in
}

// resize looks how large the terminal is. One that does not say is as large as
// they once all were.
func (w *watcher) resize() {
	w.view.Columns, w.view.Rows = 80, 24
	if out, ok := w.Stdout.(*os.File); ok {
		if columns, rows, err := term.GetSize(int(out.Fd())); err == nil && columns > 0 && rows > 0 {
			w.view.Columns, w.view.Rows = columns, rows
		}
	}
}

// lines writes one look below the other.
func (w *watcher) lines(ctx context.Context, job loop.Job) (err error) {
	job.Failed = func(err error) { w.Note("%v", err) }
	job.Round = func(ctx context.Context, o *run.Origin) loop.Step {
		step := w.step(ctx, o)
		if w.rounds == 1 {
			err = w.startFailure()
		}
		if ctx.Err() == nil && err == nil {
			w.tell(w.Now())
			w.view.Next = time.Time{} // the loop has not set it yet
			err = w.print()
		}
		step.Stop = err != nil || w.moments != nil && w.shown == len(w.moments)
		return step
	}
	w.loop.Run(ctx, job)
	return err
}

// tell brings the view to a time.
func (w *watcher) tell(now time.Time) {
	if w.moments != nil {
		return // it stands at that of a recording
	}
	// All ages change together then, and the terminal is written to once a second.
	w.view.Now = now.Truncate(time.Second)
	w.view.Every, w.view.Next = w.loop.Pace()
	if !w.view.Asking.Since.IsZero() {
		w.view.Next = time.Time{}
	}
}

// live shows the board until the user has seen enough.
func (w *watcher) live(ctx context.Context, tty *os.File, job loop.Job) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ready := make(chan struct{})
	firstDone := sync.OnceFunc(func() { close(ready) })
	job.Round = func(ctx context.Context, o *run.Origin) loop.Step {
		defer firstDone()
		return w.step(ctx, o)
	}
	go func() { // not waited for: a request that hangs must not delay quitting
		defer firstDone()
		w.loop.Run(ctx, job)
	}()
	<-ready
	if err := w.startFailure(); err != nil {
		return err
	}
	s, err := openScreen(tty, w.Getenv("TERM"))
	if err != nil {
		return fmt.Errorf("open the terminal: %w", err)
	}
	defer s.Close() // also if something panics: the terminal is the user's
	// The size of the terminal is looked at often, which costs nothing; only what
	// changed is written.
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for quit := false; !quit; {
		s.Show(w.frame())
		select {
		case <-ctx.Done():
			return nil
		case event := <-s.Events:
			w.locked(func() { quit = w.handle(event) })
		case <-tick.C:
		}
	}
	return nil
}

func (w *watcher) frame() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.resize()
	w.tell(w.Now())
	lines := w.board.Frame(&w.view)
	for i, l := range lines {
		lines[i] = w.Rename(l, w.nodeCommands...)
	}
	return lines
}
