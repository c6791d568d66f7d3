package repair

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestUndo(t *testing.T) {
	const byHandOnly = ""
	for _, tt := range []struct {
		name, value, good string
		has               string // another flag of the pod
		command           string
		decision          bool
	}{
		{"kubelet-client-key", "", "/pki/a.key", "", "--set-flag kubelet-client-key=/pki/a.key", false},
		{"allow-privileged", "", "true", "", "--set-flag allow-privileged=true", true},
		{"etcd-keyfile", "/pki/b.key", "/pki/a.key", "", "--set-flag etcd-keyfile=/pki/a.key", true},
		{"service-account-signing-key-file", "/pki/b.key", "/pki/a.key", "", "--set-flag service-account-signing-key-file=/pki/a.key", true},
		{"max-requests-inflight", "1", "", "", "--remove-flag max-requests-inflight", true},
		{"authorization-config", "/authz.yaml", "", "", byHandOnly, true}, // the default is AlwaysAllow
		{"authorization-mode", "", "Node,RBAC", "authorization-config", byHandOnly, true},
		{"oidc-client-id", "", "k8s", "authentication-config", byHandOnly, true},
		{"anonymous-auth", "", "false", "authentication-config", byHandOnly, true},
		{"service-account-key-file", "", "/pki/sa.pub", "service-account-signing-endpoint", byHandOnly, true},
		{"service-account-signing-key-file", "", "/pki/sa.key", "service-account-signing-endpoint", byHandOnly, true},
		{"service-account-signing-endpoint", "", "/signer.sock", "service-account-key-file", byHandOnly, true},
		{"service-account-key-file", "", "/pki/sa.pub", "", "--set-flag service-account-key-file=/pki/sa.pub", false},
		{"wal-dir", "/wal", "", "", byHandOnly, true},
		{"quota-backend-bytes", "8589934592", "", "", byHandOnly, true},
		{"data-dir", "/data", "/var/lib/etcd", "", byHandOnly, true},
		{"encryption-provider-config", "", "/enc.yaml", "", byHandOnly, true},
		{"token-auth-file", "", "/tokens.csv", "", byHandOnly, true},
		{"service-account-key-file", "/a.pub", "/a.pub,/b.pub", "", byHandOnly, true},
		{"service-account-issuer", "https://a,https://b", "https://a", "", byHandOnly, true},
		{"advertise-address", "10.0.0.9", "theirs", "", byHandOnly, true},
	} {
		x := drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"cp-1"}, Setting: "--" + tt.name},
			Present: drift.ValueOf(tt.value), Good: drift.ValueOf(tt.good), Changed: true, Source: baseline.Replica,
			NodeSetting: drift.NodeSetting{Aspect: drift.Flags, Theirs: tt.good == "theirs", GoodFrom: []string{"cp-2"}},
		}
		if tt.value == "" {
			x.Edit = setup.Removed
		}
		_, x.Needed = setup.Serves(x.Program(), tt.name)
		p := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver", node: "cp-1", flags: map[string]string{tt.has: "/x"}}}
		r := p.undoOne(x)
		command := byHandOnly
		if hasEdit(r) {
			command = strings.Join(r.Action.Args()[3:], " ")
		}
		if decision := r.Unless != "" || r.Cost.NeedsDecision(); command != tt.command || decision != tt.decision {
			t.Errorf("--%s: got %q, decision %t (%s)", tt.name, command, decision, r.Title)
		}
		if warns := strings.Contains(r.Title+r.Unless, "does not start with both"); warns != (tt.has != "") {
			t.Errorf("--%s beside %q: got %q, unless %q", tt.name, tt.has, r.Title, r.Unless)
		}
		if !hasEdit(r) && (strings.HasPrefix(r.Title, "remove") || strings.Contains(r.Title, "theirs")) {
			t.Errorf("--%s: got the title %q", tt.name, r.Title)
		}
	}
}

