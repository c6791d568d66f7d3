package setup

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

func TestCases(t *testing.T) {
	for _, c := range All {
		t.Run(string(c.ID), func(t *testing.T) { checktest.Run(t, ".", c) })
	}
}

// A breakage replaces pairs of texts in a healthy case. Without a summary it is no difference, and without "warning: " only advice.
type breakage struct {
	replace         []string
	summary, repair string
	needed          bool
}

func (b breakage) run(t *testing.T, healthy string, c *checks.Check) (s model.Suspect) {
	t.Helper()
	for i := 0; i < len(b.replace); i += 2 {
		if !strings.Contains(healthy, b.replace[i]) {
			t.Fatalf("the case lacks %q", b.replace[i])
		}
	}
	all := checktest.Findings(t, strings.NewReplacer(b.replace...).Replace(healthy), c)
	got := slices.DeleteFunc(all, func(f checks.Finding) bool {
		s, _ := model.SuspectOf(f)
		return f.Status == checks.OK || s.Edit == model.Touched // which the healthy case has
	})
	if b.summary == "" && len(got) == 0 {
		return s
	}
	status := checks.Info
	summary, fault := strings.CutPrefix(b.summary, "warning: ")
	if fault {
		status = checks.Warning
	}
	if len(got) != 1 || got[0].Status != status || got[0].Summary != summary {
		t.Errorf("got %+v\nwant only %q", got, b.summary)
		return s
	}
	r := got[0].Remedies[0]
	if o, ok := r.Action.(*edit.Object); ok {
		r.Command = changesOf(r)
		for _, c := range o.Changes {
			if _, err := c.Op.Parse(c.Name + "=" + c.Value); err != nil {
				t.Errorf("%s: %v", r.Command, err)
			}
		}
	}
	if s, _ = model.SuspectOf(got[0]); !strings.Contains(r.Command, b.repair) || (r.Unless == "" && !r.When.AsksIntent()) || s.Needed != b.needed {
		t.Errorf("%s: got needed %v and the repair %s\nwant %v and a decision with %s", b.summary, s.Needed, r.Command, b.needed, b.repair)
	}
	return s
}

