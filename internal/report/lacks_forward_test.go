package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestTheGrantOfAPortForwardNamesItsNamespaces(t *testing.T) {
	lack := Lack{Reason: collectors.Forbidden, Right: "get and create pods/portforward"}
	for _, namespace := range []string{"policy", "kube-system", "cert-manager", "policy"} {
		lack.Findings = append(lack.Findings, Finding{Gap: &collectors.Gap{URL: "pod+https://cp-1@" + namespace + "/webhook:9443"}})
	}
	const want = "ktriage permissions --webhook-namespaces cert-manager,policy --name"
	if got := new(Report).rights(slices.Repeat([]Lack{lack}, few+1))[0].Remedy; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
