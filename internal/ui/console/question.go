package console

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Confirm asks the question that follows a preview.
func (c *Console) Confirm(ctx context.Context) bool {
	return c.Agree(ctx, c.Cluster, "Continue?", c.IsDangerous)
}

// Agree asks the one question of a plan. The cluster's name may be empty. A dangerous plan needs the whole word.
func (c *Console) Agree(ctx context.Context, cluster, question string, isDangerous bool) bool {
	var lead string
	if cluster != "" {
		lead = "The cluster is " + cluster + ". "
	}
	if isDangerous {
		return c.Choose(ctx, lead+"Type yes to continue:", "yes") == 0
	}
	return c.Ask(ctx, lead+question)
}

// Decide asks whether to take a risk.
func (c *Console) Decide(ctx context.Context, question string) bool {
	return c.Ask(ctx, layout.Capitalize(question))
}

// Ask puts a question that y or yes answers.
func (c *Console) Ask(ctx context.Context, question string) bool {
	return c.Choose(ctx, question+" [y/N]", "y", "yes") >= 0
}

// Choose returns the index of the answer that the user types. It is -1 for no, an empty line and an interrupt.
// Any other answer is asked again on a terminal. In a pipe it counts as no, because the next line answers the next question.
func (c *Console) Choose(ctx context.Context, question string, answers ...string) int {
	for {
		answer := strings.ToLower(c.Prompt(ctx, question))
		isNo := answer == "" || answer == "n" || answer == "no"
		if i := slices.Index(answers, answer); i >= 0 || isNo || !c.StdinTTY {
			return i
		}
		fmt.Fprintf(c.Stderr, "Answer %s, or n to stop.\n", strings.Join(answers, " or "))
	}
}

// Prompt returns the line that the user types, without surrounding spaces. It is empty after an interrupt.
func (c *Console) Prompt(ctx context.Context, prompt string) string {
	fmt.Fprint(c.Stderr, c.printable(strings.TrimSpace(prompt))+" ")
	answer := make(chan string, 1)
	go func() { answer <- readLine(c.Stdin) }() // ends with the input, or the program
	select {
	case line := <-answer:
		if ctx.Err() != nil {
			return ""
		}
		return strings.TrimSpace(line)
	case <-ctx.Done():
		fmt.Fprintln(c.Stderr)
		return ""
	}
}

// longestAnswer ends the reading of an input that has no line breaks.
const longestAnswer = 4096

// readLine reads one byte at a time, so that it leaves the answers to later questions in the input.
func readLine(r io.Reader) string {
	var line []byte
	next := make([]byte, 1)
	for len(line) < longestAnswer {
		if _, err := io.ReadFull(r, next); err != nil || next[0] == '\n' {
			break
		}
		line = append(line, next[0])
	}
	return string(line)
}