func TestAddonDifferences(t *testing.T) {
	healthy, err := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	if err != nil {
		t.Fatal(err)
	}
	const edited = "; the last edit was made 2m ago by kubectl-edit"
	for _, b := range []breakage{
		{replace: []string{"{name: coredns, namespace: kube-system, generation", "{name: resolver, namespace: kube-system, generation"}},
		{replace: []string{"name: kubeadm-config,", "name: other,", "dnsPolicy: Default", "dnsPolicy: None", "mode: iptables", "mode: ipvs"}},
		{replace: []string{"https://10.0.0.10", "https://10.0.0.12"}},
		{[]string{"replicas: 2", "replicas: 0", "generation: 2", "managedFields: [{manager: kubectl, subresource: scale}]"},
			"Deployment kube-system/coredns is scaled to 0 replicas instead of kubeadm's default 2; the last edit was made by kubectl", "--set spec.replicas=2", true},
		{[]string{"replicas: 2", "replicas: 0", "generation: 2",
			`generation: 2, creationTimestamp: "2026-01-01T00:00:00Z", managedFields: [{manager: kubectl-create, time: "2026-01-01T00:00:00Z"}]`},
			"Deployment kube-system/coredns is scaled to 0 replicas instead of kubeadm's default 2", "--set spec.replicas=2", true},
		{[]string{"selector: {k8s-app: kube-dns}", "selector: {k8s-app: kube-proxy}"},
			`Service kube-system/kube-dns has the selector "k8s-app=kube-proxy", which matches no DNS pod; the pods of Deployment kube-system/coredns have k8s-app=kube-dns`,
			`service/kube-dns -n kube-system --set spec.selector={"k8s-app":"kube-dns"}`, true},
		{[]string{"targetPort: 53", "targetPort: 54"},
			"Service kube-system/kube-dns has targetPort 54, which no container of Deployment kube-system/coredns has; the containers serve DNS on 53", "--set spec.ports[0].targetPort=53", true},
		{[]string{"{name: kube-dns,", "{name: other,"},
			"Service kube-system/kube-dns does not exist, but Deployment kube-system/coredns does", "upgrade node phase addon coredns", true},
		{[]string{"metadata: {name: kube-proxy, namespace: kube-system} # account", ""},
			"warning: ServiceAccount kube-system/kube-proxy does not exist, but DaemonSet kube-system/kube-proxy refers to it", `"kind":"ServiceAccount","metadata":{"name":"kube-proxy","namespace":"kube-system"}} --restart daemonset/kube-proxy`, true},
		{[]string{"metadata: {name: kube-proxy, namespace: kube-system} # account", "", "Scheduled: 4", "Scheduled: 4, numberReady: 4"},
			"warning: ServiceAccount kube-system/kube-proxy does not exist, but DaemonSet kube-system/kube-proxy refers to it; the running pods still work, but new ones cannot start",
			"serviceaccount/kube-proxy -n kube-system --create", true},
		{[]string{"configMap: {name: coredns}", "configMap: {name: typo}"},
			"warning: Deployment kube-system/coredns refers to ConfigMap typo, which does not exist; ConfigMap coredns exists", "volumes[name=config-volume].configMap.name=\"coredns\"", true},
		{[]string{"linux}\nstatus", "plan9}\nstatus", "Scheduled: 4", "Scheduled: 0"},
			"DaemonSet kube-system/kube-proxy selects no node, because it has the nodeSelector kubernetes.io/os=plan9 instead of kubeadm's default kubernetes.io/os=linux", `nodeSelector={"kubernetes.io/os":"linux"}`, true},
		{[]string{"dnsPolicy: Default", "dnsPolicy: ClusterFirst"},
			`Deployment kube-system/coredns has dnsPolicy "ClusterFirst" instead of kubeadm's default "Default"`, `dnsPolicy="Default"`, false},
		{[]string{`    ready\n`, ""},
			`ConfigMap kube-system/coredns has a Corefile that lacks the plugin "ready", which kubeadm's default has` + edited, "--add-plugin ready --restart deployment/coredns", true},
		{[]string{"kubernetes cluster.local", "kubernetes other.local"},
			`ConfigMap kube-system/coredns has a Corefile with "kubernetes other.local in-addr.arpa ip6.arpa" instead of kubeadm's default "kubernetes cluster.local in-addr.arpa ip6.arpa"` + edited,
			"--set-plugin kubernetes=cluster.local in-addr.arpa ip6.arpa", true},
		{[]string{`    loop\n`, `    loop\n    etcd {\n credentials root hunter2\n }\n`},
			`ConfigMap kube-system/coredns has a Corefile with the plugin "etcd", which kubeadm's default lacks` + edited, "--remove-plugin etcd", false},
		{[]string{"mode: iptables", "mode: ipvs"},
			`ConfigMap kube-system/kube-proxy has a config.conf with mode: "ipvs", which kubeadm leaves unset`, "--remove-in-file config.conf:mode --restart daemonset/kube-proxy", false},
		{[]string{"10.0.0.10:6443", "10.0.0.10:6444"},
			"ConfigMap kube-system/kube-proxy has a kubeconfig.conf with the server https://10.0.0.10:6444 instead of kubeadm's default https://10.0.0.10:6443", `kubeconfig.conf:clusters[0].cluster.server="https://10.0.0.10:6443"`, false},
	} {
		b.run(t, string(healthy), AddonDefaults)
	}
}

func collectedRules(d defaults.Default) (out []objects.PolicyRule) {
	for _, r := range d.Rules {
		out = append(out, objects.PolicyRule{
			Verbs: r.Verbs, APIGroups: r.APIGroups, Resources: r.Resources, ResourceNames: r.ResourceNames, NonResourceURLs: r.NonResourceURLs,
		})
	}
	return out
}

