package fix

import (
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/internal/ui/console"
)

// quietTime is the least time between two lines of a step's progress, where they cannot be erased.
const quietTime = 10 * time.Second

// A stepProgress takes what a step of a plan writes to standard error, so that only the plan reports on its steps.
type stepProgress struct {
	to *console.Console

	mu sync.Mutex
	// said is when the step began, or when its last line was written.
	said time.Time
	// notes has what the operator should know once the step has ended. A node sends its error as such notes.
	notes []string
}

// follow redirects the console of a step.
func follow(step, plan *console.Console) *stepProgress {
	p := &stepProgress{to: plan, said: plan.Now()}
	step.Stderr = noteWriter(p.keep)
	step.StderrTTY = false
	step.PassingTo = noteWriter(p.show)
	return p
}

// show uses the progress line of a terminal. Elsewhere, only a step that takes long writes lines.
func (p *stepProgress) show(note string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	line, _, _ := strings.Cut(note, "\n")
	if p.to.ShowsProgress() {
		p.to.ProgressNote("%s", line)
	} else if now := p.to.Now(); now.Sub(p.said) >= quietTime {
		p.said = now
		p.to.Note("%s", line)
	}
}

func (p *stepProgress) keep(note string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notes = append(p.notes, note)
	line, _, _ := strings.Cut(note, "\n")
	p.to.ProgressNote("%s", line)
}

// kept returns the notes that outlast the step, one on each line.
func (p *stepProgress) kept() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.notes, "\n")
}

// A noteWriter gets the text of each note of a console.
type noteWriter func(note string)

func (take noteWriter) Write(b []byte) (int, error) {
	take(strings.TrimPrefix(strings.TrimSuffix(string(b), "\n"), "ktriage: "))
	return len(b), nil
}
