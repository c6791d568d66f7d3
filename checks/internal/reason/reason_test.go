package reason

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

func TestAnAddOnGetsNoRepairOfEtcd(t *testing.T) {
	for _, line := range []string{"F0102 03:04:05.000000       1 main.go:1] etcdserver: mvcc: database space exceeded", "panic: freepages: failed to get all reachable pages"} {
		why := Exit("agent", "1", []string{line})
		if !slices.ContainsFunc(why.remedies, func(r interpret.Remedy) bool { return r.Risk != interpret.ReadOnly && r.Command != "" }) {
			t.Fatalf("%q has no repair to leave out: %+v", line, why)
		}
		for _, r := range why.ExplainAny(&checks.Verdict{}).Remedies {
			if r.Risk != checks.ReadOnly && r.Command != "" {
				t.Errorf("%q: got %+v", line, r)
			}
		}
	}
}

func TestTheDiagnosisIsApartFromTheLine(t *testing.T) {
	got := Exit("kube-apiserver", "1", []string{"Error: unknown flag: --colour"}).Describe(new(checks.Verdict).WithCause("cannot start"))
	if !strings.HasPrefix(got.Cause, "cannot start: unknown flag --colour") || strings.Contains(got.Cause, `"`) {
		t.Errorf("got the cause %q", got.Cause)
	}
	if len(got.Quotes) != 1 || !strings.HasSuffix(got.Quotes[0].Text, "unknown flag: --colour") {
		t.Errorf("got the quotations %+v", got.Quotes)
	}
}

func TestAnAddOnsFlagIsNotSoughtInTheControlPlane(t *testing.T) {
	why := Exit("agent", "1", []string{"Error: unknown flag: --wrong"})
	if len(why.remedies) == 0 {
		t.Fatal("the message has no step to leave out")
	}
	if got := why.ExplainAny(&checks.Verdict{}).Remedies; len(got) != 0 {
		t.Errorf("got %+v, want no step", got)
	}
}
