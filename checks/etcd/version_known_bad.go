package etcd

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

//go:embed version_known_bad.md
var versionKnownBadDoc string

// VersionKnownBad tells the known faults of the versions that run.
var VersionKnownBad = &checks.Check{
	ID:        "etcd-version-known-bad",
	Component: collectors.Etcd,
	Title:     "no etcd member runs a version with known bugs",
	Doc:       versionKnownBadDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{etcd.Versions},
	Remedies: []checks.Remedy{
		{
			Title:   "read about the known bugs and the releases that fix them",
			Command: "ktriage explain etcd-version-known-bad",
			Risk:    checks.ReadOnly,
		},
		{Title: "save a snapshot before upgrading", Action: command.Recipe(edit.SaveSnapshot), Risk: checks.Safe, Role: checks.Inspect},
		{
			Title: "upgrade etcd to a fixed release, one member at a time",
			Risk:  checks.Disruptive,
		},
	},
	Run: versionKnownBad,
}

// A fault is in the patches of some lines of etcd 3.
type fault struct {
	good   etcd.Fixed
	what   string
	source string
	status checks.Status
}

// faults lists those that can hurt a Kubernetes control plane, worst first.
// A version proves no trouble, so most are advice; those warn of which etcd
// itself says not to run them in production. Faults of etcd's own users and
// roles, which Kubernetes does not use, are left out.
// Source: CHANGELOG-3.4 to 3.7 of etcd, August 2026.
var faults = []fault{
	{etcd.Fixed{5: 3}, "members may diverge when one crashes under load", "etcd #13766", checks.Warning},
	{etcd.Fixed{5: 6}, "members may diverge when one crashes while it is defragmented", "etcd #14733", checks.Warning},
	{etcd.SnapshotHurts, "data may be corrupted when a member receives a snapshot while it is defragmented", "etcd #20659", checks.Info},
	{etcd.Fixed{5: 17}, "a transaction may be partially applied", "etcd #18799", checks.Info},
	{etcd.Fixed{4: 42, 5: 28, 6: 9}, "a read may be stale after a change of leader", "etcd #21385", checks.Info},
	{etcd.Fixed{4: 31, 5: 13}, "watches may miss events after a compaction, and leases may be revoked by a deposed leader", "etcd #17610, #17465", checks.Info},
	{etcd.Fixed{4: 25, 5: 8}, "watches starve under many reads", "etcd #15402", checks.Info},
	{etcd.Fixed{4: 36, 5: 18}, "a watch may miss a deletion at the compacted revision", "etcd #19251", checks.Info},
	{etcd.Fixed{4: 34, 5: 16}, "a compaction may drop a deletion that it should keep", "etcd #18475", checks.Info},
	{etcd.Fixed{4: 32, 5: 14}, "revisions may go back after a crash during a compaction", "etcd #17864", checks.Info},
	{etcd.Fixed{5: 33, 6: 14, 7: 1}, "unbounded TLS handshakes can exhaust the member", "GHSA-6vch-q96h-7gc3", checks.Info},
	{etcd.Fixed{6: 4}, "a member may fail to start after a learner was promoted", "etcd #20387", checks.Info},
}

// upgradeFaults has the fault of the patches from which etcd does not support an upgrade to the next minor version.
func upgradeFaults(minor int) []fault {
	floor, ok := lifecycle.EtcdFloor(minor + 1)
	if !ok {
		return nil
	}
	next := lifecycle.Etcd.Release(minor + 1)
	return []fault{{etcd.Fixed{minor: floor.Patch}, "an upgrade to " + next + " may fail", "etcd upgrade guide " + next, checks.Info}}
}

// oldestKept is the first line that is still maintained: 3.4 ended in 2026.
const oldestKept = 5

func versionKnownBad(p *checks.Pass) {
	for m, r := range checks.Each(p, etcd.Versions) {
		v, err := cluster.ParseRelease(r.Version)
		if err != nil {
			p.Unknown(m, collectors.Gapf(collectors.Malformed, "%v", err))
			continue
		}
		var found []fault
		fix := 0
		for _, f := range slices.Concat(faults, upgradeFaults(v.Minor)) {
			if f.good.Has(v) {
				found = append(found, f)
				fix = max(fix, f.good[v.Minor])
			}
		}
		old := v.Major < 3 || v.Major == 3 && v.Minor < oldestKept
		switch {
		case len(found) > 0:
			more := ""
			if len(found) > 1 {
				more = fmt.Sprintf("this version has %s", checks.Count(len(found)-1, "more bug"))
			}
			p.Judge(m, found[0].status, "in version %s, %s", r.Version, found[0].what).
				Note(checks.NoteDetail, "%s", more).Note(checks.NoteReason, "this is fixed in 3.%d.%d", v.Minor, fix).
				Saw(r.By, "version", r.Version, fmt.Sprintf("3.%d.%d", v.Minor, found[0].good[v.Minor]), found[0].source).
				Number("faults", float64(len(found)))
		case old:
			p.Info(m, "runs %s, which is end of life", r.Version).
				Saw(r.By, "version", r.Version, fmt.Sprintf("3.%d", oldestKept), "etcd CHANGELOG-3.4")
		default:
			p.OK(m, "runs %s: no bug known to ktriage", r.Version).
				Saw(r.By, "version", r.Version, "", "etcd CHANGELOGs, August 2026")
		}
	}
}
