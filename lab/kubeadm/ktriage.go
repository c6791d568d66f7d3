package kubeadm

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"github.com/ktriage/ktriage/lab/matrix"
)

// Outcome is the result of a program that ran to its end.
type Outcome struct {
	Stdout, Stderr string
	Exit           int
}

// KtriageCommand is the machine's [matrix.Program].
func (m Machine) KtriageCommand(ctx context.Context, args ...string) *exec.Cmd {
	return m.Command(ctx, append([]string{"ktriage"}, args...)...)
}

// Ktriage runs the binary under test on the machine.
func (m Machine) Ktriage(ctx context.Context, args ...string) (Outcome, error) {
	var stdout, stderr strings.Builder
	cmd := m.KtriageCommand(ctx, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		return Outcome{}, fmt.Errorf("run ktriage on %s: %w", m.Name, err)
	}
	return Outcome{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}, nil
}

// Doctor runs ktriage doctor on the machine.
func (m Machine) Doctor(ctx context.Context, flags ...string) (matrix.Report, error) {
	out, err := m.Ktriage(ctx, append([]string{"doctor", "--output=json"}, flags...)...)
	if err != nil {
		return matrix.Report{}, err
	}
	return matrix.ParseReport([]byte(out.Stdout), out.Stderr, out.Exit)
}
