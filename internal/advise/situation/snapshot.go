package situation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// withFoundSnapshot fills in the snapshot of a restore with the newest one on the finding's node. It returns any other
// remedy unchanged, with the situation's own place.
func (x Situation) withFoundSnapshot(r checks.Remedy) (checks.Remedy, command.Place) {
	at := x.At
	// A member that has only lost its quorum has newer data than any snapshot.
	kind := x.Finding.Observation.Kind
	hasSurvivor := kind == condition.QuorumLost || kind == condition.EtcdNoLeader
	if r.Command != "{restore-runbook}" || hasSurvivor || at.Known["snapshot"] != "" || at.Known[etcd.StoreMark] != "" {
		return r, at
	}
	view, found := x.snapshotsOn(at.Value("node"))
	if found == nil {
		return r, at
	}
	files := found.Skipped
	switch best := found.Best; {
	case best != nil && found.Rival != nil:
		r.Title += "; choose the snapshot, because the newest file on this node has a lower revision than an older one"
		files = []host.SnapshotFile{*best, *found.Rival}
	case best != nil && command.Usable(best.Path):
		at.Known = maps.Clone(at.Known)
		at.Known["snapshot"] = best.Path
		age := checks.Span(max(0, view.At.Sub(best.Saved)))
		r.Title = fmt.Sprintf("restore the newest snapshot that a quick search of this node found, which was saved %s ago and is %s", age, best.State)
		if x.LoneMember != nil && x.IsConfirmed && !found.Incomplete {
			r.Command, r.Risk = "{restore-alone}", checks.Dangerous
			if disks, _ := host.Storage.One(view); disks.Etcd != nil && disks.Etcd.Damage != "" { // it cannot be compared
				r.Command += " " + edit.DiscardDamagedFlag
			}
		} else {
			r.Title = "print the commands that " + r.Title
		}
	default:
		r.Title += "; a quick search of this node found no usable snapshot, so take one from your backups"
	}
	if found.Incomplete {
		r.Title += "; the search ran out of time, so look for a newer snapshot first"
	}
	var skipped []string
	for _, file := range files {
		age := checks.Span(max(0, view.At.Sub(file.Saved)))
		if !strings.ContainsAny(file.Path, "{}") { // a title is a template
			skipped = append(skipped, fmt.Sprintf("%s (saved %s ago) is %s", file.Path, age, file.State))
		}
	}
	if len(skipped) > 0 {
		r.Title += "; the file " + strings.Join(skipped, ", and ")
	}
	return r, at
}

// snapshotsOn returns the view of a node, and the snapshots that it has found. Both are nil if it did not search.
func (x Situation) snapshotsOn(node string) (*collectors.Snapshot, *host.FoundSnapshots) {
	for _, view := range slices.Concat(x.NodeViews, []*collectors.Snapshot{x.Snapshot}) {
		n, gap := host.Nodes.One(view)
		disks, _ := host.Storage.One(view)
		if gap == nil && n.Name == node && disks.Restorable != nil {
			return view, disks.Restorable
		}
	}
	return nil, nil
}
