package webhooks

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	ranking "github.com/ktriage/ktriage/internal/analysis/impact"
)

func TestAWorkingWebhookOfTheSameBackendIsNotNarrowed(t *testing.T) {
	const working = `- name: works.example.com
  failurePolicy: Fail
  clientConfig: {service: {namespace: shop, name: guard, port: 443}}
  rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE], resources: [leases]}]
`
	uncalled := strings.Replace(caseText(t, "webhook-fail-open/hanging"), mutatingList, working+mutatingList, 1)
	answers := regexp.MustCompile(`(?m)^.*duration_seconds.*guard.example.com.*\n`).ReplaceAllStringFunc(uncalled, func(series string) string {
		return series + strings.NewReplacer("guard.example.com", "works.example.com", "} 70.1", "} 0.2").Replace(series)
	})
	for input, want := range map[string]bool{uncalled: true, answers: false} {
		repair := strings.Join(firstRepair(checktest.Findings(t, input, FailOpen)[0]), "\n")
		if got := strings.Contains(repair, "works.example.com"); got != want {
			t.Errorf("narrows the other webhook: got %t, want %t:\n%s", got, want, repair)
		}
	}
}

func TestAMissingBackendThatHoldsUpNothingIsSlight(t *testing.T) {
	for file, want := range map[string]bool{"open": true, "opt_in": true, "no_service": false} {
		f := checktest.Findings(t, caseText(t, "webhook-backend-missing/"+file), BackendMissing)[0]
		if f.Has(ranking.Slight) != want || f.Has(condition.ClusterWide) == want {
			t.Errorf("%s: got the marks %q, want slight (%t) or else cluster-wide", file, f.Marks, want)
		}
	}
}

func TestTheServiceOfTheWorstWebhookComesFirst(t *testing.T) {
	const closed = `- name: closed.example.com
  failurePolicy: Fail
  clientConfig: {service: {namespace: shop, name: policy, port: 443}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
`
	const lists = `-- list kube:/api/v1/namespaces/shop/services --
-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+%28guard%2Cpolicy%29 --
`
	input := strings.Replace(caseText(t, "webhook-backend-missing/open"), mutatingList, closed+lists+mutatingList, 1)
	got := checktest.Findings(t, input, BackendMissing)[0].Values(condition.Service)
	if want := []string{"shop/policy", "shop/guard"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
