package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestOnlyTheChangeThatEndsAConflictIsAtFault(t *testing.T) {
	all := drift.List{{Setting: "--leader-elect-lease-duration"}, {Setting: "--leader-elect-renew-deadline"}, {Setting: "--leader-elect-retry-period"}}
	for name, tt := range map[string]struct {
		lease, renew, retry string
		want                [3]drift.Fit
	}{
		"tuned":                {"30s", "20s", "4s", [3]drift.Fit{drift.Fits, drift.Fits, drift.Fits}},
		"a long retry period":  {"30s", "20s", "25s", [3]drift.Fit{drift.Bystander, drift.Bystander, drift.Conflicts}},
		"a long deadline":      {"30s", "40s", "4s", [3]drift.Fit{drift.Bystander, drift.Conflicts, drift.Bystander}},
		"no single one at all": {"30s", "40s", "35s", [3]drift.Fit{drift.Conflicts, drift.Conflicts, drift.Conflicts}},
	} {
		present := setup.Values{all[0].Setting: tt.lease, all[1].Setting: tt.renew, all[2].Setting: tt.retry}
		var got [3]drift.Fit
		for i, d := range all {
			got[i] = fitOf(d, all, present)
		}
		if got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
