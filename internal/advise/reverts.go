package advise

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A Revert is a change that a diagnosis found, with the edit that takes it back. Either File or Object is set.
type Revert struct {
	ID string
	*edit.Revert
	Changes []string // what the edit takes back, in words
	// IsUnproven says that no evidence ties the change to a problem.
	IsUnproven bool

	Object *edit.Object
	File   *edit.File
	// Nodes have the change to the File.
	Nodes []RevertNode
}

// A RevertNode is a node that has a changed file.
type RevertNode struct {
	Name    string
	Login   string // with which --ssh reached it; may be empty
	IsLocal bool   // ktriage runs on it
}

// RevertOptions hold what only the list of reverts needs of a run.
type RevertOptions struct {
	// Dropped are the findings that the judge has left out.
	Dropped []checks.Finding
	// LocalNode is the node that ktriage runs on, or "".
	LocalNode string
	// TextOf returns the content of a file by its digest, or "".
	TextOf func(digest string) string
}

// Reverts lists each change that ktriage fix revert can take back, or refuses to.
// It includes those that no plan offers.
func Reverts(run Run, o RevertOptions) []Revert {
	list := revertList{logins: run.Logins, localNode: o.LocalNode}
	for _, f := range slices.Concat(run.Findings, o.Dropped) {
		for _, remedy := range remediesOf(run.proposalsFor(f, run.problemCausedBy(f)).kept) {
			if edit.RevertOf(remedy.Action) != nil {
				list.add(remedy, cmp.Or(remedy.On, f.Target.Node), describeRevert(remedy, f))
			}
		}
	}
	proven := run.provenReverts()
	for _, d := range run.Drifts {
		if d.Kind != drift.WholeFile || d.Version.Outdated != nil { // an outdated file has to be written by hand
			continue
		}
		remedy := repair.Replace(d)
		if source := edit.RevertOf(remedy.Action).Replacement; source.IsRemote {
			source.Text = o.TextOf(d.Good.Text) // the node refuses a text with another digest
		}
		list.add(remedy, d.Version.Node, d.Version.String())
		if d.Version.IsFaulty() { // it cannot be deliberate
			proven = append(proven, newRevert(remedy).ID)
		}
	}
	for i, r := range list.reverts {
		list.reverts[i].IsUnproven = !slices.Contains(proven, r.ID)
	}
	return list.reverts
}

// problemCausedBy returns the problem whose root is a finding, or the zero problem.
func (r Run) problemCausedBy(f checks.Finding) diagnose.Problem {
	for _, p := range r.Diagnosis.Problems {
		if isSameFinding(f, p.Root) {
			return p
		}
	}
	return diagnose.Problem{}
}

// describeRevert says what a revert takes back. One finding can have a revert for each of an object's differences.
func describeRevert(remedy checks.Remedy, f checks.Finding) string {
	differences := drift.OfObjects(f)
	own, _ := differences.RevertedBy(remedy)
	isOther := func(d drift.Drift) bool { return d.Difference != own.Difference }
	if own.Difference != nil && slices.ContainsFunc(differences, isOther) {
		return f.Subject.String() + " has changed in " + own.Difference.Summary
	}
	return f.Sentence()
}

// A revertList joins the reverts that have the same ID.
type revertList struct {
	logins    map[string]string
	localNode string
	reverts   []Revert
}

// add adds the revert of a remedy. nodes are separated by commas.
func (l *revertList) add(remedy checks.Remedy, nodes, change string) {
	added := newRevert(remedy)
	i := slices.IndexFunc(l.reverts, func(r Revert) bool { return r.ID == added.ID })
	if i < 0 {
		i = len(l.reverts)
		l.reverts = append(l.reverts, added)
	}
	listed := &l.reverts[i]
	listed.Changes = slices.Compact(append(listed.Changes, change))
	if added.File == nil {
		return
	}
	for name := range strings.SplitSeq(nodes, ",") {
		node := RevertNode{Name: name, Login: l.logins[name], IsLocal: name == l.localNode}
		if name != "" && !slices.Contains(listed.Nodes, node) {
			listed.Nodes = append(listed.Nodes, node)
			listed.addModified(name, added.Modified[name])
		}
	}
}

// newRevert returns the revert of a remedy, with its own copy of the description.
func newRevert(remedy checks.Remedy) Revert {
	r := Revert{Revert: new(*edit.RevertOf(remedy.Action))}
	switch action := remedy.Action.(type) {
	case *edit.File:
		r.ID = action.RevertID()
		r.File = action
	case *edit.Object:
		r.ID = action.RevertID()
		r.Object = action
	}
	return r
}

// addModified adds the times of a node's files, unless the revert has them. The remedy shares the map, so it is copied.
func (r *Revert) addModified(node string, files map[string]time.Time) {
	all := map[string]map[string]time.Time{node: files}
	maps.Copy(all, r.Modified)
	r.Modified = all
}
