package advise

import (
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestValidCertificatesAreNotRenewedForAnotherClients(t *testing.T) {
	withFile := func(fields string) *collectors.Snapshot {
		node := "-- get " + host.NodeURL + " --\n" + `{"name": "cp-1"}` + "\n-- get " + host.FilesURL + " --\n" +
			`{"pki": [{"path": "/etc/kubernetes/pki/ca.crt"` + fields + "}]}\n"
		source := capture.NewScript(time.Now(), 0, txtar.Parse([]byte(node)))
		return collectors.Collect(t.Context(), source, time.Now(), 0, collectors.Options{}, host.Nodes, host.Named).Snapshot
	}
	expired := drift.Drift{Kind: drift.Credential, Address: drift.Address{Nodes: []string{"cp-1"}}}
	for name, tt := range map[string]struct {
		nodes     []string
		drifts    drift.List
		isOffered bool
		file      string
	}{
		"its certificates are valid": {[]string{"cp-1"}, nil, false, ""},
		"one has expired":            {[]string{"cp-1"}, drift.List{expired}, true, ""},
		"another node was not read":  {[]string{"cp-1", "cp-2"}, nil, true, ""},
		"a file was not read":        {[]string{"cp-1"}, nil, true, `, "unread": {"what": "ca.crt"}`},
	} {
		p := Case{run: Run{Snapshot: withFile(tt.file), Drifts: tt.drifts}}
		p.problem.Root.Observation.Logged = true
		renewal := advice.Step{Role: checks.Repair, Equivalent: &edit.File{Kind: edit.Credentials}, Place: advice.Place{Nodes: tt.nodes}}
		left, _ := p.withoutNeedlessRenewal(alone(renewal)[0])
		if got := !left.IsEmpty(); got != tt.isOffered {
			t.Errorf("%s: the renewal is offered: got %t, want %t", name, got, tt.isOffered)
		}
	}
}
