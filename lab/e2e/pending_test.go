package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"sigs.k8s.io/yaml"
)

// A table is what the tests read of ktriage pending -o json.
type table struct {
	Groups []struct {
		Turn, Cause string
		RefusedBy   string
		Pods        int
		Workloads   []struct{ Kind, Namespace, Name string }
		Unproved    bool
		Changes     []struct {
			Summary  string
			Commands []string
		}
	}
}

func pendingTable(ctx context.Context, bin string, lab *cluster.Lab, args ...string) (table, error) {
	var t table
	cmd := exec.CommandContext(ctx, bin, append([]string{"pending", "-o", "json", "--window", "1s"}, args...)...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig())
	out, err := cmd.Output()
	if err != nil {
		return t, fmt.Errorf("ktriage pending: %w: %s", err, out)
	}
	return t, json.Unmarshal(out, &t)
}

// refusals are all ways in which the API server keeps controllers from creating pods:
// what stands in the namespace, and what the pods ask for.
var refusals = []struct{ by, labels, objects, spec, resources string }{
	{by: "quota", objects: `{apiVersion: v1, kind: ResourceQuota, metadata: {namespace: refused-quota, name: none}, spec: {hard: {pods: "0"}}}`},
	{by: "limit range", objects: `{apiVersion: v1, kind: LimitRange, metadata: {namespace: refused-limit-range, name: small}, spec: {limits: [{type: Container, max: {cpu: 100m}}]}}`, resources: "{limits: {cpu: 200m}}"},
	{by: "pod security", labels: "pod-security.kubernetes.io/enforce: restricted"},
	{by: "service account", spec: "serviceAccountName: nobody"},
	{by: "priority class", spec: "priorityClassName: none"},
	{by: "runtime class", spec: "runtimeClassName: none"},
	{by: "webhook call", labels: "e2e: hook", objects: `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: e2e-pending}, webhooks: [{name: dead.pending.example, failurePolicy: Fail, sideEffects: None, admissionReviewVersions: [v1],
  clientConfig: {url: "https://127.0.0.1:1/x"}, rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}], namespaceSelector: {matchLabels: {e2e: hook}}}]}`},
	{by: "policy", labels: "e2e: policy", objects: `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: e2e-pending}, spec: {failurePolicy: Fail, matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]}, validations: [{expression: "false"}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: e2e-pending}, spec: {policyName: e2e-pending, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {e2e: policy}}}}}`},
}

// controllerKinds are the workloads whose controllers create pods.
var controllerKinds = []string{"Deployment", "StatefulSet", "DaemonSet", "Job"}

func refusedNamespace(by string) string { return "refused-" + strings.ReplaceAll(by, " ", "-") }

// refusedNamespaces are a namespace for each refusal, with what refuses there.
func refusedNamespaces() string {
	var b strings.Builder
	for _, r := range refusals {
		fmt.Fprintf(&b, "{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {%s}}}\n---\n%s\n---\n", refusedNamespace(r.by), r.labels, r.objects)
	}
	return b.String()
}

// refusedWorkloads are workloads of all kinds in each of these.
func refusedWorkloads() string {
	var b strings.Builder
	for _, r := range refusals {
		ns := refusedNamespace(r.by)
		resources := r.resources
		if resources == "" {
			resources = "{}"
		}
		for _, kind := range controllerKinds {
			name := strings.ToLower(kind)
			pod := fmt.Sprintf("template: {metadata: {labels: {app: %s}}, spec: {%s}}", name, strings.TrimSuffix(fmt.Sprintf("containers: [{name: c, image: i, resources: %s}], %s", resources, r.spec), ", "))
			api, spec := "apps/v1", fmt.Sprintf("selector: {matchLabels: {app: %s}}, %s", name, pod)
			switch kind {
			case "StatefulSet":
				spec = "serviceName: s, " + spec
			case "Job":
				api, spec = "batch/v1", strings.Replace(pod, "spec: {", "spec: {restartPolicy: Never, ", 1)
			}
			fmt.Fprintf(&b, "{apiVersion: %s, kind: %s, metadata: {namespace: %s, name: %s}, spec: {%s}}\n---\n", api, kind, ns, name, spec)
		}
	}
	return b.String()
}

