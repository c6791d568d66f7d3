package link_test

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

func TestAnAdmissionChangeConcernsThePodsThatFailAfterIt(t *testing.T) {
	now := time.Now()
	edit, _ := topology.OfChange(drift.Drift{
		Address: drift.Address{Programs: []c.Program{c.APIServer}, Nodes: []string{"cp-1"}, Setting: "--enable-admission-plugins"},
		Present: drift.ValueOf("AlwaysPullImages"), Good: drift.ValueOf(""), Changed: true, At: now,
	}, now)
	for after, want := range map[time.Duration]bool{time.Minute: true, -time.Minute: false} {
		pull := checks.Finding{Observation: c.Observation{Kind: c.ImageUnavailable, Course: c.Course{First: now.Add(after)}}}
		l := link.Of(link.Mention, judge.DriftsIn([]checks.Finding{edit})[0], diagnose.Problem{Root: pull}.Failure(), now)
		if got := l.Exists(); got != want {
			t.Errorf("a pull that fails %s after the change: got %t, want %t", after, got, want)
		}
	}
}

func TestTheRepairOfAnErrorIsNotTakenBack(t *testing.T) {
	now := time.Now()
	changed := now.Add(-20 * time.Second)
	edit, _ := topology.OfChange(drift.Drift{
		Address: drift.Address{Programs: []c.Program{c.Scheduler}, Nodes: []string{"cp-1"}, Setting: "--leader-elect-resource-lock"},
		Present: drift.ValueOf("leases"), Good: drift.ValueOf(""), Changed: true, At: changed,
	}, now)
	for lastLogged, want := range map[time.Duration]bool{10 * time.Second: true, -3 * time.Second: false} {
		exit := checks.Finding{
			Status:      checks.Critical,
			Description: checks.Description{Quotes: []checks.Quote{{Text: "invalid argument for --leader-elect-resource-lock"}}},
			Observation: c.Observation{
				Kind: c.FatalError, Logged: true, Entity: c.Entity{Program: c.Scheduler, Node: "cp-1"},
				During: c.Interval{From: now.Add(-time.Hour), To: changed.Add(lastLogged)},
			},
		}
		l := link.Of(link.RevertChange, judge.DriftsIn([]checks.Finding{edit})[0], diagnose.Problem{Root: exit}.Failure(), now)
		if got := l.Exists(); got != want {
			t.Errorf("an error last logged %s after the change: got %t, want %t", lastLogged, got, want)
		}
	}
}

func TestAnEditThatWaitsForAStoppedKubeletIsNotTakenBack(t *testing.T) {
	now := time.Now()
	edit, _ := topology.OfChange(drift.Drift{
		Address: drift.Address{Programs: []c.Program{c.APIServer}, Nodes: []string{"cp-1"}, Setting: "--audit-log-path"},
		Present: drift.ValueOf("/var/log/audit.log"), Good: drift.ValueOf(""), Changed: true, At: now.Add(-time.Minute),
	}, now)
	exit := checks.Finding{Status: checks.Critical, Observation: c.Observation{Kind: c.ConfigInvalid, Entity: c.Entity{Program: c.Kubelet, Node: "cp-1"}}}
	for symptom, want := range map[c.Kind]bool{c.ConfigNotApplied: false, c.FatalError: true} {
		naming := checks.Finding{Status: checks.Warning, Marks: []string{c.FlagName.Mark("audit-log-path")}, Observation: c.Observation{Kind: symptom}}
		failure := &link.Failure{Root: exit, Findings: []checks.Finding{exit, naming}, Condition: c.ConfigInvalid, IsConfirmed: true}
		if got := link.Of(link.RevertChange, judge.DriftsIn([]checks.Finding{edit})[0], failure, now).Exists(); got != want {
			t.Errorf("named by %s: got %t, want %t", symptom, got, want)
		}
	}
}

func TestAFlagOfTheSchedulerDoesNotExplainItsVerdict(t *testing.T) {
	now := time.Now()
	for setting, want := range map[string]bool{"--feature-gates": false, "--config": true} {
		edit, _ := topology.OfChange(drift.Drift{
			Address: drift.Address{Programs: []c.Program{c.Scheduler}, Nodes: []string{"cp-1"}, Setting: setting},
			Present: drift.ValueOf("new"), Good: drift.ValueOf(""), Changed: true, At: now.Add(-time.Minute),
		}, now)
		tainted := checks.Finding{Status: checks.Critical, Observation: c.Observation{Kind: c.PodsUnschedulable, Course: c.Course{First: now}}}
		l := link.Of(link.RevertChange, judge.DriftsIn([]checks.Finding{edit})[0], diagnose.Problem{Root: tainted}.Failure(), now)
		if got := l.Exists(); got != want {
			t.Errorf("%s: got %t, want %t", setting, got, want)
		}
	}
}
