package answer

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAModifiedFileIsListedOnce(t *testing.T) {
	const shown = "/etc/kubernetes/scheduler.conf"
	at := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	file := origin.Origin{Kind: origin.File, Name: shown, Time: at, Summary: shown + " was modified 16s before this run"}
	w := writer{Rows: Rows{}, r: &report.Report{Problems: []report.Problem{{Origins: []origin.Origin{file}}}}}
	w.say(Changed, file.Summary)
	for path, want := range map[string]bool{shown: true, "/etc/kubernetes/pki/ca.crt": false} {
		change := healthy.Change{Action: healthy.Edited, Kind: "kube-scheduler", Name: "cp-1", Aspect: path, At: at.Add(time.Millisecond)}
		if got := w.isTold(change); got != want {
			t.Errorf("%s: got %t, want %t", path, got, want)
		}
	}
}

func TestANewFieldIsListedOnce(t *testing.T) {
	cordon := origin.Origin{Kind: "Node", Name: "w-1", Field: "spec.unschedulable", Action: origin.Written, Summary: "Node w-1 is cordoned"}
	w := writer{Rows: Rows{}, r: &report.Report{Problems: []report.Problem{{Origins: []origin.Origin{cordon}}}}}
	w.say(Changed, cordon.Summary)
	for _, tc := range []struct {
		node, old string
		want      bool
	}{{"w-1", "", true}, {"w-2", "", false}, {"w-1", "false", false}} {
		change := healthy.Change{Action: healthy.Altered, Kind: "Node", Name: tc.node, Setting: cordon.Field, Old: tc.old, New: "true"}
		if got := w.isTold(change); got != tc.want {
			t.Errorf("%s with the earlier value %q: got %t, want %t", tc.node, tc.old, got, tc.want)
		}
	}
}

func TestASchedulersFlagIsNotListedBesideAConfirmedFaultOfANode(t *testing.T) {
	for _, tc := range []struct {
		changed, failing condition.Program
		confidence       diagnose.Confidence
		isListed         bool
	}{
		{changed: condition.Scheduler, failing: condition.Kubelet, confidence: diagnose.Confirmed},
		{changed: condition.Scheduler, failing: condition.Kubelet, confidence: diagnose.Likely, isListed: true},
		{changed: condition.Scheduler, failing: condition.Scheduler, confidence: diagnose.Confirmed, isListed: true},
		{changed: condition.APIServer, failing: condition.Kubelet, confidence: diagnose.Confirmed, isListed: true},
	} {
		p := report.Problem{Confidence: tc.confidence}
		p.Subject.Program = tc.failing
		w := writer{r: &report.Report{Problems: []report.Problem{p}}}
		if got := w.mayMatter(healthy.Change{Action: healthy.Altered, Kind: string(tc.changed), Name: "cp-1", Aspect: "flags"}); got != tc.isListed {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}