func TestARecordedValueIsNotRestoredIfItOpensTheClusterOrLeadsToOtherData(t *testing.T) {
	for _, tt := range []struct {
		aspect           drift.Aspect
		name, value, old string
		command          bool
	}{
		{drift.Flags, "--authorization-mode", "Node,RBAC", "AlwaysAllow", false},
		{drift.Flags, "--etcd-servers", "https://new:2379", "https://old:2379", false},
		{drift.KubeletConfig, "authentication.anonymous.enabled", "false", "true", false},
		{drift.Flags, "--max-requests-inflight", "1", "800", true},
		{drift.Flags, "--kubelet-client-key", "", "/pki/own.key", true},
	} {
		x := drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"cp-1"}, Setting: tt.name},
			Present: drift.ValueOf(tt.value), Good: drift.ValueOf(tt.old), Changed: true, Source: baseline.Record,
			NodeSetting: drift.NodeSetting{Aspect: tt.aspect, GoodFrom: []string{drift.LastHealthy}},
		}
		if tt.aspect == drift.KubeletConfig {
			x.Programs[0] = condition.Kubelet
		}
		r := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver", node: "cp-1"}}.undo(x)
		if hasEdit(r) != tt.command || !tt.command && byHand(x).Unless == "" {
			t.Errorf("%s: got %+v, want a command: %t, or else a caution", tt.name, r, tt.command)
		}
	}
}

func TestAnAddedMountIsNotADirectoryToRemove(t *testing.T) {
	x := drift.Drift{
		Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Setting: "/run/kms"},
		Present: drift.ValueOf("mounted"), Good: drift.ValueOf(""), Changed: true, Edit: setup.Added,
		NodeSetting: drift.NodeSetting{Aspect: drift.MountPaths, GoodFrom: []string{drift.LastHealthy}},
	}
	if r := byHand(x); !strings.HasPrefix(r.Title, "remove the volumeMount of /run/kms") || r.Unless == "" {
		t.Errorf("got %q, unless %q", r.Title, r.Unless)
	}
}

func TestUndoOfAPodFieldIsADecisionWithoutPlaceholders(t *testing.T) {
	for _, tt := range []struct{ name, value, good, title, unless string }{
		{"spec.hostNetwork", "", "true", "set spec.hostNetwork to true, as on cp-2", onPurpose},
		{"env.TOKEN", "", "a value", "restore env.TOKEN as on cp-2, from a manifest or a backup that has it", onPurpose},
		{"sidecars", "kms", "", "remove sidecars", "KMS plugin"},
	} {
		r := byHand(drift.Drift{
			Address: drift.Address{Setting: tt.name},
			Present: drift.ValueOf(tt.value), Good: drift.ValueOf(tt.good), Changed: true,
			NodeSetting: drift.NodeSetting{Aspect: drift.PodFields, GoodFrom: []string{"cp-2"}},
		})
		if r.Title != "keep a copy of the manifest outside its directory, then "+tt.title || !strings.Contains(r.Unless, tt.unless) {
			t.Errorf("%s: got %q, unless %q", tt.name, r.Title, r.Unless)
		}
	}
}

