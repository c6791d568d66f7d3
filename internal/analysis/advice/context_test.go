package advice

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestOnlyCommandsOnTheOperatorsMachineNameItsContext(t *testing.T) {
	at := command.Place{Connection: command.Connection{Context: "prod"}}
	for node, flag := range map[string]string{"": " --context prod", "cp-1": ""} {
		s, _ := Build(at, checks.Remedy{Command: "kubectl cordon a", On: node, Cost: effect.Cost{}.UndoneBy("kubectl uncordon a")})
		if s.Line.Text != "kubectl"+flag+" cordon a" || s.Cost.UndoCommand != "kubectl"+flag+" uncordon a" {
			t.Errorf("on %q: got %q and %q, want the flag %q", node, s.Line.Text, s.Cost.UndoCommand, flag)
		}
	}
}
