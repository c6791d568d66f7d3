package apiserver

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func TestLogsAreReadThroughTheAPIOnlyWhileAnInstanceReachesEtcd(t *testing.T) {
	for name, want := range map[string]bool{"all": false, "behind_load_balancer": false, "one_of_three": true} {
		text, err := os.ReadFile(checktest.Dir(".", ReadyzCheckFailing) + "/" + name + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		findings := checktest.Findings(t, string(text), ReadyzCheckFailing)
		unready := findings[slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Status.Bad() })]
		got := slices.ContainsFunc(ReadyzCheckFailing.RemediesFor(unready), func(r checks.Remedy) bool { return strings.Contains(r.Command, "{logs ") })
		if got != want {
			t.Errorf("%s: a step uses kubectl logs: got %t, want %t", name, got, want)
		}
	}
}
