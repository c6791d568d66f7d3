package repair

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/putback"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// Replace returns the remedy that repairs a file from its good version.
func Replace(d drift.Drift) checks.Remedy {
	x := d.Version
	if x.Outdated != nil {
		return rewriteByHand(d)
	}
	replacement := &edit.Replacement{Type: x.Type, Saved: x.Saved(), Error: x.Error}
	revert := &edit.Revert{
		Found: []string{x.Path + "=" + x.Digest}, Replicas: x.Good.Nodes, Replacement: replacement,
		Modified: map[string]map[string]time.Time{x.Node: {x.Path: x.Modified}},
	}
	file := &edit.File{Name: string(x.Role), Changes: []edit.Change{{Op: edit.Replace, Name: x.Path, Value: x.Good.Digest}}, Revert: revert}
	r := checks.Remedy{
		Action: file, On: x.Node, Where: effect.Node, Risk: checks.Disruptive,
		Effect: restartEffect(condition.Program(x.Role)), Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
	switch x.Type {
	case host.ManifestFile:
		if file.Kind = edit.Manifest; x.Role != host.Etcd || x.IsFaulty() {
			r.Effect = effect.EditManifest
		}
	case host.ComponentFile:
		file.Kind, r.Effect = edit.ComponentConfig, effect.EditManifest
	case host.KubeletFile:
		file.Kind, file.Name = edit.KubeletConfig, ""
	default:
		file.Kind, file.Name = edit.Service, strings.TrimSuffix(x.Unit, ".service")
	}
	switch x.Good.Source {
	case baseline.Record:
		revert.Source, replacement.IsRemote = drift.LastHealthy, true
		r.Title = fmt.Sprintf("restore %s as it was in the last healthy run", x.Path)
	case baseline.Replica:
		revert.Source, replacement.IsRemote = checks.List(x.Good.Nodes, 3), true
		r.Title = fmt.Sprintf("copy %s from %s", x.Path, x.Good.Nodes[0])
	case baseline.Backup:
		revert.Source, replacement.Backup = "the backup "+x.Good.Description, x.Good.Description
		r.Title = fmt.Sprintf("restore %s from the backup %s", x.Path, x.Good.Description)
	case baseline.Correction:
		revert.Source = "the file itself, with its syntax corrected"
		r.Title = x.Good.Description + " of " + x.Path
	}
	switch {
	case x.Good.Source == baseline.Correction:
	case x.IsLost():
		r.Cost.GivesUp = putback.UnknownChanges
	default:
		r.Title = fmt.Sprintf("restore the faulty lines of %s from %s", x.Path, revert.Source)
		r.Cost.GivesUp = "any later edit of those lines"
	}
	switch {
	case x.Missing && x.Type == host.ManifestFile: // a restore by hand begins by moving these away
		r.Unless = "a restore or other maintenance is under way"
	case x.Good.Source == baseline.Correction && (x.Type == host.KubeletFile || x.Type == host.ComponentFile):
		r.If = "the diff shows the indentation that you meant"
	case !x.IsFaulty():
		r.Unless = "the file was changed on purpose"
	}
	if x.NeedsDrain {
		r.Unless = addClause(r.Unless, " or ", NotDrained)
	}
	return r
}

// NotDrained is the state of a node in which ktriage fix refuses a change that can end its pods.
const NotDrained = "a pod on that node has emptyDir data or no controller (save that data and drain the node first)"

// rewriteByHand returns the remedy for a file whose lost content has no current copy.
func rewriteByHand(d drift.Drift) checks.Remedy {
	x := d.Version
	earlier := "healthy/files/" + x.Good.Digest + " in ktriage's state directory"
	if x.Good.Source == baseline.Backup {
		earlier = x.Good.Description
	}
	return checks.Remedy{
		Title: fmt.Sprintf("write %s again by hand; its latest copy, %s, may lack a later change, because %s", x.Path, earlier, x.Outdated),
		On:    x.Node, Where: effect.Node, Risk: checks.Disruptive,
	}
}
