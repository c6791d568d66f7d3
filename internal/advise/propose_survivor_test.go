package advise

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

func TestStartingAMachineStaysBeforeARestoreFromASurvivor(t *testing.T) {
	start := advice.Step{What: "start cp-3", Role: checks.Repair}
	restore := advice.Step{What: "restore", Role: checks.Repair}
	restore.Line.Text, restore.Line.Effect = "ktriage etcd restore-runbook db", effect.Restore
	restore.Place.Nodes = []string{"cp-1"}
	ofCheck := []Repair{advice.NewRepair(advice.Grounds{Basis: advice.OfCheck}, start), advice.NewRepair(advice.Grounds{Basis: advice.OfCheck}, restore)}

	var got []string
	for _, r := range rank(slices.Concat(ofCheck, upToRestoreElsewhere(ofCheck, "cp-2"))) {
		got = append(got, r.First().What)
	}
	if want := []string{"start cp-3", "restore"}; !slices.Equal(got[:2], want) {
		t.Errorf("got %q, want %q first", got, want)
	}
	if got := upToRestoreElsewhere(ofCheck, "cp-1"); got != nil {
		t.Errorf("got %+v for a restore from the damaged node, want none", got)
	}
}
