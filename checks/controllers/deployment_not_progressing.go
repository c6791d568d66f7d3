package controllers

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
)

//go:embed deployment_not_progressing.md
var notProgressingDoc string

// NotProgressing looks for Deployments that have given up on their rollout.
var NotProgressing = &checks.Check{
	ID:        "deployment-not-progressing",
	Component: collectors.Controllers,
	Title:     "no Deployment has exceeded its progress deadline",
	Doc:       notProgressingDoc,
	Observes:  condition.WorkloadUnavailable,
	Needs:     []collectors.Any{controllers.Refused, rollout.Deployments},
	Remedies: []checks.Remedy{
		{
			Title: "list the Deployments with ProgressDeadlineExceeded",
			Command: "kubectl get deployments -A -o json | " +
				`jq -r '.items[]|select(any(.status.conditions[]?;.reason=="ProgressDeadlineExceeded"))|.metadata.namespace+"/"+.metadata.name'`,
			Risk: checks.ReadOnly,
		},
		{
			Title:   "list the pods that are not running",
			Command: "kubectl get pods -A --field-selector=status.phase!=Running,status.phase!=Succeeded",
			Risk:    checks.ReadOnly,
		},
	},
	Run: notProgressing,
}

func notProgressing(p *checks.Pass) {
	for t, r := range checks.Each(p, controllers.Refused) {
		d := r.Deployments
		if r.NoDeployments != nil {
			p.Unknown(t, r.NoDeployments)
			continue
		}
		if d.Objects == 0 {
			p.OK(t, "none of %s exceeded its progress deadline", checks.Count(d.All, "Deployment")).
				SawAmount(controllers.Refused, "ProgressDeadlineExceeded", checks.CountOf(0), checks.NoLimit, "")
			continue
		}
		others := slices.DeleteFunc(slices.Clone(d.Names), func(name string) bool { return name == d.Example })
		cause, deadline := "Deployment "+d.Example+" reports ProgressDeadlineExceeded", "the deadline"
		if d.Objects > 1 {
			names := checks.List(append([]string{d.Example}, others...), 3)
			cause, deadline = fmt.Sprintf("%d of %s report ProgressDeadlineExceeded (%s)", d.Objects, checks.Count(d.All, "Deployment"), names), "the first deadline"
		}
		v := p.Warn(t, "%s", cause).
			Quote(checks.Quote{Text: d.Message, Paraphrased: true}).
			SawAmount(controllers.Refused, "ProgressDeadlineExceeded", checks.CountOf(d.Objects), checks.CountOf(0), "progressDeadlineSeconds of each, 600 by default").
			Saw(controllers.Refused, d.Example, d.Message, "", "").
			Measure(condition.Objects, float64(d.Objects)).Measure(condition.Lasted, d.Oldest.Seconds())
		if d.Objects == 1 {
			v.About(subject.Object("Deployment", d.Example))
		}
		waits, _ := checks.One(p, rollout.Deployments) // without it, the finding stands alone
		if w, _ := waits.Find(d.Example); w.Pod.Name != "" {
			v.Note(checks.NoteReason, "the rollout waits for pod %s/%s, which %s", w.Namespace, w.Pod.Name, w.Pod.Why())
		}
		if allWaitForGates(waits, d.Names) && len(d.Names) == d.Objects { // scheduler-gated-pods says whether that is intended
			v.Status = checks.Info
			v.Note(checks.NoteExcuse, "a scheduling gate holds the pod back, as a job queue does")
		}
		if d.Oldest > 0 { // a description does not tell
			v.Note(checks.NoteTime, "%s passed %s ago", deadline, checks.Span(d.Oldest))
		}
		for _, n := range d.Names {
			v.Mark("deployment="+n).With(condition.Owner, "Deployment "+n)
		}
	}
}

// allWaitForGates reports whether each of some Deployments waits for a pod that has a scheduling gate.
func allWaitForGates(waits rollout.Waits, deployments []string) bool {
	return !slices.ContainsFunc(deployments, func(id string) bool {
		w, _ := waits.Find(id)
		return !w.Pod.IsGated
	})
}
