package host

import (
	"cmp"
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed edit_unfinished.md
var editUnfinishedDoc string

// EditUnfinished checks that no edit of ktriage fix was killed before it had verified or restored.
var EditUnfinished = &checks.Check{
	ID:        "host-edit-unfinished",
	Component: collectors.Host,
	Title:     "no edit of ktriage fix is unfinished",
	Doc:       editUnfinishedDoc,
	Observes:  condition.EditUnfinished,
	Needs:     []collectors.Any{host.Nodes},
	Remedies: []checks.Remedy{{
		Title: "list the node's edits", Action: &command.Template{Action: &edit.Undo{List: true}}, Risk: checks.ReadOnly, Where: effect.Node,
	}},
	Run: editUnfinished,
}

func editUnfinished(p *checks.Pass) {
	n, _ := checks.One(p, host.Nodes) // the other checks of the node report a gap
	switch {
	case n.Edits == nil:
		p.Nothing(self(p), "the node's journal of edits was not read: that needs root, and older captures lack it")
		return
	case n.Edits.Unreadable != "":
		p.Unknown(self(p), collectors.Gapf(collectors.Malformed, "%s", n.Edits.Unreadable))
	case len(n.Edits.Unfinished) == 0:
		p.OK(self(p), "the journal has no unfinished edit")
	}
	for _, e := range n.Edits.Unfinished {
		program := cmp.Or(e.Program, "ktriage")
		unless := ""
		if e.Encrypts {
			unless = "the API server has encrypted objects with the new --encryption-provider-config"
		}
		cost := effect.Cost{Confined: true, Undo: "make the edit again"}
		if role := host.Role(program); (role == host.Etcd || role == host.APIServer) && len(n.Of(role)) > 0 {
			cost.Restarts = "this node's " + program
		}
		p.Warn(placeNamed(p, program), "edit %s of %s is unfinished, because ktriage fix ended while %s it", e.ID, e.Target, e.Stage).
			About(onNode(p, condition.RefHost, "")).
			With(condition.Role, program).
			OnlyRemedy(checks.Remedy{
				Title: "restore the previous content and end the edit", Action: &edit.Undo{ID: e.ID}, Unless: unless,
				Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
				Cost: cost,
			}, checks.Remedy{
				Title: "end the edit and leave the file as it is", If: "the edit works as intended", Action: &edit.Undo{ID: e.ID, Keep: true},
				Where: effect.Node, Risk: checks.Safe, Cost: effect.Cost{Confined: true, Undo: effect.Journal},
			})
	}
}
