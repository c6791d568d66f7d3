package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed corrupt_alarm.md
var corruptAlarmDoc string

// CorruptAlarm looks for the alarm by which etcd says that its members hold
// different data.
var CorruptAlarm = &checks.Check{
	ID:        "etcd-corrupt-alarm",
	Component: collectors.Etcd,
	Title:     "etcd has not raised CORRUPT",
	Doc:       corruptAlarmDoc,
	Observes:  condition.DataCorrupt,
	Needs:     []collectors.Any{etcd.RaisedAlarms},
	Remedies: []checks.Remedy{
		{
			Title:   "find the member whose hash differs from the majority",
			Command: "{ktriage etcd status --hash}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "back up the data directory first, on every member with enough free disk space",
			Command: "cp -a {etcd-data} {etcd-data}.$(date +%s)",
			Risk:    checks.Safe,
			Where:   effect.Described,
			Role:    checks.Inspect,
		},
		previewReplacement,
		replaceOdd,
		replaceByHand,
	},
	Run: corruptAlarm,
}

func corruptAlarm(p *checks.Pass) {
	if v := alarm(p, etcd.Corrupt, "etcd documentation, data corruption"); v.Status.Bad() {
		v.WithCause("%s, because members hold different data", v.Cause).WithEffect("etcd rejects all reads and writes")
	}
}
