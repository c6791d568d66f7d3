package probe

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/canary"
)

// script is a probe in which every stage is done but the given ones.
func script(t *testing.T, others ...canary.Step) string {
	r := canary.Result{Node: "n1", Steps: others}
	for _, s := range (stages{
		canary.Written, canary.Updated, canary.Issued, canary.Authenticated, canary.Deployed, canary.Exposed, canary.Created, canary.Scheduled,
		canary.Ready, canary.Available, canary.Endpoints, canary.Reached, canary.Resolved, canary.Collected, canary.Terminated,
	}) {
		if !slices.ContainsFunc(others, func(o canary.Step) bool { return o.Stage == s }) {
			r.Steps = append(r.Steps, canary.Step{Stage: s, Outcome: canary.Done, Start: checktest.Now, Seconds: 0.25})
		}
	}
	b, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("-- get canary:/result --\n%s\n", b)
}

func TestVerdicts(t *testing.T) {
	const (
		denied  = `ValidatingAdmissionPolicy 'no' with binding 'no' denied request: no`
		webhook = `Internal error occurred: failed calling webhook "a.example": EOF`
	)
	step := func(s canary.Stage, o canary.Outcome, detail string) canary.Step {
		return canary.Step{Stage: s, Outcome: o, Detail: detail}
	}
	slow := func(s canary.Stage) canary.Step { return canary.Step{Stage: s, Outcome: canary.Done, Seconds: 8} }
	type steps = []canary.Step
	type notOK = map[checks.ID]string
	for _, test := range []struct {
		name  string
		steps steps
		want  notOK
	}{
		{"all is done", nil, notOK{}},
		{"one slow write, and a slow start", steps{slow(canary.Written), slow(canary.Ready)}, notOK{}},
		{"every write is slow", steps{slow(canary.Written), slow(canary.Updated), slow(canary.Deployed)}, notOK{"probe-write": "warning"}},
		{"one API server rejects the token", steps{step(canary.Authenticated, canary.Flaky, "")}, notOK{"probe-authenticate": "warning"}},
		{"a policy refuses the canary", steps{step(canary.Created, canary.Refused, denied)}, notOK{"probe-reconcile": "outOfScope", "probe-admit": "outOfScope"}},
		{"a policy denies pods/status", steps{step(canary.Ready, canary.Failed, denied)},
			notOK{"probe-start-pods": "critical admission-denied no", "probe-admit": "outOfScope"}},
		{"a webhook fails", steps{step(canary.Exposed, canary.Failed, webhook)},
			notOK{"probe-services": "critical webhook-failing a.example", "probe-admit": "critical webhook-failing a.example"}},
		{"no garbage collection", steps{step(canary.Collected, canary.Failed, "")}, notOK{"probe-reconcile": "critical"}},
		{"endpoints alone prove no Service", steps{step(canary.Reached, canary.Skipped, "")}, notOK{"probe-services": "outOfScope"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := notOK{}
			for _, c := range All {
				f := checktest.Findings(t, script(t, test.steps...), c)[0]
				words := slices.Concat([]string{f.Status.String(), string(f.Observation.Blames)}, f.Values(condition.Policy), f.Values(condition.Webhook))
				got[c.ID] = strings.TrimSpace(strings.Join(words, " "))
			}
			maps.DeleteFunc(got, func(_ checks.ID, s string) bool { return s == "ok" })
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyAPolicyWithAnObjectIsShownWithKubectl(t *testing.T) {
	check := All[slices.IndexFunc(All, func(c *checks.Check) bool { return c.ID == "probe-start-pods" })]
	for name, want := range map[string]bool{"no": true, "no.static.k8s.io": false} {
		denied := canary.Step{Stage: canary.Ready, Outcome: canary.Failed, Detail: "ValidatingAdmissionPolicy '" + name + "' with binding 'b' denied request: no"}
		f := checktest.Findings(t, script(t, denied), check)[0]
		if got := slices.ContainsFunc(f.Remedies, func(r checks.Remedy) bool { return strings.Contains(r.Command, "validatingadmissionpolicy "+name) }); got != want {
			t.Errorf("%s: got the remedies %+v, want kubectl: %t", name, f.Remedies, want)
		}
	}
}

func TestASuccessHasItsTimes(t *testing.T) {
	c := All[slices.IndexFunc(All, func(c *checks.Check) bool { return c.ID == "probe-start-pods" })]
	f := checktest.Findings(t, script(t), c)[0]
	if want := "probe: pod startup 250ms, pod termination 250ms"; f.Summary != want || f.Observation.Entity.Node != "n1" || !f.Observation.During.To.After(checktest.Now) {
		t.Errorf("got %q with %+v, want %q, dated and on n1", f.Summary, f.Observation, want)
	}
}

func TestWithoutAResultNothingIsUnknown(t *testing.T) {
	for _, text := range []string{"", "-- get canary:/result --\n{", "-- get canary:/result --\n{}"} {
		for _, c := range All {
			if f := checktest.Findings(t, text, c)[0]; f.Status != checks.OutOfScope {
				t.Errorf("%s on %q: got %s, want out of scope", c.ID, text, f.Status)
			}
		}
	}
}

func TestAPreemptionIsAWarningButNoFailureToSchedule(t *testing.T) {
	c := All[slices.IndexFunc(All, func(c *checks.Check) bool { return c.ID == "probe-schedule" })]
	f := checktest.Findings(t, "-- get canary:/result --\n"+`{"preemptedOn": "n1"}`, c)[0]
	if f.Status != checks.Warning || f.Observation.Kind != condition.Hazard || !strings.Contains(f.Summary, "node n1") {
		t.Errorf("got %+v, want a warning about n1", f)
	}
}
