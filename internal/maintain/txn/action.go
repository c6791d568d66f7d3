package txn

import (
	"context"
	"fmt"
)

// An Action is a change that replaces no content, such as an eviction. It has no journal entry and no undo.
type Action interface {
	// Preview changes nothing, and returns an error if the action is not safe now. It is called again after the question.
	Preview(context.Context) (lines []string, _ error)
	// Do makes the change, and waits for its effect until the context ends. After a change, its error is a [Failure].
	Do(context.Context) (result string, _ error)
}

// Perform previews an action, asks, and does it.
func (r Runner) Perform(ctx context.Context, a Action) error {
	lines, err := a.Preview(ctx)
	if err != nil {
		return err
	}
	if err := r.checkHalt(ctx, Forward); err != nil {
		return err
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(r.Console.Stdout, clean(line)); err != nil {
			return err
		}
	}
	if r.DryRun {
		return nil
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
	fmt.Fprintf(r.Console.Stdout, "done: %s\n", clean(result))
	return nil
}
