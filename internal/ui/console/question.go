package console

import (
	"context"
	"fmt"
	"io"
	"strings"
)

// Confirm asks the user to type yes after a preview. An interrupt counts as no.
func (c *Console) Confirm(ctx context.Context) bool {
	prompt := "type yes to do this: "
	if c.Cluster != "" {
		prompt = "the cluster is " + c.Cluster + "; " + prompt
	}
	return c.Prompt(ctx, notePrefix+prompt) == "yes"
}

// Decide asks the user to answer a question by typing yes. An interrupt counts as no.
func (c *Console) Decide(ctx context.Context, question string) bool {
	c.Note("%s", question)
	return c.Confirm(ctx)
}

// Ask puts a question that y or yes answers. Anything else counts as no.
func (c *Console) Ask(ctx context.Context, question string) bool {
	answer := strings.ToLower(c.Prompt(ctx, question+" [y/N] "))
	return answer == "y" || answer == "yes"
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
