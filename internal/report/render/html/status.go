package html

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// findingBadge marks a finding. The cause of a problem has that problem's badge, as everywhere else on the page.
func findingBadge(r *report.Report, f report.Finding) markup {
	for _, p := range r.Problems {
		isCause := p.Check == f.Check && p.Target.Is(f.Target) && p.Status != f.Status && r.StatusOf(f.Check, f.Target) == f.Status
		if isCause && f.Status != checks.Suppressed {
			return badge(p.Status) + el("br") + el("small", "by its effects; counted as "+f.Status.String())
		}
	}
	return badge(f.Status)
}
