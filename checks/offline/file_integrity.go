package offline

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

//go:embed file_integrity.md
var fileIntegrityDoc string

var fileIntegrity = &checks.Check{
	ID:        "etcd-file-integrity",
	Component: collectors.Etcd,
	Title:     "every etcd snapshot or database file is intact",
	Doc:       fileIntegrityDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{offline.Databases},
	Remedies: []checks.Remedy{
		{
			Title:   "check whether the members have quorum; keep the corrupt file, but do not restore from it",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		{Title: "use another copy of the data: save a new snapshot if the members are healthy, or else take an older one", Risk: checks.Safe},
		{Title: "check that copy", Command: "ktriage doctor {snapshot}", Risk: checks.ReadOnly, Role: checks.Verify},
	},
	Run: eachFile(judgeIntegrity),
}

func judgeIntegrity(p *checks.Pass, t collectors.Target, s etcdfile.Summary) {
	if s.Damage != "" {
		p.Critical(t, "database file is corrupt: %s", s.Damage).About(fileRef(s)).Observes(condition.DataCorrupt)
		return
	}
	checksum := "no checksum to verify"
	if s.Checksum {
		checksum = "SHA-256 matches"
	}
	p.OK(t, "pages are consistent, %s: %s at revision %d, %s, %s of %s in use", checksum, checks.Count(s.Keys, "key"),
		s.Revision, checks.Count(len(s.Members), "member"), checks.Bytes(s.InUse), checks.Bytes(s.Size))
}
