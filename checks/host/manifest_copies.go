package host

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/putback"
	"github.com/ktriage/ktriage/internal/edit"
)

// mostCopies is how many copies of a manifest are offered or explained.
const mostCopies = 3

// putBackCopies returns a repair for each copy of a component's manifest that is safe to put back, the newest first.
// If there is none, it notes why the others are not.
func putBackCopies(v *checks.Verdict, n host.Node, r host.Role) (repairs []checks.Remedy) {
	all := n.CopiesOf(r)
	usable := slices.DeleteFunc(slices.Clone(all), func(c host.ManifestCopy) bool { return putback.Obstacle(n, c) != "" })
	if len(usable) == 0 {
		for _, c := range all[:min(len(all), mostCopies)] {
			v.Note(checks.NoteReason, "the copy %s must not be put back: %s", c.Path, putback.Obstacle(n, c))
		}
	}
	for i, c := range usable[:min(len(usable), mostCopies)] {
		repair := putBack(n, c)
		switch address, _ := c.Flag("advertise-address"); {
		case len(usable) > 1 && i == 0:
			repair.If = fmt.Sprintf("the newest of the %d different copies is the right one", len(usable))
		case len(usable) > 1:
			differing := differences(usable[0].Manifest, c.Manifest)
			slices.Sort(differing)
			repair.If = "this older copy has the right settings (the copies differ in " + checks.List(differing, 3) + ")"
		case address != "" && n.Inits && !n.IsLocal(address):
			repair.If = "its --advertise-address, " + address + ", is right for this node"
		case strings.Contains(c.Path, "/kubeadm-backup-"):
			repair.If = "the manifest was not changed after kubeadm made this backup"
		}
		repairs = append(repairs, repair)
	}
	return repairs
}

func putBack(n host.Node, c host.ManifestCopy) checks.Remedy {
	revert := &edit.Revert{
		Source: c.Path, Found: []string{c.Path + "=" + c.Modified.Format(time.RFC3339)},
		Modified: map[string]map[string]time.Time{n.Name: {c.Path: c.Modified}},
	}
	r := checks.Remedy{
		Title:  fmt.Sprintf("put back the manifest of %s from %s", c.Pod, c.Path),
		Action: &edit.File{Kind: edit.Manifest, Name: c.Pod, Changes: []edit.Change{{Op: edit.PutBack, Name: c.Path}}, Revert: revert},
		Where:  effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal, GivesUp: putback.UnknownChanges},
	}
	_, hasAPIServer := n.Manifest(host.APIServer)
	if broken, isBroken := n.Manifest(c.Role); isBroken {
		revert.Modified[n.Name][broken.Path] = broken.Modified
	} else if c.Role == host.Etcd || !hasAPIServer { // a restore by hand begins by moving these away
		r.Unless = "a restore or other maintenance is under way"
	}
	if c.Data != nil { // the search for other data directories is not complete
		r.Unless = strings.TrimPrefix(r.Unless+", or etcd has run with another WAL directory than "+c.Data.WAL, ", or ")
	}
	return r
}
