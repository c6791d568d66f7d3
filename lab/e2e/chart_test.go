package e2e

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// charted are the variants of deploy/kustomize, and the values with which the chart
// makes the same.
var charted = map[string][]string{
	"base":   {"variant=base"},
	"report": {"variant=report"},
	"serve":  {"variant=serve"},
	"etcd":   {"etcd.enabled=true"},
	"defrag": {"etcd.enabled=true", "defrag.enabled=true"},

	"base fairness": {"variant=base", "fairness.enabled=true"}, // two beside each other
}

const extraVolume = "extraVolumes[0].name=ca,extraVolumes[0].secret.secretName=ca,extraVolumeMounts[0].name=ca,extraVolumeMounts[0].mountPath=/ca"

const (
	nodeTerms = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"
	twoTerms  = nodeTerms + "[0].matchExpressions[0].key=zone," + nodeTerms + "[0].matchExpressions[0].operator=Exists," +
		nodeTerms + "[1].matchExpressions[0].key=zone," + nodeTerms + "[1].matchExpressions[0].operator=DoesNotExist"
)

// everything is the chart with all that it can have.
var everything = []string{"report.openReports=true", "etcd.enabled=true", "defrag.enabled=true", "fairness.enabled=true", "timeZone=Europe/Berlin", "args={--deep}", "config.window=15s",
	"env[0].name=KTRIAGE_WEBHOOK_URL", "env[0].valueFrom.secretKeyRef.name=hook", "env[0].valueFrom.secretKeyRef.key=url", "image.pullPolicy=Always", "image.pullSecrets[0].name=pull",
	"image.digest=sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef", "priorityClassName=system-cluster-critical",
	"webhookNamespaces={default,kube-system}", "defrag.allowSingleMember=true", "probe.enabled=true", "probe.namespace=default",
	"snapshots.enabled=true", "snapshots.claimName=backups",
	"podAnnotations.owner=sre", "podLabels.team=platform", extraVolume,
	"tolerations[0].operator=Exists", "nodeSelector.disk=ssd", "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key=x",
	"affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].operator=Exists"}

const chart = "../../deploy/helm/ktriage"

// findHelm builds helm if it is not installed.
func findHelm(t *testing.T) string {
	t.Helper()
	helm, missing := exec.LookPath("helm")
	if missing != nil {
		helm = filepath.Join(t.TempDir(), "helm")
		build := exec.CommandContext(t.Context(), "go", "build", "-o", helm, "helm.sh/helm/v3/cmd/helm")
		build.Dir = "../helm"
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("build helm: %v: %s", err, out)
		}
	}
	return helm
}

