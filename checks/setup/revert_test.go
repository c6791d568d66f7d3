package setup

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

// changesOf returns the changes of a remedy in the form of flags, which most of them lack.
func changesOf(r checks.Remedy) string {
	o, ok := r.Action.(*edit.Object)
	if !ok {
		return r.Command
	}
	explicit := *o
	explicit.Revert = nil
	return strings.Join(explicit.Args(), " ")
}

func firstRepair(t *testing.T, findings []checks.Finding, target string) checks.Remedy {
	t.Helper()
	for _, f := range findings {
		for _, r := range f.Remedies {
			if f.Target.Name == target && r.Risk != checks.ReadOnly {
				return r
			}
		}
	}
	t.Fatalf("%s has no repair in %+v", target, findings)
	return checks.Remedy{}
}

// firstDifference returns what the first repair takes back, if that may be deliberate.
func firstDifference(t *testing.T, findings []checks.Finding, target string) *drift.Difference {
	d, _ := drift.OfObjects(findings...).RevertedBy(firstRepair(t, findings, target))
	return d.Difference
}

func healthyAddons(t *testing.T) string {
	text, err := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Replace(string(text), "podSubnet:", "serviceSubnet: 10.96.0.0/12, podSubnet:", 1)
}

const (
	restartDNS = " --restart deployment/coredns"
	// edited replaces the Deployment's generation. The edit is later than that of the ConfigMap, and has not rolled out.
	edited = `generation: 3, managedFields: [{manager: kubectl-set, time: "2026-01-02T03:03:00Z"}]}` +
		"\nstatus: {observedGeneration: 3, conditions: [{type: Progressing, status: 'True', reason: ReplicaSetUpdated}]"
)

func TestRepairsWithoutARecord(t *testing.T) {
	for _, tt := range []struct {
		replace      []string
		target, want string
	}{
		{[]string{"kubernetes cluster", "kubernets cluster"}, "configmap/coredns/kubernets", "system --rename-plugin kubernets=kubernetes" + restartDNS},
		{[]string{"kubernetes cluster", "kubernets cluster"}, "configmap/coredns/kubernetes", "system --rename-plugin kubernets=kubernetes" + restartDNS},
		{[]string{`loop\n`, `loop\n    Rewrite name a b\n`, `    ready\n`, ""}, "configmap/coredns/Rewrite", "--rename-plugin Rewrite=rewrite --add-plugin ready" + restartDNS},
		{[]string{`loop\n`, `log\n`}, "configmap/coredns/loop", "system --add-plugin loop" + restartDNS},
		{[]string{`loop\n`, `loop\n    cahce\n`}, "configmap/coredns/cahce", "system --remove-plugin cahce" + restartDNS},
		{[]string{`loadbalance\n}`, `loadbalance\n}\ncorp.example {\n    proxy . 10.0.0.53\n}`}, "configmap/coredns/proxy", "system --rename-plugin proxy=forward" + restartDNS},
		{[]string{`loadbalance\n}`, "loadbalance"}, "configmap/coredns/Corefile", `disable denial cluster.local\n    }\n    loop`},
		{[]string{"{name: coredns, namespace: kube-system, managedFields", "{name: other, namespace: kube-system, managedFields"}, "configmap/coredns", `--create {"apiVersion":"v1","data":{"Corefile":".:53`},
		{[]string{"{name: kube-dns,", "{name: other,"}, "service/kube-dns", `"clusterIP":"10.96.0.10"`},
		{[]string{"generation: 2", edited}, "deployment/coredns", "--restore-template spec.template"},
	} {
		r := firstRepair(t, checktest.Findings(t, strings.NewReplacer(tt.replace...).Replace(healthyAddons(t)), AddonDefaults), tt.target)
		if got := changesOf(r); !strings.Contains(got, tt.want) || r.Action.Args()[1] != "revert" {
			t.Errorf("%q: got %s, want ktriage fix revert with %s", tt.replace, got, tt.want)
		}
	}
}

