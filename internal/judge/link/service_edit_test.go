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
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestAnEditIsUndoneFirstOnlyIfItsServiceHasFailedSince(t *testing.T) {
	const file = "/etc/systemd/system/kube-scheduler.service"
	now := time.Now()
	edited := now.Add(-5 * time.Minute)
	edit, _ := topology.OfChange(drift.Drift{
		Address: drift.Address{Programs: []c.Program{c.Scheduler}, Nodes: []string{"cp-1"}, File: file, Setting: file},
		Present: drift.ValueOf(""), Good: drift.ValueOf(""), Changed: true, Edit: setup.Touched, At: edited,
		NodeSetting: drift.NodeSetting{Unit: "kube-scheduler.service", Aspect: drift.Files},
	}, now)
	exit := func(p c.Program, node string, after time.Duration) checks.Finding {
		v := new(checks.Verdict).On(p, node).During(edited.Add(after), now)
		v.Observation.Logged = true
		return checks.Finding(*v)
	}
	for name, tt := range map[string]struct {
		exit checks.Finding
		want bool
	}{
		"at once":         {exit(c.Scheduler, "cp-1", time.Second), true},
		"before the edit": {exit(c.Scheduler, "cp-1", -time.Minute), false},
		"much later":      {exit(c.Scheduler, "cp-1", 4*time.Minute), false},
		"another node":    {exit(c.Scheduler, "cp-2", time.Second), false},
		"another program": {exit(c.Etcd, "cp-1", time.Second), false},
	} {
		l := link.Of(link.RevertServiceEdit, judge.DriftsIn([]checks.Finding{edit})[0], diagnose.Problem{Root: tt.exit}.Failure(), now)
		if got := l.Exists(); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
