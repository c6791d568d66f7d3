package objectedit

import (
	"net/http"
	"path"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestOnlyAnEditThatActsAtOnceIsWatchedBrieflyInAPlan(t *testing.T) {
	const webhook, argo = "{kind: ValidatingWebhookConfiguration}", "{kind: ResourceQuota, metadata: {labels: {argocd.argoproj.io/instance: shop}}}"
	for _, c := range []struct {
		object string
		pace   Pace
		want   time.Duration
	}{
		{webhook, Alone, settle},
		{webhook, BeforeProof, settle / 10},
		{webhook, BeforeEdit, 0},
		{"{kind: Deployment}", BeforeEdit, settle},
		{"{kind: ConfigMap}", BeforeProof, settle},
		{argo, BeforeProof, settle},
	} {
		e := Edit{Pace: c.pace, record: record{Objects: []*object{{Before: parse(t, c.object)}}}}
		if got := e.holdTime(); got != c.want {
			t.Errorf("%s at pace %d: got %s, want %s", c.object, c.pace, got, c.want)
		}
	}
	changed := Edit{Pace: BeforeEdit, record: record{Objects: []*object{{Before: parse(t, webhook), After: parse(t, webhook)}}}}
	if got := changed.holdTime(); got != settle/10 {
		t.Errorf("a webhook that is changed and not deleted: got %s", got)
	}
}

// Each sign that creates an object waits for a slow webhook.
func TestOnlyAnEditThatCanDoHarmTakesTheSigns(t *testing.T) {
	pause := []edit.Change{
		{Op: edit.Set, Name: "metadata.labels[kustomize.toolkit.fluxcd.io/reconcile]", Value: "disabled"},
		{Op: edit.Set, Name: "metadata.labels[ktriage.dev/paused]", Value: `"1"`},
	}
	mode := []edit.Change{{Op: edit.Set, Name: "data.mode", Value: "new"}}
	for name, c := range map[string]struct {
		changes         []edit.Change
		pace            Pace
		isDryRun, takes bool
	}{
		"an edit":                {mode, BeforeEdit, false, true},
		"its dry run":            {mode, BeforeEdit, true, false},
		"a pause before an edit": {pause, BeforeEdit, false, false},
		"a pause by itself":      {pause, Alone, false, true},
	} {
		s, hasTaken := newServer(t), false
		s.deny = func(r *http.Request) int {
			hasTaken = hasTaken || r.Method == http.MethodPost
			return 0
		}
		e, err := s.cluster.Plan(t.Context(), &edit.Object{Resource: "configmap", Namespace: "shop", Name: path.Base(settings), Changes: c.changes})
		s.want(err, "")
		e.Pace, e.IsDryRun = c.pace, c.isDryRun
		_, err = e.Preview(t.Context(), txn.Forward)
		if s.want(err, ""); hasTaken != c.takes {
			t.Errorf("%s: the signs were taken: %t", name, hasTaken)
		}
	}
}

func TestAWorkloadIsWatchedBrieflyIfNoWorkingReplicaCanCrash(t *testing.T) {
	const (
		old       = "{containers: [{image: a, resources: {limits: {memory: 1Mi}}}]}"
		tolerates = "{tolerations: [{key: gpu}], containers: [{image: a, resources: {limits: {memory: 1Mi}}}]}"
		newImage  = "{containers: [{image: b, resources: {limits: {memory: 1Mi}}}]}"
		newLimit  = "{containers: [{image: a, resources: {limits: {memory: 2Mi}}}]}"
	)
	deployment := func(pod string) document {
		return parse(t, "{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 2, template: {spec: "+pod+"}}}")
	}
	for name, c := range map[string]struct {
		pod       string
		available int
		pace      Pace
		isBrief   bool
	}{
		"a toleration":                  {tolerates, 1, BeforeProof, true},
		"a toleration without a plan":   {tolerates, 1, Alone, false},
		"an image for working replicas": {newImage, 1, BeforeProof, false},
		"an image for one that is down": {newImage, 0, BeforeProof, true},
		"a limit for one that is down":  {newLimit, 0, BeforeProof, false},
	} {
		x := &object{Before: deployment(old), After: deployment(c.pod)}
		e := Edit{Pace: c.pace, record: record{Objects: []*object{x}}, rollout: &rollout{old: workloadOf(x.Before)}}
		e.rollout.old.Status.AvailableReplicas = c.available
		if got := e.holdTime() < settle; got != c.isBrief {
			t.Errorf("%s: the hold is %s", name, e.holdTime())
		}
		if v := (verification{Edit: &e, direction: txn.Forward, hasWavered: true}); v.hold() != settle {
			t.Errorf("%s: after trouble, the hold is %s", name, v.hold())
		}
		if e.rollout.crashesLate = true; c.pod == newImage && e.holdTime() != settle {
			t.Errorf("%s: after late crashes, the hold is %s", name, e.holdTime())
		}
	}
}

func TestOneSlowSampleIsNoHold(t *testing.T) {
	began := time.Now().Add(-2 * settle)
	v := verification{Edit: new(Edit), direction: txn.Back, troubled: began, sampled: began}
	if v.hasHeld() || v.pause() != 0 {
		t.Errorf("it has held, or the next sample waits for %s", v.pause())
	}
	if v.sampled = began.Add(settle); !v.hasHeld() {
		t.Error("two samples that span the hold are not enough")
	}
}

func TestADryRunThatFailedBeforeIsNotRepeated(t *testing.T) {
	s, attempts := newServer(t), 0
	s.deny = func(r *http.Request) int {
		if r.Method != http.MethodPost || r.URL.Path != path.Dir(shopPods) {
			return 0
		}
		attempts++
		return http.StatusInternalServerError
	}
	s.want(s.fix("cm/settings", "set data.mode=new"), "")
	if attempts != 1 {
		t.Errorf("the pod was tried %d times, want once", attempts)
	}
}
