package logs

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/logs"
)

func TestALogLineNamesItsClaim(t *testing.T) {
	hit := logs.Hit{Sample: `E0106 06:03:32.205480 1 pv_controller.go:1587] "Error finding provisioning plugin for claim" err="no class" PVC="archive/scans"`}
	if kind, namespace, name := objectOf(hit); kind != claimKind || namespace != "archive" || name != "scans" {
		t.Errorf("got %s %s/%s", kind, namespace, name)
	}
}
