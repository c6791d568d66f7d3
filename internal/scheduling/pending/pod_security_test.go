package pending

import (
	"strings"
	"testing"
)

func TestPodSecurityIsRelaxedNoFurtherThanNeeded(t *testing.T) {
	const capabilities = `unrestricted capabilities (container "a" must not include %s in securityContext.capabilities.add)`
	adding := func(list string) string { return strings.Replace(capabilities, "%s", list, 1) }
	for _, tt := range []struct{ level, violation, want string }{
		{"restricted", `runAsNonRoot != true (container "privileged" must set securityContext.runAsNonRoot=true)`, "baseline"},
		{"restricted", `restricted volume types (volume "a" uses restricted volume type "nfs")`, "baseline"},
		{"restricted", `restricted volume types (volume "a" uses restricted volume type "hostPath")`, "privileged"},
		{"restricted", `host namespaces (hostNetwork=true), runAsUser=0 (pod must not set runAsUser=0)`, "privileged"},
		{"restricted", adding(`"CHOWN", "KILL"`), "baseline"},
		{"restricted", adding(`"CHOWN", "NET_ADMIN"`), "privileged"},
		{"baseline", `hostPort (container "a" uses hostPort 80)`, "privileged"},
	} {
		var r refusal
		r.Message = `violates PodSecurity "` + tt.level + `:latest": ` + tt.violation
		if got := relaxPodSecurity("shop", tt.level, []refusal{r}).Summary; !strings.HasSuffix(got, " to "+tt.want) {
			t.Errorf("%s: got %q, want the level %s", r.Message, got, tt.want)
		}
	}
}

func TestOnePrivilegedWorkloadDoesNotOpenTheNamespace(t *testing.T) {
	var ordinary, agent refusal
	ordinary.Message, agent.Message = `"restricted:latest": runAsUser=0 (pod must not set runAsUser=0)`, `"restricted:latest": host namespaces (hostPID=true)`
	if got := relaxPodSecurity("shop", "restricted", []refusal{agent, ordinary}).Summary; !strings.HasSuffix(got, " to baseline") {
		t.Errorf("got %q", got)
	}
}
