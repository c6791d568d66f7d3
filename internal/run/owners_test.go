package run

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	fluxLabels        = `{"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "cd"}`
	kustomizationFile = "-- get kube:/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/cd/kustomizations?fieldSelector=metadata.name%3Dinfra --\n"
)

// fluxWebhook has a webhook without a backend, which Flux applies.
func fluxWebhook() string {
	return strings.Replace(operatorWebhook("configmaps"), "{name: guard}", "{name: guard, labels: "+fluxLabels+"}", 1) +
		`-- list kube:/api/v1/namespaces/db/services?fieldSelector=metadata.name%3Dop --
-- get kube:/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?fieldSelector=metadata.name%3Dguard --
{"items": [{"metadata": {"name": "guard", "labels": ` + fluxLabels + `}}]}
-- get kube:/apis/kustomize.toolkit.fluxcd.io --
{"versions": [{"version": "v1"}]}
-- get kube:/apis/kustomize.toolkit.fluxcd.io/v1 --
{"resources": [{"name": "kustomizations", "kind": "Kustomization", "namespaced": true}]}
-- get kube:/apis/source.toolkit.fluxcd.io --
{"versions": [{"version": "v1"}]}
-- get kube:/apis/source.toolkit.fluxcd.io/v1 --
{"resources": [{"name": "gitrepositories", "kind": "GitRepository", "namespaced": true}]}
-- get kube:/apis/source.toolkit.fluxcd.io/v1/namespaces/cd/gitrepositories?fieldSelector=metadata.name%3Dfleet --
{"items": [{"metadata": {"name": "fleet", "namespace": "cd"}, "spec": {"url": "https://bot:hunter2@git.example.com/fleet"}}]}
` + kustomizationFile + `{"items": [{"metadata": {"name": "infra", "namespace": "cd"},
"spec": {"interval": "20s", "path": "./prod", "sourceRef": {"kind": "GitRepository", "name": "fleet"}, "postBuild": {"substitute": {"pin": "hunter2"}}},
"status": {"lastAppliedRevision": "main@sha1:3f9c2ab17e5d40c68b1a9e0f7d2c4b6a8e013579"}}]}
`
}

func webhookSpec(script string) Spec {
	return Spec{
		Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
		Checks: []*checks.Check{webhooks.BackendMissing},
	}
}

func reportOn(ctx context.Context, s Spec, r Result) *report.Report {
	return s.report(ctx, new(Env).ReportOf(&Origin{}, r, 0, collectors.Cost{}))
}

func firstEdit(t *testing.T, rep *report.Report) report.Remedy {
	t.Helper()
	for _, step := range rep.Problems[0].Steps() {
		if len(step.Fixes) > 0 {
			return step
		}
	}
	t.Fatalf("no step is an edit: %+v", rep.Problems[0].Steps())
	return report.Remedy{}
}

// recordOwners returns the report on a script, and the replay of its capture. Without withOwners, that is an older capture.
func recordOwners(t *testing.T, script string, withOwners bool) (live, replayed *report.Report) {
	var file bytes.Buffer
	recorder := capture.NewRecorder(&file)
	s := webhookSpec(script)
	s.Recorder = recorder
	result := Evaluate(t.Context(), s)
	if !withOwners {
		s.Recorder = nil
	}
	live = reportOn(t.Context(), s, result)
	if err := recorder.Close(capture.Meta{StartedAt: operatorNow}); err != nil {
		t.Fatal(err)
	}
	stored, err := capture.Open(&file)
	if err != nil {
		t.Fatal(err)
	}
	for record := range stored.All() {
		if bytes.Contains(record.Body, []byte("hunter2")) {
			t.Errorf("the capture has a secret in %s", record.Request.URL)
		}
	}
	s.Source, s.Replay, s.Recorder = stored, &stored.Meta, nil
	return live, reportOn(t.Context(), s, Evaluate(t.Context(), s))
}

func TestARepairNamesItsSourceLiveAndInAReplay(t *testing.T) {
	live, replayed := recordOwners(t, fluxWebhook(), true)
	for _, rep := range []*report.Report{live, replayed} {
		namesSource := func(step report.Remedy) bool {
			return strings.Contains(step.Parts.Source, "within 20s. Make the change in path ./prod of https://git.example.com/fleet at main@sha1:3f9c2ab1: ")
		}
		if steps := rep.Problems[0].Steps(); !slices.ContainsFunc(steps, namesSource) {
			t.Errorf("got %+v", steps)
		}
		if pause := firstEdit(t, rep); !strings.Contains(pause.Command, "reconcile]=disabled") || len(pause.Lift) != 1 {
			t.Errorf("got %+v", pause)
		}
	}
}

