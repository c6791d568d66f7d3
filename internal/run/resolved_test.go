package run

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

func TestDisarmedAlarmInALog(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	etcd := collectors.Target{Component: collectors.Etcd}
	for _, tt := range []struct {
		name   string
		alarm  checks.Status
		state  condition.State
		logged time.Duration
		replay *capture.Meta
		want   checks.Status
	}{
		{"disarmed", checks.OK, condition.Absent, -time.Minute, nil, checks.Info},
		{"still raised", checks.Critical, condition.Present, -time.Minute, nil, checks.Critical},
		{"etcd not asked", checks.Unknown, condition.Unobserved, -time.Minute, nil, checks.Critical},
		{"raised during the run", checks.OK, condition.Absent, time.Second, nil, checks.Critical},
		{"loose files", checks.OK, condition.Absent, -time.Minute, &capture.Meta{}, checks.Critical},
	} {
		at := now.Add(tt.logged)
		got := Spec{Started: now, Replay: tt.replay}.resolved(t.Context(), Result{Findings: []checks.Finding{
			{Check: "etcd-log-nospace", Target: etcd, Status: checks.Critical, Observation: condition.Observation{
				Kind: condition.NoSpaceAlarm, State: condition.Present, Logged: true, During: condition.Interval{From: at, To: at},
			}},
			{Check: "etcd-nospace-alarm", Target: etcd, Status: tt.alarm, Observation: condition.Observation{
				Kind: condition.NoSpaceAlarm, State: tt.state,
			}},
		}})
		if status := got.Findings[0].Status; status != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, status, tt.want)
		}
	}
}
