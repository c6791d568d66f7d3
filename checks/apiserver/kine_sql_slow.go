package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/published"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed kine_sql_slow.md
var kineSQLSlowDoc string

// KineSQLSlow checks the latency of the SQL database behind kine.
var KineSQLSlow = &checks.Check{
	ID:        "kine-sql-slow",
	Component: collectors.APIServer,
	Title:     "kine's SQL statements are fast",
	Doc:       kineSQLSlowDoc,
	Observes:  condition.Hazard, // fast statements do not rule out slow storage requests, which also wait for a connection
	Needs:     []collectors.Any{published.KineLatency},
	Remedies:  []checks.Remedy{readKineLog, checkSQLiteFiles},
	Run:       kineSQLSlow,
}

var kineSlowStatement = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: "kine logs statements from 1s as Slow SQL"}

func kineSQLSlow(p *checks.Pass) {
	for t, latency := range eachPublished(p, published.KineLatency) {
		l := checks.JudgeLatency(latency, kineSlowStatement)
		if l.Status == checks.Unknown {
			p.Nothing(t, "no SQL statement in the window")
			continue
		}
		v := p.Judge(t, l.Status, "the SQL datastore took more than %s for %s", checks.Seconds(l.Edge), shareOf(l.Above, l.Count, "statement")).
			SawAmount(published.KineLatency, "statements above "+checks.BucketName(l.Edge),
				checks.RatioOf(l.Above/l.Count), checks.RatioOf(l.Limit.Share), l.Limit.Source).
			Measure(condition.Latency, l.P99.Value).Number("count", l.Count)
		if l.Status.Bad() {
			v.Observes(condition.StorageSlow)
		}
		timeline.Measured(v, l.Basis).SampledLatency(l)
	}
}
