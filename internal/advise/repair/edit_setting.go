package repair

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/edit"
)

// Edit returns the remedy that changes a setting of a working program on some nodes. It has no command if the change is zero, or
// is not in a file that ktriage fix edits.
func Edit(l *entity.List, program condition.Program, nodes []string, title string, change edit.Change) checks.Remedy {
	r := checks.Remedy{Title: title, Risk: checks.Disruptive}
	switch p, isPod := find(podsOf(l), Subject{Component: string(program), Node: nodes[0]}); {
	case change.Op == "":
	case program == condition.Kubelet && change.Op == edit.Remove:
		r.Action, r.Effect, r.Cost.Undo = &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{change}}, effect.StartPods, effect.Journal
	case program == condition.Kubelet:
		r.Title += " from the kubelet's command line (systemctl cat kubelet names its files), and restart the kubelet"
	case isPod:
		r = p.edit(title, change)
		r.Cost.Confined = false
	}
	r.On = strings.Join(nodes, ",")
	return r
}
