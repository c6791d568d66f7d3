package advise

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// offerTakerRelief puts the step against the taker of a resource first. A sampled node without a taker gets an
// empty offer, which replaces the looks at that node.
func (Run) offerTakerRelief(f checks.Finding) []offer {
	takers := checks.Attachments[annotate.Taker](f)
	switch {
	case len(takers) > 0:
	case checks.HasAttachment[annotate.SampledNode](f):
		return resourceTaker.offers()
	default:
		return nil
	}
	step := takers[0].Remedy(takers[0].Node)
	// A command stays on the first node: a service that is busy on all of them may be one that the cluster depends on.
	if step.Command == "" && len(takers) > 1 {
		var nodes []string
		for _, taker := range takers {
			nodes = append(nodes, taker.Node)
		}
		slices.Sort(nodes)
		step.On = strings.Join(nodes, ",")
	}
	stoppable, _ := checks.Attachment[annotate.TakerWorkload](f)
	return resourceTaker.offers(stopTaker(stoppable.Workload), []checks.Remedy{step})
}

// stopTaker returns the steps that stop a Job or a Deployment, if it has only one pod.
func stopTaker(workload objects.Object) []checks.Remedy {
	switch w := workload.(type) {
	case *appsv1.Deployment:
		if kube.Desired(w.Spec.Replicas) == 1 {
			return stopStep("Deployment", w, ownership.Of(w), edit.Change{Op: edit.Set, Name: "spec.replicas", Value: "0"})
		}
	case *batchv1.Job:
		if w.Status.Active == 1 {
			return suspendJob(w)
		}
	}
	return nil
}

func suspendJob(job *batchv1.Job) []checks.Remedy {
	suspend := edit.Change{Op: edit.Set, Name: "spec.suspend", Value: "true"}
	cron := metav1.GetControllerOf(job)
	if cron == nil || cron.Kind != "CronJob" || !command.Usable(cron.Name) {
		return stopStep("Job", job, ownership.Of(job), suspend)
	}
	steps := stopStep("Job", job, ownership.Owner{}, suspend)
	if len(steps) == 0 {
		return nil
	}
	// With concurrencyPolicy Forbid, a suspended Job holds up all later ones.
	steps[0].Cost.GivesUp += ", and perhaps the later runs of CronJob " + cron.Name
	return append(steps, checks.Remedy{
		Title:  "suspend CronJob " + job.Namespace + "/" + cron.Name + ", or its next Job takes the disk again",
		Action: &edit.Object{Resource: "cronjob", Namespace: job.Namespace, Name: cron.Name, Changes: []edit.Change{suspend}},
		Risk:   checks.Disruptive, Then: true,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "the scheduled runs of " + cron.Name + ", until it is resumed"},
	})
}

func stopStep(kind string, workload objects.Object, owner ownership.Owner, change edit.Change) []checks.Remedy {
	if !command.Usable(workload.GetName()) {
		return nil
	}
	return []checks.Remedy{{
		Title: "stop " + kind + " " + workload.GetNamespace() + "/" + workload.GetName() + "; before it runs again, give it another node or disk",
		Action: &edit.Object{
			Resource: strings.ToLower(kind), Namespace: workload.GetNamespace(), Name: workload.GetName(), Owner: owner, Changes: []edit.Change{change},
		},
		Unless: "its work must not be interrupted",
		Risk:   checks.Disruptive,
		Cost: effect.Cost{
			Undo:    effect.Journal,
			GivesUp: "its pod's progress, the rest of any file that it is writing, and the files in its containers and temporary volumes",
		},
	}}
}
