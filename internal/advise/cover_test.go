package advise_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// firstRepairs runs a check on the text of a case, and returns the parts of each problem's first repair.
func firstRepairs(t *testing.T, text string, check *checks.Check) (repairs [][]advice.Step) {
	t.Helper()
	findings := checktest.Findings(t, "base: kubeadm3\n"+text, check)
	nothing := capture.NewScript(checktest.Now, 0, &txtar.Archive{})
	run := advise.Run{
		Snapshot:  collectors.Collect(t.Context(), nothing, checktest.Now, 0, collectors.Options{}).Snapshot,
		Checks:    []*checks.Check{check},
		Findings:  findings,
		Diagnosis: new(diagnose.Run).Diagnose(findings),
	}
	for _, problem := range run.Diagnosis.Problems {
		var repair []advice.Step
		for _, step := range advise.Plan(run, problem).Steps {
			if step.Role == checks.Repair && step.Then == (len(repair) > 0) {
				repair = append(repair, step)
			} else if len(repair) > 0 {
				break
			}
		}
		repairs = append(repairs, repair)
	}
	return repairs
}

func commandsOf(repairs [][]advice.Step) (all []string) {
	for _, repair := range repairs {
		var commands []string
		for _, step := range repair {
			commands = append(commands, strings.TrimPrefix(step.Line.Text, "ktriage fix "))
		}
		all = append(all, strings.Join(commands, "; "))
	}
	return all
}

// configuration returns a webhook configuration with one webhook for each of some Services in the namespace addon.
func configuration(name string, services ...string) string {
	text := fmt.Sprintf("metadata: {name: %s}\nwebhooks:\n", name)
	for _, service := range services {
		text += fmt.Sprintf(`- name: %[1]s.example.com
  failurePolicy: Fail
  namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [addon]}]}
  objectSelector: {}
  clientConfig: {service: {namespace: addon, name: %[1]s, port: 443}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
`, service)
	}
	return text
}

func TestOneRepairCoversTheWebhooksOfOneBackend(t *testing.T) {
	const (
		admission = "-- list kube:/apis/admissionregistration.k8s.io/v1/"
		inAddon   = "-- list kube:/apis/apps/v1/namespaces/addon/"
		endpoints = "-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+"

		oneService = "-- list kube:/api/v1/namespaces/addon/services?fieldSelector=metadata.name%3Dgate --\n" +
			endpoints + "%28gate%29 --\n"
		twoServices = "-- list kube:/api/v1/namespaces/addon/services --\n" + endpoints + "%28gate%2Cother%29 --\n"
		namesake    = "metadata: {name: gate-1, namespace: addons, labels: {kubernetes.io/service-name: gate}}\n"

		namespace = "---\nmetadata: {name: addon, labels: {kubernetes.io/metadata.name: addon}}\n"
		empty     = namespace + "-- list kube:/api/v1/namespaces/addon/pods --\n" +
			inAddon + "daemonsets --\n" + inAddon + "statefulsets --\n" + inAddon + "deployments --\n"
		inUse = empty + "metadata: {name: gate, namespace: addon}\n"

		mutating   = "object mutatingwebhookconfiguration/mutate "
		validating = "object validatingwebhookconfiguration/validate "
		ignore     = "--set 'webhooks[name=gate.example.com].failurePolicy=Ignore'"
		deletions  = validating + "--delete; " + mutating + "--delete"
		bypasses   = mutating + ignore + "; " + validating + ignore
	)
	for _, tt := range []struct {
		name, validatedBy, namespace, services string
		want                                   []string
	}{
		{"the namespace is gone", "gate", "", oneService, []string{deletions}},
		{"the namespace is empty", "gate", empty, oneService, []string{deletions}},
		{"the namespace has a workload", "gate", inUse, oneService, []string{bypasses}},
		{"the workloads cannot be listed", "gate", namespace, oneService, []string{bypasses}},
		{"the namespace may be misspelt", "gate", "", oneService + namesake, []string{bypasses}},
		{"two backends of one uninstall", "other", "", twoServices, []string{deletions}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text := admission + "mutatingwebhookconfigurations --\n" + configuration("mutate", "gate") +
				admission + "validatingwebhookconfigurations --\n" + configuration("validate", tt.validatedBy) +
				"-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --\n" + tt.services +
				"-- list kube:/api/v1/namespaces --\nmetadata: {name: kube-system}\n" + tt.namespace
			repairs := firstRepairs(t, text, webhooks.BackendMissing)
			if got := commandsOf(repairs); !slices.Equal(got, tt.want) {
				t.Errorf("got %q\nwant %q", got, tt.want)
			}
			for _, step := range slices.Concat(repairs...) {
				if step.Cost.GivesUp == "" {
					t.Errorf("%q does not say what it gives up", step.What)
				}
			}
		})
	}
}

