package topology

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/cluster"
)

func TestARedactedFlagIsNeitherTheSameNorDifferent(t *testing.T) {
	const flag = "--enable-bootstrap-token-auth="
	for _, tc := range []struct {
		a, b             string
		differ, redacted int
	}{
		{flag + "true", flag + "…", 0, 1},
		{flag + "redacted-token", flag + "redacted-token", 0, 1},
		{flag + "true", flag + "false", 1, 0},
		{flag + "true", flag + "true", 0, 0},
		{flag + "…", "", 1, 0},
	} {
		differ, redacted := differingFlags([]cluster.Instance{{Flags: cluster.ParseFlags([]string{tc.a})}, {Flags: cluster.ParseFlags([]string{tc.b})}})
		if len(differ) != tc.differ || len(redacted) != tc.redacted {
			t.Errorf("%+v: got %v as different and %v as redacted", tc, differ, redacted)
		}
	}
}
