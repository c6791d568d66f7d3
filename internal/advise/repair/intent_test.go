package repair

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestOnlyAHarmlessRevertLeavesItsQuestionToTheDiagnosis(t *testing.T) {
	for name, tt := range map[string]struct {
		aspect                  drift.Aspect
		settings                []string
		present, unless, losing string
		want                    bool
	}{
		"an address":                   {drift.Flags, []string{"listen-client-urls"}, "https://10.0.0.9:2379", onPurpose, "", true},
		"a CA that was removed":        {drift.KubeletConfig, []string{"authentication.x509.clientCAFile"}, "", onPurpose, "", true},
		"another CA":                   {drift.KubeletConfig, []string{"authentication.x509.clientCAFile"}, "/etc/new-ca.crt", onPurpose, "", false},
		"with a security setting":      {drift.Flags, []string{"bind-address", "tls-max-version"}, "", onPurpose, "", false},
		"the confinement of a service": {drift.UnitSettings, []string{"PrivateMounts"}, "yes", onPurpose, "", false},
		"a service's PATH":             {drift.UnitSettings, []string{"PATH"}, "/opt/bin", onPurpose, "", true},
		"PATH with a confinement":      {drift.UnitSettings, []string{"PATH", "ProtectSystem"}, "/opt/bin", onPurpose, "", false},
		"the cgroup driver":            {drift.RuntimeConfig, []string{"runc.options.SystemdCgroup"}, "true", onPurpose, "", true},
		"a sandboxed runtime":          {drift.RuntimeConfig, []string{"runc.runtime_type"}, "io.containerd.runsc.v1", onPurpose, "", false},
		"a revert that loses":          {drift.Flags, []string{"emulated-version"}, "1.33", onPurpose, "the option to roll back", false},
		"a question about data":        {drift.Flags, []string{"data-dir"}, "/mnt/etcd", hasNewerData, "", false},
	} {
		var x drift.Drift
		x.Aspect, x.Present = tt.aspect, drift.ValueOf(tt.present)
		file := new(edit.File)
		for _, setting := range tt.settings {
			file.Changes = append(file.Changes, edit.Change{Op: edit.Set, Name: setting})
		}
		r := checks.Remedy{Action: file, Unless: tt.unless}
		r.Cost.GivesUp = tt.losing
		got := WithDecidableIntent(r, x)
		if got.When.AsksIntent() != tt.want || (got.Unless == "") != tt.want {
			t.Errorf("%s: got when %q, unless %q", name, got.When, got.Unless)
		}
	}
}

func TestOnlyTheMountOfAClientsKubeconfigHoldsNoData(t *testing.T) {
	for _, tt := range []struct {
		program condition.Program
		mount   string
		want    bool
	}{
		{condition.Scheduler, "/etc/kubernetes/scheduler.conf", true},
		{condition.Controllers, "/etc/kubernetes/controller-manager.conf", true},
		{condition.Controllers, "/etc/kubernetes/pki", false},
		{condition.APIServer, "/etc/kubernetes/encryption.conf", false},
		{condition.Etcd, "/var/lib/etcd", false},
	} {
		var x drift.Drift
		x.Programs, x.Aspect, x.Setting = []condition.Program{tt.program}, drift.HostPaths, "the hostPath of "+tt.mount
		remount := &edit.File{Changes: []edit.Change{{Op: edit.Remount, Name: tt.mount}}}
		got := WithDecidableIntent(checks.Remedy{Action: remount, Unless: hasNewerData}, x)
		if got.When.AsksIntent() != tt.want || (got.Unless == "") != tt.want {
			t.Errorf("%s of %s: got when %q, unless %q", tt.mount, tt.program, got.When, got.Unless)
		}
	}
}