// healthyRBAC is a kubeadm cluster with all defaults, one on each line.
func healthyRBAC() string {
	const api = "list kube:/apis/rbac.authorization.k8s.io/v1/"
	lists := map[string]string{}
	for _, d := range append(defaults.Upstream(37), defaults.Kubeadm(cluster.Release{Minor: 37}, func(string) bool { return true })...) {
		o := objects.RBAC{Rules: collectedRules(d), Subjects: d.Subjects}
		if o.Name, o.Namespace = d.Name, d.Namespace; d.Binding() {
			o.RoleRef = objects.Ref{Kind: d.Role.Kind, Name: d.Role.Name}
		}
		query := "?labelSelector=kubernetes.io%2Fbootstrapping%3Drbac-defaults"
		if d.Kubeadm {
			query = "?fieldSelector=metadata.name%3D" + strings.ReplaceAll(d.Name, ":", "%3A")
		}
		for _, q := range []string{query, ""} {
			lists[api+strings.ToLower(d.Kind)+"s"+q] += "---\n" + asJSON(o) + "\n"
		}
	}
	text, _ := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	for name, body := range lists {
		text = append(text, "-- "+name+" --\n"+body...)
	}
	return string(text)
}

func TestRBACDifferences(t *testing.T) {
	healthy := healthyRBAC()
	s := breakage{[]string{`"endpoints","namespaces","pods","services"`, `"endpoints","namespaces","pods"`},
		"ClusterRole system:coredns lacks the RBAC rule to list, watch services, which kubeadm's default has",
		`clusterrole/system:coredns --append rules={"verbs":["list","watch"],"apiGroups":[""],"resources":["services"]}`, true}.run(t, healthy, RBACDefaults)
	if !slices.Equal(s.Serves, []condition.Kind{condition.ClusterDNSFails}) || asJSON(s.Words) != `[["system:serviceaccount:kube-system:coredns","services"]]` {
		t.Errorf("got %+v", s)
	}
	const (
		proxy       = `{"kind":"ServiceAccount","namespace":"kube-system","name":"kube-proxy"}`
		appendProxy = `--append subjects={"kind":"ServiceAccount","name":"kube-proxy","namespace":"kube-system"}`
		allBindings = "list kube:/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
		permissive  = `{"metadata":{"name":"all"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},"subjects":[{"kind":"Group","name":"system:serviceaccounts"}]}` + "\n"
	)
	for _, b := range []breakage{
		{},
		{replace: []string{`{"name":"kubeadm:node-proxier"}`, `{"name":"renamed"}`}},
		{[]string{proxy, ""}, "warning: ClusterRoleBinding kubeadm:node-proxier lacks the RBAC subject ServiceAccount kube-system/kube-proxy, which kubeadm's default has", appendProxy, true},
		{[]string{`{"kind":"Group","name":"system:nodes"}`, ""},
			"ClusterRoleBinding kubeadm:node-autoapprove-certificate-rotation lacks the RBAC subject Group system:nodes, which kubeadm's default has",
			`subjects={"kind":"Group","apiGroup":"rbac.authorization.k8s.io","name":"system:nodes"}`, false},
		{[]string{proxy, "", `{"name":"kubeadm:node-proxier"}`, `{"name":"other"}`},
			"warning: ClusterRoleBinding kubeadm:node-proxier does not exist; in kubeadm's default RBAC policy it binds ServiceAccount kube-system/kube-proxy to ClusterRole system:node-proxier",
			`"kind":"ClusterRole","name":"system:node-proxier"},"subjects":[{"kind":"ServiceAccount","name":"kube-proxy","namespace":"kube-system"}]`, true},
		{[]string{proxy, "", "Scheduled: 4", "Scheduled: 0"}, // as after a move to another Service proxy
			"ClusterRoleBinding kubeadm:node-proxier lacks the RBAC subject ServiceAccount kube-system/kube-proxy, which kubeadm's default has", appendProxy, true},
		{[]string{proxy, "", "-- " + allBindings + " --\n", "-- " + allBindings + " --\n" + permissive},
			"ClusterRoleBinding kubeadm:node-proxier lacks the RBAC subject ServiceAccount kube-system/kube-proxy, which kubeadm's default has", appendProxy, true},
		{[]string{`{"name":"system:coredns"},"rules"`, `{"name":"other"},"rules"`},
			"warning: ClusterRole system:coredns does not exist, but is in kubeadm's default RBAC policy", `{"name":"system:coredns"},"rules":[{"verbs":["list","watch"]`, true},
		{[]string{`{"name":"system:controller:job-controller"},"rules"`, `{"name":"other"},"rules"`}, // the controller has no ServiceAccount here
			"ClusterRole system:controller:job-controller does not exist, but is in upstream's default RBAC policy", `"name":"system:controller:job-controller"},"rules":[{`, true},
		{[]string{`{"name":"system:controller:job-controller"},"rules"`, `{"name":"other"},"rules"`,
			"# account\n---", "# account\n---\nmetadata: {name: job-controller, namespace: kube-system}\n---"},
			"warning: ClusterRole system:controller:job-controller does not exist, but is in upstream's default RBAC policy", `"name":"system:controller:job-controller"},"rules":[{`, true},
		{[]string{`{"name":"system:controller:ttl-controller"},"rules"`, `{"name":"other"},"rules"`},
			"ClusterRole system:controller:ttl-controller does not exist, but is in upstream's default RBAC policy", `"labels":{"kubernetes.io/bootstrapping":"rbac-defaults"},"name":"system:controller:ttl-controller"}`, false},
	} {
		b.run(t, healthy, RBACDefaults)
	}
}

