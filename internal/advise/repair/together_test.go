package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestAGroupGoesBackOnlyAsFarAsItMust(t *testing.T) {
	for _, tt := range []struct {
		name    string
		program condition.Program
		added   string // the blamed flag comes first
		want    string // the flags that are removed
	}{
		{"one OIDC flag", condition.APIServer, "oidc-signing-algs=XX oidc-issuer-url=https://a oidc-client-id=k8s", "oidc-signing-algs"},
		{"the OIDC issuer", condition.APIServer, "oidc-issuer-url=http://a oidc-client-id=k8s", "oidc-issuer-url oidc-client-id"},
		{"the audit webhook's mode", condition.APIServer, "audit-webhook-mode=block audit-webhook-config-file=/a.yaml", "audit-webhook-mode"},
		{"a tiny rate beside a tuned burst", condition.Controllers, "kube-api-qps=0.1 kube-api-burst=200", "kube-api-qps"},
		{"a tiny rate and burst", condition.Controllers, "kube-api-qps=0.1 kube-api-burst=1", "kube-api-qps kube-api-burst"},
		{
			"a retry period beside a tuned Lease", condition.Scheduler,
			"leader-elect-retry-period=25s leader-elect-lease-duration=30s leader-elect-renew-deadline=20s", "leader-elect-retry-period",
		},
		{
			"a duration whose default is below the deadline", condition.Scheduler,
			"leader-elect-lease-duration=3s leader-elect-renew-deadline=20s leader-elect-retry-period=4s",
			"leader-elect-lease-duration leader-elect-renew-deadline",
		},
	} {
		var changes drift.List
		for flag := range strings.FieldsSeq(tt.added) {
			name, value, _ := strings.Cut(flag, "=")
			changes = append(changes, recordedChange(tt.program, drift.Flags, "--"+name, value, ""))
		}
		r := undoTogether(changes[0], changes, faultyPod{pod: pod{component: string(tt.program), name: string(tt.program)}}.undoOne)
		if !hasEdit(r) {
			t.Errorf("%s: got no command: %s", tt.name, r.Title)
		} else if got := strings.ReplaceAll(flagsOf(r.Action.(*edit.File)), "--remove-flag ", ""); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAListKeepsItsOtherEntries(t *testing.T) {
	p := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver"}}
	x := recordedChange(condition.APIServer, drift.Flags, "--enable-admission-plugins", "NodeRestriction,AlwaysPullImages,Initializers", "NodeRestriction")
	x.File = "/etc/kubernetes/manifests/kube-apiserver.yaml"

	x.List = setup.RepairOfList(x.Forward(), `plugin "Initializers" is unknown`)
	r := p.undoOne(x)
	if want := "--set-flag enable-admission-plugins=NodeRestriction,AlwaysPullImages"; !hasEdit(r) || flagsOf(r.Action.(*edit.File)) != want {
		t.Errorf("got %+v, want %s", r, want)
	}
	if want := "remove Initializers from --enable-admission-plugins, and keep its other entries"; r.Title != want {
		t.Errorf("got the title %q, want %q", r.Title, want)
	}

	x.List = setup.RepairOfList(x.Forward(), "")
	if r := p.undoOne(x); hasEdit(r) || !strings.Contains(r.Title, "added AlwaysPullImages and added Initializers") {
		t.Errorf("without an error: got %+v, want the entries and no command", r)
	}
}

func TestTheReplicasValueKeepsAWorkingEntry(t *testing.T) {
	p := faultyPod{
		pod:      pod{component: "kube-scheduler", name: "kube-scheduler", flags: map[string]string{"feature-gates": "First=true,Second=true,Broken=ture"}},
		replicas: []pod{{node: "cp-2", flags: map[string]string{"feature-gates": "First=true"}}},
	}
	r := p.restoreFlag("feature-gates", "invalid value of Broken=ture")
	if want := "--set-flag feature-gates=First=true,Second=true"; r.Action == nil || flagsOf(r.Action.(*edit.File)) != want {
		t.Errorf("got %+v, want %s", r, want)
	}
}

func TestAnUnknownPluginIsNoLoss(t *testing.T) {
	for errors, want := range map[string]string{
		`enable-admission-plugins plugin "PodSecurityPolicy" is unknown`: "",
		`forbidden by PodSecurityPolicy`:                                 "admission by PodSecurityPolicy",
	} {
		x := recordedChange(condition.APIServer, drift.Flags, "--enable-admission-plugins", "NodeRestriction,PodSecurityPolicy", "NodeRestriction")
		x.List = setup.RepairOfList(x.Forward(), errors)
		if got := lossOf(restored(x)); got != want {
			t.Errorf("%s: got the loss %q, want %q", errors, got, want)
		}
	}
}

func TestAnAdmissionConfigurationGoesOnlyWithThePluginsThatNeedIt(t *testing.T) {
	file := recordedChange(condition.APIServer, drift.Flags, "--admission-control-config-file", "/a.yaml", "")
	for plugin, want := range map[string]int{"EventRateLimit": 1, "AlwaysPullImages": 0} {
		plugins := recordedChange(condition.APIServer, drift.Flags, "--enable-admission-plugins", "NodeRestriction,"+plugin, "NodeRestriction")
		if got := dependingOn(file, drift.List{file, plugins}); len(got) != want {
			t.Errorf("%s: got %d further changes with the file, want %d", plugin, len(got), want)
		}
		if got := dependingOn(plugins, drift.List{file, plugins}); len(got) != 0 {
			t.Errorf("%s: the file goes with the plugin", plugin)
		}
	}
}
