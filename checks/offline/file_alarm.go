package offline

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

//go:embed file_alarm.md
var fileAlarmDoc string

var fileAlarm = &checks.Check{
	ID:        "etcd-file-alarm",
	Component: collectors.Etcd,
	Title:     "no etcd snapshot or database file holds an active alarm",
	Doc:       fileAlarmDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{offline.Databases},
	Remedies: []checks.Remedy{
		{
			Title:   "see whether the alarm is still active in the cluster",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: eachScannedFile(judgeAlarms),
}

func judgeAlarms(p *checks.Pass, t collectors.Target, s etcdfile.Summary) {
	corrupt := slices.IndexFunc(s.Alarms, func(a etcdfile.Alarm) bool { return a.Type == etcdfile.Corrupt })
	switch {
	case len(s.Alarms) == 0:
		p.OK(t, "no alarm is stored")
	case s.Damage != "": // etcd-file-integrity has the problem that matters
		p.Info(t, "the corrupt database also holds the alarm %s", s.Alarms[max(corrupt, 0)])
	case corrupt >= 0:
		p.Critical(t, "the database holds the alarm %s", s.Alarms[corrupt]).About(fileRef(s)).
			Note(checks.NoteReason, "the member's data differed from that of its peers").
			Observes(condition.DataCorrupt)
	default:
		p.Critical(t, "the database holds the alarm %s", s.Alarms[0]).About(fileRef(s)).
			Note(checks.NoteReason, "of %s, %s and %s is free pages", checks.Bytes(s.Allocated), largestUse(s), checks.Bytes(s.Allocated-s.InUse)).
			Note(checks.NoteReason, "the file %s: revision %d, %s", integrityOf(s), s.Revision, checks.Count(s.Keys, "key")).
			Observes(condition.NoSpaceAlarm)
	}
}

// integrityOf is for a file without damage.
func integrityOf(s etcdfile.Summary) string {
	if s.Checksum {
		return "is intact"
	}
	return "has consistent pages, but no checksum"
}

// largestUse names the data that takes the most space, which decides between deleting and compacting.
func largestUse(s etcdfile.Summary) string {
	if s.Largest.Bytes > s.History.Bytes {
		return fmt.Sprintf("%s is %s (%s)", checks.Bytes(s.Largest.Bytes), s.Largest.Name, checks.Count(s.Largest.Count, "key"))
	}
	if len(s.HistoryByKey) > 0 && s.HistoryByKey[0].Bytes > s.History.Bytes/2 {
		k := s.HistoryByKey[0]
		return fmt.Sprintf("%s is %s of %q", checks.Bytes(k.Bytes), checks.Count(k.Count, "old revision"), k.Name)
	}
	return checks.Bytes(s.History.Bytes) + " is uncompacted history"
}