func TestWhatIsUndoneTogether(t *testing.T) {
	added := func(name string) drift.Drift {
		return drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.Controllers}, Nodes: []string{"cp-1", "cp-2"}, Setting: "--" + name},
			Present: drift.ValueOf("300s"), Good: drift.ValueOf(""), Changed: true, Edit: setup.Added,
			NodeSetting: drift.NodeSetting{Aspect: drift.Flags, GoodFrom: []string{drift.Kubeadm}},
		}
	}
	recorded := func(x drift.Drift) drift.Drift {
		x.Healthy, x.At, x.GoodFrom, x.ChangedTogether = time.Unix(1, 0), time.Unix(600, 0), []string{drift.LastHealthy}, true
		return x
	}
	undated := func(x drift.Drift) drift.Drift { x.At = time.Time{}; return x }
	weeksLater := func(x drift.Drift) drift.Drift { x.At = x.At.AddDate(0, 0, 14); return x }
	on := func(node string, x drift.Drift) drift.Drift { x.Nodes = []string{node}; return x }
	lease, renew, unrelated := added("leader-elect-lease-duration"), added("leader-elect-renew-deadline"), added("min-resync-period")
	const alone, both = "--remove-flag leader-elect-lease-duration", "--remove-flag leader-elect-lease-duration --remove-flag leader-elect-renew-deadline"
	for _, tt := range []struct {
		name           string
		blamed, other  drift.Drift
		command, title string
	}{
		{"dependent flags", lease, renew, both, "in the same edit, remove --leader-elect-renew-deadline"},
		{"another change since a recent healthy run stays", recorded(lease), recorded(unrelated), alone, "keeps them: --min-resync-period"},
		{"another change since an old healthy run stays", weeksLater(recorded(lease)), weeksLater(recorded(unrelated)), alone, "keeps them: --min-resync-period"},
		{"so does one of an unknown time", undated(recorded(lease)), undated(recorded(unrelated)), alone, "keeps them: --min-resync-period"},
		{"a flag of unknown age is only named", lease, unrelated, alone, "keeps them: --min-resync-period"},
		{"so is one that data depends on", recorded(lease), recorded(added("cluster-cidr")), alone, "keeps them: --cluster-cidr"},
		{"another node's flag stays", lease, on("cp-3", renew), alone, "remove --leader-elect-lease-duration"},
		{"no command undoes half", lease, on("cp-2", renew), "", "in the same edit, remove --leader-elect-renew-deadline"},
	} {
		r := undoTogether(tt.blamed, drift.List{tt.blamed, tt.other}, func(x drift.Drift) checks.Remedy {
			return faultyPod{pod: pod{name: "kube-controller-manager"}}.undoOne(x)
		})
		command := ""
		if r.Action != nil {
			command = flagsOf(r.Action.(*edit.File))
		}
		if command != tt.command || !strings.Contains(r.Title, tt.title) {
			t.Errorf("%s: got %q (%s), want %q (%s)", tt.name, command, r.Title, tt.command, tt.title)
		}
	}
}

func TestOnlyAGuardedCommandLowersACapacity(t *testing.T) {
	for _, tt := range []struct {
		name, value, good, condition string
		command                      bool
	}{
		{"maxPods", "300", "", "at most 110 pods", true},
		{"maxPods", "", "40", "at most 40 pods", true},
		{"maxPods", "9", "", "", true},
		{"podsPerCore", "0", "10", "at most 10 pods per CPU core", true},
		{"podsPerCore", "4", "", "", true},
		{"kubeReserved.memory", "500Mi", "2Gi", "reserve 2Gi", true},
		{"kubeReserved.memory", "60Gi", "2Gi", "", true},
		{"kubeReserved.pid", "100", "1000", "reserve 1000", false},
		{"evictionHard.nodefs.available", "2%", "", "more than 10% free", true},
		{"evictionHard.nodefs.available", "99%", "", "", true},
		{"evictionHard.nodefs.available", "900Gi", "0%", "", true},
		{"evictionSoft.memory.available", "1Gi", "20%", "more than 20% free", true},
		{"--quota-backend-bytes", "8589934592", "4294967296", "smaller than 4294967296", false}, // its pod is not known
	} {
		x := drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.Kubelet}, Nodes: []string{"cp-1"}, Setting: tt.name},
			Present: drift.ValueOf(tt.value), Good: drift.ValueOf(tt.good), Changed: true,
			NodeSetting: drift.NodeSetting{Aspect: drift.KubeletConfig, GoodFrom: []string{"cp-2"}},
		}
		if strings.HasPrefix(tt.name, "--") {
			x.Programs[0], x.Aspect = condition.Etcd, drift.Flags
		}
		x.File = "/etc/kubernetes/manifests/etcd.yaml"
		if x.Program() == condition.Kubelet {
			x.File = "/var/lib/kubelet/config.yaml"
		}
		r := Undo(&entity.List{}, x)
		if hasCommand := r.Action != nil || r.Command != ""; hasCommand != tt.command || (r.If == "") != (tt.condition == "") || !strings.Contains(r.If, tt.condition) {
			t.Errorf("%s from %q to %q: got %+v, want the condition %q", tt.name, tt.value, tt.good, r, tt.condition)
		}
	}
}

