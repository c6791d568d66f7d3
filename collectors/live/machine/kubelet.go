package machine

import (
	"context"
	"os/exec"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/live/probe"
)

// kubeletVersion asks the first of the programs that answers, or returns "". No file of a node has the version.
func kubeletVersion(programs ...string) string {
	ctx, cancel := context.WithTimeout(context.Background(), probe.Within)
	defer cancel()
	for _, program := range programs {
		cmd := exec.CommandContext(ctx, program, "--version")
		cmd.Env, cmd.WaitDelay = []string{}, probe.Within
		out, err := cmd.Output()
		if v, ok := strings.CutPrefix(strings.TrimSpace(string(out)), "Kubernetes "); ok && err == nil {
			return collectors.OneLine(v, 40)
		}
	}
	return ""
}
