package objectedit

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/shirou/gopsutil/v3/disk"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// backedUp returns the only file of the archive, and its objects.
func (s *server) backedUp() (file string, objects []document) {
	files, _ := filepath.Glob(filepath.Join(s.cluster.Archive.Dir, "*.json.gz"))
	if len(files) != 1 {
		s.t.Errorf("the archive has %q, want one file", files)
		return "", nil
	}
	f, _ := os.Open(files[0])
	defer f.Close()
	if info, _ := f.Stat(); info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
		s.t.Errorf("the file has the mode %s", info.Mode())
	}
	plain, err := gzip.NewReader(f)
	for in := json.NewDecoder(plain); err == nil && in.More(); {
		var raw json.RawMessage
		if err = in.Decode(&raw); err == nil {
			o, _ := decode(raw)
			objects = append(objects, o)
		}
	}
	if err != nil {
		s.t.Error(err)
	}
	return files[0], objects
}

const shopSecrets = "/api/v1/namespaces/shop/secrets/"

func (s *server) putHelmRevisions() {
	for version := 1; version <= 5; version++ {
		const form = "{type: helm.sh/release.v1, data: {release: r%[1]d}, metadata: {labels: {owner: helm, name: web, status: superseded, version: '%[1]d'}}}"
		s.put(fmt.Sprint(shopSecrets, "sh.helm.release.v1.web.v", version), parse(s.t, fmt.Sprintf(form, version)))
	}
}

func (s *server) pruneHelmRevisions() error {
	p, err := s.cluster.PlanHelmPruning(s.t.Context(), &edit.HelmHistory{Namespace: "shop"})
	if err != nil {
		return err
	}
	return s.runner.Perform(s.t.Context(), p)
}

func TestHelmRevisionsAreOnDiskBeforeTheFirstDeletion(t *testing.T) {
	s := newServer(t)
	s.putHelmRevisions()
	s.cluster.Connection = command.Connection{Kube: []command.Flag{{Name: "context", Value: "prod"}}}
	s.deny = func(r *http.Request) int {
		if r.Method == http.MethodDelete {
			if _, saved := s.backedUp(); len(saved) != 2 {
				t.Errorf("%d revisions are saved when %s is deleted, want 2", len(saved), r.URL.Path)
			}
		}
		return 0
	}
	s.want(s.pruneHelmRevisions(), "", "deleted 2 revisions")
	file, saved := s.backedUp()
	s.want(nil, "", "\nto create them again: gzip -dc "+command.Quote(file)+" | kubectl --context prod create -f -\n")
	want := parse(t, `{apiVersion: v1, kind: Secret, type: helm.sh/release.v1, data: {release: r1},
		metadata: {name: sh.helm.release.v1.web.v1, namespace: shop, labels: {owner: helm, name: web, status: superseded, version: '1'}}}`)
	if diff := cmp.Diff(want, saved[0]); diff != "" {
		t.Error(diff)
	}
}

func TestNothingIsDeletedWithoutACopy(t *testing.T) {
	s := newServer(t)
	s.putHelmRevisions()
	s.cluster.Archive.Usage = func(context.Context, string) (*disk.UsageStat, error) { return new(disk.UsageStat), nil }
	s.want(s.pruneHelmRevisions(), "nothing was deleted, because the objects could not be saved: not enough free disk space")
	if left := s.namesIn(shopSecrets + "sh.helm"); len(left) != 5 {
		t.Errorf("only %q are left", left)
	}
}

func TestAnInterruptedDeletionNamesItsCopy(t *testing.T) {
	s := newServer(t)
	s.putHelmRevisions()
	s.deny = func(r *http.Request) int {
		if r.Method == http.MethodDelete && strings.HasSuffix(r.URL.Path, ".v2") {
			return http.StatusForbidden
		}
		return 0
	}
	s.want(s.pruneHelmRevisions(), "to create them again: gzip -dc ")
}

func TestASavedJobDoesNotRunAgain(t *testing.T) {
	s := newServer(t)
	s.put("/apis", parse(t, "{groups: [{name: batch, versions: [{version: v1}]}]}"))
	s.put("/apis/batch/v1", parse(t, "{resources: [{name: jobs, kind: Job, namespaced: true}]}"))
	for i := range edit.KeptJobs + 1 {
		const form = `{metadata: {uid: u%[1]d, labels: {controller-uid: u%[1]d}, ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: sync, controller: true}]},
			spec: {selector: {matchLabels: {batch.kubernetes.io/controller-uid: u%[1]d}},
			template: {metadata: {labels: {app: sync, batch.kubernetes.io/controller-uid: u%[1]d, controller-uid: u%[1]d}}}},
			status: {conditions: [{type: Complete, status: 'True'}]}}`
		s.put(fmt.Sprint("/apis/batch/v1/namespaces/shop/jobs/sync-", i), parse(t, fmt.Sprintf(form, i)))
		s.put(fmt.Sprint(shopSecrets, "result-", i), parse(t, fmt.Sprintf("{data: {key: eA==}, metadata: {ownerReferences: [{uid: u%d}]}}", i)))
	}
	selection := edit.Pruning{Resource: "jobs", Namespace: "shop", CronJob: "sync"}
	s.forbid("secrets")
	s.wantAccess(s.prune(selection), "list and get on ConfigMaps and Secrets")
	s.forbid()
	s.want(s.prune(selection), "", "deleted 1 Job")
	_, saved := s.backedUp()
	want := []document{
		parse(t, `{apiVersion: batch/v1, kind: Job, metadata: {name: sync-0, namespace: shop, labels: {}},
			spec: {suspend: true, template: {metadata: {labels: {app: sync}}}}, status: {conditions: [{type: Complete, status: 'True'}]}}`),
		parse(t, "{apiVersion: v1, kind: Secret, metadata: {name: result-0, namespace: shop}, data: {key: eA==}}"),
	}
	if diff := cmp.Diff(want, saved); diff != "" {
		t.Error(diff)
	}
}
