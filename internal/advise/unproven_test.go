package advise

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestARevertThatRestsOnTimeAloneIsUnproven(t *testing.T) {
	on := func(status checks.Status, kind condition.Kind) checks.Finding {
		f := checks.Finding{Status: status}
		f.Target.Node = "cp-1"
		f.Observation = condition.Observation{Kind: kind, Entity: condition.Entity{Program: condition.Etcd, Node: "cp-1"}}
		return f
	}
	change := on(checks.Info, condition.ConfigChanged)
	change.Change = &condition.Change{Setting: "--snapshot-count"}
	revert := &edit.File{Kind: edit.Manifest, Name: "etcd", Revert: new(edit.Revert)}
	for name, tt := range map[string]struct {
		effect   condition.Kind
		isBlamed bool
		step     advice.Step
		grounds  advice.Grounds
		want     bool
	}{
		"it was only changed before the failure": {effect: condition.EtcdSlow, step: advice.Step{Action: revert}, want: true},
		"the diagnosis has evidence against it":  {effect: condition.EtcdSlow, step: advice.Step{Action: revert}, isBlamed: true},
		"its program has not run since":          {effect: condition.ProcessDown, step: advice.Step{Action: revert}},
		"another change fits only in time": {effect: condition.ProcessDown, want: true,
			step: advice.Step{Action: revert}, grounds: advice.Grounds{Basis: advice.LinkedChange, Change: new(drift.Drift), Tie: advice.Circumstantial}},
		"an error names another change": {effect: condition.EtcdSlow,
			step: advice.Step{Action: revert}, grounds: advice.Grounds{Basis: advice.LinkedChange, Change: new(drift.Drift), Tie: advice.Named}},
		"a whole rollout goes back": {effect: condition.ProcessDown, want: true,
			step: advice.Step{Action: &edit.Object{Changes: []edit.Change{{Op: edit.RollBack}}}}},
		"the step is no revert": {effect: condition.EtcdSlow, step: advice.Step{Action: &edit.File{Kind: edit.Manifest}}},
	} {
		effect := on(checks.Critical, tt.effect)
		problem := diagnose.Problem{Root: change, Symptoms: []diagnose.Symptom{{Finding: effect}}, IsChangeProven: tt.isBlamed}
		marked := newCase(emptyRun(t, change, effect), problem).markUnproven([]Repair{advice.NewRepair(tt.grounds, tt.step)})
		if got := marked[0].First().IsUnproven; got != tt.want {
			t.Errorf("%s: got unproven=%t, want %t", name, got, tt.want)
		}
	}
}