// TestChart holds the Helm chart to deploy/kustomize, object by object, and has a
// real API server take what it makes.
func TestChart(t *testing.T) {
	helm := findHelm(t)
	run := func(values []string, args ...string) (string, error) {
		// Built without flags, helm takes an age-old version for the cluster's.
		args = append(args, "--kube-version", "1.37.0")
		for _, v := range values {
			args = append(args, "--set", v)
		}
		out, err := exec.CommandContext(t.Context(), helm, args...).CombinedOutput()
		return string(out), err
	}
	template := func(t *testing.T, release string, values []string) string {
		out, err := run(values, "template", release, chart, "--namespace", home)
		if err != nil {
			t.Fatalf("helm template: %v: %s", err, out)
		}
		return out
	}
	for variant, values := range charted {
		if out, err := run(values, "lint", "--strict", chart); err != nil {
			t.Errorf("%s: helm lint: %v: %s", variant, err, out)
		}
		var docs []string
		for part := range strings.FieldsSeq(variant) {
			made, err := exec.CommandContext(t.Context(), "kubectl", "kustomize", kustomize+part).Output()
			must(t, err)
			docs = append(docs, string(made))
		}
		want, got := objects(t, strings.Join(docs, "\n---\n")), objects(t, template(t, home, values))
		for name, o := range want {
			if got[name] != o && !strings.HasPrefix(name, "Namespace ") { // which helm makes, or not
				t.Errorf("%s: %s\nof the chart:\n%s\nof kustomize:\n%s", variant, name, got[name], o)
			}
		}
		for name := range got {
			if want[name] == "" {
				t.Errorf("%s: the chart alone has %s", variant, name)
			}
		}
	}
	for _, tt := range []struct {
		value, object, text string
		count               int
	}{
		{"defrag.allowSingleMember=true", "CronJob ktriage ktriage-defrag", "--allow-single-member", 1},
		{"etcd.key=healthcheck-client.crt", "CronJob ktriage ktriage-defrag", "mountPath: /etc/kubernetes/pki/etcd/", 2},
		{"variant=base", "Role ktriage ktriage-state", "- ktriage-state", 1},
		{"variant=base,args={--wait=1m}", "CronJob ktriage ktriage", "KTRIAGE_STATE_CONFIGMAP", 1},
		{"variant=base,stateless=true", "CronJob ktriage ktriage", "KTRIAGE_STATE_CONFIGMAP", 0},
		{"variant=base,stateless=true", "Role ktriage ktriage-state", "configmaps", 0},
		{"variant=serve,stateless=true", "Deployment ktriage ktriage", "KTRIAGE_STATE_CONFIGMAP", 0},
		{"variant=serve,etcd.enabled=true", "Deployment ktriage ktriage", "--listen=127.0.0.1:9890", 1},
		{"variant=serve,etcd.enabled=true", "Deployment ktriage ktriage", "host: 127.0.0.1", 2},
		{"variant=serve,etcd.enabled=true,serve.exposeOnNode=true", "Deployment ktriage ktriage", "127.0.0.1", 0},
		{"variant=serve,etcd.enabled=true,args={--listen=:9890}", "Deployment ktriage ktriage", "127.0.0.1", 0},
		{"variant=serve,serve.allowFrom[0].ipBlock.cidr=192.0.2.0/24", "NetworkPolicy ktriage ktriage", "cidr: 192.0.2.0/24", 1},
		{"variant=serve,serve.allowFrom=null", "NetworkPolicy ktriage ktriage", "- podSelector: {}", 1}, // as with --reuse-values
		{"probe.enabled=true,probe.namespace=a", "CronJob ktriage ktriage", "--probe", 2},
		{"probe.enabled=true,probe.namespace=a", "Role a ktriage-probe", "deployments", 1},
		{"probe.namespace=a", "Role a ktriage-probe", "deployments", 0},
		{"webhookNamespaces={a,b}", "Role a ktriage-webhooks", "pods/portforward", 1},
		{"webhookNamespaces={a,b}", "RoleBinding b ktriage-webhooks", "namespace: ktriage", 1},
		{"kubeSystemRoles=null", "Role kube-system ktriage", "pods/portforward", 1}, // as with --reuse-values
		{"defrag.enabled=false,kubeSystemRoles=false", "CronJob ktriage ktriage", "--events", 0},
		{"nodeSelector.disk=ssd", "CronJob ktriage ktriage", "kubernetes.io/os: linux", 1},
		{twoTerms, "CronJob ktriage ktriage-defrag", "key: node-role.kubernetes.io/control-plane", 3}, // in each term, and a toleration
		{twoTerms, "CronJob ktriage ktriage-defrag", "key: zone", 2},
		{twoTerms, "CronJob ktriage ktriage", "key: node-role.kubernetes.io/control-plane", 1},
		{"podAnnotations.owner=sre", "CronJob ktriage ktriage", "owner: sre", 1},
		{"podAnnotations.owner=sre", "CronJob ktriage ktriage-defrag", "owner: sre", 1},
		{"podAnnotations.owner=sre,variant=serve", "Deployment ktriage ktriage", "owner: sre", 1},
		{"podAnnotations.owner=sre,variant=serve,config.window=15s", "Deployment ktriage ktriage", "owner: sre", 1},
		{"podAnnotations.owner=sre,variant=serve,config.window=15s", "Deployment ktriage ktriage", "checksum/config", 1},
		{"podLabels.team=platform", "CronJob ktriage ktriage", "team: platform", 1},
		{"podLabels.team=platform", "CronJob ktriage ktriage-defrag", "team: platform", 1},
		{"podLabels.team=platform,variant=serve", "Deployment ktriage ktriage", "team: platform", 1}, // not in the immutable selector
		{extraVolume, "CronJob ktriage ktriage", "secretName: ca", 1},
		{extraVolume, "CronJob ktriage ktriage", "mountPath: /ca", 1},
		{extraVolume, "CronJob ktriage ktriage-defrag", "mountPath:", 5}, // with etcd's three files and the journal
		{extraVolume + ",variant=serve", "Deployment ktriage ktriage", "mountPath: /ca", 1},
	} {
		got := objects(t, template(t, home, []string{"defrag.enabled=true", tt.value}))[tt.object]
		if n := strings.Count(got, tt.text); n != tt.count {
			t.Errorf("--set %s: %s has %q %d times, want %d:\n%s", tt.value, tt.object, tt.text, n, tt.count, got)
		}
	}
	for _, variant := range []string{"base", "report", "serve"} {
		for name := range objects(t, template(t, home, []string{"variant=" + variant, "kubeSystemRoles=false"})) {
			if strings.Contains(name, " kube-system ") {
				t.Errorf("%s with kubeSystemRoles=false has %s", variant, name)
			}
		}
	}
	for _, wrong := range []string{"snapshots.enabled=true", "snapshots.enabled=true,snapshots.claimName=a,snapshots.hostPath=/b", "snapshots.retain=0",
		"kubeSystemRoles=false,defrag.enabled=true", "variant=nope", "vairant=base", "fairness.enabled=maybe", "serve.interval=often", "image.digest=abc", "etcd.path=pki",
		"podAnnotations.scrape=true", `podLabels.app\.kubernetes\.io/name=x`, `podLabels.app\.kubernetes\.io/component=serve`, "extraVolumeMounts[0].name=ca",
		"probe.enabled=true", "probe.enabled=true,probe.namespace=kube-system", "variant=serve,probe.enabled=true,probe.namespace=a"} {
		if out, err := run([]string{wrong}, "template", chart); err == nil {
			t.Errorf("--set %s is taken: %.300s", wrong, out)
		}
	}
	if out, err := run(everything, "lint", "--strict", chart); err != nil {
		t.Errorf("helm lint with all values: %v: %s", err, out)
	}
	t.Run("an API server takes it", func(t *testing.T) {
		lab := theLab.get(t)
		apply(t, lab, `{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "`+home+`"}}`)
		defer kubectl(t, lab, "delete", "namespace", home, "--timeout=60s")
		apply(t, lab, template(t, home, everything), "--dry-run=server")
		// Of a long name nothing is too long, and two releases do not share a name.
		long := template(t, strings.Repeat("long", 13), slices.Concat(everything, []string{"variant=report"}))
		apply(t, lab, long, "--dry-run=server")
		apply(t, lab, template(t, "prod", []string{"variant=serve"}), "--dry-run=server")
	})
}

// objects are those of some YAML, each by its kind and name, without the labels by
// which helm finds its own.
func objects(t *testing.T, docs string) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, doc := range strings.Split("\n"+docs, "\n---\n") {
		var o map[string]any
		must(t, yaml.Unmarshal([]byte(doc), &o))
		if o == nil {
			continue
		}
		meta := o["metadata"].(map[string]any)
		delete(meta, "labels")
		unlabel(o)
		b, err := yaml.Marshal(o)
		must(t, err)
		namespace, _ := meta["namespace"].(string)
		out[strings.Join([]string{o["kind"].(string), namespace, meta["name"].(string)}, " ")] = string(b)
	}
	return out
}

func unlabel(v any) {
	switch v := v.(type) {
	case map[string]any:
		for _, l := range []string{"app.kubernetes.io/instance", "app.kubernetes.io/managed-by", "helm.sh/chart"} {
			delete(v, l)
		}
		for _, x := range v {
			unlabel(x)
		}
	case []any:
		for _, x := range v {
			unlabel(x)
		}
	}
}