// list writes a file of YAML documents, which kubectl would take for JSON by their
// first character, as one list for it.
func list(t *testing.T, docs string) (file string) {
	t.Helper()
	var items []json.RawMessage
	for _, doc := range strings.Split(docs, "\n---\n") {
		if strings.TrimSpace(doc) == "" {
			continue
		}
		item, err := yaml.YAMLToJSON([]byte(doc))
		if err != nil {
			t.Fatalf("%v\n%s", err, doc)
		}
		items = append(items, item)
	}
	b, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": items})
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "list.json")
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestPending holds ktriage pending against a real control plane: it names who keeps
// pods of all controllers from being created, and what it tells to type helps.
func TestPending(t *testing.T) {
	bin := ktriage(t)
	lab := theLab.get(t)

	t.Run("not created", func(t *testing.T) {
		guards := list(t, refusedNamespaces())
		defer kubectl(t, lab, "delete", "--wait=false", "-f", guards)
		kubectl(t, lab, "apply", "-f", guards)
		for _, r := range refusals {
			if !strings.HasPrefix(r.labels, "e2e:") {
				continue
			}
			// The API server takes a moment to heed a new webhook or policy.
			if err := cluster.Until(t.Context(), time.Minute, "a "+r.by+" that refuses", func(ctx context.Context) error {
				if kubectlCommand(ctx, lab, "-n", refusedNamespace(r.by), "run", "probe", "--image=i", "--dry-run=server").Run() == nil {
					return errors.New("a pod is let through")
				}
				return nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		kubectl(t, lab, "apply", "-f", list(t, refusedWorkloads()))
		for _, r := range refusals {
			err := cluster.Until(t.Context(), 2*time.Minute, "pods refused by "+r.by, func(ctx context.Context) error {
				got, err := pendingTable(ctx, bin, lab, "-n", refusedNamespace(r.by))
				if err != nil {
					return err
				}
				var kinds []string
				for _, g := range got.Groups {
					if g.Turn != "not created" || g.RefusedBy != r.by || len(g.Changes) == 0 {
						return fmt.Errorf("%s by %q: %s, with %d changes", g.Turn, g.RefusedBy, g.Cause, len(g.Changes))
					}
					for _, w := range g.Workloads {
						kinds = append(kinds, w.Kind)
					}
				}
				for _, kind := range controllerKinds {
					if !slices.Contains(kinds, kind) {
						return fmt.Errorf("no %s among %q", kind, kinds)
					}
				}
				return nil
			})
			if err != nil {
				notTrue(t, err.Error())
			}
		}
	})

	for name, spec := range map[string]string{
		"too-big":  "containers: [{name: c, image: i, resources: {requests: {cpu: 1000}}}]",
		"no-label": "containers: [{name: c, image: i}], nodeSelector: {disk: nvme}",
		"own":      "containers: [{name: c, image: i}], schedulerName: mine",
	} {
		t.Run("what it tells to type helps "+name, func(t *testing.T) {
			file := list(t, fmt.Sprintf("{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: %s, name: %s}, spec: {selector: {matchLabels: {app: %[2]s}}, template: {metadata: {labels: {app: %[2]s}}, spec: {%s}}}}", cluster.WorkloadNamespace, name, spec))
			defer kubectl(t, lab, "delete", "--wait=false", "-f", file)
			kubectl(t, lab, "apply", "-f", file)
			var commands []string
			err := cluster.Until(t.Context(), time.Minute, "a change for pods that wait", func(ctx context.Context) error {
				got, err := pendingTable(ctx, bin, lab, "-n", cluster.WorkloadNamespace, "-l", "app="+name)
				if err != nil {
					return err
				}
				if len(got.Groups) != 1 || len(got.Groups[0].Changes) == 0 || got.Groups[0].Turn == "scheduler" {
					return fmt.Errorf("%+v", got.Groups)
				}
				commands = got.Groups[0].Changes[0].Commands
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range commands {
				// The function stands in for the installed program, and for the answer to its question.
				cmd := exec.CommandContext(t.Context(), "sh", "-c", `ktriage() { "$0" "$@" --yes --state-dir "$STATE"; }; `+c, bin)
				cmd.Env = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig(), "STATE="+t.TempDir())
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%s: %v\n%s", c, err, out)
				}
			}
			kubectl(t, lab, "-n", cluster.WorkloadNamespace, "rollout", "status", "deployment/"+name, "--timeout=60s")
		})
	}
}
