package sequence

import (
	"context"
	"errors"
	"strings"

	"github.com/ktriage/ktriage/internal/model/command"
)

// A Preview is what a step would do now.
type Preview struct {
	// Step is the index in the record.
	Step int
	// Text is what its commands print in a dry run.
	Text string
	// IsUnneeded says that there is nothing to change.
	IsUnneeded bool
	// Restores says that the text is about taking back an interrupted attempt, which comes before the step is repeated.
	Restores bool
	// Obstacle is why the step would be refused now. An earlier step may remove it.
	Obstacle error
}

// ErrNothingToChange says that every step of a new plan is unneeded.
var ErrNothingToChange = errors.New("the plan would change nothing")

var errEditMissing = errors.New("its edit is in no journal that this run can read")

// Preview runs the remaining steps as dry runs. It fails if the first one that is needed would be refused.
func (r *Runner) Preview(ctx context.Context, record *Record) ([]Preview, error) {
	var previews []Preview
	r.unseen = map[int]bool{}
	r.recipeSteps = map[int]int{}
	for i, step := range record.Steps {
		if step.State == Done {
			continue
		}
		preview := r.dryRun(ctx, i, step, step.undoCommands(Unfinished))
		if preview.IsUnneeded {
			preview = r.dryRun(ctx, i, step, []command.Args{step.Command()})
		} else {
			preview.Restores = true
		}
		r.unseen[i] = preview.Text == "" || preview.Restores
		previews = append(previews, preview)
	}
	needed, err := firstNeeded(previews)
	if err == nil && !needed && !record.HasStarted() {
		return nil, ErrNothingToChange
	}
	return previews, errors.Join(err, context.Cause(ctx))
}

// PreviewUndo is Preview for [Runner.Undo].
func (r *Runner) PreviewUndo(ctx context.Context, record *Record) ([]Preview, error) {
	var previews []Preview
	for i := len(record.Steps) - 1; i >= 0; i-- {
		step := record.Steps[i]
		if !step.needsUndo() {
			continue
		}
		preview := r.dryRun(ctx, i, step, step.undoCommands(InEffect))
		if preview.IsUnneeded && step.HasChanged {
			preview = Preview{Step: i, Obstacle: errEditMissing}
		}
		previews = append(previews, preview)
	}
	_, err := firstNeeded(previews)
	return previews, errors.Join(err, context.Cause(ctx))
}

func firstNeeded(previews []Preview) (found bool, obstacle error) {
	for _, p := range previews {
		if !p.IsUnneeded {
			return true, p.Obstacle
		}
	}
	return false, nil
}

// dryRun stops at the first command that would change something, because the others depend on that.
func (r *Runner) dryRun(ctx context.Context, i int, step Step, commands []command.Args) Preview {
	for _, args := range commands {
		var out strings.Builder
		call := Call{Args: args.With("--dry-run"), Stdout: &out, Proxy: declining{}}
		call.OnRecipeSteps = func(count int) { r.recipeSteps[i] = count }
		result, err := r.Engine(ctx, call)
		if result = step.judge(result); !result.isSuccess() {
			return Preview{Step: i, Obstacle: err}
		}
		if result == Changed {
			r.shown.add(out.String())
			return Preview{Step: i, Text: out.String()}
		}
	}
	return Preview{Step: i, IsUnneeded: true}
}

// declining answers for a dry run, which should ask nothing.
type declining struct{}

func (declining) Confirm(context.Context) bool        { return false }
func (declining) Decide(context.Context, string) bool { return false }

// shownLines are the lines of files and objects that the previews have shown as removed or added.
type shownLines map[string]bool

func (s *shownLines) add(preview string) {
	if *s == nil {
		*s = shownLines{}
	}
	for line := range strings.Lines(preview) {
		if strings.HasPrefix(line, "-") || strings.HasPrefix(line, "+") {
			(*s)[line[1:]] = true
		}
	}
}

// cover reports whether a diff removes only what the operator has seen. Added lines are not compared: they follow from the
// command, and can differ each time, as a new certificate does.
func (s shownLines) cover(preview string) bool {
	for line := range strings.Lines(preview) {
		isFileName := strings.HasPrefix(line, "--- ")
		if removed, isRemoved := strings.CutPrefix(line, "-"); isRemoved && !isFileName && !s[removed] {
			return false
		}
	}
	return true
}
