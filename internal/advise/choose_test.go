package advise

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestChoose(t *testing.T) {
	look := func(command string) checks.Remedy { return checks.Remedy{Command: command, Risk: checks.ReadOnly} }
	all := map[string]checks.Remedy{
		"look": look("ls"), "peek": look("df"), "more": look("ps"), "seen": look("seen"),
		"log": look("{logs etcd}"), "crictl": look("{container-log etcd}"), "status": look("{containers etcd}; {container-log etcd}"),
		"fix":  {Command: "kubectl uncordon a", Risk: checks.Disruptive, Cost: effect.Harmless},
		"edit": {Command: "vi a", Risk: checks.Disruptive}, "wipe": {Command: "rm a", Risk: checks.Dangerous},
		"then": {Command: "sync", Risk: checks.Disruptive, Then: true}, "last": {Command: "exit", Risk: checks.Disruptive, Then: true},
		"if-a": {Command: "a", Risk: checks.Disruptive, If: "a"}, "if-b": {Command: "b", Risk: checks.Disruptive, When: effect.QuorumHolds},
		"blank": {Command: "cat {snapshot}", Risk: checks.Disruptive},
		"get":   look("kubectl get lease a -o yaml"), "open": {Command: "kubectl edit lease a", Risk: checks.Disruptive},
		"verify": {Command: "true", Risk: checks.ReadOnly, Role: checks.Verify},
	}
	step := func(name string) advice.Step {
		r := all[name]
		r.Title = name
		s, ok := advice.Build(command.Place{Away: true, Target: collectors.Target{Node: "cp-2"}, ControlPlane: []string{"cp-1", "cp-2"}}, r)
		if !ok {
			t.Fatalf("%+v does not apply", r)
		}
		return s
	}
	for _, tc := range []struct {
		certainty   Certainty
		given, want string
	}{
		{Located, "look peek fix edit", "fix verify"},
		{Located, "edit seen look peek", "look edit verify"},
		{Located, "get open", "open verify"},
		{Located, "get edit", "get edit verify"},
		{Located, "look wipe", "look wipe verify"},
		{Located, "seen edit fix", "edit or fix verify"},
		{Located, "look peek more log", "look peek more"},
		{Located, "look edit then last fix", "edit then last verify"},
		{Located, "look blank then", "look blank then verify"},
		{Located, "look if-a if-b", "if-a or if-b verify"},
		{Likely, "look peek fix", "look fix verify"},
		{Likely, "look peek more edit", "look peek edit"},
		{Likely, "look peek edit then", "look peek edit then"},
		{Symptom, "fix look peek more", "look peek more"},
		{Symptom, "fix look", "look fix"},
		{Symptom, "log crictl seen look", "log look"},
		{Symptom, "log status", "status"},
		{Symptom, "seen", "seen"},
	} {
		c := Choice{Certainty: tc.certainty, Verify: step("verify"), Seen: func(s advice.Step) bool { return s.What == "seen" }}
		var options []advice.Step
		for name := range strings.FieldsSeq(tc.given) {
			options = append(options, step(name))
		}
		c.Options = advice.Group(options)
		var got []string
		for _, s := range advice.Flatten(c.Chosen()) {
			if s.Alternative {
				got = append(got, "or")
			}
			got = append(got, s.What)
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%d, %s: got %q, want %q", tc.certainty, tc.given, got, tc.want)
		}
	}
}

func TestARepairToPasteComesFirstInAnOutage(t *testing.T) {
	step := func(title, text string, undo effect.Undo) advice.Step {
		s, _ := advice.Build(command.Place{}, checks.Remedy{Title: title, Command: text, Risk: checks.Disruptive, Cost: effect.Cost{Undo: undo}})
		return s
	}
	editor, quick, lasting := step("editor", "kubectl edit lease a", ""), step("quick", "a", effect.Journal), step("lasting", "b", "")
	for _, tc := range []struct {
		urgent  bool
		options []advice.Step
		want    string
	}{
		{true, []advice.Step{editor, lasting, quick}, "quick"},
		{false, []advice.Step{editor, quick}, "editor"},
		{true, []advice.Step{editor, lasting}, "editor"},
		{true, []advice.Step{lasting, quick}, "lasting"},
	} {
		if got := (Choice{Certainty: Located, Options: advice.Group(tc.options), Urgent: tc.urgent}).Chosen()[0].First().What; got != tc.want {
			t.Errorf("urgent %t, %d options: got %q first, want %q", tc.urgent, len(tc.options), got, tc.want)
		}
	}
}
