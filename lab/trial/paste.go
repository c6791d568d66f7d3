package trial

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"
)

// ManyAnswers is more than any command asks. ktriage fix may ask twice for each node.
const ManyAnswers = 20

// Pasted is a command that was run in a shell.
type Pasted struct {
	Machine string `json:"machine"`
	Command string `json:"command"`
	// Exit is -1 if the shell did not start, or was killed.
	Exit    int    `json:"exit"`
	Output  string `json:"output"`
	Seconds int    `json:"seconds"`
	// Timing is set for a plan that has given a result.
	Timing *Timing `json:"timing,omitempty"`
}

// Cell shows the command in a table.
func (p Pasted) Cell() string {
	if p.Timing != nil {
		return fmt.Sprintf("%s# %s (exit code %d; %s)", p.Machine, Cell(p.Command), p.Exit, p.Timing)
	}
	return fmt.Sprintf("%s# %s (exit code %d)", p.Machine, Cell(p.Command), p.Exit)
}

// Paste runs a text in a shell, and answers that many questions with yes. The caller fills in the machine.
func Paste(ctx context.Context, terminal Terminal, text string, answers int, log io.Writer) (Pasted, error) {
	return paste(ctx, terminal, text, answers, new(transcript), log)
}

func paste(ctx context.Context, terminal Terminal, text string, answers int, transcript *transcript, log io.Writer) (Pasted, error) {
	cmd := terminal(ctx, "timeout", "--kill-after=10", "10m", "bash", "-c", text)
	if answers > 0 {
		cmd.Stdin = strings.NewReader(strings.Repeat("yes\n", answers))
	}
	cmd.Stdout, cmd.Stderr = transcript, transcript
	transcript.started = time.Now()
	err := cmd.Run()
	out, seconds := transcript.text.Bytes(), SecondsSince(transcript.started)
	fmt.Fprintf(log, "$ %s\n%s(%s, %d s)\n", text, &transcript.stamped, cmd.ProcessState, seconds)
	return Pasted{Command: text, Exit: cmd.ProcessState.ExitCode(), Output: string(out), Seconds: seconds}, err
}

// exitCriticalLeft is the exit code of ktriage fix if its problem is gone, but another critical one is left.
const exitCriticalLeft = 2

// Succeeded reports whether the command has done what it was for.
func (p Pasted) Succeeded() bool {
	return p.Exit == 0 || (p.Exit == exitCriticalLeft && fixedLine.MatchString(p.Output))
}
