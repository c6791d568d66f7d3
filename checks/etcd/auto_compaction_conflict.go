package etcd

import (
	_ "embed"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed auto_compaction_conflict.md
var autoCompactionConflictDoc string

// AutoCompactionConflict looks for members that compact by themselves what the
// API server compacts, and sooner than it.
var AutoCompactionConflict = &checks.Check{
	ID:        "etcd-auto-compaction-conflict",
	Component: collectors.Etcd,
	Title:     "only the API server compacts etcd",
	Doc:       autoCompactionConflictDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{etcd.CommandLines},
	Remedies: []checks.Remedy{
		{
			Title:   "remove --auto-compaction-retention from etcd",
			Command: "{flags etcd --auto-compaction-retention}",
			Risk:    checks.Disruptive,
			Where:   effect.EachEtcdNode,
		},
	},
	Run: autoCompactionConflict,
}

const (
	// Watches and paged lists of the API server go back as far as it keeps
	// history: 5 minutes. Source: kube-apiserver, --etcd-compaction-interval.
	retentionLeast  = 5 * time.Minute
	retentionSource = "kube-apiserver --etcd-compaction-interval=5m"
)

func autoCompactionConflict(p *checks.Pass) {
	for m, f := range checks.Each(p, etcd.CommandLines) {
		given, mode := f["auto-compaction-retention"], f["auto-compaction-mode"]
		keeps, revisions, err := retention(given, mode)
		var v *checks.Verdict
		switch {
		case given == "" || given == "0":
			v = p.OK(m, "auto-compaction is off")
		case err != nil:
			p.Unknown(m, collectors.Gapf(collectors.Malformed, "--auto-compaction-retention=%q is neither a duration nor a number", given))
			continue
		case revisions > 0:
			v = p.Info(m, "auto-compaction keeps %d revisions, in addition to the API server's compaction", revisions)
		case keeps < retentionLeast:
			v = p.Warn(m, "auto-compaction keeps only %s of history", checks.Span(keeps)).
				Note(checks.NoteReason, "the API server expects %s of history", checks.Span(retentionLeast))
		default:
			v = p.Info(m, "auto-compaction keeps %s of history, which duplicates the API server's compaction", checks.Span(keeps))
		}
		if keeps > 0 {
			v.Record(etcd.CommandLines, checks.Measurement{
				Field: "--auto-compaction-retention", Value: checks.SpanOf(keeps).As("%s", given),
				Limit: checks.SpanOf(retentionLeast), Floor: true, Source: retentionSource,
			})
		} else { // off, or a number of revisions
			v.SawFloor(etcd.CommandLines, "--auto-compaction-retention", given, checks.Span(retentionLeast), retentionSource)
		}
		if v.Status != checks.OK {
			v.With(condition.FlagName, "auto-compaction-retention")
		}
	}
}

// retention reads the flag: hours if it is a bare number, a time with a unit,
// or, in the mode revision, a number of revisions.
func retention(given, mode string) (time.Duration, int64, error) {
	n, err := strconv.ParseInt(given, 10, 64)
	switch {
	case err == nil && mode == "revision":
		return 0, n, nil
	case err == nil:
		return time.Duration(n) * time.Hour, 0, nil
	}
	d, err := time.ParseDuration(given)
	return d, 0, err
}
