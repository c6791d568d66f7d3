package remediate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// A bad range of versions, in which something must not be done.
type bad struct {
	minor, from, to int  // patches, to excluded
	kind            Kind // "" for everything that writes
	what, source    string
}

// badVersions are those on which a cure could do harm. Version 3.3 and older
// are refused altogether. Against the race between a defragmentation and a
// snapshot that a member receives (etcd #20659), which is in all before 3.4.38,
// 3.5.23 and 3.6.5, stand the guards on lag and on snapshots being applied.
var badVersions = []bad{
	{5, 0, 3, "", "its members may diverge when one crashes under load", "etcd #13766"},
	{5, 3, 6, Defragment, "its members may diverge when one crashes while it is defragmented; do it offline with etcdutl", "etcd #14733"},
	{4, 0, 4, Defragment, "it reads a broken file after a crash while it is defragmented", "etcd #11613"},
	{4, 0, 8, "", "its database may be corrupted by a crash", "etcd #11652"},
}

// versions demands that all members run one version, which is none that is
// known to be hurt by what is to be done, and that none is on its way to another.
// A recovery from NOSPACE accepts the versions of its plan, since an upgrade cannot
// finish while writes are rejected.
func (g *gate) versions(kind Kind) *checks.Check {
	title, mixed := "all members run the same version, and it is safe for this operation", g.plan.tolerates(rejectedWrites)
	if mixed {
		title = "each member runs the version that it ran at planning, and it is safe for this operation"
	}
	return guard("cure-version", title, func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		first := ""
		for _, a := range as {
			if a.Gap != nil {
				if g.excused(a.Target.Name) {
					p.Info(a.Target, "does not answer, as when the plan was made")
				} else {
					p.Unknown(a.Target, a.Gap)
				}
				continue
			}
			r := a.Value
			v, err := cluster.ParseRelease(r.Version)
			planned, _ := g.plan.State.Member(a.Target.Name)
			switch b, isBad := badFor(v, kind); {
			case err != nil:
				p.Unknown(a.Target, collectors.Gapf(collectors.Malformed, "%v", err))
			case !mixed && r.Downgrade != "":
				p.Warn(a.Target, "a downgrade to %s is in progress", r.Downgrade)
			case !mixed && first != "" && r.Version != first:
				p.Warn(a.Target, "runs %s, another %s: an upgrade is in progress", r.Version, first)
			case isBad:
				p.Warn(a.Target, "runs %s: %s (%s)", r.Version, b.what, b.source)
			case mixed && planned.Version != "" && r.Version != planned.Version:
				p.Warn(a.Target, "runs %s, and ran %s at planning: pause the upgrade and make a new plan", r.Version, planned.Version)
			default:
				p.OK(a.Target, "runs %s", r.Version)
			}
			first = r.Version
		}
	}, etcd.Status)
}

// upgraded refuses a plan while the cluster as a whole does not speak the version
// that its members run: it does so last in an upgrade, and first in a downgrade. Only
// metrics tell. Steps are not held up for them: from the plan on, no member may change
// its version.
func (p *planner) upgraded() error {
	if p.tolerates(rejectedWrites) {
		p.noteVersions()
		return nil
	}
	as, _ := etcd.Versions.Answers(p.snap) // each step's guards say why a member's version is not known
	for _, a := range as {
		v, err := cluster.ParseRelease(a.Value.Version)
		wide, wideErr := cluster.ParseRelease(a.Value.ClusterWide + ".0")
		if err == nil && wideErr == nil && (wide.Major != v.Major || wide.Minor != v.Minor) {
			return refusef(hints["cure-version"], "not now: %s runs %s, and the cluster version is %s: an upgrade is in progress", a.Target, a.Value.Version, a.Value.ClusterWide)
		}
	}
	return nil
}

// noteVersions tells of an unfinished upgrade or downgrade.
func (p *planner) noteVersions() {
	var versions []string
	downgrade := ""
	for _, m := range p.State.Members {
		if m.Version != "" && !slices.Contains(versions, m.Version) {
			versions = append(versions, m.Version)
		}
		downgrade = cmp.Or(downgrade, p.status(m.Name).Downgrade)
	}
	switch {
	case downgrade != "":
		p.note("a downgrade to %s is in progress: pause it until this recovery is done", downgrade)
	case len(versions) > 1:
		p.note("the members run different versions (%s): pause the upgrade until this recovery is done", strings.Join(versions, ", "))
	}
}

func badFor(v cluster.Release, kind Kind) (bad, bool) {
	if v.Major < 3 || v.Major == 3 && v.Minor < 4 {
		return bad{what: fmt.Sprintf("3.%d and older are not maintained, and lose data in known ways", 3), source: "etcd CHANGELOG"}, true
	}
	for _, b := range badVersions {
		if v.Major == 3 && v.Minor == b.minor && v.Patch >= b.from && v.Patch < b.to && (b.kind == "" || b.kind == kind) {
			return b, true
		}
	}
	return bad{}, false
}

// A caution is a fault that an action may bring out, and that is no reason not to
// act: the same goes on without ktriage, or it is rare and mends itself.
type caution struct {
	kind         Kind
	fixed        etcd.Fixed
	what, source string
}

var cautions = []caution{
	{Compact, etcd.Fixed{4: 31, 5: 13}, "a watch may lose events after a compaction", "etcd #17610"},
	{Compact, etcd.Fixed{4: 32, 5: 14}, "the revision may decrease if a member crashes during compaction", "etcd #17865"},
	{Compact, etcd.Fixed{4: 34, 5: 16}, "a deletion at the very revision of a compaction may be lost", "etcd #18475"},
	{Compact, etcd.Fixed{4: 36, 5: 18}, "a watch that begins at the revision of a compaction may miss a deletion", "etcd #19251"},
	{MoveLeader, etcd.Fixed{4: 31, 5: 13}, "a leader that was replaced may revoke leases that are alive", "etcd #17465"},
	{Defragment, etcd.Fixed{4: 19, 5: 3}, "a defragmented member forgets settings of its database until it restarts", "etcd #13713"},
	{Defragment, exitsIfDefragFails, "a member exits if its defragmentation fails, for example on a full disk", "etcd #18843"},
}

// caution notes what is known of the versions that run about what is planned.
func (p *planner) caution() {
	for _, c := range cautions {
		planned := slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Action.Kind == c.kind })
		for _, m := range p.State.Members {
			v, err := cluster.ParseRelease(m.Version)
			if err != nil || !planned || !c.fixed.Has(v) {
				continue
			}
			p.note("etcd %s: %s; fixed in 3.%d.%d (%s)", m.Version, c.what, v.Minor, c.fixed[v.Minor], c.source)
			break
		}
	}
}
