package topology

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestOnlyADistinctiveValueTiesAFlagToAnError(t *testing.T) {
	const message = "kube-apiserver on master-1: webhook at hooks.example fails"
	for value, want := range map[string]bool{"hooks.example": true, "kube-apiserver": false, "master-1": false, "webhook": false} {
		x := drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"master-1"}, Setting: "--oidc-client-id"},
			Present: drift.ValueOf(value), Good: drift.ValueOf(""), Changed: true, Edit: setup.Added,
			NodeSetting: drift.NodeSetting{Aspect: drift.Flags},
		}
		f, _ := OfChange(x, time.Time{})
		if s, _ := setup.SuspectOf(f); s.MentionedIn(message) != want {
			t.Errorf("%s: got %t", value, !want)
		}
	}
}

func TestChangeHasRedactedValues(t *testing.T) {
	x := drift.Drift{
		Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"cp-1"}, File: "/m.yaml", Setting: "--secure-port"},
		Present: drift.ValueOf("1"), Good: drift.ValueOf("6443"), Changed: true,
		NodeSetting: drift.NodeSetting{Aspect: drift.Flags, GoodFrom: []string{"cp-2"}},
	}
	f, _ := OfChange(x, time.Time{})
	got, err := json.Marshal(f.Change)
	if want := `{"setting":"--secure-port","file":"/m.yaml","old":"6443","new":"1","source":"cp-2"}`; err != nil || string(got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
	x.Setting, x.Present, x.Good = "--password", drift.ValueOf("hunter2new"), drift.ValueOf("hunter2old")
	if f, _ = OfChange(x, time.Time{}); strings.Contains(f.Change.Old+f.Change.New+f.Summary, "hunter2") {
		t.Errorf("got a password in %q or %+v", f.Summary, f.Change)
	}
}

func TestAChangeNamesItsBackup(t *testing.T) {
	x := drift.Drift{
		Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"cp-1"}, Setting: "--secure-port"},
		Present: drift.ValueOf("1"), Good: drift.ValueOf("6443"), Changed: true, Source: baseline.Backup,
		NodeSetting: drift.NodeSetting{GoodFrom: []string{"the backup /root/a.bak"}},
	}
	if f, _ := OfChange(x, time.Time{}); !strings.Contains(f.Summary, "has --secure-port=1, but it was 6443 in the backup /root/a.bak") {
		t.Errorf("got %q", f.Summary)
	}
}
