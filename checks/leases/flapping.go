package leases

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed flapping.md
var flappingDoc string

// Flapping looks for leases that keep changing hands.
var Flapping = &checks.Check{
	ID:        "lease-flapping",
	Component: collectors.Leases,
	Title:     "leaders are stable",
	Doc:       flappingDoc,
	Observes:  condition.LeaseLost,
	Needs:     []collectors.Any{leases.Leases},
	Remedies: []checks.Remedy{
		{
			Title:   "show the lease's acquire time and transition count",
			Command: "kubectl -n {ns} get lease {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
		{Title: "read the previous leader's last log lines", Command: "{ended {component}}", Risk: checks.ReadOnly},
	},
	Run: flapping,
}

const (
	// recent is how long ago a change of leader is worth a mention.
	recent = 10 * time.Minute
	// often is how many changes an hour, on average since the lease was made,
	// are no upgrades. Both are experience.
	often        = 3.0
	changeSource = "project default"
)

func flapping(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	some := false
	for _, l := range h.Leases {
		if l.Holder != "" && l.Coordinated() {
			some = some || l.Core()
			judgeCoordinated(p, h, l)
			continue
		}
		if l.Holder == "" || l.Acquired.IsZero() {
			continue
		}
		since := max(0, h.At.Sub(l.Acquired))
		if !l.Core() {
			// An operator that cannot fill its caches exits and acquires its lease again every few minutes.
			if since < recent && l.Transitions > 0 && l.Fresh(h.At) {
				p.Info(l.Target(), "went to %s %s ago, and %s", l.Host(), ago(since), changed(l.Transitions)).About(subjectOf(l))
			}
			continue
		}
		some = true
		perHour, span := rate(l, h.At)
		status := checks.OK
		history := timeline.History{
			Episodes: []timeline.Episode{{First: l.Acquired, Last: l.Acquired}}, Earlier: max(0, l.Transitions-1),
			Until: h.At, Rhythm: span / time.Duration(max(1, l.Transitions)),
		}
		words := fmt.Sprintf("%s has led for %s; the lease %s", l.Host(), ago(since), changed(l.Transitions))
		switch {
		case changesBetween(h, l) > 1:
			status, history.Earlier, history.Standing = checks.Warning, changesBetween(h, l)-1, true
			words = fmt.Sprintf("changed holder %d times during the run, most recently to %s", changesBetween(h, l), l.Host())
		case perHour >= often && since < time.Hour:
			status = checks.Warning
			words = fmt.Sprintf("%s in %s, most recently to %s %s ago", changed(l.Transitions), checks.Span(span), l.Host(), ago(since))
		case since < recent && l.Transitions > 0:
			// An upgrade, a drained node: one change is what there is a standby for.
			status = checks.Info
			words = fmt.Sprintf("went to %s %s ago, and %s", l.Host(), ago(since), changed(l.Transitions))
		}
		v := p.Judge(l.Target(), status, "%s", words).About(subjectOf(l)).
			Record(leases.Leases, checks.Measurement{
				Field: "held for", Value: ageOf(since), Limit: ageOf(recent), Floor: true, Source: changeSource,
			}).
			SawAmount(leases.Leases, "changes an hour", checks.CountOf(perHour).As("%.2g", perHour), checks.CountOf(often), changeSource).
			Number("since", since.Seconds()).With(condition.Component, l.Name)
		if status.Bad() {
			timeline.Date(v, history)
		}
	}
	if !some {
		p.Nothing(leases.All, "no control-plane lease is held")
	}
}

// judgeCoordinated has only the two samples, which show one change at most.
func judgeCoordinated(p *checks.Pass, h leases.Held, l leases.Lease) {
	switch {
	case hasNewHolder(h, l):
		p.Info(l.Target(), "went to %s during the run; coordinated leader election records no earlier changes", l.Host()).
			About(subjectOf(l))
	case l.Core():
		p.Nothing(l.Target(), "%s holds it, and coordinated leader election does not record its changes", l.Host())
	}
}

// hasNewHolder reports whether a lease had another holder in the first sample.
func hasNewHolder(h leases.Held, l leases.Lease) bool {
	if h.Before == nil {
		return false
	}
	b, ok := h.Before.Find(l.Namespace, l.Name)
	return ok && l.Holder != "" && b.Holder != l.Holder
}

// rate is how often the lease changed hands an hour since it was made. A lease
// younger than an hour has had no time to have a rate.
func rate(l leases.Lease, at time.Time) (float64, time.Duration) {
	span := at.Sub(l.Created)
	if l.Created.IsZero() || span < time.Hour {
		return 0, span
	}
	return float64(l.Transitions) / span.Hours(), span
}

// changesBetween counts the changes of leader between the two looks. One is what
// an upgrade makes, too, whenever it happens to be looked at.
func changesBetween(h leases.Held, l leases.Lease) int {
	if h.Before == nil {
		return 0
	}
	b, ok := h.Before.Find(l.Namespace, l.Name)
	if !ok {
		return 0
	}
	return l.Transitions - b.Transitions
}

func changed(n int) string {
	if n == 0 {
		return "has never changed holder"
	}
	return "has changed holder " + checks.Times(n)
}
