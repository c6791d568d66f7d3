package webhooks

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func commandOf(r checks.Remedy) string {
	if r.Action == nil {
		return r.Command
	}
	return strings.Join(r.Action.Args(), " ")
}

// firstRepair returns the commands of a finding's first repair.
func firstRepair(f checks.Finding) (commands []string) {
	repairs := slices.DeleteFunc(slices.Clone(f.Remedies), func(r checks.Remedy) bool { return r.Risk == checks.ReadOnly })
	for i, r := range repairs {
		if i > 0 && !r.Then {
			break
		}
		commands = append(commands, commandOf(r))
	}
	return commands
}

// addOnWithoutService has two webhook configurations and an APIService whose Service is missing, and one Deployment.
func addOnWithoutService(namespace, deployment, hookFields string) string {
	const text = `
base: kubeadm3
-- list kube:/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations --
%[3]s
-- list kube:/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations --
%[3]s
-- list kube:/apis/apiregistration.k8s.io/v1/apiservices --
metadata: {name: v1.guard.example.com}
spec: {group: guard.example.com, version: v1, service: {namespace: %[1]s, name: guard}}
status: {conditions: [{type: Available, status: "False", reason: ServiceNotFound, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --
-- list kube:/api/v1/namespaces --
metadata: {name: kube-system}
---
metadata: {name: policy}
---
metadata: {name: monitoring}
-- list kube:/api/v1/namespaces/%[1]s/services?fieldSelector=metadata.name%%3Dguard --
-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%%2Fservice-name+in+%%28guard%%29 --
-- list kube:/apis/apps/v1/namespaces/%[1]s/deployments --
metadata: {name: %[2]s, namespace: %[1]s}
-- list kube:/apis/apps/v1/namespaces/%[1]s/daemonsets --
-- list kube:/apis/apps/v1/namespaces/%[1]s/statefulsets --
-- list kube:/api/v1/namespaces/%[1]s/pods --
`
	configuration := `metadata: {name: guard}
webhooks: [{name: guard.example.com, clientConfig: {service: {namespace: ` + namespace + `, name: guard}}, ` + hookFields + `}]`
	return fmt.Sprintf(text, namespace, deployment, configuration)
}

func TestOneRepairCoversEveryObjectOfAnAddOn(t *testing.T) {
	const (
		configMaps = `rules: [{apiGroups: [""], operations: [CREATE], resources: [configmaps]}]`
		leases     = `rules: [{apiGroups: ["*"], operations: [UPDATE], resources: [leases]}]`
		validating = "fix object validatingwebhookconfiguration/guard "
		mutating   = "fix object mutatingwebhookconfiguration/guard "
		exempt     = "--exempt-control-plane guard.example.com"
		byHand     = ""
	)
	for _, tt := range []struct {
		name, input string
		want        []string
	}{
		{
			"it was uninstalled from kube-system", addOnWithoutService("kube-system", "coredns", configMaps),
			[]string{validating + "--delete", mutating + "--delete", "fix object apiservice/v1.guard.example.com --delete"},
		},
		{
			"it was uninstalled from monitoring", addOnWithoutService("monitoring", "loki", configMaps),
			[]string{validating + "--delete", mutating + "--delete", "fix object apiservice/v1.guard.example.com --delete"},
		},
		{"its workload is still in kube-system", addOnWithoutService("kube-system", "guard-controller", configMaps), []string{byHand}},
		{"its own namespace has a workload", addOnWithoutService("policy", "server", configMaps), []string{byHand}},
		{"it rejects Leases", addOnWithoutService("policy", "server", leases), []string{validating + exempt, mutating + exempt, byHand}},
		{
			"it already exempts the control plane",
			addOnWithoutService("policy", "server", leases+", matchConditions: [{name: exempt-control-plane}]"), []string{byHand},
		},
	} {
		got := firstRepair(checktest.Findings(t, tt.input, BackendMissing)[0])
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}

func TestAWebhookThatHangsOnLeasesExemptsTheControlPlane(t *testing.T) {
	text, err := os.ReadFile("testdata/webhook-fail-open/hanging.txtar")
	if err != nil {
		t.Fatal(err)
	}
	const count = `fail_open_count{name="guard.example.com",type="validating"} `
	input := strings.NewReplacer(
		`apiGroups: [""]`, `apiGroups: ["*"]`, "[CREATE], resources: [pods]", "[UPDATE], resources: [leases]",
		count+"10", count+"4", // most calls end with the timeout of their request
	).Replace(string(text))
	want := []string{"fix object validatingwebhookconfiguration/guard --exempt-control-plane guard.example.com " +
		"--set webhooks[name=guard.example.com].timeoutSeconds=1", ""}
	// The calls take 5.5s on average. The counter by code grows like that of the histogram.
	withCode := func(code string) string {
		counts := regexp.MustCompile(`(?m)^\w+_duration_seconds_count\{(.*)\}( .*\n)`)
		return counts.ReplaceAllString(strings.Replace(input, "} 70.1", "} 38.6", 1), `${0}apiserver_admission_webhook_request_total{code="`+code+`",$1}$2`)
	}
	keepsTimeout := []string{"fix object validatingwebhookconfiguration/guard --exempt-control-plane guard.example.com"}
	for text, want := range map[string][]string{input: want, withCode("503"): want, withCode("200"): keepsTimeout} {
		for _, check := range []*checks.Check{FailOpen, Slow} {
			got := firstRepair(checktest.Findings(t, text, check)[0])
			if diff := cmp.Diff(want, got[:min(len(got), len(want))]); diff != "" {
				t.Errorf("%s (-want +got):\n%s", check.ID, diff)
			}
		}
	}
}

func TestTheTimeoutsOfOneBackendAddUp(t *testing.T) {
	input := strings.NewReplacer(
		`apiGroups: [""]`, `apiGroups: ["*"]`, "[CREATE], resources: [pods]", "[UPDATE], resources: [leases]",
		"timeoutSeconds: 10", "timeoutSeconds: 3",
	).Replace(caseText(t, "webhook-fail-open/hanging"))
	const mutating = "-- list kube:/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations --\n"
	configuration := input[strings.Index(input, "metadata: {name: guard}"):strings.Index(input, mutating)]
	both := strings.Replace(input, mutating, mutating+configuration, 1)
	// Here the mutating webhook times out, and the requests then end while the validating one waits.
	cutOff := regexp.MustCompile(`(?m)^.*type="validating".*\n`).ReplaceAllStringFunc(both, func(series string) string {
		shorter := strings.NewReplacer("} 70.1", "} 14.03", `type="validating"} 10`, `type="validating"} 3`)
		return strings.Replace(series, `"validating"`, `"admit"`, 1) + shorter.Replace(series)
	})
	for text, want := range map[string]int{input: 0, both: 2, cutOff: 2} {
		findings := checktest.Findings(t, text, FailOpen)
		repair := strings.Join(firstRepair(findings[slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Status.Bad() })]), "\n")
		if got := strings.Count(repair, "timeoutSeconds=1"); got != want {
			t.Errorf("got %d lowered timeouts, want %d:\n%s", got, want, repair)
		}
	}
}

