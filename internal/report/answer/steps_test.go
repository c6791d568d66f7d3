package answer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

func TestTheRowsOfSteps(t *testing.T) {
	rerun := report.Remedy{Role: checks.Inspect, Command: "ktriage doctor --ssh", Parts: &advice.Parts{Action: "run again", Rerun: true}}
	repair := func(parts advice.Parts) report.Remedy { return report.Remedy{Role: checks.Repair, Parts: &parts} }
	accept := func(node string, then bool) report.Remedy {
		return report.Remedy{
			Role: checks.Repair, Risk: checks.Disruptive, Command: "open", Place: effect.Node, Then: then, GivesUp: "a rule",
			Undo: "run close", UndoCommand: "close", Parts: &advice.Parts{Action: "open the port", Where: node, Unless: "it is meant"},
		}
	}
	move := repair(advice.Parts{Action: "move it"})
	move.Command = "mv"
	owned := repair(advice.Parts{Action: "edit it", Source: "Flux owns it"})
	owned.Alternative, owned.Reverts = true, "Flux reverts this edit"
	for name, tt := range map[string]struct {
		confidence diagnose.Confidence
		steps      []report.Remedy
		want       []string
	}{
		"a certain repair comes before another run": {
			diagnose.Confirmed, []report.Remedy{rerun, move},
			[]string{"fix 0 Move it: mv", "options 0 Run again. That run may find a more exact repair: ktriage doctor --ssh"},
		},
		"one without a command comes after it": {
			diagnose.Confirmed, []report.Remedy{rerun, repair(advice.Parts{Action: "install it"})},
			[]string{"next 1 Run again: ktriage doctor --ssh", "fix 2 Install it."},
		},
		"a likely one comes after it": {
			diagnose.Likely, []report.Remedy{rerun, move},
			[]string{"next 1 Run again: ktriage doctor --ssh", "fix 2 Move it: mv"},
		},
		"so does a last resort": {
			diagnose.Confirmed, []report.Remedy{rerun, repair(advice.Parts{Action: "restore", If: "all is lost"})},
			[]string{"next 1 Run again: ktriage doctor --ssh", "fix 2 Restore. Do this only if all is lost."},
		},
		"the same step on another node is short, and the undo comes last": {
			diagnose.Confirmed, []report.Remedy{accept("cp-1", false), accept("cp-2", true)},
			[]string{
				"fix 1 Open the port (as root on cp-1). Skip this if it is meant. You lose a rule. open",
				"fix 2 Then do the same (as root on cp-2): open", "fix 0 To undo steps 1 and 2, in the same places: close",
			},
		},
		"an owner is named once": {
			diagnose.Confirmed, []report.Remedy{repair(advice.Parts{Action: "change the source", Source: "Flux owns it"}), owned},
			[]string{"fix 1 Change the source. Flux owns it.", "fix 2 Or edit it. Flux reverts this edit."},
		},
	} {
		var got []string
		for topic, lines := range Steps(report.Problem{Confidence: tt.confidence, Chosen: tt.steps}).All() {
			for _, line := range lines {
				got = append(got, strings.TrimSpace(fmt.Sprint(topic, " ", line.Number, " ", line.Prose(), " ", line.Command)))
			}
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
