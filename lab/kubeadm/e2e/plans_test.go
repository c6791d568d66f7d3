//go:build kubeadm

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// leftoverWebhooks creates what the uninstall of a policy engine has left: three configurations whose backend is gone.
const leftoverWebhooks = `for pair in Mutating:defaults Validating:images Validating:limits; do
kubectl apply -f - <<END
apiVersion: admissionregistration.k8s.io/v1
kind: ${pair%:*}WebhookConfiguration
metadata: {name: warden-${pair#*:}, labels: {app: warden}}
webhooks:
- name: ${pair#*:}.warden.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: warden, name: admission}}
  namespaceSelector:
    matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}]
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
END
done`

const (
	webhookKinds   = "mutatingwebhookconfigurations,validatingwebhookconfigurations"
	webhookContent = "kubectl get " + webhookKinds + " -o json | jq -S '[.items[] | {name: .metadata.name, labels: .metadata.labels, webhooks}]'"
	admitsPods     = "kubectl run probe --image=none --dry-run=server"
	rollsOut       = "kubectl rollout restart deployment web && kubectl rollout status deployment web --timeout=1m"

	deleteBindings = `kubectl get clusterrolebindings -l kubernetes.io/bootstrapping=rbac-defaults -o name |
		grep -E 'system:(controller:|kube-scheduler|volume-scheduler)' | xargs kubectl delete`
	bindingContent = "kubectl get clusterrolebindings -o json | jq -S '[.items[] | {name: .metadata.name, roleRef, subjects}]'"

	// unquotedColon makes YAML read a new flag as a map.
	unquotedColon = `sed 's|^    - kube-apiserver$|&\n    - --oidc-issuer-url=https://cp-1:5556\n    - --oidc-client-id=lab\n    - --oidc-username-prefix=sso:|' ` +
		apiServerManifest + ` >/tmp/edited
		mv /tmp/edited ` + apiServerManifest
)

var planID = regexp.MustCompile(`(?m)^  ([0-9a-f]{6}) .* unfinished `)

// TestPlans ends whole incidents with the one command of their report, from the workstation.
func TestPlans(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	must(t, lab.CreateWorkload(t.Context()))
	for _, test := range []struct {
		name string
		run  func(*testing.T, *kubeadm.Lab)
	}{
		{"webhooks on a terminal", testWebhooksOnTerminal},
		{"killed", testKilledPlan},
		{"sabotaged", testSabotagedPlan},
		{"bindings", testDeletedBindings},
		{"defragmentation finds its route", testOfferedExec},
		{"manifest finds its route", testOfferedSSH},
	} {
		if !t.Run(test.name, func(t *testing.T) { test.run(t, lab) }) {
			return // the next would meet this fault
		}
	}
}

// typed runs a script, and returns both its streams. It requires an exit code and some texts.
func typed(t *testing.T, m kubeadm.Machine, script string, exit int, texts ...string) string {
	t.Helper()
	cmd := m.Command(t.Context(), "bash", "-c", script)
	out, _ := cmd.CombinedOutput()
	t.Logf("%s$ %s\n%s", m.Name, script, out)
	if got := cmd.ProcessState.ExitCode(); got != exit {
		t.Fatalf("got exit code %d, want %d", got, exit)
	}
	for _, text := range texts {
		if !strings.Contains(unwrapped(string(out)), unwrapped(text)) {
			t.Fatalf("the output lacks %q", text)
		}
	}
	return string(out)
}

func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }

// onTerminal returns a script that runs a command on a pseudo-terminal, and types answers. It declines any further question.
func onTerminal(command string, answers ...string) string {
	return fmt.Sprintf(`printf '%s\nn\nn\n' | TERM=dumb script -qec '%s' /dev/null`, strings.Join(answers, `\n`), command)
}

func printedPlan(t *testing.T, m kubeadm.Machine) string {
	t.Helper()
	line := problemCommand.FindString(typed(t, m, "ktriage doctor", 2))
	if line == "" {
		t.Fatal("the report has no plan")
	}
	return line
}

func breakAdmission(t *testing.T, m kubeadm.Machine) {
	t.Helper()
	must(t, m.Run(t.Context(), leftoverWebhooks))
	must(t, m.Await(t.Context(), "! "+admitsPods))
}

