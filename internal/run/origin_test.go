package run

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/config/settings"
	"github.com/ktriage/ktriage/internal/ui/console"
)

func (s *stage) env() *Env {
	return &Env{Console: console.Console{Now: func() time.Time { return s.Meta.StartedAt }}}
}

func (s *stage) origin(cost collectors.Cost) *Origin {
	return &Origin{Source: s, Window: s.spec().Window, Timeout: time.Hour, Cost: func() collectors.Cost { return cost }}
}

func TestTheLogsSettingStopsTheFollowUp(t *testing.T) {
	for _, tt := range []struct {
		file, variable string
		wantLogs       bool
	}{
		{"", "", true},
		{"logs: false", "", false},
		{"", "false", false},
		{"logs: false", "true", true},
	} {
		file := filepath.Join(t.TempDir(), "ktriage.yaml")
		if err := os.WriteFile(file, []byte(tt.file), 0o600); err != nil {
			t.Fatal(err)
		}
		variables := map[string]string{"KTRIAGE_LOGS": tt.variable}
		conf, err := settings.Load(file, func(name string) string { return variables[name] })
		if err != nil {
			t.Fatal(err)
		}
		s := newStage(t, "scheduler-down")
		env := s.env()
		env.Config = conf
		env.Diagnose(t.Context(), s.origin(collectors.Cost{}), Job{Checks: suite.All()})
		if got := len(s.asked) > 0; got != tt.wantLogs {
			t.Errorf("%+v: read %d logs", tt, len(s.asked))
		}
	}
}

func TestCostIncludesTheCompanion(t *testing.T) {
	s := newStage(t, "apiserver-down")
	api := s.origin(collectors.Cost{Requests: 7, Bytes: 100, PeakInFlight: 4})
	node := newStage(t, "node/node-healthy").origin(collectors.Cost{Requests: 30, Bytes: 2000, PeakInFlight: 1})
	rep, meta := s.env().Diagnose(t.Context(), api.with(node), Job{})
	if want := (collectors.Cost{Requests: 37, Bytes: 2100, PeakInFlight: 4}); rep.Cost != want || meta.Cost != want {
		t.Errorf("got %+v in the report and %+v in the capture, want %+v", rep.Cost, meta.Cost, want)
	}
}
