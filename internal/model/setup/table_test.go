package setup

import (
	"slices"
	"strings"
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

func upstreamSettings(program c.Program) (names []string) {
	for _, flag := range lifecycle.Flags(lifecycle.Program(program)) {
		names = append(names, flag.Name)
	}
	if program == c.Kubelet {
		names = append(names, lifecycle.KubeletFields()...)
	}
	return names
}

func TestEverySettingOfASupportedReleaseIsClassified(t *testing.T) {
	if !slices.Contains(lifecycle.KubeletFields(), "authentication.webhook.enabled") {
		t.Fatal("the lifecycle table lacks the kubelet's fields")
	}
	for _, program := range []c.Program{c.APIServer, c.Controllers, c.Scheduler, c.Etcd, c.Kubelet} {
		names := upstreamSettings(program)
		t.Logf("%s has %d settings", program, len(names))
		if len(names) == 0 {
			t.Errorf("the lifecycle table has no flag of %s", program)
		}
		for _, name := range names {
			if row, _ := Lookup(program, name); !row.IsClassified() {
				t.Errorf("%s: %s has no row; read what it does upstream, and add it to Table", program, name)
			}
		}
	}
}

func TestTheTableInventsNoSetting(t *testing.T) {
	for _, row := range Table() {
		known := append(upstreamSettings(row.Program), "container", "spec", "env") // the parts of a static pod
		for _, name := range row.Names() {
			if parent, _, _ := strings.Cut(name, "."); !slices.Contains(known, name) && !slices.Contains(known, parent) {
				t.Errorf("no release of %s has %s", row.Program, name)
			}
		}
	}
}

func TestAHazardToDataOrPodsIsNeverOnlyAWarning(t *testing.T) {
	for _, row := range Table() {
		h := row.Hazard
		if slices.Contains([]Harm{RedirectsData, LosesData, EvictsPods, RestartsContainers}, h.Harm) && (h.Guard == Warn || h.Effect == "") {
			t.Errorf("%s %s: want a guard and an effect", row.Program, row.names)
		}
		if h.Harm != Harmless && h.Effect == "" && row.Dependents == "" {
			t.Errorf("%s %s: nothing describes the hazard", row.Program, row.names)
		}
	}
}

func TestHazardOf(t *testing.T) {
	for _, tt := range []struct {
		program           c.Program
		setting, from, to string
		want              Harm
	}{
		{api, "--etcd-prefix", "", "/kubernetes", RedirectsData},
		{api, "--etcd-prefix", "", "/registry", Harmless},
		{api, "--etcd-servers-overrides", "", "/events#https://b:2379", Harmless},
		{api, "--etcd-servers-overrides", "/events#https://b:2379", "/events#https://b:2379,/pods#https://b:2379", RedirectsData},
		{api, "--storage-compression-config", "", "/a.yaml", LosesData},
		{api, "--storage-compression-config", "/typo.yaml", "/a.yaml", Harmless},
		{api, "--storage-compression-config", "/a.yaml", "", Harmless},
		{api, "--audit-log-maxage", "", "30", ShortensHistory},
		{api, "--audit-log-maxage", "30", "0", Harmless},
		{api, "--service-account-issuer", "a", "b", InvalidatesCredentials},
		{controllers, "--node-monitor-grace-period", "", "5s", EvictsPods},
		{controllers, "--node-monitor-grace-period", "", "30s", Harmless},
		{controllers, "--node-monitor-grace-period", "1s", "15s", Harmless},
		{controllers, "--node-monitor-grace-period", "soon", "", Harmless},
		{api, "--audit-log-maxage", "2555", "", ShortensHistory},
		{controllers, "--controllers", "*,-nodelifecycle", "*", EvictsPods},
		{controllers, "--controllers", "tokencleaner", "*,tokencleaner", Harmless},
		{c.Kubelet, "evictionHard.pid.available", "90%", "10%", Harmless},
		{c.Kubelet, "enforceNodeAllocatable", "", "none", Harmless},
		{c.Kubelet, "featureGates.PodLifecycleSleepAction", "true", "", Harmless},
		{c.Etcd, "--unsafe-no-fsync", "", "1", LosesData},
		{c.Etcd, "--unsafe-no-fsync", "true", "", Harmless},
		{c.Kubelet, "cgroupsPerQOS", "", "false", RestartsContainers},
		{c.Kubelet, "--cgroup-driver", "systemd", "", RestartsContainers},
		{c.Kubelet, "imageMinimumGCAge", "0s", "5m", Harmless},
		{c.Kubelet, "allowedUnsafeSysctls", "a,b", "b,a,c", Harmless},
		{c.Kubelet, "allowedUnsafeSysctls", "a,b", "b", EvictsPods},
		{c.Kubelet, "evictionHard.pid.available", "", "99%", EvictsPods},
		{c.Kubelet, "featureGates.SidecarContainers", "", "false", EvictsPods},
		{c.Kubelet, "featureGates.SidecarContainers", "true", "", Harmless},
		{c.Kubelet, "featureGates.PodLevelResources", "true", "", EvictsPods},
	} {
		if got := HazardOf(tt.program, Change{tt.setting, tt.from, tt.to, 33}).Harm; got != tt.want {
			t.Errorf("%s %s from %q to %q: got harm %d, want %d", tt.program, tt.setting, tt.from, tt.to, got, tt.want)
		}
	}
}
