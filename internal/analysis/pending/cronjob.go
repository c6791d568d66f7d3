package pending

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// mostIdleJobs bounds the requests, and the length of the command that deletes the Jobs.
const mostIdleJobs = 10

// readCronJob returns the CronJob of a rejected Job as an applicant. It finds none if a pod of the Job runs or has completed, or if the
// CronJob has another template by now. The error would then not be about that template.
func readCronJob(r refusal, alike []refusal, read Reader) (a applicant, found bool) {
	job, isIdle := readIdleJob(r, read)
	if !isIdle {
		return a, false
	}
	template := &job.Spec.Template.Spec
	cronJob, isRead := read(Workload{Kind: "CronJob", Namespace: r.Namespace, Name: r.CronJob}).(*batchv1.CronJob)
	if isRead && !equality.Semantic.DeepEqual(template, &cronJob.Spec.JobTemplate.Spec.Template.Spec) {
		return a, false
	}
	r.idleJobs = []string{r.Name}
	for _, other := range alike {
		isSibling := other.CronJob == r.CronJob && other.Namespace == r.Namespace && other.Name != r.Name
		if !isSibling || len(r.idleJobs) == mostIdleJobs {
			continue
		}
		if _, isIdle := readIdleJob(other, read); isIdle {
			r.idleJobs = append(r.idleJobs, other.Name)
		}
	}
	slices.Sort(r.idleJobs)
	return applicant{refusal: r, template: template, replicas: int64(max(r.Missing, 1))}, len(template.Containers) > 0
}

// readIdleJob returns a Job, and whether it has neither a running nor a completed pod.
func readIdleJob(r refusal, read Reader) (job *batchv1.Job, isIdle bool) {
	job, isRead := read(Workload{Kind: "Job", Namespace: r.Namespace, Name: r.Name}).(*batchv1.Job)
	return job, isRead && job.Status.Active == 0 && job.Status.Succeeded == 0
}
