package host

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
)

// reportDamage explains a stopped etcd by its database file, if that is damaged.
func reportDamage(p *checks.Pass, n host.Node) (isDamaged bool) {
	disks, _ := checks.One(p, host.Storage) // without it, the log has to tell
	data := disks.Etcd
	if data == nil || data.Damage == "" {
		return false
	}
	rebuild := RebuildFromPeers
	rebuild.Cost = effect.Harmless
	restore := checks.Remedy{Title: "verify a snapshot and print its restore runbook", Command: "{restore-runbook}", Risk: checks.Safe}
	v := p.Critical(roleTarget(p, host.Etcd), "not running: the bbolt database file in %s is corrupt", data.Path).
		Note(checks.NoteReason, "ktriage read the file, and found this: %s", oneLine(data.Damage)).
		Blames(condition.DataCorrupt).With(condition.Path, data.Path).Mark(roleMarks(n, host.Etcd)...).OnlyRemedy(rebuild, restore)
	v.Observation.Says = condition.NamesCause
	return true
}