func TestTheUndoOfAServicesSettingKeepsItConfined(t *testing.T) {
	for _, tt := range []struct {
		program             condition.Program
		aspect              drift.Aspect
		name, source, title string
		restart             effect.Kind
	}{
		{condition.Etcd, drift.UnitSettings, "User", drift.UnitFile, "correct or relax User", effect.RestartMember},
		{condition.Etcd, drift.UnitSettings, "MemoryMax", drift.UnitFile, "raise MemoryMax", effect.RestartMember},
		{condition.Kubelet, drift.Flags, "--read-only-port", drift.UnitFile, "correct or remove", effect.StartPods},
		{condition.Runtime, drift.RuntimeConfig, "runtimes.gvisor.runtime_type", drift.Upstream, "correct runtimes.gvisor.runtime_type, and restart x.service; if v is the intended value", effect.StartPods},
	} {
		x := drift.Drift{
			Address: drift.Address{Programs: []condition.Program{tt.program}, File: "/a.conf", Setting: tt.name},
			Present: drift.ValueOf("v"), Good: drift.ValueOf(""), Changed: true, Edit: setup.Added,
			NodeSetting: drift.NodeSetting{Unit: "x.service", Aspect: tt.aspect, GoodFrom: []string{tt.source}},
		}
		r := byHand(x)
		if !strings.HasPrefix(r.Title, tt.title) || r.Unless == "" || r.Effect != tt.restart || (r.If != "") != (tt.program == condition.Etcd) {
			t.Errorf("%s: got %+v", tt.name, r)
		}
	}
}

func TestAReplacedIssuerIsAddedAgain(t *testing.T) {
	x := drift.Drift{
		Address: drift.Address{Programs: []condition.Program{condition.APIServer}, Nodes: []string{"cp-1"}, Setting: "--service-account-issuer"},
		Present: drift.ValueOf("https://b"), Good: drift.ValueOf("https://a"), Changed: true,
		NodeSetting: drift.NodeSetting{Aspect: drift.Flags, GoodFrom: []string{drift.LastHealthy}},
	}
	r := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver", node: "cp-1"}}.undoOne(x)
	want := []edit.Change{{Op: edit.PrependFlag, Name: "service-account-issuer", Value: "https://a"}}
	if !hasEdit(r) || !slices.Equal(r.Action.(*edit.File).Changes, want) {
		t.Errorf("got %+v, want the changes %v", r, want)
	}
}

func TestASettingThatNeedsADrainedNodeIsNotUndoneWithAnother(t *testing.T) {
	added := func(flag, value string) drift.Drift {
		return drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.Kubelet}, Nodes: []string{"cp-1"}, File: "/etc/default/kubelet", Setting: flag},
			Present: drift.ValueOf(value), Good: drift.ValueOf(""), Changed: true, Source: baseline.UnitDefault, Edit: setup.Added, At: time.Unix(600, 0),
			NodeSetting: drift.NodeSetting{Unit: "kubelet.service", Aspect: drift.Flags, GoodFrom: []string{drift.UnitFile}},
		}
	}
	blamed := added("--container-runtime", "remote")
	for _, tt := range []struct {
		other drift.Drift
		want  int
	}{
		{added("--v", "4"), 1},
		{added("--network-plugin", "cni"), 2},
		{added("--container-runtime-endpoint", "unix:///run/other.sock"), 1},
		{added("--container-runtime-endpoint", "unix:///run/containerd/containerd.sock"), 1}, // the default
	} {
		r := undoTogether(blamed, drift.List{blamed, tt.other}, faultyPod{}.undoOne)
		if got := r.Action.(*edit.File).Changes; len(got) != tt.want {
			t.Errorf("with %s: got %v, want %d changes", tt.other.Setting, got, tt.want)
		}
	}
}
