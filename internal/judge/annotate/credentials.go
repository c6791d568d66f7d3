package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// noteRefusals says why ktriage does not reissue the credential that a problem is about.
func noteRefusals(r result) result {
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		root := r.IndexOf(p.Root)
		if root < 0 {
			continue
		}
		f := &r.Findings[root]
		noted := map[*pki.Node]bool{}
		for _, d := range r.Drifts {
			if d.Kind != drift.Credential || d.Fault.Problem != drift.Unrepairable {
				continue
			}
			if node := d.Fault.Plan.Node; node.IsComplete && !noted[node] && link.NamesCredential(*f, d) {
				f.Revise().Note(checks.NoteCaveat, "ktriage cannot reissue the file, because %s", d.Fault.Obstacle)
				noted[node] = true
			}
		}
	}
	return r
}