func TestAReplayFindsTheSameDifferencesAndRepairs(t *testing.T) {
	base, err := txtar.ParseFile("../checktest/testdata/kubeadm3.txtar")
	if err != nil {
		t.Fatal(err)
	}
	broken := strings.NewReplacer("10.0.0.10:6443", "10.0.0.10:1", "mode: iptables", "mode: ipvs", `    ready\n`, "", "targetPort: 53", "targetPort: 54",
		`{"kind":"Group","name":"system:nodes"}`, `{"kind":"User","name":"alice@example.com"}`).Replace(healthyRBAC())
	judge := func(src collectors.Source, o collectors.Options) []checks.Finding {
		return checks.Run(collectors.Collect(t.Context(), src, checktest.Now, 0, o, checks.Facts(All)...).Snapshot, All)
	}
	var archive bytes.Buffer
	recorder := capture.NewRecorder(&archive).Redacting(redact.New(false))
	want := judge(capture.NewScript(checktest.Now, 0, base, txtar.Parse([]byte(broken))), collectors.Options{Recorder: recorder})
	if err := recorder.Close(capture.Meta{StartedAt: checktest.Now}); err != nil {
		t.Fatal(err)
	}
	recording, err := capture.Open(&archive)
	if err != nil {
		t.Fatal(err)
	}
	if got := asJSON(judge(recording, collectors.Options{})); got != asJSON(want) || strings.Count(got, `"Status":"info"`) != 5 {
		t.Errorf("got  %s\nwant %s, with 5 differences", got, asJSON(want))
	}
	have, _ := defaults.RBAC.One(collectors.Collect(t.Context(), recording, checktest.Now, 0, collectors.Options{}, defaults.RBAC).Snapshot)
	binding := have.Get(objects.Ref{Kind: "ClusterRoleBinding", Name: "kubeadm:node-autoapprove-certificate-rotation"})
	if got := asJSON(binding); binding == nil || strings.Contains(got, "alice") {
		t.Errorf("got %s, want the binding without its user", got)
	}
}

func TestGatedRulesCountOnlyAfterAnEdit(t *testing.T) {
	policy := defaults.Upstream(34)
	want := policy[slices.IndexFunc(policy, func(d defaults.Default) bool { return d.Name == "system:kube-scheduler" && !d.Binding() })]
	for manager, lacks := range map[string]bool{"kube-apiserver": false, "kubectl-edit": true} {
		role := &objects.RBAC{Rules: collectedRules(want)}
		role.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager}}
		d := difference{object: role}
		d.compareRole(want, []objects.Ref{{Kind: "User", Name: want.Name}}, "upstream")
		if got := d.MentionedIn(`User "system:kube-scheduler" cannot list resource "deviceclasses"`); got != lacks || d.Needed {
			t.Errorf("%s: got %q, needed %t; want the rule missed: %t", manager, d.text, d.Needed, lacks)
		}
	}
}
