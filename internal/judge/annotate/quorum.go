package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// noteLostQuorum says beside a cause that it has cost etcd its quorum. The same fault on a minority of the members needs another repair.
func noteLostQuorum(r result) result {
	isLoss := func(s diagnose.Symptom) bool {
		return s.Status.Bad() && !s.Observation.Over() && s.Observation.ShowsLostQuorum()
	}
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		if root := r.IndexOf(p.Root); root >= 0 && !r.oneOfSeveral && !p.Root.Observation.ShowsLostQuorum() && slices.ContainsFunc(p.Symptoms, isLoss) {
			r.Findings[root].Revise().Note(checks.NoteReason, "etcd has lost its quorum")
		}
	}
	return r
}
