package run

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/filecopy"
	"github.com/ktriage/ktriage/internal/report"
)

// A Revert is a change that a diagnosis found, with the edit that takes it back. Either File or Object is set.
type Revert struct {
	ID string
	*edit.Revert
	Changes []string // what the edit takes back, in words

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

// revertWindow is short, because settings are not sampled.
const revertWindow = time.Second

// Reverts repeats a diagnosis, and returns each change that it can take back or refuses to.
func (env *Env) Reverts(ctx context.Context, d DoctorOptions) (all []Revert, _ Outcome, err error) {
	d.reverts, d.RecallOnly, d.Passes = &all, true, func(Outcome) bool { return true }
	d.Source.Window, d.Source.WindowSet, d.Source.Timeout = revertWindow, true, time.Minute
	d.Source.MinQueueWait = d.Source.Timeout // a request that is left out would hide the change
	outcome, err := env.Doctor(ctx, d)
	return all, outcome, err
}

// revertsOf collects the reverts among the remedies of a result. own is its part from where ktriage runs.
func revertsOf(result, own Result, doc report.Run, stored textStore) (all []Revert) {
	var local string
	for _, view := range own.Viewpoints() {
		if node, gap := host.Nodes.One(view); gap == nil {
			local = cmp.Or(local, node.Name)
		}
	}
	add := func(remedy checks.Remedy, nodes, change string) {
		r, ok := revertIn(remedy)
		if !ok {
			return
		}
		i := slices.IndexFunc(all, func(x Revert) bool { return x.ID == r.ID })
		if i < 0 {
			i, all = len(all), append(all, r)
		}
		all[i].Changes = slices.Compact(append(all[i].Changes, change))
		for name := range strings.SplitSeq(nodes, ",") {
			if node := (RevertNode{name, doc.Logins[name], name == local}); r.File != nil && name != "" && !slices.Contains(all[i].Nodes, node) {
				all[i].Nodes = append(all[i].Nodes, node)
				all[i].addModified(name, r.Modified[name])
			}
		}
	}
	for _, f := range slices.Concat(result.Findings, result.Dropped) {
		for _, remedy := range f.Remedies {
			add(remedy, cmp.Or(remedy.On, f.Target.Node), describeRevert(remedy, f))
		}
	}
	nodes := filecopy.Read(result.Viewpoints())
	for _, x := range doc.ChangedFiles {
		if x.Outdated != nil { // it has to be written by hand
			continue
		}
		remedy := repair.Replace(x)
		if source := edit.RevertOf(remedy.Action).Replacement; source.IsRemote {
			recorded, _ := stored.read(x.Good.Digest)
			sent, _ := nodes.Text(x.Good.Digest)
			source.Text = cmp.Or(sent, recorded) // the node refuses a text with another digest
		}
		add(remedy, x.Node, x.String())
	}
	return all
}

// describeRevert says what a remedy takes back. One finding can have a revert for each of an object's differences.
func describeRevert(remedy checks.Remedy, f checks.Finding) string {
	own := edit.RevertOf(remedy.Action)
	if own == nil || own.Candidate == nil {
		return f.Sentence()
	}
	isOfOtherDifference := func(r checks.Remedy) bool {
		other := edit.RevertOf(r.Action)
		return other != nil && other.Candidate != own.Candidate
	}
	if slices.ContainsFunc(f.Remedies, isOfOtherDifference) {
		return f.Subject.String() + " has changed in " + own.Candidate.Summary
	}
	return f.Sentence()
}

func revertIn(remedy checks.Remedy) (r Revert, ok bool) {
	shared := edit.RevertOf(remedy.Action)
	if shared == nil {
		return r, false
	}
	own := *shared
	r = Revert{Revert: &own}
	switch action := remedy.Action.(type) {
	case *edit.File:
		r.ID, r.File = action.RevertID(), action
	case *edit.Object:
		r.ID, r.Object = action.RevertID(), action
	}
	return r, true
}

func (r *Revert) addModified(node string, files map[string]time.Time) {
	all := map[string]map[string]time.Time{node: files}
	for other, files := range r.Modified {
		all[other] = files
	}
	r.Modified = all
}
