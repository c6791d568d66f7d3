package judge

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// listChanges adds the settings and files that were changed after their node was set up. While nothing fails or waits, it adds only the broken ones.
func (j Judge) listChanges(r Result) Result {
	r.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f checks.Finding) bool { // the lists of single views are made anew
		return f.Check == topology.FlagDrift.ID && f.Observation.Kind == c.ConfigChanged
	})
	r = r.drop("another finding says more about the same object", repeatsObject(r.Findings))
	if !slices.Contains(j.Checks, topology.FlagDrift) {
		return r
	}
	var mentions []setup.Mentions
	for _, f := range r.Findings {
		if f.Status.Bad() {
			mentions = append(mentions, setup.MentionsOf(f))
		}
	}
	trouble := j.AllChanges || len(mentions) > 0 || slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Has(c.TooYoung) })
	found := Result{Checks: []*checks.Check{topology.FlagDrift}}
	changes := sibling.Read(r.Entities()).Changes(r.Stored())
	errors := errorsOf(r.Findings)
	for n, x := range changes {
		if x.Good.State != drift.Unread && !x.Theirs {
			changes[n].List = setup.RepairOfList(x.Forward(), errors)
		}
	}
	for _, x := range changes {
		if x.Aspect == drift.NetworkConfig && !isOnlyChange(x, changes) && slices.ContainsFunc(r.Findings, shadowsWith(x.File)) {
			continue
		}
		if !trouble && x.Broken == "" && !x.IsPending {
			continue
		}
		x.Others = changes
		f, ok := topology.OfChange(x, r.Snapshot.At)
		if x.Unproven && x.Healthy.IsZero() && !isMentioned(f, mentions) && !j.UnprovenChanges { // the node may have been set up with it
			continue
		}
		if ok || j.AllChanges || hidesObjects(x, r.Findings) {
			found.Findings = append(found.Findings, f)
			if x.Aspect == drift.NetworkConfig {
				r = r.drop("another finding names the setting in that file", repeatsPluginType(x))
			}
		}
	}
	found.Findings = j.reworded(found.Findings)
	return r.Merge(found, Policy{KeepGaps, SameTarget})
}

// errorsOf returns the cluster's own messages about what fails now.
func errorsOf(findings []checks.Finding) string {
	var messages []string
	for _, f := range findings {
		if !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		for _, q := range f.Quotes {
			messages = append(messages, q.Text)
		}
	}
	return strings.Join(messages, "\n")
}

// isOnlyChange reports whether no other setting differs in a change's file, as after a typo.
func isOnlyChange(x drift.Drift, all drift.List) bool {
	return !slices.ContainsFunc(all, func(y drift.Drift) bool { return y.File == x.File && y.Setting != x.Setting })
}

// repeatsPluginType matches the finding that a CNI file is unusable, if a change is of the type of a plugin in it.
// A file that hides another one keeps its finding, because that has a repair.
func repeatsPluginType(x drift.Drift) func(checks.Finding) bool {
	return func(f checks.Finding) bool {
		s, ok := setup.SuspectOf(f)
		isOnNode := slices.Contains(x.Nodes, f.Observation.Entity.Node)
		return ok && s.Setting == x.File && isOnNode && !f.Has(setup.Shadows) && strings.HasSuffix("."+x.Setting, ".type")
	}
}

func shadowsWith(file string) func(checks.Finding) bool {
	return func(f checks.Finding) bool {
		s, ok := setup.SuspectOf(f)
		return ok && f.Has(setup.Shadows) && s.Setting == file
	}
}

func isMentioned(change checks.Finding, mentions []setup.Mentions) bool {
	s, ok := setup.SuspectOf(change)
	return ok && slices.ContainsFunc(mentions, func(m setup.Mentions) bool { return m.Include(s) })
}

// hidesObjects reports whether a change moved the API server's keys in etcd, and even the administrator's binding is gone.
// Without that sign, an added flag that stored data depends on is no suspect, as its removal would hide the data.
func hidesObjects(x drift.Drift, findings []checks.Finding) bool {
	flag, stateful := cluster.LookupStatefulFlag(strings.TrimPrefix(x.Setting, "--"))
	selectsData := stateful && flag.Spread == cluster.Unique && x.Program() == c.APIServer
	return selectsData && slices.ContainsFunc(findings, func(f checks.Finding) bool {
		return f.Observation.Kind == c.ReadsFail && f.Has(c.Denied)
	})
}

// repeatsObject matches the one that says less, if both the defaults and the last healthy run report an object. The defaults have a repair.
func repeatsObject(findings []checks.Finding) func(checks.Finding) bool {
	var suspects []setup.Suspect
	for _, f := range findings {
		if x, ok := setup.SuspectOf(f); ok && x.Object != "" && x.Edit != setup.Custom { // which says nothing about the last edit
			suspects = append(suspects, x)
		}
	}
	return func(f checks.Finding) bool {
		x, _ := setup.SuspectOf(f)
		return slices.ContainsFunc(suspects, func(y setup.Suspect) bool {
			if y.Object != x.Object || y.Recalled == x.Recalled {
				return false
			}
			if (x.Edit == setup.Touched) != (y.Edit == setup.Touched) {
				return x.Edit == setup.Touched
			}
			return x.Recalled
		})
	}
}
