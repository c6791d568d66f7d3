package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed db_large.md
var dbLargeDoc string

// DBLarge looks for databases that are large, whatever their quota is.
var DBLarge = threshold.NewGauge(checks.Check{
	ID:        "etcd-db-large",
	Component: collectors.Etcd,
	Title:     "every etcd database is smaller than 2 GB",
	Doc:       dbLargeDoc,
	Observes:  condition.DBLarge,
	Remedies:  []checks.Remedy{showContents, defragment, verifySpace},
}, threshold.Gauge[etcd.Space]{
	Input: threshold.Each(etcd.DB),
	Field: "size",
	Value: func(db etcd.Space) float64 { return float64(db.Size) },
	Warn:  checks.NewThreshold("warn", checks.InBytes, dbLargeWarn, "database size", dbLargeSource),
	Cause: func(db etcd.Space) string { return "database size is " + checks.Bytes(db.Size) },
	Annotate: func(v *checks.Verdict, db etcd.Space) {
		v.Number("size", float64(db.Size)).Number("in use", float64(db.InUse))
		if db.Free() > 0 {
			v.Note(checks.NoteDetail, "%s of the database is in use", checks.Bytes(db.InUse))
		}
		if v.Status.Bad() {
			bySize(v, db)
		}
	},
})

const (
	// dbLargeWarn is where etcd's default quota lies, in round numbers: who is
	// above it raised the quota. It is the line at which operators want to hear
	// of it, and no limit of etcd's.
	dbLargeWarn   = 2e9
	dbLargeSource = "etcd documentation, limits: 2 GB is the default storage size"
)
