package situation

import (
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestARestoreNamesTheSnapshotOfItsNode(t *testing.T) {
	now := time.Date(2026, 1, 2, 6, 0, 0, 0, time.UTC)
	script := capture.NewScript(now, 0, txtar.Parse([]byte(`-- get host:/node --
{"name":"cp-1"}
-- get host:/disks --
{"restorable":{"best":{"path":"/backup/a b.db","saved":"2026-01-02T03:00:00Z","state":"intact"},
"skipped":[{"path":"/backup/c.db","saved":"2026-01-02T05:00:00Z","state":"damaged"}]}}
`)))
	snap := collectors.Collect(t.Context(), script, now, 0, collectors.Options{}, host.Nodes, host.Storage).Snapshot
	restore := checks.Remedy{Title: "verify a snapshot", Command: "{restore-runbook}", Risk: checks.Safe}
	for _, tt := range []struct {
		node            string
		kind            condition.Kind
		snapshot, title string
	}{
		{"cp-1", condition.DataCorrupt, "'/backup/a b.db'", "saved 3h ago and is intact; the file /backup/c.db (saved 1h ago) is damaged"},
		{"cp-2", condition.DataCorrupt, "SNAPSHOT", restore.Title},
		{"cp-1", condition.QuorumLost, "SNAPSHOT", restore.Title},
	} {
		x := Situation{Run: Run{Snapshot: snap}, At: command.Place{Known: map[string]string{"node": tt.node}}}
		x.Finding.Observation.Kind = tt.kind
		s, _ := x.Step(restore)
		if s.Line.Text != "ktriage etcd restore-runbook "+tt.snapshot || !strings.Contains(s.What, tt.title) {
			t.Errorf("%s on %s: got %q, %q", tt.kind, tt.node, s.What, s.Line.Text)
		}
	}

	for isConfirmed, want := range map[bool]string{true: "ktriage fix etcd-restore", false: "ktriage etcd restore-runbook"} {
		x := Situation{Run: Run{Snapshot: snap, LoneMember: &LoneMember{}}, At: command.Place{Known: map[string]string{"node": "cp-1"}}, IsConfirmed: isConfirmed}
		if s, _ := x.Step(restore); s.Line.Text != want+" '/backup/a b.db'" || (s.Risk == checks.Dangerous) != isConfirmed {
			t.Errorf("the only member, confirmed %v: got %q with the risk %s", isConfirmed, s.Line.Text, s.Risk)
		}
	}
}