// clusterWithout returns a cluster whose controllers run, and that has all default ClusterRoleBindings but some.
func clusterWithout(isDeleted func(name string) bool) string {
	const bindings = "-- list kube:/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
	var kept, accounts []string
	for _, d := range defaults.Upstream(37) {
		if d.Kind != "ClusterRoleBinding" {
			continue
		}
		if account, ok := strings.CutPrefix(d.Name, defaults.ControllerPrefix); ok {
			accounts = append(accounts, fmt.Sprintf("metadata: {name: %s, namespace: kube-system}\n", account))
		}
		if !isDeleted(d.Name) {
			kept = append(kept, d.Manifest()+"\n")
		}
	}
	all := strings.Join(kept, "---\n")
	return bindings + "?labelSelector=kubernetes.io%2Fbootstrapping%3Drbac-defaults --\n" + all +
		bindings + " --\n" + all +
		"-- list kube:/api/v1/namespaces/kube-system/serviceaccounts --\n" + strings.Join(accounts, "---\n")
}

func TestOneRepairCoversTheDefaultRBACPolicy(t *testing.T) {
	const jobs, replicas = "system:controller:job-controller", "system:controller:replicaset-controller"
	const binding = " clusterrolebinding/"
	const all = "rbac-defaults 'clusterrolebinding/system:controller:*'"
	for _, tt := range []struct {
		name      string
		isDeleted func(string) bool
		want      string
	}{
		{"many", func(name string) bool { return strings.HasPrefix(name, defaults.ControllerPrefix) }, all},
		{"two", func(name string) bool { return name == jobs || name == replicas }, "rbac-defaults" + binding + jobs + binding + replicas},
	} {
		t.Run(tt.name, func(t *testing.T) {
			// This cluster is hardened, which the repair must not undo.
			text := strings.ReplaceAll(clusterWithout(tt.isDeleted), "system:unauthenticated", "system:monitoring")
			repairs := firstRepairs(t, text, setup.RBACDefaults)
			if got := commandsOf(repairs); !slices.Equal(got, []string{tt.want}) {
				t.Fatalf("got %q, want one problem with %q", got, tt.want)
			}
			if repairs[0][0].NeedsDecision() {
				t.Errorf("%q needs a decision", repairs[0][0].Title())
			}
		})
	}
}

func TestALeftoverIsDeletedOnACondition(t *testing.T) {
	const admission = "-- list kube:/apis/admissionregistration.k8s.io/v1/"
	caseOf := func(metadata string) string {
		return admission + "mutatingwebhookconfigurations --\n" +
			admission + "validatingwebhookconfigurations --\n" + configuration(metadata, "gate") +
			"-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --\n" +
			"-- list kube:/api/v1/namespaces/addon/services?fieldSelector=metadata.name%3Dgate --\n" +
			"-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+%28gate%29 --\n" +
			"-- list kube:/api/v1/namespaces --\nmetadata: {name: kube-system}\n"
	}
	first := firstRepairs(t, caseOf("validate"), webhooks.BackendMissing)[0][0]
	if !strings.HasSuffix(first.Line.Text, "--delete") || !first.Conditional() {
		t.Errorf("got %q with the conditions %v", first.Line.Text, first.Needs)
	}
	managed := caseOf("validate, labels: {argocd.argoproj.io/instance: gate}")
	if got := commandsOf(firstRepairs(t, managed, webhooks.BackendMissing)); strings.Contains(got[0], "--delete") {
		t.Errorf("got %q for a configuration that Argo CD manages", got)
	}
}

func TestMissingDefaultBindingsComeBeforeAHarmlessWebhook(t *testing.T) {
	const admission = "-- list kube:/apis/admissionregistration.k8s.io/v1/"
	bindings := clusterWithout(func(name string) bool { return name == "system:controller:job-controller" })
	for name, webhook := range map[string]string{
		"fails open": strings.Replace(configuration("validate", "gate"), "failurePolicy: Fail", "failurePolicy: Ignore", 1),
		"is opt-in":  strings.Replace(configuration("validate", "gate"), "objectSelector: {}", "objectSelector: {matchLabels: {inject: enabled}}", 1),
	} {
		dead := admission + "mutatingwebhookconfigurations --\n" + admission + "validatingwebhookconfigurations --\n" + webhook +
			"-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --\n" +
			"-- list kube:/api/v1/namespaces/addon/services?fieldSelector=metadata.name%3Dgate --\n" +
			"-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+%28gate%29 --\n" +
			"-- list kube:/api/v1/namespaces --\nmetadata: {name: kube-system}\n---\nmetadata: {name: shop}\n"
		findings := slices.Concat(
			checktest.Findings(t, "base: kubeadm3\n"+dead, webhooks.BackendMissing),
			checktest.Findings(t, "base: kubeadm3\n"+bindings, setup.RBACDefaults),
		)
		var got []checks.ID
		for _, problem := range new(diagnose.Run).Diagnose(findings).Problems {
			got = append(got, problem.Root.Check)
		}
		if want := []checks.ID{setup.RBACDefaults.ID, webhooks.BackendMissing.ID}; !slices.Equal(got, want) {
			t.Errorf("a webhook that %s: got the problems %q, want %q", name, got, want)
		}
	}
}
