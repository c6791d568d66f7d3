package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

//go:embed recovery_unfinished.md
var recoveryUnfinishedDoc string

// RecoveryUnfinished checks that no etcd recovery has stopped halfway on the node.
var RecoveryUnfinished = &checks.Check{
	ID:        "host-recovery-unfinished",
	Component: collectors.Host,
	Title:     "no etcd recovery is unfinished on the node",
	Doc:       recoveryUnfinishedDoc,
	Observes:  condition.RecoveryUnfinished,
	Needs:     []collectors.Any{host.Nodes, host.RejoinedRole},
	Remedies: []checks.Remedy{
		{Title: "continue the etcd member replacement", Action: command.ReplaceMember(), Risk: checks.Disruptive},
		{Title: "print the runbook of a restore again", Command: "{restore-runbook}", Risk: checks.Safe},
	},
	Run: recoveryUnfinished,
}

const releaseManifests = "mv -n " + unfinished.HoldingDir + "*/kube-*.yaml " + unfinished.ManifestDir + "/"

// These apply whatever the distribution seems to be: the node's files show that the recovery was begun.
var (
	continueReplacement = checks.Remedy{
		Title:  "continue the replacement; the command checks the data again and repeats no finished step",
		Action: command.Recipe(edit.ReplaceMember),
		Risk:   checks.Disruptive,
		Cost:   effect.Harmless,
		Where:  effect.Node,
		Effect: effect.RebuildMember,
	}
	continueRestore = checks.Remedy{
		Title:   "continue with the runbook; the command prints the runbook again, and finished steps are safe to repeat",
		Command: "{ktriage etcd restore-runbook {snapshot}}",
		Risk:    checks.Safe,
		Where:   effect.Node,
		Effect:  effect.Restore,
	}
	startControlPlane = checks.Remedy{
		Title:   "start the control plane",
		If:      "every restored etcd member is healthy",
		Where:   effect.EachControlPlaneNode,
		Command: releaseManifests,
		Risk:    checks.Disruptive,
		Effect:  effect.EditManifest,
	}
	rejoinLeftOut = checks.Remedy{
		Title:  "join this node's etcd member to the restored cluster, and start the control plane",
		If:     "the restored cluster works",
		Action: replaceAndRelease(),
		Risk:   checks.Disruptive,
		Where:  effect.Node,
		Effect: effect.RebuildMember,
	}
)

func replaceAndRelease() *command.Template {
	replace := command.RecipeWith(edit.ReplaceMember, edit.RecipeOptions{Members: []string{"{node}"}})
	replace.Then = releaseManifests
	return replace
}

func recoveryUnfinished(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	t := self(p)
	switch state := n.Recovery; {
	case state == nil:
		p.Nothing(t, "the capture does not record ktriage's recovery files")
	case state.Kind != unfinished.None:
		status := checks.Critical
		if len(state.Held) == 0 {
			status = checks.Warning // nothing is stopped yet
		}
		progress, next := state.Progress()
		v := p.Judge(t, status, "%s", progress).Note(checks.NoteReason, "%s", next)
		if len(state.Held) > 0 {
			v.Saw(host.Nodes, "held manifests", checks.List(state.Held, 4), "", "")
		}
		continueRecovery(v, state)
	case state.Rejoined:
		switch role, gap := checks.One(p, host.RejoinedRole); {
		case gap != nil:
			p.Unknown(t, gap.Prefix("this node's etcd member was replaced; whether it was promoted is not known: "))
		case role.Learner:
			p.Critical(t, "an etcd member replacement is unfinished, and the new member is still a learner").OnlyRemedy(continueReplacement)
		default:
			p.OK(t, "the replaced etcd member votes")
		}
	default:
		p.OK(t, "no manifest is held by a replacement or a restore")
	}
}

// continueRecovery makes continuing the only remedy of a finding.
func continueRecovery(v *checks.Verdict, state *unfinished.State) {
	switch v.With(snapshotKey, state.Record.Snapshot); {
	case state.Kind == unfinished.Replacement:
		v.OnlyRemedy(continueReplacement)
	case state.Record.Done == unfinished.LeftOut:
		v.OnlyRemedy(rejoinLeftOut)
	case state.Record.Done == unfinished.Paused:
		v.OnlyRemedy(startControlPlane)
	case state.Record.Done == unfinished.Switched:
		v.OnlyRemedy(continueRestore, startControlPlane)
	default:
		v.OnlyRemedy(continueRestore)
	}
}