// recordedAddons returns add-ons with settings of their own, and the record of a healthy run that saw them.
func recordedAddons(t *testing.T) (addons, record string) {
	t.Helper()
	base, err := txtar.ParseFile("../checktest/testdata/kubeadm3.txtar")
	if err != nil {
		t.Fatal(err)
	}
	addons = strings.NewReplacer(
		"/etc/resolv.conf", "10.0.0.53", "replicas: 2", "replicas: 5", "qps: 0", "qps: 7", "{name: coredns, ports", "{name: coredns, image: 'dns:v1', ports",
		"kube-system, managedFields", "kube-system, resourceVersion: '1', managedFields",
	).Replace(healthyAddons(t))
	source := capture.NewScript(checktest.Now, 0, base, txtar.Parse([]byte(addons)))
	setup, _ := healthy.Objects.One(collectors.Collect(t.Context(), source, checktest.Now, 0, collectors.Options{}, healthy.Objects).Snapshot)
	return addons, "-- get config:/last-healthy --\n" + asJSON(healthy.Record{Version: healthy.Version, At: checktest.Now.Add(-time.Hour), Setup: setup})
}

func TestTheRecordComesBeforeTheDefault(t *testing.T) {
	own, record := recordedAddons(t)
	for _, tt := range []struct {
		replace     []string
		check       *checks.Check
		target      string
		want, title string
	}{
		{[]string{"10.0.0.53", "10.0.0.54", "Version: '1'", "Version: '2'"}, Changed, "configmap/coredns", `forward . 10.0.0.53 {`,
			`in ConfigMap kube-system/coredns, take back one change since the last healthy run: the line "forward . 10.0.0.54" in Corefile, and restart the coredns pods`},
		{[]string{"10.0.0.53", "10.0.0.54", "Version: '1'", "Version: '2'"}, AddonDefaults, "configmap/coredns/forward", `--set-plugin forward=. 10.0.0.53`,
			`in Corefile of ConfigMap kube-system/coredns, restore the line "forward . 10.0.0.53", as in the last healthy run, and restart the coredns pods`},
		{[]string{"10.0.0.10:6443", "10.0.0.10:1", "Version: '1'", "Version: '2'"}, Changed, "configmap/kube-proxy", `10.0.0.10:6443`,
			`in ConfigMap kube-system/kube-proxy, take back one change since the last healthy run: the line "server: https://10.0.0.10:1" in kubeconfig.conf, and restart the kube-proxy pods`},
		{[]string{"replicas: 5", "replicas: 0"}, nil, "deployment/coredns/replicas", "--set spec.replicas=5",
			"set spec.replicas of Deployment kube-system/coredns back to 5, as in the last healthy run"},
		{[]string{"{name: kube-dns,", "{name: other,"}, nil, "service/kube-dns", `"ports":[{"name":"dns","port":53,"protocol":"UDP","targetPort":53}]`,
			"create Service kube-system/kube-dns again from the record of the last healthy run, which lacks most annotations"},
	} {
		broken := strings.NewReplacer(tt.replace...).Replace(own) + record
		targets := map[*checks.Check]string{tt.check: tt.target}
		if tt.check == nil {
			targets = map[*checks.Check]string{AddonDefaults: tt.target, Changed: strings.TrimSuffix(tt.target, "/replicas")}
		}
		for check, target := range targets {
			r := firstRepair(t, checktest.Findings(t, broken, check), target)
			if !strings.Contains(changesOf(r), tt.want) || r.Title != tt.title {
				t.Errorf("%s, %s: got %q with %s\nwant %q with %s", check.ID, target, r.Title, changesOf(r), tt.title, tt.want)
			}
			if isRecreated := strings.HasPrefix(tt.title, "create"); isRecreated != strings.Contains(r.Cost.GivesUp, "after that run") {
				t.Errorf("%s, %s: got the loss %q", check.ID, target, r.Cost.GivesUp)
			}
		}
	}
}

