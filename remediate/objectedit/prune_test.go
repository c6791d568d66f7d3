package objectedit

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func (s *server) prune(selection edit.Pruning) error {
	pruning, err := s.cluster.PlanPruning(s.t.Context(), &selection)
	if err != nil {
		return err
	}
	return s.runner.Perform(s.t.Context(), pruning)
}

func (s *server) namesIn(collection string) (names []string) {
	for at := range s.objects {
		if strings.HasPrefix(at, collection) {
			names = append(names, path.Base(at))
		}
	}
	slices.Sort(names)
	return names
}

func TestOnlyFinishedJobsThatNothingRecreatesArePruned(t *testing.T) {
	const jobs, complete = "/apis/batch/v1/namespaces/shop/jobs/", "{type: Complete, status: 'True'}"
	ownedBy := func(version, kind, name string) string {
		return fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, controller: true}]", version, kind, name)
	}
	s := newServer(t)
	s.put("/apis", parse(t, "{groups: [{name: batch, versions: [{version: v1}]}]}"))
	s.put("/apis/batch/v1", parse(t, "{resources: [{name: jobs, kind: Job, namespaced: true}]}"))
	for i, job := range []struct{ name, metadata, condition string }{
		{"export", "", complete},
		{"sync-runs", "", "{type: Failed, status: 'False'}"},
		{"sync-helm", "annotations: {meta.helm.sh/release-name: shop}", complete},
		{"sync-operator", ownedBy("example.com/v1", "Backup", "nightly"), complete},
		{"sync-cron", ownedBy("batch/v1", "CronJob", "sync"), complete},
		{"sync-held", "finalizers: [example.com/audit]", complete},
		{"sync-argo", "labels: {app.kubernetes.io/instance: shop}", complete},
		{"sync-0", "uid: with-claim", complete},
		{"sync-schema-v3", "", complete},
		{"sync-1", "", complete},
		{"sync-2", "", "{type: Failed, status: 'True'}"},
		{"sync-3", "", complete},
		{"sync-4", "", complete},
		{"sync-5", "", complete},
	} {
		const form = "{metadata: {creationTimestamp: '2026-01-%02dT00:00:00Z', %s}, status: {startTime: '2026-02-01T00:00:00Z', conditions: [%s]}}"
		s.put(jobs+job.name, parse(t, fmt.Sprintf(form, i+1, job.metadata, job.condition)))
	}
	s.put("/api/v1/namespaces/shop/persistentvolumeclaims/results", parse(t, "{metadata: {ownerReferences: [{uid: with-claim}]}}"))
	prune := s.prune

	s.forbid("persistentvolumeclaims")
	s.wantAccess(prune(edit.Pruning{Resource: "jobs", Namespace: "shop", Prefix: "sync-"}), "list on PersistentVolumeClaims")
	s.forbid()
	s.want(prune(edit.Pruning{Resource: "jobs", Namespace: "shop"}), "--prefix or --cronjob")
	s.want(prune(edit.Pruning{Resource: "configmaps", Namespace: "shop", Prefix: "s"}), "only Jobs and reports")
	s.want(prune(edit.Pruning{Resource: "jobs", Namespace: "shop", CronJob: "sync"}), "found no jobs.batch")
	s.want(prune(edit.Pruning{Resource: "jobs", Namespace: "shop", Prefix: "sync-"}), "", "delete 2 Jobs in namespace shop", "first saves them")
	want := []string{"export", "sync-0", "sync-3", "sync-4", "sync-5", "sync-argo", "sync-cron", "sync-held", "sync-helm", "sync-operator", "sync-runs", "sync-schema-v3"}
	if got := s.namesIn(jobs); !slices.Equal(got, want) {
		t.Errorf("the Jobs %q are left, want %q", got, want)
	}
	s.want(prune(edit.Pruning{Resource: "jobs", Namespace: "shop", Prefix: "sync-"}), "nothing can be deleted: this leaves 6 Jobs")
}

func TestOnlyReportsAboutAnotherObjectArePruned(t *testing.T) {
	const reports = "/apis/example.com/v1/namespaces/shop/scanreports/"
	s := newServer(t)
	s.put("/apis", parse(t, "{groups: [{name: example.com, versions: [{version: v1}]}]}"))
	s.put("/apis/example.com/v1", parse(t, "{resources: [{name: scanreports, kind: ScanReport, namespaced: true}]}"))
	s.put(reports+"derived", parse(t, "{metadata: {ownerReferences: [{kind: Pod, name: web}]}}"))
	s.put(reports+"written-by-hand", parse(t, "{metadata: {}}"))

	s.want(s.prune(edit.Pruning{Resource: "scanreports"}), "", "delete 1 ScanReport in namespace shop")
	if got := s.namesIn(reports); !slices.Equal(got, []string{"written-by-hand"}) {
		t.Errorf("the reports %q are left", got)
	}
}