func TestAWebhookLeavesItsSourceOnlyIfThatLacksItsBackend(t *testing.T) {
	const (
		guard   = `{"id": "_guard_admissionregistration.k8s.io_ValidatingWebhookConfiguration"}`
		service = `, {"id": "db_op__Service"}`
	)
	for name, tc := range map[string]struct {
		ready, entries, workload string
		isRemoved                bool
	}{
		"synced without the Service":   {"True", guard, "", true},
		"another owner runs a backend": {"True", guard, "metadata: {name: op, namespace: db}\n", false},
		"its owner has replaced it":    {"True", guard + `, {"id": "db_op_apps_Deployment"}`, "metadata: {name: op, namespace: db}\n", true},
		"the Service is in Git":        {"True", guard + service, "", false},
		"the sync fails":               {"False", guard, "", false},
	} {
		script := strings.NewReplacer(
			fluxLabels+"}}]}", fluxLabels+`}, "webhooks": [{"clientConfig": {"service": {"namespace": "db", "name": "op"}}}]}]}`,
			`"status": {"last`, `"status": {"conditions": [{"type": "Ready", "status": "`+tc.ready+`"}], "inventory": {"entries": [`+tc.entries+`]}, "last`,
		).Replace(fluxWebhook()) + `-- get config:/cluster --
{"server": "https://cluster.invalid"}
-- list kube:/api/v1/namespaces --
metadata: {name: db}
-- list kube:/api/v1/namespaces/db/pods --
-- list kube:/apis/apps/v1/namespaces/db/statefulsets --
-- list kube:/apis/apps/v1/namespaces/db/daemonsets --
-- list kube:/apis/apps/v1/namespaces/db/deployments --
` + tc.workload
		rep, _ := recordOwners(t, script, true)
		removes := func(step report.Remedy) bool {
			return strings.Contains(step.Parts.Source, ": remove ValidatingWebhookConfiguration")
		}
		if steps := rep.Problems[0].Steps(); slices.ContainsFunc(steps, removes) != tc.isRemoved {
			t.Errorf("%s: got %+v", name, steps)
		}
	}
}

func TestUnreadOwnersAreNamedAndGiveNoUnknown(t *testing.T) {
	readable, old := recordOwners(t, fluxWebhook(), false)
	denied, _ := recordOwners(t, fluxWebhook()+kustomizationFile+"gap: forbidden: no\n", true)
	for reason, rep := range map[string]*report.Report{"this run does not have it": old, "forbidden": denied} {
		namesOwner := func(step report.Remedy) bool {
			return strings.HasSuffix(step.Parts.Source, "could not read Kustomization cd/infra ("+reason+")")
		}
		if steps := rep.Problems[0].Steps(); !slices.ContainsFunc(steps, namesOwner) {
			t.Errorf("%s: got %+v", reason, steps)
		}
		if rep.Totals != readable.Totals {
			t.Errorf("%s: got %+v, want %+v", reason, rep.Totals, readable.Totals)
		}
	}
	if got := firstEdit(t, old).Reverts; got != "Flux may revert this edit" {
		t.Errorf("got the warning %q", got)
	}
}

func TestAnEditIsProtectedFromAKustomizationThatCannotBeRead(t *testing.T) {
	for _, reason := range []string{"forbidden", "timeout"} {
		rep, _ := recordOwners(t, fluxWebhook()+kustomizationFile+"gap: "+reason+": no\n", true)
		if pause := firstEdit(t, rep); !strings.Contains(pause.Command, "reconcile]=disabled") || len(pause.Lift) != 1 {
			t.Errorf("%s: got %+v", reason, pause)
		}
	}
}

func TestAHealthyRunReadsNoOwners(t *testing.T) {
	s := webhookSpec(operatorService)
	result := Evaluate(t.Context(), s)
	var requests atomic.Int32
	s.Source = sourceFunc(func(context.Context, collectors.Request) (*collectors.Reply, error) {
		requests.Add(1)
		return nil, collectors.Gapf(collectors.Absent, "nothing")
	})
	if rep := reportOn(t.Context(), s, result); len(rep.Problems) > 0 || requests.Load() > 0 {
		t.Errorf("got %d problems and %d requests", len(rep.Problems), requests.Load())
	}
}
