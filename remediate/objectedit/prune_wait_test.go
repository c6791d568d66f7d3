package objectedit

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
)

const (
	shopJobs     = "/apis/batch/v1/namespaces/shop/jobs/"
	completedJob = "{status: {conditions: [{type: Complete, status: 'True'}]}}"
)

// newJobServer has four finished Jobs with a pod each. A pruning deletes scan-0.
func newJobServer(t *testing.T) *server {
	pause, stall := backlogPause, backlogStall
	t.Cleanup(func() { backlogPause, backlogStall = pause, stall })
	backlogPause = time.Millisecond
	s := newServer(t)
	s.runner.Timeout = time.Minute
	s.put("/apis", parse(t, "{groups: [{name: batch, versions: [{version: v1}]}]}"))
	s.put("/apis/batch/v1", parse(t, "{resources: [{name: jobs, kind: Job, namespaced: true}]}"))
	for i := range 4 {
		name := fmt.Sprint("scan-", i)
		s.put(shopJobs+name, parse(t, completedJob))
		s.change(shopJobs+name, "metadata.creationTimestamp", fmt.Sprintf("2026-01-0%dT00:00:00Z", i+1))
		s.podOfJob(name, string(meta(s.objects[shopJobs+name]).GetUID()))
	}
	return s
}

func (s *server) podOfJob(job, uid string) {
	const form = "{metadata: {ownerReferences: [{apiVersion: batch/v1, kind: Job, name: %s, uid: %s, controller: true}]}}"
	s.put(shopPods+job, parse(s.t, fmt.Sprintf(form, job, uid)))
}

func (s *server) renewControllersLease(at time.Time, seconds int) {
	const form = "{spec: {leaseDurationSeconds: %d, renewTime: '%s'}}"
	s.put(controllersLease, parse(s.t, fmt.Sprintf(form, seconds, at.UTC().Format("2006-01-02T15:04:05.000000Z"))))
}

// onCount calls f before each list of the pods, with the number of that list.
func (s *server) onCount(f func(n int)) (counts *int) {
	counts = new(int)
	s.deny = func(r *http.Request) int {
		if path.Base(r.URL.Path) == "pods" {
			*counts++
			f(*counts)
		}
		return 0
	}
	return counts
}

var (
	pruneScans = edit.Pruning{Resource: "jobs", Namespace: "shop", Prefix: "scan-"}
	awaitScans = edit.Pruning{Resource: "jobs", Namespace: "shop", Prefix: "scan-", WaitOnly: true}
)

func TestAPruningEndsWhenThePodsAreGone(t *testing.T) {
	s := newJobServer(t)
	s.renewControllersLease(time.Now(), 3600)
	s.podOfJob("export-1", "deleted-by-somebody-else")
	counts := s.onCount(func(n int) {
		if n == 3 {
			delete(s.objects, shopPods+"scan-0")
		}
	})
	s.want(s.prune(pruneScans), "", "waiting for the controllers to delete 1 pod", "deleted 1 Job; the pods of the deleted Jobs are gone")
	if *counts != 3 {
		t.Errorf("the pods were counted %d times, want 3", *counts)
	}
}

func TestAPruningDoesNotWaitDuringTheAlarm(t *testing.T) {
	s := newJobServer(t)
	s.renewControllersLease(time.Now().Add(-time.Hour), 15)
	counts := s.onCount(func(int) {})
	s.want(s.prune(pruneScans), "", "deleted 1 Job; the controllers still have to delete 1 pod, but the controller manager does not renew its Lease")
	if *counts != 1 {
		t.Errorf("the pods were counted %d times, want 1", *counts)
	}
}

func TestTheWaitAfterTheAlarmCoversLateStatusUpdates(t *testing.T) {
	s := newJobServer(t)
	s.renewControllersLease(time.Now().Add(-time.Hour), 3000)
	for name, job := range map[string]string{
		"scan-late":      "{}",
		"scan-running":   "{status: {startTime: '2026-01-01T00:00:00Z'}}",
		"scan-suspended": "{spec: {suspend: true}}",
		"scan-queued":    "{spec: {managedBy: example.com/queue}}",
		"export-late":    "{}",
	} {
		s.put(shopJobs+name, parse(t, job))
	}
	counts := s.onCount(func(n int) {
		switch n {
		case 3:
			s.renewControllersLease(time.Now(), 3000)
			s.put(shopJobs+"scan-new", parse(t, "{}"))
			s.objects[shopJobs+"scan-late"]["status"] = parse(t, "{startTime: '2026-01-01T00:00:00Z', conditions: [{type: SuccessCriteriaMet, status: 'True'}]}")
		case 5:
			s.objects[shopJobs+"scan-late"]["status"] = parse(t, completedJob)["status"]
		}
	})
	s.want(s.prune(awaitScans), "", "waiting for the controllers to update 1 Job", "the status of the other Jobs is up to date")
	if *counts != 5 {
		t.Errorf("the backlog was counted %d times, want 5", *counts)
	}
	if !slices.Contains(s.namesIn(shopJobs), "scan-0") {
		t.Error("--wait-only has deleted a Job")
	}
}

func TestTheWaitEndsIfEtcdFillsAgain(t *testing.T) {
	s := newJobServer(t)
	delete(s.objects, shopJobs+"scan-0")
	s.renewControllersLease(time.Now().Add(-time.Hour), 0)
	s.onCount(func(n int) {
		if n == 2 { // the only renewal
			s.renewControllersLease(time.Now(), 0)
		}
	})
	s.want(s.prune(awaitScans), "", "still have to delete 1 pod, but the controller manager does not renew its Lease")
}

func TestTheWaitIsBounded(t *testing.T) {
	s := newJobServer(t)
	backlogStall = 0
	s.want(s.prune(pruneScans), "", "deleted 1 Job; the controllers still have to delete 1 pod; stopped waiting")

	s.forbid("pods")
	s.want(s.prune(awaitScans), "", "did not wait for the controllers: list pods")
}
