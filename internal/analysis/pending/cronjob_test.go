package pending

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
)

func TestACronJobCompliesBeforeThePolicyIsLifted(t *testing.T) {
	const (
		message = `violates PodSecurity "restricted:latest": runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true)`
		patch   = "ktriage fix object cronjob/export -n shop --set " +
			"'spec.jobTemplate.spec.template.spec.containers[name=app].securityContext.runAsNonRoot=true'\n"
		editor = "kubectl -n shop edit cronjob/export"
	)
	template := func(image string) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: image}}}}
	}
	var shortage controllers.Shortage
	for _, name := range []string{"export-1", "export-2"} {
		shortage.Of = append(shortage.Of, controllers.Short{Kind: "Job", Namespace: "shop", Name: name, CronJob: "export", Missing: 1, Message: message})
	}
	for name, tt := range map[string]struct{ image, working, want string }{
		"no Job has a pod":              {"v1", "", patch + "kubectl -n shop delete job export-1 export-2"},
		"another Job has one":           {"v1", "export-2", patch + "kubectl -n shop delete job export-1"},
		"the rejected Job has one":      {"v1", "export-1", editor},
		"the template has been changed": {"v2", "", editor},
	} {
		read := func(w Workload) objects.Object {
			job := &batchv1.Job{Spec: batchv1.JobSpec{Template: template("v1")}}
			switch w.Name {
			case "export":
				return &batchv1.CronJob{Spec: batchv1.CronJobSpec{JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{Template: template(tt.image)}}}}
			case tt.working:
				job.Status.Active = 1
			}
			return job
		}
		g := NotCreatedGroups(Input{Shortage: shortage})[0]
		g.Changes = g.Comply(read, func(string) []*appsv1.ReplicaSet { return nil })
		if got := strings.Join(g.Weigh(read)[0].Commands, "\n"); got != tt.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, tt.want)
		}
	}
}
