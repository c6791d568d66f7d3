package run

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

func TestUntil(t *testing.T) {
	for _, tt := range []struct {
		name            string
		limit           time.Duration
		healthyAt, want int
	}{
		{"without a limit it runs once", 0, 9, 1},
		{"it returns as soon as the cluster is healthy", time.Hour, 3, 3},
		{"it gives up at the limit", 40 * time.Second, 9, 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			got := 0
			err := Until(t.Context(), tt.limit, func() (bool, error) {
				time.Sleep(10 * time.Second)
				got++
				return got == tt.healthyAt, nil
			}, func() {})
			if err != nil || got != tt.want {
				t.Errorf("%s: got %d runs, %v; want %d", tt.name, got, err, tt.want)
			}
		})
	}
}

func TestDespite(t *testing.T) {
	d := DoctorOptions{Wait: time.Minute, Despite: []string{"chronic"}}
	chronic, other := report.Problem{Check: "chronic", Status: checks.Warning}, report.Problem{Check: "other", Status: checks.Warning}
	dormant := other
	dormant.Dormant = true
	aftermath := dormant
	aftermath.CauseEnded = true
	for _, tt := range []struct {
		name             string
		status           checks.Status
		problems         []report.Problem
		exit, afterSkips checks.Status
	}{
		{"only the accepted warning is left", checks.Warning, []report.Problem{chronic}, checks.OK, checks.OK},
		{"another is ongoing", checks.Warning, []report.Problem{chronic, other}, checks.Warning, checks.Warning},
		{"another is dormant", checks.Warning, []report.Problem{chronic, dormant}, checks.Warning, checks.OK},
		{"and its cause has ended", checks.Warning, []report.Problem{chronic, aftermath}, checks.OK, checks.OK},
		{"something is unknown", checks.Unknown, []report.Problem{chronic}, checks.Unknown, checks.Unknown},
		{"it has become critical", checks.Critical, []report.Problem{{Check: "chronic", Status: checks.Critical}}, checks.Critical, checks.Critical},
	} {
		o := Outcome{Report: &report.Report{Problems: tt.problems}, Status: tt.status}
		if exit, wait := o.despite(d.tolerates).Status, o.despite(d.skips).Status; exit != tt.exit || wait != tt.afterSkips {
			t.Errorf("%s: exits as %s and waits as %s, want %s and %s", tt.name, exit, wait, tt.exit, tt.afterSkips)
		}
	}
}

func TestWaitingForOneCheck(t *testing.T) {
	d := DoctorOptions{Wait: time.Minute, For: report.ParseAwaited("repaired@shop")}
	rep := &report.Report{Functions: []function.Status{
		{Name: function.Write, State: function.Impaired, Evidence: []function.Sign{{Check: "other", State: function.Impaired}}},
	}}
	for _, tt := range []struct {
		problem report.Problem
		want    bool
	}{
		{report.Problem{Check: "other", Status: checks.Warning, Impact: impact.Limited}, true},
		{report.Problem{Check: "other", Status: checks.Warning, Impact: impact.Degraded}, false},
		{report.Problem{Check: "impairs-nothing", Status: checks.Warning, Impact: impact.Degraded}, true},
		{report.Problem{Check: "cause", Status: checks.Warning, Impact: impact.Degraded, Symptoms: []report.Symptom{{Check: "other"}}}, false},
		{report.Problem{Check: "other", Status: checks.Critical, Impact: impact.Risk}, false},
		{report.Problem{Check: "repaired", Status: checks.Warning, Impact: impact.Limited}, false},
		{report.Problem{Check: "repaired", Status: checks.Warning, Impact: impact.Limited, Affected: impact.Affected{Namespace: "shop"}}, false},
		{report.Problem{Check: "repaired", Status: checks.Warning, Impact: impact.Limited, Affected: impact.Affected{Namespace: "dev"}}, true},
		{report.Problem{Check: "other", Status: checks.Warning, Impact: impact.Risk, Symptoms: []report.Symptom{{Check: "repaired"}}}, false},
	} {
		if got := d.tolerates(rep, tt.problem); got != tt.want {
			t.Errorf("%+v: got %t, want %t", tt.problem, got, tt.want)
		}
	}
}

func TestARunLooksAgainIfWorkWaitsJustAfterAChange(t *testing.T) {
	waiting := func(status checks.Status, seconds float64, after string) *report.Report {
		return &report.Report{Status: status, DurationSeconds: 10, Young: []report.Young{{Seconds: seconds, After: after}}}
	}
	for name, tt := range map[string]struct {
		options DoctorOptions
		report  *report.Report
		want    time.Duration
	}{
		"until the work counts as stuck": {DoctorOptions{}, waiting(checks.OK, 15, "a flag"), 40 * time.Second},
		"the run is recorded":            {DoctorOptions{Record: "x"}, waiting(checks.OK, 15, "a flag"), 40 * time.Second},
		"nothing was changed":            {DoctorOptions{}, waiting(checks.OK, 15, ""), 0},
		"nothing has worked since":       {DoctorOptions{}, &report.Report{DurationSeconds: 10, Young: []report.Young{{Seconds: 22, IsLatestAttempt: true}}}, 33 * time.Second},
		"only one pod is refused":        {DoctorOptions{}, &report.Report{DurationSeconds: 10, Young: []report.Young{{Seconds: 15, DueIn: 15 * time.Second}}}, 8 * time.Second},
		"it has a longer grace period":   {DoctorOptions{}, waiting(checks.OK, 200, "a flag"), 0},
		"there is an outage already":     {DoctorOptions{}, waiting(checks.Critical, 15, "a flag"), 0},
		"the user chose the window":      {DoctorOptions{Source: Options{WindowSet: true}}, waiting(checks.OK, 15, "a flag"), 0},
		"it serves a known problem":      {DoctorOptions{LooksOnce: true}, waiting(checks.OK, 15, "a flag"), 0},
		"it is a capture":                {DoctorOptions{Source: Options{From: []string{"x"}}}, waiting(checks.OK, 15, "a flag"), 0},
	} {
		if got := tt.options.secondLook(tt.report); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestAWaitGoesOnWhileTheSchedulerReconnects(t *testing.T) {
	for component, want := range map[collectors.Component]bool{collectors.Scheduler: true, collectors.Pods: false} {
		rep := &report.Report{Young: []report.Young{{Target: collectors.Target{Component: component}}}}
		if got := awaitsScheduler(rep); got != want {
			t.Errorf("young work of %s: got %t, want %t", component, got, want)
		}
	}
}
