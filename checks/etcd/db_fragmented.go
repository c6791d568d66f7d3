package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed db_fragmented.md
var dbFragmentedDoc string

// DBFragmented looks for database files that are mostly free pages. That is
// harmless, as etcd uses free pages again, unless the quota is near: the quota
// counts the file.
var DBFragmented = &checks.Check{
	ID:         "etcd-db-fragmented",
	Component:  collectors.Etcd,
	Title:      "no etcd database nears its quota through fragmentation",
	Doc:        dbFragmentedDoc,
	Observes:   condition.DBFragmented,
	Needs:      []collectors.Any{etcd.DB},
	Remedies:   []checks.Remedy{defragment, verifySpace},
	Thresholds: []*checks.Threshold{fragmentedShareAt, fragmentedSizeAt},
	Run:        dbFragmented,
}

const (
	// fragmentedShare and fragmentedSize are from when on OpenShift
	// defragments by itself. Source: openshift/cluster-etcd-operator,
	// pkg/operator/defragcontroller (45%, 100 MB). etcd-mixin has 50% and
	// 100 MiB in use.
	fragmentedShare  = 0.45
	fragmentedSize   = 100 << 20
	fragmentedSource = "cluster-etcd-operator defragcontroller"
)

var (
	fragmentedShareAt = checks.NewThreshold("share", checks.InRatio, fragmentedShare, "of the file that is free pages", fragmentedSource)
	fragmentedSizeAt  = checks.NewThreshold("size", checks.InBytes, fragmentedSize, "minimum database size to report", fragmentedSource)
)

func dbFragmented(p *checks.Pass) {
	for m, db := range checks.Each(p, etcd.DB) {
		free := float64(db.Free()) / float64(max(1, db.Size))
		used, pressed := 0.0, false
		if db.Quota > 0 {
			used = float64(db.Size) / float64(db.Quota)
			pressed = used >= quotaWarn
		}
		var v *checks.Verdict
		switch {
		case free < p.At(fragmentedShareAt) || db.Size < p.Whole(fragmentedSizeAt) && !pressed:
			v = p.OK(m, "database is %s fragmented (size %s)", checks.Percent(free), checks.Bytes(db.Size))
		case pressed:
			v = p.Warn(m, "database is %s fragmented (size %s) and fills %s of its quota", checks.Percent(free), checks.Bytes(db.Size), checks.Percent(used)).
				Note(checks.NoteDetail, "after defragmentation the database would fill %s of the quota", checks.Percent(float64(db.InUse)/float64(db.Quota)))
		default:
			v = p.Info(m, "database is %s fragmented (size %s)", checks.Percent(free), checks.Bytes(db.Size)).
				Note(checks.NoteCaveat, "fragmentation is harmless this far below the quota")
		}
		v.SawAmount(etcd.DB, "free pages", checks.RatioOf(free), checks.RatioOf(p.At(fragmentedShareAt)), fragmentedSource).
			SawAmount(etcd.DB, "size", checks.BytesOf(db.Size), checks.BytesOf(p.Whole(fragmentedSizeAt)), fragmentedSource).
			Number("free", free).Measure(condition.Used, used)
	}
}
