package etcd

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed db_growth.md
var dbGrowthDoc string

// DBGrowth looks for databases that will reach their quota soon at the rate at
// which they are written to.
var DBGrowth = &checks.Check{
	ID:        "etcd-db-growth",
	Component: collectors.Etcd,
	Title:     "no etcd database grows towards its quota",
	Doc:       dbGrowthDoc,
	Observes:  condition.DBGrowing,
	Needs:     []collectors.Any{etcd.WriteMetrics, etcd.DB, apiserver.StoreDemand, etcd.LeaseMetrics},
	Remedies: []checks.Remedy{
		{Title: "find the clients that write the most", Command: "ktriage load", Risk: checks.ReadOnly}, showContents,
	},
	Thresholds: []*checks.Threshold{growthHorizonAt},
	Run:        dbGrowth,
}

const (
	// growthHorizon is how far ahead etcd-mixin looks, etcdExcessiveDatabaseGrowth.
	growthHorizon = 4 * time.Hour
	growthSource  = "etcd-mixin etcdExcessiveDatabaseGrowth: full within 4 h"
	// retained is how much history there is before a compaction: the API server
	// compacts every 5 minutes what is 5 minutes old. Source: kube-apiserver,
	// --etcd-compaction-interval.
	retained       = 10 * time.Minute
	retainedSource = "kube-apiserver --etcd-compaction-interval=5m: 5 to 10 minutes are kept"
	// growthFew is of how many new keys on their rate says anything (heuristic).
	growthFew = 100
)

var growthHorizonAt = checks.NewThreshold("horizon", checks.InSeconds, checks.Secs(growthHorizon), "until the quota is reached at the present rate", growthSource)

// The measurements of a database that grows.
const (
	writtenField = "written"
	fullInField  = "full in"
)

// FullIn returns when a database reaches its quota, by the measurements of a finding of [DBGrowth].
func FullIn(measurements []checks.Measurement) (_ time.Duration, isGrowing bool) {
	for _, m := range measurements {
		switch m.Field {
		case writtenField:
			return time.Duration(float64(retained) * max(0, m.Limit.Number) / m.Value.Number), true
		case fullInField:
			return time.Duration(m.Value.Number * float64(time.Second)), true
		}
	}
	return 0, false
}

func dbGrowth(p *checks.Pass) {
	for m, w := range checks.Each(p, etcd.WriteMetrics) {
		db, gap := checks.Of(p, etcd.DB, m)
		switch {
		case gap != nil:
			p.Unknown(m, gap)
			continue
		case !w.Bytes.Watched || w.Bytes.Elapsed <= 0:
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "growth rate unknown: %s", w.Bytes.Why))
			continue
		case db.Quota <= 0:
			p.Nothing(m, "write rate is %s/s; no quota is known", checks.Bytes(int64(w.Bytes.Delta/w.Bytes.Elapsed)))
			continue
		}
		rate := w.Bytes.Delta / w.Bytes.Elapsed
		room := float64(db.Quota - db.InUse)
		history := rate * retained.Seconds()
		var v *checks.Verdict
		switch full, ok := untilFull(w, room); {
		case history >= room && rate > 0:
			v = p.Warn(m, "write rate is %s/s, so %s of revision history will not fit in the %s left below the quota", checks.Bytes(int64(rate)), checks.Span(retained), checks.BytesOf(max(0, room))).
				WithEffect("at this rate the database is full in %s", checks.Span(time.Duration(max(0, room)/rate*float64(time.Second)))).
				SawAmount(etcd.WriteMetrics, writtenField, checks.BytesOf(history).As("%s in %s", checks.BytesOf(history), checks.Span(retained)), checks.BytesOf(room), retainedSource)
		case ok && full <= p.Span(growthHorizonAt):
			v = p.Warn(m, "database is growing fast, by %.0f new keys in %s (%s/s)", w.New(), checks.Seconds(w.Bytes.Elapsed), checks.Bytes(int64(w.New()*keySize(w)/w.Bytes.Elapsed))).
				WithEffect("the %s left below the quota will be full in %s", checks.Bytes(int64(room)), checks.Span(full)).
				Record(etcd.WriteMetrics, checks.Measurement{
					Field: fullInField, Value: checks.SpanOf(full), Limit: checks.SpanOf(p.Span(growthHorizonAt)), Floor: true, Source: growthSource,
				}).Number("full", full.Seconds()).TooFew() // a burst may be over soon
		default:
			v = p.OK(m, "write rate is %s/s, %.0f new keys in %s; %s left below the quota", checks.Bytes(int64(rate)), max(0, w.New()), checks.Seconds(w.Bytes.Elapsed), checks.Bytes(int64(max(0, room)))).
				SawAmount(etcd.WriteMetrics, "new keys", checks.CountOf(w.New()), checks.NoLimit, growthSource)
		}
		v.Number("rate", rate).Number("new", w.New())
		if v.Status.Bad() {
			loaded(p, v, m)
		}
	}
}

// keySize is how large what is written is on average.
func keySize(w etcd.Writes) float64 { return w.Bytes.Delta / max(1, w.Puts.Delta) }

// untilFull is when new keys will have filled the room, if as many go on being
// added. What is overwritten is compacted, and adds nothing in the long run.
func untilFull(w etcd.Writes, room float64) (time.Duration, bool) {
	if w.New() < growthFew || w.Keys.Looks < 2 || w.Puts.Delta <= 0 {
		return 0, false
	}
	seconds := room / (w.New() * keySize(w) / w.Bytes.Elapsed)
	return time.Duration(min(max(0, seconds), 1e9) * float64(time.Second)), true
}
