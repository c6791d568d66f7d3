package fix

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func TestAnOldKeyIsTrustedOnlyWithItsFlag(t *testing.T) {
	for name, options := range map[string]Options{"a terminal": {}, "--yes": {Yes: true}, "a preview": {DryRun: true}, "the flag": {TrustOldKeys: true}} {
		err := (&Fixer{Options: options}).permitRevert(run.Revert{Revert: &edit.Revert{AddsOldKey: true}})
		if isRefused := strings.Contains(usererr.HintOf(err), "--trust-old-keys"); isRefused == options.TrustOldKeys {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestYesAloneTakesBackOnlyAProvenChange(t *testing.T) {
	for _, tt := range []struct {
		name      string
		options   Options
		isRefused bool
	}{
		{"a terminal", Options{}, false},
		{"--yes", Options{Yes: true}, true},
		{"--yes with the flag", Options{Yes: true, AllowUnproven: true}, false},
	} {
		x := &Fixer{Options: tt.options}
		unproven := run.Revert{Revert: new(edit.Revert), IsUnproven: true}
		for _, err := range []error{x.permitRevert(unproven), x.acceptExcess(t.Context(), "it takes back 2 changes")} {
			if (err != nil) != tt.isRefused {
				t.Errorf("%s: got %v, want a refusal: %t", tt.name, err, tt.isRefused)
			}
		}
		if err := x.permitRevert(run.Revert{Revert: new(edit.Revert)}); err != nil {
			t.Errorf("%s: got %v for a proven change", tt.name, err)
		}
	}
}
