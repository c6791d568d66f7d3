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
