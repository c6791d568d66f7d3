package interpret

import "testing"

func TestAnUnknownSettingIsGivenItsReleases(t *testing.T) {
	for _, tc := range []struct {
		by         Emitter
		text, want string
	}{
		{APIServer, "Error: unknown flag: --cloud-config", "unknown flag --cloud-config: removed in 1.33"},
		{Kubelet, "Error: unknown flag: --cloud-config", "unknown flag --cloud-config: removed in 1.34"},
		{Scheduler, "Error: unknown flag: --cloud-config", "unknown flag --cloud-config: mistyped, or removed in this version"},
		{Scheduler, "Error: unknown flag: --emulated-version", "unknown flag --emulated-version: added in 1.31"},
		{Etcd, "flag provided but not defined: -experimental-memory-mlock", "unknown flag -experimental-memory-mlock: removed in 3.7, replaced by --memory-mlock"},
		{Controllers, "Error: unrecognized feature gate: JobSuccessPolicy", "unknown feature gate JobSuccessPolicy: added in 1.30, removed in 1.37"},
		{APIServer, `Error: enable-admission-plugins plugin "SecurityContextDeny" is unknown`, "unknown admission plugin SecurityContextDeny: removed in 1.30"},
	} {
		if r, _ := Message(tc.by, tc.text); r.Diagnosis != tc.want {
			t.Errorf("%s: %s\n got %s\nwant %s", tc.by, tc.text, r.Diagnosis, tc.want)
		}
	}
}
