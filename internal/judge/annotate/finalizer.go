package annotate

import (
	"cmp"
	"slices"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/dryrun"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/trace"
)

// A DryRunner returns the answer to a dry run, or nil if there is none.
type DryRunner func(*collectors.Fact[dryrun.Answer]) *dryrun.Answer

// TraceFinalizers finds what holds up the removal of a pod's finalizer, for each problem that is about one.
func TraceFinalizers(j judge.Judge, r judge.Result, t *trace.Tracer, dryRun DryRunner) judge.Result {
	for _, p := range r.Diagnosis.Problems {
		i, pod := r.IndexOf(p.Root), p.Root.Subject
		if i < 0 || p.Root.Observation.Kind != condition.FinalizerStuck || pod.Kind != condition.RefPod {
			continue
		}
		finalizer := cmp.Or(p.Root.Values(condition.Finalizer)...)
		var answer *dryrun.Answer
		if finalizer == batchv1.JobTrackingFinalizer { // the user of any other controller is not known
			answer = dryRun(dryrun.JobFinalizer(pod.Namespace, pod.Name))
		}
		r.Findings = slices.Clone(r.Findings)
		v := r.Findings[i].Revise().Attach(t.Update(pod.Namespace, pod.Name, finalizer, answer))
		switch {
		case answer == nil:
		case answer.Message == "":
			v.Note(checks.NoteReason, "the API server accepts a dry run of its removal, so admission is not the cause")
		default:
			v.Note(checks.NoteReason, "the API server refuses a dry run of its removal").Quote(checks.Quote{Text: answer.Message, Writer: "kube-apiserver"})
		}
		r = j.Diagnose(r)
	}
	return r
}