func testWebhooksOnTerminal(t *testing.T, lab *kubeadm.Lab) {
	m := lab.Workstation
	breakAdmission(t, m)
	out := typed(t, m, onTerminal("ktriage fix", "y"), 0, "3/3", "FIXED")
	if asked := strings.Count(out, "Continue?"); asked != 1 {
		t.Errorf("the plan was confirmed %d times", asked)
	}
	must(t, m.Run(t.Context(), rollsOut))
	must(t, m.Run(t.Context(), "kubectl delete "+webhookKinds+" -l app=warden"))
}

// testKilledPlan kills a plan in each of its steps, before and after the write.
func testKilledPlan(t *testing.T, lab *kubeadm.Lab) {
	ctx, m := t.Context(), lab.Workstation
	breakAdmission(t, m)
	wantSame := remember(t, m, webhookContent)
	plan := printedPlan(t, m) + " --yes --sampling-window 1s -v" // names the stages of each edit
	kill := func(step int, stage string) string {
		typed(t, m, fmt.Sprintf(`mkfifo /tmp/notes; %s 2>/tmp/notes & grep -m1 -e '-%d: %s: ' /tmp/notes && kill -KILL $!; wait; rm /tmp/notes`, plan, step, stage), 0)
		found := planID.FindStringSubmatch(typed(t, m, "ktriage fix undo --list", 0))
		if found == nil {
			t.Fatal("no plan is unfinished")
		}
		return found[1]
	}
	undo := func(id string) {
		typed(t, m, "ktriage fix undo --yes "+id, 0, "UNDONE")
		wantSame()
		wantFinished(t, m)
		must(t, m.Await(ctx, "! "+admitsPods))
	}
	for step := 1; step <= 3; step++ {
		id := kill(step, "saved")
		typed(t, m, "ktriage fix --yes --sampling-window 1s --resume "+id, 0, "FIXED")
		must(t, m.Run(ctx, admitsPods))
		undo(id)
		undo(kill(step, "verifying"))
	}
	must(t, m.Run(ctx, "kubectl delete "+webhookKinds+" -l app=warden"))
}

// testSabotagedPlan lets the webhooks come back once the plan has dealt with them all, as a GitOps controller would.
func testSabotagedPlan(t *testing.T, lab *kubeadm.Lab) {
	m := lab.Workstation
	breakAdmission(t, m)
	plan := printedPlan(t, m) + " --yes --wait 15s"
	sabotage := "{ grep -m1 'checking whether'; { " + leftoverWebhooks + "\n} </dev/null; cat; } >&2"
	typed(t, m, plan+" 2> >("+sabotage+")", 5, "NOT FIXED", "ktriage fix undo")
	typed(t, m, plan, 4, "did not end the problem", "--again")
	typed(t, m, plan+" --again", 0, "FIXED")
	must(t, m.Run(t.Context(), "kubectl delete "+webhookKinds+" -l app=warden"))
}

func testDeletedBindings(t *testing.T, lab *kubeadm.Lab) {
	m := lab.Workstation
	wantSame := remember(t, m, bindingContent)
	must(t, m.Run(t.Context(), deleteBindings+"; sleep 2; kubectl rollout restart deployment web; sleep 10"))
	typed(t, m, printedPlan(t, m)+" --yes", 0, "FIXED")
	wantSame()
	must(t, m.Run(t.Context(), rollsOut))
}

func testOfferedExec(t *testing.T, lab *kubeadm.Lab) {
	const defrag = "ktriage fix etcd-defrag --allow-single-member --rule=true"
	typed(t, lab.Workstation, defrag, 4, defrag, "--etcd-via exec")
	typed(t, lab.Workstation, onTerminal(defrag, "y", "yes"), 0, "Defragmented")
}

func testOfferedSSH(t *testing.T, lab *kubeadm.Lab) {
	ctx, node := t.Context(), lab.Nodes[0]
	must(t, node.Run(ctx, unquotedColon))
	must(t, node.Await(ctx, "! kubectl --request-timeout=3s get --raw /version"))
	typed(t, lab.Workstation, onTerminal("ktriage fix", "y", "y"), 0, "with ssh and sudo", "FIXED")
	must(t, node.Run(ctx, "pgrep -af '^kube-apiserver' | grep -e --oidc-client-id=lab | grep -e --oidc-username-prefix=sso:"))
}
