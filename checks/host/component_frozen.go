package host

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

//go:embed component_frozen.md
var componentFrozenDoc string

// ComponentFrozen checks that no control-plane process is suspended.
var ComponentFrozen = &checks.Check{
	ID:        "host-component-frozen",
	Component: collectors.Host,
	Title:     "no control-plane process is suspended",
	Doc:       componentFrozenDoc,
	Observes:  condition.ProcessFrozen,
	Needs:     []collectors.Any{host.Nodes},
	Remedies: []checks.Remedy{
		{Title: "show the process state", Command: `{process {name}}`, Risk: checks.ReadOnly},
		{Title: "resume the stopped process", Command: `kill -CONT {process-id}`, Risk: checks.Safe, Cost: effect.Harmless, Where: effect.Node},
	},
	Run: componentFrozen,
}

func componentFrozen(p *checks.Pass) {
	n, ok := withProcesses(p)
	if !ok {
		return
	}
	seen := false
	for _, r := range n.Parts() {
		for _, x := range n.Of(r) {
			seen = true
			t := roleTarget(p, r)
			if program.StateOf(x) == program.Frozen {
				p.Critical(t, "PID %d is stopped by SIGSTOP or a debugger", x.PID).
					Saw(host.Nodes, "state", x.State, "", "proc(5)").Mark(roleMarks(n, r)...).
					With(pidKey, fmt.Sprint(x.PID))
				continue
			}
			p.OK(t, "PID %d is not stopped (state %s)", x.PID, x.State).Saw(host.Nodes, "state", x.State, "", "")
		}
	}
	if !seen {
		p.Nothing(self(p), "no control-plane component is running")
	}
}
