package situation

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

func TestARateLimitIsRaisedIfTheServersHaveRoom(t *testing.T) {
	const (
		plain       = "raise it"
		conditional = "if the API server and etcd can take more requests, raise it"
	)
	empty := collectors.Collect(t.Context(), capture.NewScript(time.Time{}, 0), time.Time{}, 0, collectors.Options{}).Snapshot
	found := func(kind condition.Kind, status checks.Status) checks.Finding {
		return checks.Finding{Status: status, Observation: condition.Observation{Kind: kind}}
	}
	healthy := []checks.Finding{found(condition.APISlow, checks.OK), found(condition.StorageSlow, checks.OK), found(condition.SeatsExhausted, checks.OK)}
	with := func(f checks.Finding) []checks.Finding { return append(slices.Clone(healthy), f) }
	raise := checks.Remedy{Title: plain, Risk: checks.Disruptive, When: effect.ServersHaveRoom}
	for name, tt := range map[string]struct {
		findings []checks.Finding
		want     []string
	}{
		"all is healthy":               {healthy, []string{plain}},
		"etcd's requests are slow":     {with(found(condition.StorageSlow, checks.Warning)), nil},
		"the seats were not measured":  {healthy[:2], []string{conditional}},
		"one instance is unknown":      {with(found(condition.APISlow, checks.Unknown)), []string{conditional}},
		"one member's disk is slow":    {with(found(condition.WALFsyncSlow, checks.Warning)), []string{conditional}},
		"one priority level is filled": {with(found(condition.SeatsExhausted, checks.Warning)), []string{conditional}},
	} {
		steps, _ := Situation{Run: Run{Snapshot: empty, Findings: tt.findings}}.Steps([]checks.Remedy{raise})
		var got []string
		for _, s := range steps {
			got = append(got, s.Title())
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
