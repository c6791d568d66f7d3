//go:build !nooracle

package cli

import (
	"bytes"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

const metricsAccount = "ktriage-metrics"

// A variant is what kustomize makes of one of deploy's folders.
type variant struct {
	jobs      []batchv1.CronJob
	serving   []appsv1.Deployment
	rules     []rbacv1.PolicyRule
	namespace corev1.Namespace
	accounts  int
	policies  []networkingv1.NetworkPolicy
}

func built(t *testing.T, name string) variant {
	t.Helper()
	m, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), path.Join("../../deploy/kustomize", name))
	if err != nil {
		t.Fatal(err)
	}
	var v variant
	for _, r := range m.Resources() {
		b, err := r.AsYAML()
		if err != nil {
			t.Fatal(err)
		}
		strict := func(into any) {
			if err := yaml.UnmarshalStrict(b, into); err != nil {
				t.Errorf("%s: %s %s: %v", name, r.GetKind(), r.GetName(), err)
			}
		}
		switch r.GetKind() {
		case "CronJob":
			var j batchv1.CronJob
			strict(&j)
			v.jobs = append(v.jobs, j)
		case "Deployment":
			var d appsv1.Deployment
			strict(&d)
			v.serving = append(v.serving, d)
		case "Service":
			strict(&corev1.Service{})
		case "NetworkPolicy":
			var p networkingv1.NetworkPolicy
			strict(&p)
			v.policies = append(v.policies, p)
		case "ClusterRole", "Role":
			var role rbacv1.ClusterRole
			strict(&role)
			v.rules = append(v.rules, role.Rules...)
			onlyMetrics := []rbacv1.PolicyRule{{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}}
			if role.Name == metricsAccount && !reflect.DeepEqual(role.Rules, onlyMetrics) {
				t.Errorf("%s: the token that goes to unverified servers may %v", name, role.Rules)
			}
			for _, rule := range role.Rules {
				if slices.Contains(rule.Resources, "serviceaccounts/token") && !slices.Equal(rule.ResourceNames, []string{metricsAccount}) {
					t.Errorf("%s: %s may request the tokens of %q", name, role.Name, rule.ResourceNames)
				}
				if slices.Contains(rule.Resources, "pods/portforward") && role.Namespace != "kube-system" {
					t.Errorf("%s: %s %s allows port-forwarding outside kube-system", name, role.Kind, role.Name)
				}
			}
		case "ClusterRoleBinding", "RoleBinding":
			var b rbacv1.ClusterRoleBinding
			strict(&b)
			for _, s := range b.Subjects {
				isMetrics := s.Name == metricsAccount && b.RoleRef.Name == metricsAccount
				if (s.Name != "ktriage" && !isMetrics) || s.Namespace != "ktriage" {
					t.Errorf("%s: rights for %s", name, s)
				}
			}
		case "Namespace":
			strict(&v.namespace)
		case "ServiceAccount":
			strict(&corev1.ServiceAccount{})
			v.accounts++
		default:
			t.Errorf("%s: what is a %s?", name, r.GetKind())
		}
	}
	return v
}

// TestWhatIsDeployed holds what each variant may do.
func TestWhatIsDeployed(t *testing.T) {
	tier.Need(t, tier.Oracle)
	for _, tc := range []struct {
		name, level string
		jobs        int
		root        bool
		writes      []string // verbs on resources, beside those of reading
	}{
		{"base", "restricted", 1, false, []string{"create configmaps", "update configmaps"}},
		{"report", "restricted", 1, false, []string{"create configmaps", "update configmaps", "create events"}},
		{"etcd", "privileged", 1, true, []string{"create configmaps", "update configmaps", "create events"}},
		{"defrag", "privileged", 2, true, []string{"create configmaps", "update configmaps", "create events", "create leases", "update leases"}},
		{"serve", "restricted", 0, false, []string{"create configmaps", "update configmaps"}},
	} {
		v := built(t, tc.name)
		if len(v.jobs) != tc.jobs || (len(v.serving) == 1) != (tc.jobs == 0) || v.accounts != 2 || len(v.policies) != len(v.serving) || v.namespace.Labels["pod-security.kubernetes.io/enforce"] != tc.level {
			t.Errorf("%s: %d jobs, %d accounts, level %s", tc.name, len(v.jobs), v.accounts, v.namespace.Labels)
		}
		var writes []string
		for _, r := range v.rules {
			for _, verb := range r.Verbs {
				for _, what := range slices.Concat(r.Resources, r.NonResourceURLs) {
					// A port-forward, a review and a token are created to read.
					if verb != "get" && verb != "list" && what != "pods/portforward" && what != "subjectaccessreviews" && what != "serviceaccounts/token" {
						writes = append(writes, verb+" "+what)
					}
				}
			}
		}
		slices.Sort(writes)
		want := slices.Sorted(slices.Values(tc.writes))
		if writes = slices.Compact(writes); !slices.Equal(writes, want) {
			t.Errorf("%s may %q, want %q", tc.name, writes, want)
		}
		for _, j := range v.jobs {
			job := j.Spec.JobTemplate.Spec
			if j.Spec.ConcurrencyPolicy != batchv1.ForbidConcurrent || j.Spec.StartingDeadlineSeconds == nil || job.ActiveDeadlineSeconds == nil || *job.BackoffLimit != 0 || job.Template.Spec.RestartPolicy != corev1.RestartPolicyNever {
				t.Errorf("%s: %s has no deadline, or begins beside another", tc.name, j.Name)
			}
			podOf(t, tc.name+": "+j.Name, job.Template.Spec, tc.root)
		}
		for _, d := range v.serving {
			podOf(t, tc.name+": "+d.Name, d.Spec.Template.Spec, tc.root)
		}
	}
}

