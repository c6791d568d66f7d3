package run

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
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
	early       int
	functions   []function.Status
	told        map[function.Function]function.State
	stop        chan struct{}
	stopped     sync.WaitGroup
}

// Progress starts the progress line for a live origin. The caller must call Done.
func (env *Env) Progress(o *Origin, window time.Duration) *Progress {
	p := &Progress{env: env, on: env.StderrTTY && o.Meta == nil, stop: make(chan struct{}), told: map[function.Function]function.State{}}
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

// maxEarly keeps early findings from filling the screen during a broad outage.
const maxEarly = 5

// Early prints a finding above the progress line.
func (p *Progress) Early(f checks.Finding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.early++; p.early <= maxEarly {
		fmt.Fprint(p.env.Stderr, "\r\x1b[K")
		p.env.Note("so far: %s: %s", f.Target, term.Clean(f.Sentence()))
	}
}

// functionsAfter is when the functions are first printed. Most answers are in by then, so that they share a line.
const functionsAfter = 2 * time.Second

// Functions records what is known of the functions so far.
func (p *Progress) Functions(all []function.Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.functions = all
}

// tellFunctions prints the functions whose state is new, above the progress line.
func (p *Progress) tellFunctions() {
	news := slices.DeleteFunc(slices.Clone(p.functions), func(f function.Status) bool {
		return f.State == function.Unknown || p.told[f.Name] == f.State
	})
	for _, f := range news {
		p.told[f.Name] = f.State
	}
	for _, s := range slices.Backward(function.States) {
		if labels := report.FunctionsIn(news, s); len(labels) > 0 {
			fmt.Fprint(p.env.Stderr, "\r\x1b[K")
			p.env.Note("so far %s: %s", s, strings.Join(labels, ", "))
		}
	}
}

// Extended says why the run takes longer than its window.
func (p *Progress) Extended() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = "too few samples"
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
	if p.env.Now().Sub(p.started) >= functionsAfter {
		p.tellFunctions()
	}
	left := p.until.Sub(p.env.Now()).Round(time.Second)
	line := fmt.Sprintf("ktriage: %d of %d answers", p.doneN, p.allN)
	if left > 0 {
		line += fmt.Sprintf(", watching for %ds more", int(left.Seconds()))
	}
	if p.text != "" {
		line += " (" + p.text + ")"
	}
	if len(line) > 79 {
		line = line[:79]
	}
	fmt.Fprintf(p.env.Stderr, "\r\x1b[K%s", line)
}

// Done erases the line.
func (p *Progress) Done() {
	if !p.on {
		return
	}
	close(p.stop)
	p.stopped.Wait()
	fmt.Fprint(p.env.Stderr, "\r\x1b[K")
}
