package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

func TestAStandInIsNoValueToRestore(t *testing.T) {
	for theirs, want := range map[string]bool{"…": false, "redacted-token-2": false, "https://240.0.0.1": false, "https://id.example": true} {
		var f Fleet
		for node, value := range map[string]string{"cp-1": theirs, "cp-2": "https://typo.example", "cp-3": theirs} {
			f.add(condition.APIServer, node).set(drift.Flags, "", "--", map[string]string{"oidc-issuer-url": value})
		}
		ds, _ := f.Differences(f.Find(condition.APIServer, "cp-2"), func(string) bool { return true })
		if got := len(ds) == 1 && !ds[0].Theirs; got != want {
			t.Errorf("the siblings have %q: got %+v", theirs, ds)
		}
	}
}
