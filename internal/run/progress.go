package run

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// Progress is the line on standard error while a run collects. It is written
// to a terminal only.
type Progress struct {
	env     *Env
	on      bool
	until   time.Time
	started time.Time

	mu          sync.Mutex
	text        string
	doneN, allN int
	early       *checks.Finding // the first of the most severe
	functions   []function.Status
	stop        chan struct{}
	stopped     sync.WaitGroup
}

// Progress starts the progress line for a live origin. The caller must call Done.
func (env *Env) Progress(o *Origin, window time.Duration) *Progress {
	p := &Progress{env: env, on: env.ShowsProgress() && o.Meta == nil, stop: make(chan struct{})}
	if !p.on {
		return p
	}
	p.started = env.Now()
	p.until = p.started.Add(window)
	p.stopped.Go(func() {
		tick := time.NewTicker(200 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-p.stop:
				return
			case <-tick.C:
				p.draw()
			}
		}
	})
	return p
}

// Progress records how many of the requests have been answered.
func (p *Progress) Progress(done, all int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.doneN, p.allN = done, all
}

// Early records a finding that is known before the window ends.
func (p *Progress) Early(f checks.Finding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.early == nil || f.Status.Severity() > p.early.Status.Severity() {
		p.early = &f
	}
}

// functionsAfter is when the functions are first shown. Most responses are in by then.
const functionsAfter = 2 * time.Second

// Functions records what is known of the functions so far.
func (p *Progress) Functions(all []function.Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.functions = all
}

// soFar returns the most important thing that is known, or "".
func (p *Progress) soFar() string {
	if p.early != nil {
		return fmt.Sprintf("so far: %s: %s", p.early.Target, p.early.Sentence())
	}
	if p.env.Now().Sub(p.started) < functionsAfter {
		return ""
	}
	for _, state := range slices.Backward(function.States) {
		if labels := report.FunctionsIn(p.functions, state); len(labels) > 0 && state != function.Unknown {
			return fmt.Sprintf("so far %s: %s", state, strings.Join(labels, ", "))
		}
	}
	return ""
}

// Extended says why the run takes longer than its window.
func (p *Progress) Extended() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = "needs more samples"
	p.until = p.started.Add(MaxWindow)
}

// Waiting says what the run waits for after its own requests.
func (p *Progress) Waiting(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text, p.until = what, time.Time{}
}

func (p *Progress) draw() {
	p.mu.Lock()
	defer p.mu.Unlock()
	activity := cmp.Or(p.text, "collecting")
	if left := p.until.Sub(p.env.Now()).Round(time.Second); left > 0 {
		activity = fmt.Sprintf("%s, %.0fs left", cmp.Or(p.text, "sampling"), left.Seconds())
	}
	p.env.ProgressNote("%s; %s", activity, cmp.Or(p.soFar(), fmt.Sprintf("%d of %d requests done", p.doneN, p.allN)))
}

// Done erases the line.
func (p *Progress) Done() {
	if !p.on {
		return
	}
	close(p.stop)
	p.stopped.Wait()
	p.env.EraseProgress()
}
