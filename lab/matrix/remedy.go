package matrix

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// Remedy is a command that a report suggests.
type Remedy struct {
	Title   string `json:"title"`
	Command string `json:"command"`
	Risk    string `json:"risk"`
	Role    Role   `json:"role"`
	// Place is the kind of machine to type it on. It is empty for where ktriage ran.
	Place string `json:"place"`
	// Nodes are those that it acts on, if the report names them.
	Nodes        []string `json:"nodes"`
	Decision     bool     `json:"decision"`
	Placeholders []string `json:"placeholders"`
	// GivesUp names the data or the guarantee that it costs.
	GivesUp string `json:"givesUp"`
	// Then says that it completes the step before it.
	Then bool `json:"then"`
}

// Role is the part that a remedy plays. Those that the lab does not name only inspect.
type Role string

const (
	Repair Role = "repair"
	Verify Role = "verify"
)

// ReadOnlyRemedies lists the read-only commands that can be pasted as they are, each once.
func (r Report) ReadOnlyRemedies() []Remedy {
	var out []Remedy
	for _, p := range r.Problems {
		for _, remedy := range p.Remedies {
			same := func(x Remedy) bool {
				return x.Command == remedy.Command && x.Place == remedy.Place && slices.Equal(x.Nodes, remedy.Nodes)
			}
			if remedy.Risk == "read-only" && remedy.complete() && !slices.ContainsFunc(out, same) {
				out = append(out, remedy)
			}
		}
	}
	return out
}

func (r Remedy) complete() bool { return r.Command != "" && len(r.Placeholders) == 0 }

// OnNode reports whether the command is typed on a node, named or not.
func (r Remedy) OnNode() bool { return r.Place != "" }

// Machines lists the nodes to type the command on, in turn, or "" for where ktriage ran. It is empty if the operator
// has to choose the node.
func (r Remedy) Machines() []string {
	if r.OnNode() {
		return r.Nodes
	}
	return []string{""}
}

// Runnable reports whether the step leaves nothing to the operator.
func (r Remedy) Runnable() bool { return !r.Decision && r.complete() && len(r.Machines()) > 0 }

// Program is the first word of the command.
func (r Remedy) Program() string {
	program, _, _ := strings.Cut(r.Command, " ")
	return program
}

// Try pastes the command into a shell, which start prepares, and reports whether it failed the operator.
func (r Remedy) Try(ctx context.Context, start func(context.Context, ...string) *exec.Cmd) error {
	var stderr strings.Builder
	seconds := "90"
	if r.Role == Verify {
		seconds = "30"
	}
	cmd := start(ctx, "timeout", seconds, "bash", "-c", r.Command)
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if cmd.ProcessState == nil {
		return err
	}
	if exit := cmd.ProcessState.ExitCode(); !r.answered(exit, stderr.String()) {
		return fmt.Errorf("%s:\n$ %s\nexit code %d\n%.1000s%.1000s", r.Title, r.Command, exit, stdout, &stderr)
	}
	return nil
}

// misuse matches the errors of the shell and of clients, which a pipe or a later command hides from the exit code.
var misuse = regexp.MustCompile(`(?m)^(bash: |jq: error|error: |Error from server|[Uu]sage:|Incorrect Usage)` +
	`|level=fatal|(invalid|unrecognized) option|connection to the server .* was refused|Unable to connect to the server`)

// Misused reports whether output has such an error.
func Misused(output string) bool { return misuse.MatchString(output) }

// answered tells a negative answer, such as no match or an inactive unit, from a command that did not work.
func (r Remedy) answered(exit int, stderr string) bool {
	const timedOut = 124
	switch {
	case exit == timedOut && r.Role == Verify: // it waits for a repair that has not been made
		return !misuse.MatchString(stderr)
	case exit < 0, exit >= timedOut, misuse.MatchString(stderr):
		return false
	case exit == 0:
		return true
	}
	switch r.Program() {
	case "ktriage":
		return exit <= exitUnknown
	case "curl": // refused, HTTP error, timed out
		return exit == 7 || exit == 22 || exit == 28
	case "ls":
		return strings.Contains(stderr, "No such file")
	}
	return exit <= 3 && stderr == ""
}
