package setup

import (
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/healthy"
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

func healthyAddons(t *testing.T) string {
	text, err := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Replace(string(text), "podSubnet:", "serviceSubnet: 10.96.0.0/12, podSubnet:", 1)
}

func TestRepairsWithoutARecord(t *testing.T) {
	const (
		restart = " --restart deployment/coredns"
		edited  = `generation: 2, managedFields: [{manager: kubectl-set, time: "2026-01-02T03:00:00Z"}]}` + "\nstatus: {conditions: [{type: Progressing, status: 'True', reason: ReplicaSetUpdated}]"
	)
	for _, tt := range []struct {
		replace      []string
		target, want string
	}{
		{[]string{"kubernetes cluster", "kubernets cluster"}, "configmap/coredns/kubernets", "system --rename-plugin kubernets=kubernetes" + restart},
		{[]string{"kubernetes cluster", "kubernets cluster"}, "configmap/coredns/kubernetes", "system --rename-plugin kubernets=kubernetes" + restart},
		{[]string{`loop\n`, `loop\n    Rewrite name a b\n`, `    ready\n`, ""}, "configmap/coredns/Rewrite", "--rename-plugin Rewrite=rewrite --add-plugin ready" + restart},
		{[]string{`loop\n`, `log\n`}, "configmap/coredns/loop", "system --add-plugin loop" + restart},
		{[]string{`loop\n`, `loop\n    cahce\n`}, "configmap/coredns/cahce", "system --remove-plugin cahce" + restart},
		{[]string{`loadbalance\n}`, `loadbalance\n}\ncorp.example {\n    proxy . 10.0.0.53\n}`}, "configmap/coredns/proxy", "system --rename-plugin proxy=forward" + restart},
		{[]string{"generation: 2", strings.Replace(edited, "}]}", `}, {manager: kubectl-rollout, time: "2026-01-02T03:01:00Z"}]}`, 1)},
			"deployment/coredns", "--restore-template 2026-01-02T02:59:59Z"},
		{[]string{`loadbalance\n}`, "loadbalance"}, "configmap/coredns/Corefile", `disable denial cluster.local\n    }\n    loop`},
		{[]string{"{name: coredns, namespace: kube-system, managedFields", "{name: other, namespace: kube-system, managedFields"}, "configmap/coredns", `--create {"apiVersion":"v1","data":{"Corefile":".:53`},
		{[]string{"{name: kube-dns,", "{name: other,"}, "service/kube-dns", `"clusterIP":"10.96.0.10"`},
		{[]string{"generation: 2", edited}, "deployment/coredns", "--restore-template 2026-01-02T02:59:59Z"},
	} {
		r := firstRepair(t, checktest.Findings(t, strings.NewReplacer(tt.replace...).Replace(healthyAddons(t)), AddonDefaults), tt.target)
		if got := changesOf(r); !strings.Contains(got, tt.want) || r.Action.Args()[1] != "revert" {
			t.Errorf("%q: got %s, want ktriage fix revert with %s", tt.replace, got, tt.want)
		}
	}
}

func TestTheRecordComesBeforeTheDefault(t *testing.T) {
	base, err := txtar.ParseFile("../checktest/testdata/kubeadm3.txtar")
	if err != nil {
		t.Fatal(err)
	}
	own := strings.NewReplacer("/etc/resolv.conf", "10.0.0.53", "replicas: 2", "replicas: 5", "kube-system, managedFields", "kube-system, resourceVersion: '1', managedFields").Replace(healthyAddons(t))
	source := capture.NewScript(checktest.Now, 0, base, txtar.Parse([]byte(own)))
	setup, _ := healthy.Objects.One(collectors.Collect(t.Context(), source, checktest.Now, 0, collectors.Options{}, healthy.Objects).Snapshot)
	record := "-- get config:/last-healthy --\n" + asJSON(healthy.Record{Version: healthy.Version, At: checktest.Now.Add(-time.Hour), Setup: setup})
	for _, tt := range []struct {
		replace            []string
		difference, object string
		want, title        string
	}{
		{[]string{"10.0.0.53", "10.0.0.54", "Version: '1'", "Version: '2'"}, "configmap/coredns/forward", "configmap/coredns", `forward . 10.0.0.53 {`,
			"restore data.Corefile of ConfigMap kube-system/coredns as in the last healthy run, and restart the coredns pods"},
		{[]string{"10.0.0.10:6443", "10.0.0.10:1", "Version: '1'", "Version: '2'"}, "configmap/kube-proxy/server", "configmap/kube-proxy", `10.0.0.10:6443`,
			`restore data["kubeconfig.conf"] of ConfigMap kube-system/kube-proxy as in the last healthy run, and restart the kube-proxy pods`},
		{[]string{"replicas: 5", "replicas: 0"}, "deployment/coredns/replicas", "deployment/coredns", "--set spec.replicas=5",
			"set spec.replicas of Deployment kube-system/coredns back to 5, as in the last healthy run"},
		{[]string{"{name: kube-dns,", "{name: other,"}, "service/kube-dns", "service/kube-dns", `"ports":[{"name":"dns","port":53,"protocol":"UDP","targetPort":53}]`,
			"create Service kube-system/kube-dns again from the record of the last healthy run, which lacks most annotations"},
	} {
		broken := strings.NewReplacer(tt.replace...).Replace(own) + record
		for check, target := range map[*checks.Check]string{AddonDefaults: tt.difference, Changed: tt.object} {
			if r := firstRepair(t, checktest.Findings(t, broken, check), target); !strings.Contains(changesOf(r), tt.want) || r.Title != tt.title {
				t.Errorf("%s, %s: got %q with %s\nwant %q with %s", check.ID, target, r.Title, changesOf(r), tt.title, tt.want)
			}
		}
	}
	for _, tt := range []struct {
		name         string
		replace      []string
		target, want string
	}{
		{"a typo after tuning", []string{"cache 30", "cache 90", "kubernetes cluster", "kubernets cluster", "Version: '1'", "Version: '2'"},
			"configmap/coredns/kubernets", "system --rename-plugin kubernets=kubernetes --restart deployment/coredns"},
		{"no replicas after a new template", []string{"replicas: 5", "replicas: 0", "generation: 2", "generation: 4", "dnsPolicy: Default", "dnsPolicy: None"},
			"deployment/coredns/replicas", "system --set spec.replicas=5"},
	} {
		broken := strings.NewReplacer(tt.replace...).Replace(own) + record
		if got := changesOf(firstRepair(t, checktest.Findings(t, broken, AddonDefaults), tt.target)); !strings.HasSuffix(got, tt.want) {
			t.Errorf("%s: got %s, want only %s", tt.name, got, tt.want)
		}
	}
}
