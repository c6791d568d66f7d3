package advise

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestAChangeThatCannotStayIsRevertedWithoutAQuestion(t *testing.T) {
	const (
		decided  = "unless it holds data, revert it"
		question = "unless the setting was changed on purpose or it holds data, revert it"
	)
	on := func(program condition.Program, node string, kind condition.Kind) checks.Finding {
		f := checks.Finding{Status: checks.Critical}
		f.Target.Node = node
		f.Observation = condition.Observation{Kind: kind, Entity: condition.Entity{Program: program, Node: node}}
		return f
	}
	etcdDown, etcdSlow := on(condition.Etcd, "cp-1", condition.ProcessDown), on(condition.Etcd, "cp-1", condition.EtcdSlow)
	for name, tt := range map[string]struct {
		effect                    checks.Finding
		isLikely, isNeeded, isBad bool
		want                      string
	}{
		"its program is down":         {effect: etcdDown, want: decided},
		"it is only the likely cause": {effect: etcdDown, isLikely: true, isNeeded: true, want: question},
		"its program runs":            {effect: etcdSlow, want: question},
		"another program is down":     {effect: on(condition.APIServer, "cp-1", condition.ProcessDown), want: question},
		"another instance is down":    {effect: on(condition.Etcd, "cp-2", condition.ProcessDown), want: question},
		"a function needs it":         {effect: etcdSlow, isNeeded: true, want: decided},
		"it refers to nothing":        {effect: etcdSlow, isBad: true, want: decided},
	} {
		change := on(condition.Etcd, "cp-1", condition.ConfigChanged)
		change.Change = &condition.Change{Setting: "--listen-client-urls", Needed: tt.isNeeded}
		if tt.isBad {
			change.Attached = []any{drift.Drift{NodeSetting: drift.NodeSetting{Broken: "the node has no such address"}}}
		}
		problem := diagnose.Problem{Root: change, Symptoms: []diagnose.Symptom{{Finding: tt.effect}}, Confidence: diagnose.Confirmed}
		if tt.isLikely {
			problem.Confidence = diagnose.Likely
		}
		revert := checks.Remedy{Title: "revert it", Risk: checks.Disruptive, When: effect.SettingByMistake, Unless: "it holds data"}
		step, _ := advice.Build(command.Place{}, revert)
		got := newCase(emptyRun(t, change, tt.effect), problem).withIntentDecided(alone(step))[0].Steps
		if got[0].Title() != tt.want {
			t.Errorf("%s: got %q, want %q", name, got[0].Title(), tt.want)
		}
	}
}

func TestALikelyChangeIsRevertedWithoutAQuestionIfAnErrorNamesIt(t *testing.T) {
	const named = `exec: "runc": executable file not found in $PATH`
	for name, tt := range map[string]struct {
		quote, node string
		status      checks.Status
		rivals      []diagnose.Candidate
		isDecided   bool
	}{
		"the error names it":           {named, "cp-1", checks.Critical, nil, true},
		"the error is about the disk":  {"no space left on device", "cp-1", checks.Critical, nil, false},
		"the error is on another node": {named, "cp-2", checks.Critical, nil, false},
		"there is no outage":           {named, "cp-1", checks.Warning, nil, false},
		"another change could be it":   {named, "cp-1", checks.Critical, []diagnose.Candidate{{Kind: condition.ConfigChanged}}, false},
	} {
		on := func(node string, kind condition.Kind) checks.Finding {
			f := checks.Finding{Status: tt.status}
			f.Target.Node = node
			f.Observation = condition.Observation{Kind: kind, Entity: condition.Entity{Program: condition.Runtime, Node: node}}
			return f
		}
		change, failure := on("cp-1", condition.ConfigChanged), on(tt.node, condition.StartPodsFails)
		change.Change = &condition.Change{Setting: "PATH", Words: [][]string{{"executable file not found"}}}
		failure.Quotes = []checks.Quote{{Text: tt.quote}}
		problem := diagnose.Problem{Root: change, Symptoms: []diagnose.Symptom{{Finding: failure}}, Confidence: diagnose.Likely, Candidates: tt.rivals}
		step, _ := advice.Build(command.Place{}, checks.Remedy{Title: "revert it", Risk: checks.Disruptive, When: effect.SettingByMistake})
		got := newCase(emptyRun(t, change, failure), problem).withIntentDecided(alone(step))[0].Steps
		if (len(got[0].Needs) == 0) != tt.isDecided {
			t.Errorf("%s: got %q", name, got[0].Title())
		}
	}
}