func TestARepairKeepsADeliberateChange(t *testing.T) {
	own, record := recordedAddons(t)
	const (
		stubDomain = `loadbalance\n}\ncorp.example {\n    forward . 10.1.0.53\n}`
		editor     = "kubectl -n kube-system edit configmap coredns"
	)
	for _, tt := range []struct {
		name          string
		replace       []string
		target, want  string
		needsEvidence bool
	}{
		{"a typo after tuning", []string{"cache 30", "cache 90", "kubernetes cluster", "kubernets cluster"},
			"configmap/coredns/kubernets", "system --rename-plugin kubernets=kubernetes" + restartDNS, false},
		{"a loop after tuning and a stub domain", []string{"cache 30", "cache 90", `loadbalance\n}`, stubDomain, "10.0.0.53", "127.0.0.1"},
			"configmap/coredns/forward", "system --set-plugin forward=. 10.0.0.53" + restartDNS, false},
		{"that tuning", []string{"cache 30", "cache 90", "10.0.0.53", "127.0.0.1"}, "configmap/coredns/cache", "--set-plugin cache=30" + restartDNS, true},
		{"a new upstream beside a wrong option", []string{"10.0.0.53", "10.0.0.54", "pods insecure", "pods insecur"},
			"configmap/coredns/forward", "forward=. 10.0.0.53" + restartDNS, true},
		{"a plugin that answers for the cluster after a new upstream", []string{"10.0.0.53", "10.0.0.54", `loop\n`, `loop\n    erratic\n`},
			"configmap/coredns/erratic", "system --remove-plugin erratic" + restartDNS, false},
		{"a lost brace after tuning", []string{"cache 30", "cache 90", `5s\n    }`, "5s"}, "configmap/coredns/Corefile",
			`cache 90\n    loop\n    reload\n    loadbalance\n}\n"` + restartDNS, false},
		{"a lost brace after a rewrite", []string{`loop\n`, `loop\n    rewrite name a b\n`, `5s\n    }`, "5s"}, "configmap/coredns/Corefile", editor, false},
		{"a wrong server after tuning", []string{"mode: iptables", "mode: nftables", "10.0.0.10:6443", "10.0.0.10:1"},
			"configmap/kube-proxy/server", `system --set-in-file kubeconfig.conf:clusters[0].cluster.server="https://10.0.0.10:6443" --restart daemonset/kube-proxy`, false},
		{"the tuning beside that server", []string{"qps: 7", "qps: 9", "10.0.0.10:6443", "10.0.0.10:1"},
			"configmap/kube-proxy/clientConnection.qps", "config.conf:clientConnection.qps=7 --restart daemonset/kube-proxy", true},
		{"no replicas after a new template", []string{"replicas: 5", "replicas: 0", "generation: 2", "generation: 4", "dnsPolicy: Default", "dnsPolicy: None"},
			"deployment/coredns/replicas", "system --set spec.replicas=5", false},
		{"a template field after an upgrade", []string{"dns:v1", "dns:v2", "generation: 2", "generation: 4", "dnsPolicy: Default", "dnsPolicy: None"},
			"deployment/coredns/dnsPolicy", "system --restore-template spec.template.spec.dnsPolicy", false},
		{"a selector after a new port", []string{"selector: {k8s-app: kube-dns}", "selector: {k8s-app: a}", "targetPort: 53}", "targetPort: 53}, {name: metrics, port: 9153}"},
			"service/kube-dns/selector", `system --set spec.selector={"k8s-app":"kube-dns"}`, false},
	} {
		broken := strings.NewReplacer(append(tt.replace, "Version: '1'", "Version: '2'")...).Replace(own) + record
		findings := checktest.Findings(t, broken, AddonDefaults)
		r := firstRepair(t, findings, tt.target)
		if got := changesOf(r); !strings.HasSuffix(got, tt.want) {
			t.Errorf("%s: got %s, want only %s", tt.name, got, tt.want)
		}
		candidate := firstDifference(t, findings, tt.target)
		if got := candidate != nil && !candidate.IsUnrivaled; got != tt.needsEvidence {
			t.Errorf("%s: needs evidence: got %t, want %t", tt.name, got, tt.needsEvidence)
		}
	}
}

func TestOnlyARevisionThatNeverBecameReadyIsRolledBack(t *testing.T) {
	own, record := recordedAddons(t)
	for _, tt := range []struct {
		name, status string
		want         bool
	}{
		{"stalled", edited, true},
		{"rolled out", strings.Replace(edited, "ReplicaSetUpdated", "NewReplicaSetAvailable", 1), false},
		{"restarted since", strings.Replace(edited, "}]}", `}, {manager: kubectl-rollout, time: "2026-01-02T03:04:00Z"}]}`, 1), false},
		{"its ConfigMap was edited since", strings.Replace(edited, "03:03:00", "03:00:00", 1), false},
	} {
		upgraded := strings.NewReplacer("dns:v1", "dns:v2", "generation: 2", tt.status).Replace(own) + record
		for _, check := range []*checks.Check{AddonDefaults, Changed} {
			var isSuspected, isRolledBack bool
			for _, f := range checktest.Findings(t, upgraded, check) {
				if s, ok := model.SuspectOf(f); ok && f.Target.Name == "deployment/coredns" {
					isSuspected = s.Edit != model.Custom
					isRolledBack = strings.HasSuffix(changesOf(f.Remedies[len(f.Remedies)-1]), "--restore-template spec.template")
				}
			}
			if isSuspected != tt.want || isRolledBack != tt.want {
				t.Errorf("%s, %s: got suspected %t and rolled back %t, want %t", tt.name, check.ID, isSuspected, isRolledBack, tt.want)
			}
		}
	}
}

