package txn

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// An Action is a change that replaces no content, such as an eviction. It has no journal entry and no undo.
type Action interface {
	// Preview changes nothing, and returns an error if the action is not safe now. It is called again after the question.
	Preview(context.Context) (lines []string, _ error)
	// Do makes the change, and waits for its effect until the context ends. After a change, its error is a [Failure].
	Do(context.Context) (result string, _ error)
}

// A Deletion is an Action that removes the objects which it has selected, and no others.
type Deletion interface{ Selected() []types.UID }

// Perform previews an action, asks, and does it.
func (r Runner) Perform(ctx context.Context, a Action) error {
	lines, err := a.Preview(ctx)
	if err != nil {
		return err
	}
	if err := r.checkHalt(ctx, Forward); err != nil {
		return err
	}
	var preview Shown
	for _, line := range lines {
		preview.Text += clean(line) + "\n"
	}
	if deletion, ok := a.(Deletion); ok {
		for _, uid := range deletion.Selected() {
			preview.Binding.Add(string(uid), "", nil, nil)
		}
	}
	if err := r.show(preview); err != nil || r.DryRun {
		return err
	}
	if err := r.confirm(ctx, Forward); err != nil {
		return err
	}
	if r.Confirm != nil {
		if _, err := a.Preview(ctx); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout())
	defer cancel()
	result, err := a.Do(ctx)
	if err != nil {
		return err
	}
	if r.OnVerified != nil {
		r.OnVerified()
	}
	for i, line := range strings.Split(result, "\n") {
		if i == 0 && !r.Brief {
			r.Console.Done(clean(line))
		} else {
			fmt.Fprintln(r.Console.Stdout, clean(line))
		}
	}
	return nil
}
