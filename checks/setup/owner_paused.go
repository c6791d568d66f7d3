package setup

import (
	_ "embed"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
)

//go:embed owner_paused.md
var ownerPausedDoc string

// OwnerPaused reports the pauses of Argo CD and Flux that ktriage fix has made, until they are lifted.
var OwnerPaused = &checks.Check{
	ID:        "setup-owner-paused",
	Component: collectors.Cluster,
	Title:     "ktriage fix has left no pause of Argo CD or Flux",
	Doc:       ownerPausedDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{ownerchain.OwnPauses},
	Remedies:  []checks.Remedy{correctSource},
	Run:       ownerPaused,
}

// correctSource has no command, so that no plan lifts a pause and brings the fault back.
var correctSource = checks.Remedy{
	Title: "make the emergency edit in the source too; otherwise the fault comes back when the pause is lifted",
	Risk:  checks.Disruptive,
}

// correctionOf returns correctSource with the places that the pauses keep from being synced.
func correctionOf(pauses []ownerchain.Pause) checks.Remedy {
	var sources []string
	for _, pause := range pauses {
		if pause.Source != "" && !slices.Contains(sources, pause.Source) {
			sources = append(sources, pause.Source)
		}
	}
	step := correctSource
	if len(sources) > 0 {
		step.Title += "; the source is " + strings.Join(sources, ", or ")
	}
	step.Title += "; ktriage fix undo --list names the edited objects, on the machine that edited them"
	return step
}

func ownerPaused(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Cluster}
	found, gap := checks.One(p, ownerchain.OwnPauses)
	switch {
	case gap != nil && !slices.Contains([]collectors.Reason{collectors.OutOfScope, collectors.Forbidden, collectors.NotAsked}, gap.Reason):
		p.Unknown(all, gap)
	case gap != nil:
		p.Nothing(all, "no pauses were looked for: %s", collectors.Quotation(gap.Detail))
	case len(found.Failed) > 0:
		p.Unknown(all, collectors.Gapf(collectors.ServerError, "the search for pauses failed on these kinds: %s", checks.List(found.Failed, 3)))
	case len(found.Unread) > 0:
		p.Nothing(all, "pauses were not looked for on these kinds: %s", checks.List(found.Unread, 3))
	case len(found.Pauses) == 0:
		p.OK(all, "no pause of ktriage fix is in force")
	}
	steps := []checks.Remedy{correctionOf(found.Pauses)} // the findings can become one problem, which shows the steps of only one
	for _, pause := range found.Pauses {
		for _, lift := range pause.LiftingEdits() {
			title := "lift the pause of " + pause.Object.String()
			if len(steps) > 1 { // a resumed parent may end its child's pause, with newer settings than ktriage has saved
				title = "let the owner sync, and " + title + " only if ktriage doctor still reports it"
			}
			steps = append(steps, checks.Remedy{Title: title, Action: lift, Then: true, Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal}})
		}
	}
	for _, pause := range found.Pauses {
		o := pause.Object
		target := collectors.Target{Component: collectors.Cluster, Name: path.Join("pause", strings.ToLower(o.Kind), o.Namespace, o.Name)}
		v := p.Warn(target, "is still paused for an emergency edit of ktriage fix, so %s does not sync it", ownerchain.ToolOf(o)).
			SaidOf(condition.Ref{Kind: condition.RefKind(o.Kind), Namespace: o.Namespace, Name: o.Name}).OnlyRemedy(steps...)
		if pause.IsSyncing {
			v.Saw(ownerchain.OwnPauses, ownerchain.SyncingField, o.Name, "", "")
		}
	}
}
