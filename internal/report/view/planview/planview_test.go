package planview

import (
	"bytes"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/remediate"
)

// TestCuresOfSymptoms holds that a finding has its cure listed although another
// explains it, and says what to see to first.
func TestCuresOfSymptoms(t *testing.T) {
	at := func(name string) collectors.Target {
		return collectors.Target{Component: collectors.Etcd, Name: name}
	}
	rep := &report.Report{Status: checks.Critical, Problems: []report.Problem{
		{Check: "etcd-compaction-stalled", Target: at(""), Summary: "no compaction for 3h", Also: []report.Also{},
			Symptoms: []report.Symptom{{Check: "etcd-db-quota-usage", Target: at("cp-1"), Summary: "database fills 98% of its quota"}}},
		{Check: "webhook-backend-missing", Target: collectors.Target{Component: collectors.Webhooks, Name: "validatingwebhookconfiguration/guard"}, Summary: "nobody is there",
			Also: []report.Also{{Check: "webhook-backend-missing", Target: collectors.Target{Component: collectors.Webhooks, Name: "validatingwebhookconfiguration/other"}, Summary: "nor there"}}},
	}}
	var out bytes.Buffer
	WriteRecipes(&out, command.Connection{}, rep)
	for _, want := range []string{
		"  ktriage fix etcd-compact\n",
		"  ktriage fix etcd-defrag\n",
		"    for etcd-db-quota-usage: etcd/cp-1: \"database fills 98% of its quota\"\n      caused by etcd-compaction-stalled: fix that first\n",
		"  ktriage fix webhook-open\n",
		"validatingwebhookconfiguration/other: \"nor there\"",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, &out)
		}
	}
	if s := out.String(); strings.Index(s, "ktriage fix etcd-compact\n") > strings.Index(s, "ktriage fix etcd-defrag\n") {
		t.Errorf("the cure of a symptom comes before that of its cause:\n%s", s)
	}
}

// TestPlansCannotMoveTheCursor holds that a plan that somebody else made shows as
// it is, line by line.
func TestPlansCannotMoveTheCursor(t *testing.T) {
	const evil = "x\x1b[2J\r\n9. harmless\u202e"
	p := &remediate.Plan{
		Recipe: evil, Notes: []string{evil}, State: remediate.State{ClusterID: evil, Leader: evil, Members: []remediate.MemberState{{Name: evil}}},
		Steps: []remediate.Step{{Action: remediate.Action{Kind: remediate.Kind(evil)}, Why: evil, Effect: evil, Manual: evil, Undo: evil}},
	}
	var plan bytes.Buffer
	Write(&plan, command.Connection{}, p)
	if out := plan.String(); strings.ContainsAny(out, "\x1b\r\u202e") || strings.Contains(out, "\n9.") {
		t.Errorf("got %q", out)
	}
}