func caseText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + file + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	input, _, _ := strings.Cut(string(text), "-- want --")
	return input
}

func TestOnlyALeftoverConversionWebhookIsRemoved(t *testing.T) {
	const (
		remove    = "fix object customresourcedefinition/widgets.example.com --remove spec.conversion.webhook --set spec.conversion.strategy=None"
		workloads = `-- list kube:/apis/apps/v1/namespaces/shop/daemonsets --
-- list kube:/apis/apps/v1/namespaces/shop/statefulsets --
-- list kube:/api/v1/namespaces/shop/pods --
-- list kube:/apis/apps/v1/namespaces/shop/deployments --
`
	)
	uninstalled := caseText(t, "conversion-webhook-failing/failing") + workloads
	ofArgoCD := strings.Replace(uninstalled, "{name: widgets.example.com}", "{name: widgets.example.com, labels: {argocd.argoproj.io/instance: guard}}", 1)
	for _, tt := range []struct{ name, input, want string }{
		{"it was uninstalled", uninstalled, remove},
		{"its workload remains", uninstalled + "metadata: {name: guard, namespace: shop}\n", ""},
		{"Argo CD may install it again", ofArgoCD, ""},
		{"no conversion fails", caseText(t, "conversion-webhook-failing/dead") + workloads, ""},
	} {
		if got := strings.Join(firstRepair(checktest.Findings(t, tt.input, ConversionFailing)[0]), "\n"); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAnAPIServiceIsRemovedOnlyIfItsBackendIsGone(t *testing.T) {
	const recipe = "fix apiservice-remove --objects {name} if the APIService's backend was uninstalled"
	withoutWebhooks := func(deployment string) string {
		return regexp.MustCompile(`metadata: \{name: guard\}\nwebhooks: .*\n`).ReplaceAllString(addOnWithoutService("kube-system", deployment, ""), "")
	}
	crashing := strings.NewReplacer(
		"ServiceNotFound", "MissingEndpoints",
		"%3Dguard --\n", "%3Dguard --\nmetadata: {name: guard, namespace: kube-system}\nspec: {ports: [{port: 443}]}\n",
		"%29 --\n", "%29 --\nmetadata: {name: a, namespace: kube-system, labels: {kubernetes.io/service-name: guard}}\n"+
			"endpoints: [{addresses: [10.0.0.1], conditions: {ready: false}}]\n",
	).Replace(withoutWebhooks("coredns"))
	for name, tt := range map[string]struct {
		input string
		want  []string
	}{
		"no workload is left":         {withoutWebhooks("coredns"), []string{"fix object apiservice/v1.guard.example.com --delete"}},
		"its workload remains":        {withoutWebhooks("guard"), nil},
		"its pods are not ready":      {crashing, nil},
		"a similar workload remains":  {withoutWebhooks("guard-ui"), []string{recipe}},
		"the workloads were not read": {strings.ReplaceAll(withoutWebhooks("coredns"), "kube-system/deployments", "other/deployments"), []string{recipe}},
	} {
		f := checktest.Findings(t, tt.input, APIServiceUnavailable)[0]
		var removals []string
		for _, r := range f.Remedies {
			if r.Action != nil {
				removals = append(removals, strings.TrimSuffix(commandOf(r)+" if "+r.If, " if "))
			}
		}
		if !f.OwnRemediesOnly || !slices.Equal(removals, tt.want) {
			t.Errorf("%s: got %q, want only %q", name, removals, tt.want)
		}
	}
}
