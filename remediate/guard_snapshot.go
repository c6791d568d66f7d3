package remediate

import (
	"errors"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/safety"
)

// needsBackup lists the kinds that only a snapshot can undo. A compaction is not among them: it drops no current
// object, and the API servers compact every five minutes.
var needsBackup = []Kind{DeleteEventKeys, RemoveMember}

// reliesOnSnapshot reports whether the plan has a step that only a snapshot can undo.
func (p *Plan) reliesOnSnapshot() bool {
	return slices.ContainsFunc(p.Steps, func(s Step) bool { return slices.Contains(needsBackup, s.Action.Kind) })
}

// checkSnapshot refuses to go on after a snapshot whose hash was not compared, if the plan relies on that snapshot.
// The outcome is that of any step.
func (p *Plan) checkSnapshot(outcome Outcome) error {
	reason, isUnverified := strings.CutPrefix(outcome[OutVerified], "no: ")
	if !isUnverified {
		return nil
	}
	unknown := &safety.Unknown{
		Subject: "the integrity of " + outcome[OutFile], Cause: errors.New(reason), Cost: safety.Data,
		Worst:  "it may be impossible to restore",
		Access: "verify the file on its node with the command that was printed, or save a snapshot with --ssh in place of --etcd-via exec",
	}
	if p.reliesOnSnapshot() {
		unknown.Access += "; then repeat the recipe with --no-snapshot"
	} else if p.Recipe != edit.SaveSnapshot {
		unknown.Cost = safety.Recoverable // the step's progress says that it is not verified
	}
	if unknown.Stops() {
		return unknown
	}
	return nil
}
