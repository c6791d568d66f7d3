// Package vitalsview draws the numbers of a report: the screen of ktriage vitals, and the tables that doctor and top share with it.
package vitalsview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Draw adds the whole screen of ktriage vitals.
func Draw(s *layout.Screen, r *report.Report) {
	status, conclusion := Conclusion(r)
	part.Headline(s, status, layout.Capitalize(conclusion))
	s.Gap()
	if len(r.Problems) > 0 {
		s.Row("Next", "Run ktriage doctor for the cause and the fix.")
	}
	if len(r.Vitals) == 0 {
		return
	}
	if missing := unmeasured(r); len(missing) > 0 {
		s.Row("Unknown", "No metrics were read from "+phrase.And(missing)+".", layout.Sentence(r.Cluster.Means))
	}
	s.Row("Cluster", ClusterName(r.Cluster))
	s.Row("Sampled", sampling(r))
	Tables(s, r.Vitals)
}

// Conclusion sums up a report's numbers. If there is a problem it has that problem's status, as doctor does, even where no number shows it.
func Conclusion(r *report.Report) (checks.Status, string) {
	high, _ := partition(r.Vitals, vitals.Vital.IsHigh)
	slices.SortStableFunc(high, func(a, b vitals.Vital) int { return cmp.Compare(b.Value/b.Recommended(), a.Value/a.Recommended()) })
	switch {
	case len(r.Problems) > 0:
		p := r.Problems[0]
		for _, v := range high {
			if p.Involves(v.Check()) && r.StatusOf(v.Check(), v.Target) == p.Status {
				return p.Status, excess(v)
			}
		}
		return p.Status, answer.OfProblem(r, p, answer.Brief).Headline
	case len(r.Vitals) == 0:
		return checks.Unknown, "No metrics could be read"
	case len(high) > 0:
		return checks.Info, excess(high[0])
	case len(unmeasured(r)) > 0:
		return checks.Unknown, "Some metrics are missing"
	}
	return checks.OK, "No value is higher than recommended"
}

func excess(v vitals.Vital) string {
	if v.Component == collectors.Leases {
		return fmt.Sprintf("The Lease %s was last renewed %s ago", LeaseName(v), amount(v))
	}
	text := fmt.Sprintf("%s's %s reached %s", Title(v.Component), Label(v), amount(v))
	if v.Component != collectors.Etcd {
		text = "The " + text
	}
	if v.Target.Name != "" {
		text += " on " + v.Target.Name
	}
	if v.Basis == checks.OverLifetime {
		text += " since it started"
	}
	return text + " (recommended " + Recommendation(v) + ")"
}

// scraped names, for each component, a vital that only its own metrics give.
var scraped = map[collectors.Component]string{
	collectors.APIServer: "in flight", collectors.Etcd: "fsync p99", collectors.Scheduler: "queue active", collectors.Controllers: "queued",
}

// unmeasured names the components and instances whose metrics were not read.
func unmeasured(r *report.Report) (names []string) {
	hasOtherDatastore := slices.ContainsFunc(r.Vitals, func(v vitals.Vital) bool { return v.Name == "datastore p99" })
	for _, c := range report.ControlPlane() {
		measured, _ := partition(r.Vitals, func(v vitals.Vital) bool {
			return v.Component == c && (v.Name == scraped[c] || strings.HasSuffix(v.Name, " p99"))
		})
		isElected := c == collectors.Scheduler || c == collectors.Controllers
		reached, _ := r.ReachedOf(c)
		switch lacking := reached.Known - len(groupBy(measured, instanceName)); {
		case len(measured) == 0 && c == collectors.Etcd && hasOtherDatastore:
		case len(measured) == 0 && c == collectors.Etcd:
			names = append(names, "etcd")
		case len(measured) == 0 && isElected:
			names = append(names, "the active "+Title(c))
		case len(measured) == 0:
			names = append(names, "the "+Title(c))
		case lacking > 0 && !isElected:
			names = append(names, fmt.Sprintf("%d of %d %s instances", lacking, reached.Known, Title(c)))
		}
	}
	return names
}

// ClusterName writes "prod (kubeadm v1.34.3, 12 nodes)".
func ClusterName(c report.Cluster) string {
	var details []string
	if c.Distribution == "unknown" {
		c.Distribution = ""
	}
	if release := strings.TrimSpace(c.Distribution + " " + c.Version); release != "" {
		details = append(details, release)
	}
	if c.Nodes > 0 {
		details = append(details, checks.Count(c.Nodes, "node"))
	}
	name := cmp.Or(c.Name, "unnamed cluster")
	if len(details) == 0 {
		return name
	}
	return name + " (" + strings.Join(details, ", ") + ")"
}

func sampling(r *report.Report) string {
	if r.FromFiles() {
		return ""
	}
	text := r.StartedAt.UTC().Format(time.RFC3339)
	if r.WindowSeconds > 0 {
		text += ", for " + checks.Span(time.Duration(r.WindowSeconds*float64(time.Second)))
	}
	if r.Remembered {
		text += " by Prometheus"
	}
	return text
}
