package pending

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/controllers"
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

func TestANodeAgentIsNotAskedToComply(t *testing.T) {
	const message = `violates PodSecurity "baseline:latest": hostPath volumes (volume "proc")`
	for kind, want := range map[string]string{"DaemonSet": "move DaemonSet agent to a namespace", "StatefulSet": "change the pod template"} {
		short := controllers.Short{Kind: kind, Namespace: "shop", Name: "agent", Missing: 1, Message: message}
		g := NotCreatedGroups(Input{Shortage: controllers.Shortage{Of: []controllers.Short{short}}})[0]
		if got := g.Changes[0].Summary; !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}

func TestTheCronJobOfARejectedJobIsEdited(t *testing.T) {
	const message = `violates PodSecurity "restricted:latest": runAsUser=0 (pod must not set runAsUser=0)`
	short := controllers.Short{Kind: "Job", Namespace: "shop", Name: "export-29000000", CronJob: "export", Missing: 1, Message: message}
	first := NotCreatedGroups(Input{Shortage: controllers.Shortage{Of: []controllers.Short{short}}})[0].Changes[0]
	if got, want := strings.Join(first.Commands, "\n"), "kubectl -n shop edit cronjob/export"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if want := "afterwards delete Job export-29000000"; !strings.Contains(first.Summary, want) {
		t.Errorf("got %q, want %q in it", first.Summary, want)
	}
}