func TestADeliberateDifferenceHasTheRevertsOfTheOthers(t *testing.T) {
	own, record := recordedAddons(t)
	for _, tt := range []struct {
		replace      []string
		target, want string
	}{
		{[]string{"cache 30", "cache 90", "pods insecure", "pods insecur", "Version: '1'", "Version: '2'"}, "configmap/coredns/cache", `the line "pods insecur"`},
		{[]string{"dnsPolicy: Default", "dnsPolicy: None", "generation: 2", edited}, "deployment/coredns/dnsPolicy", "restore the pod template"},
	} {
		findings := checktest.Findings(t, strings.NewReplacer(tt.replace...).Replace(own)+record, AddonDefaults)
		remedies := findings[slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Target.Name == tt.target })].Remedies
		if got := remedies[len(remedies)-1].Title; !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.target, got, tt.want)
		}
	}
}

func TestALoopInAStubDomainDoesNotBlameTheRootZone(t *testing.T) {
	own, record := recordedAddons(t)
	broken := strings.NewReplacer(
		"10.0.0.53", "10.0.0.54", `loadbalance\n}`, `loadbalance\n}\ncorp.example {\n    loop\n    forward . 127.0.0.1\n}`, "Version: '1'", "Version: '2'",
	).Replace(own) + record
	candidate := firstDifference(t, checktest.Findings(t, broken, AddonDefaults), "configmap/coredns/forward")
	if candidate.IsUnrivaled {
		t.Error("the root zone's upstream is reverted without evidence")
	}
	for zone, want := range map[string]bool{".": true, "corp.example.": false} {
		message := `[FATAL] plugin/loop: Loop (127.0.0.1:4100 -> :53) detected for zone "` + zone + `", see https://coredns.io/plugins/loop`
		if got := (model.Suspect{Words: candidate.Words}).MentionedIn(message); got != want {
			t.Errorf("a loop in the zone %s: got blamed %t, want %t", zone, got, want)
		}
	}
}

func TestADaemonSetThatRolledOutIsRolledBackOnlyForAnError(t *testing.T) {
	own, record := recordedAddons(t)
	for _, tt := range []struct {
		name, maxUnavailable, updated string
		needsError                    bool
	}{
		{"stalled at the first node", "1", "1", false},
		{"replaced all at once", "100%", "4", false},
		{"replaced one by one", "1", "4", true},
	} {
		broken := strings.NewReplacer(
			"{name: kube-proxy, namespace: kube-system}\nspec:",
			`{name: kube-proxy, namespace: kube-system, generation: 2, managedFields: [{manager: kubectl-set, time: "2026-01-02T03:03:00Z"}]}`+
				"\nspec:\n  updateStrategy: {rollingUpdate: {maxUnavailable: "+tt.maxUnavailable+"}}",
			"observedGeneration: 1,", "observedGeneration: 2, updatedNumberScheduled: "+tt.updated+",",
		).Replace(own) + record
		findings := checktest.Findings(t, broken, AddonDefaults)
		candidate := firstDifference(t, findings, "daemonset/kube-proxy")
		if got := candidate != nil && !candidate.IsUnrivaled; got != tt.needsError {
			t.Errorf("%s: needs an error: got %t, want %t", tt.name, got, tt.needsError)
		}
		i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Target.Name == "daemonset/kube-proxy" })
		suspect, _ := model.SuspectOf(findings[i])
		if suspect.MentionedIn("kubelet: unknown flag: --x") || !suspect.MentionedIn("DaemonSet kube-system/kube-proxy\nunknown flag: --x") {
			t.Errorf("%s: got the words %q, want them to match only its own errors", tt.name, suspect.Words)
		}
	}
}