// TestEveryVariantKeepsState requires that a diagnosis may read the logs that date an episode,
// and update the one ConfigMap that it names. Arguments must work with older images and in
// any namespace, so base and serve name theirs in the environment.
func TestEveryVariantKeepsState(t *testing.T) {
	tier.Need(t, tier.Oracle)
	for name, configMap := range map[string]string{"base": "ktriage-state", "serve": "ktriage-state", "report": "report", "etcd": "report"} {
		v := built(t, name)
		var c corev1.Container
		if name == "serve" {
			c = v.serving[0].Spec.Template.Spec.Containers[0]
		} else {
			c = v.jobs[0].Spec.JobTemplate.Spec.Template.Spec.Containers[0]
		}
		inEnv := slices.Contains(c.Env, corev1.EnvVar{Name: "KTRIAGE_STATE_CONFIGMAP", Value: "ktriage-state"})
		inArgs := slices.Contains(c.Args, "--to-configmap=ktriage/"+configMap)
		named := inArgs == (configMap == "report") && inEnv != inArgs
		var updates []string
		logs := false
		for _, r := range v.rules {
			if slices.Contains(r.Resources, "configmaps") && slices.Equal(r.Verbs, []string{"get", "update"}) {
				updates = append(updates, r.ResourceNames...)
			}
			logs = logs || slices.Contains(r.Resources, "pods/log")
		}
		if !named || !slices.Equal(updates, []string{configMap}) || !logs {
			t.Errorf("%s runs %q with %v, may update %q, may read logs: %t", name, c.Args, c.Env, updates, logs)
		}
	}
}

// podOf holds what the pods of a variant may do on their node, and that their command
// line is one of this program.
func podOf(t *testing.T, name string, pod corev1.PodSpec, root bool) {
	t.Helper()
	c := pod.Containers[0]
	s, ps := c.SecurityContext, pod.SecurityContext
	switch {
	case !*s.ReadOnlyRootFilesystem || *s.AllowPrivilegeEscalation || !slices.Equal(s.Capabilities.Drop, []corev1.Capability{"ALL"}) || ps.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault:
		t.Errorf("%s may more than it needs", name)
	case (*ps.RunAsUser == 0) != root || !root && !*ps.RunAsNonRoot || root != pod.HostNetwork:
		t.Errorf("%s runs as user %d", name, *ps.RunAsUser)
	case len(pod.Containers) != 1 || pod.ServiceAccountName != "ktriage":
		t.Errorf("%s is not one container of the account", name)
	case slices.Contains(c.Args, "--forward-token") || !slices.Contains(c.Env, corev1.EnvVar{Name: "KTRIAGE_METRICS_SERVICE_ACCOUNT", Value: metricsAccount}):
		t.Errorf("%s does not read metrics as %s: %q with %v", name, metricsAccount, c.Args, c.Env)
	}
	for _, m := range c.VolumeMounts {
		if !m.ReadOnly && m.MountPath != "/var/lib/ktriage" {
			t.Errorf("%s may write to %s", name, m.MountPath)
		}
	}
	for _, v := range pod.Volumes {
		named := slices.ContainsFunc(c.Args, func(arg string) bool { return strings.HasSuffix(arg, "="+v.HostPath.Path) })
		if !named {
			t.Errorf("%s mounts %s, which none of its flags names", name, v.HostPath.Path)
		}
	}
	controlPlane := corev1.Toleration{Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists}
	if !slices.Contains(pod.Tolerations, controlPlane) {
		t.Errorf("%s stays Pending on a cluster without workers", name)
	}
	if len(pod.NodeSelector) != 1 || pod.NodeSelector[corev1.LabelOSStable] != "linux" {
		t.Errorf("%s selects nodes by %v, want only by the operating system", name, pod.NodeSelector)
	}
	for _, value := range []string{"", "true"} { // of kubeadm, and of k3s and RKE2
		if !selects(t, pod, map[string]string{corev1.LabelOSStable: "linux", controlPlane.Key: value}) {
			t.Errorf("%s avoids a node with %s=%q", name, controlPlane.Key, value)
		}
	}
	if onWorker := selects(t, pod, map[string]string{corev1.LabelOSStable: "linux"}); onWorker == root {
		t.Errorf("%s may run on a worker: %t, want %t", name, onWorker, !root)
	}
	// --help behind the flags: they are read first.
	var out, errs bytes.Buffer
	code := Main(Invocation{Args: slices.Concat([]string{"ktriage"}, c.Args, []string{"--help"}), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
		Getenv: func(string) string { return "" }, Now: time.Now})
	if code != ExitOK || !strings.Contains(out.String(), "ktriage "+c.Args[0]) {
		t.Errorf("%s: ktriage %q exits %d: %s", name, c.Args, code, errs.String())
	}
}

func selects(t *testing.T, pod corev1.PodSpec, labels map[string]string) bool {
	t.Helper()
	var node corev1.Node
	node.Labels = labels
	matches, err := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: pod}).Match(&node)
	if err != nil {
		t.Fatal(err)
	}
	return matches
}
