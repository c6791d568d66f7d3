package examine

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

type tallySource logs.Tally

func (s tallySource) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.URL != "log:/signatures" {
		return nil, collectors.Gapf(collectors.NotAsked, "not in this test")
	}
	body, err := json.Marshal(logs.Tally(s))
	return &collectors.Reply{Status: 200, Body: io.NopCloser(bytes.NewReader(body))}, err
}

func kubeletLog(node string, lines ...string) logs.Log {
	r := logs.NewReader("kubelet")
	for _, line := range lines {
		r.AddLine(logline.Parse(line))
	}
	l := r.Log()
	l.Name, l.Node, l.Local, l.At = "kubelet", node, true, now
	l.Date(now)
	return l
}

func TestRead(t *testing.T) {
	const (
		routine = `2026-01-02T03:04:00Z stderr F I0102 03:04:00.000000 1 a.go:1] "Synced"`
		old     = `2026-01-02T02:50:00Z stderr F E0102 02:50:00.000000 1 a.go:2] "Could not frobnicate etcd"`
		fresh   = `2026-01-02T03:03:55Z stderr F E0102 03:03:55.000000 1 a.go:3] "Could not polish the widget"`
		undated = `E0102 03:03:55.000000 1 a.go:3] "Could not polish the widget"`
	)
	source := tallySource{Logs: []logs.Log{kubeletLog("cp-1", old, routine), kubeletLog("cp-2", old, fresh, fresh), kubeletLog("cp-4", undated)}}
	views := []*collectors.Snapshot{collectors.Collect(t.Context(), source, now, 0, collectors.Options{}, logs.Seen).Snapshot}
	for name, tt := range map[string]struct {
		query Query
		want  string // empty if the log counts as unread
	}{
		"the latest error of any":  {Query{Name: condition.Kubelet}, `kubelet on cp-2 logged 2 errors like this, the last 10s ago: "Could not polish the widget"`},
		"an old error":             {Query{Name: condition.Kubelet, Nodes: []string{"cp-1"}}, "there is no recent error in the last 2 lines of the log of kubelet on cp-1"},
		"one node's log is unread": {Query{Name: condition.Kubelet, Nodes: []string{"cp-1", "cp-3"}}, ""},
		"an error without a year":  {Query{Name: condition.Kubelet, Nodes: []string{"cp-4"}}, ""},
		"another program":          {Query{Name: condition.Scheduler}, ""},
		"nothing about a subject":  {Query{Name: condition.Kubelet, About: "etcd"}, ""},
	} {
		got := ""
		if found := tt.query.Read(views); found != nil {
			got = Log(found)
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
