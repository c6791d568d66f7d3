package matrix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/cluster"
)

// isChronic reports whether a finding names a namespace with chronic trouble, and nothing of the faults' workload.
func (f Finding) isChronic() bool {
	text := f.Target + " " + f.Summary
	return strings.Contains(text, cluster.ChronicPrefix) && !strings.Contains(text, cluster.WorkloadNamespace+"/")
}

// recurs reports whether a problem is between two episodes, and all of them, three at least, were repaired faults.
func (r Report) recurs(p Problem) bool {
	invented := func(e Period) bool {
		return !slices.ContainsFunc(r.History, func(o cluster.Outage) bool { return !o.To.IsZero() && e.dates(Period{From: o.From, To: o.To}) })
	}
	return p.Dormant && len(p.Periods) >= 3 && !slices.ContainsFunc(p.Periods, invented)
}

// withoutChronic leaves out the problems whose root is chronic trouble, or is the recurrence of earlier faults.
func (r Report) withoutChronic() []Problem {
	return slices.DeleteFunc(slices.Clone(r.Problems), func(p Problem) bool { return p.isChronic() || r.recurs(p) })
}

// judgeLivedIn grades a report on a lived-in cluster. Chronic trouble is no false alarm and does not stand in for the
// fault. It must neither come before a fault that matters more, nor have any other finding filed under it.
func (r *Result) judgeLivedIn() {
	all := r.Report.Problems
	r.Report.Problems = r.Report.withoutChronic()
	r.Chronic = len(all) - len(r.Report.Problems)
	r.Wrong = Judge(r.Report, r.Fault)
	if r.Buried = len(r.Report.Problems) > 0 && (all[0].isChronic() || r.Report.recurs(all[0])) && !r.Fault.Minor(); r.Buried {
		r.Wrong = append(r.Wrong, fmt.Sprintf("chronic trouble comes first: %s", all[0]))
	}
	for _, f := range hidden(all) {
		r.Wrong = append(r.Wrong, fmt.Sprintf("filed under chronic trouble: %s", f))
	}
}

// hidden lists the findings under a chronic root that are about something else.
func hidden(problems []Problem) (out []Finding) {
	for _, p := range problems {
		for _, f := range slices.Concat(p.Also, p.Symptoms) {
			if p.isChronic() && f.isBad() && !f.isChronic() {
				out = append(out, f)
			}
		}
	}
	return out
}

func (f Finding) isBad() bool { return f.Status == "warning" || f.Status == "critical" }
