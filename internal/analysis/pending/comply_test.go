package pending

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
)

func TestAWorkloadCompliesBeforeThePolicyIsLifted(t *testing.T) {
	const (
		restricted = `violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container "app" must set securityContext.allowPrivilegeEscalation=false), ` +
			`unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]), ` +
			`runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), ` +
			`seccompProfile (pod or container "app" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")`
		baseline = `violates PodSecurity "baseline:latest": `
		raise    = "spec.hard"
		relax    = "pod-security.kubernetes.io/enforce"
	)
	spec := func(requests string) corev1.PodSpec {
		return corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{Requests: amounts(requests)}}}}
	}
	for _, c := range []struct {
		name, message, requests string
		hard, used              string
		// old is what each of the two pods of the previous revision requests, if there is one.
		old           string
		wasRolledBack bool
		user          int64
		first, second string
	}{
		{
			name: "the restricted level", message: restricted, second: relax,
			first: "--restrict app",
		},
		{
			name: "privileges", second: relax, first: "--remove spec.template.spec.hostPID securityContext.privileged",
			message: baseline + `host namespaces (hostPID=true), privileged (container "app" must not set securityContext.privileged=true)`,
		},
		{name: "a second attempt", message: restricted, wasRolledBack: true, second: relax, first: "--restrict app runAsUser=65532"},
		{name: "a second attempt with a user", message: restricted, wasRolledBack: true, user: 999, second: relax, first: "--restrict app"},
		{name: "a hostPath", message: baseline + `hostPath volumes (volume "data")`, first: "kubectl edit", second: relax},
		{name: "a truncated list", message: restricted[:len(restricted)-9], first: "kubectl edit", second: relax},
		{name: "an injected container", message: strings.ReplaceAll(restricted, `"app"`, `"proxy"`), first: "kubectl edit", second: relax},
		{
			name: "limits are required", message: "failed quota: team: must specify limits.cpu for: app; limits.memory for: app",
			requests: "cpu=100m", hard: "limits.cpu=900m,limits.memory=6Gi", first: "limits.cpu=300m limits.memory=1Gi requests.memory=128Mi",
		},
		{
			name: "the quota has no room for the required limits", message: "failed quota: team: must specify limits.cpu for: app",
			requests: "cpu=500m", hard: "limits.cpu=900m", first: "kubectl edit",
		},
		{
			name: "running pods would get a small memory limit", message: "failed quota: team: must specify limits.memory for: app",
			requests: "cpu=100m", old: "cpu=100m", hard: "limits.memory=300Mi", first: "kubectl edit",
		},
		{
			name: "only the surge does not fit", message: "exceeded quota: team, requested: requests.cpu=1, used: requests.cpu=2, limited: requests.cpu=2",
			requests: "cpu=1", old: "cpu=1", hard: "requests.cpu=2", used: "requests.cpu=2", first: `"maxSurge":0`, second: raise,
		},
		{
			name: "one pod exceeds the quota", message: "exceeded quota: team, requested: requests.cpu=4, used: requests.cpu=0, limited: requests.cpu=3",
			requests: "cpu=4", hard: "requests.cpu=3", first: "requests.cpu=1'", second: raise,
		},
		{
			name: "others use the quota", message: "exceeded quota: team, requested: requests.cpu=1, used: requests.cpu=2900m, limited: requests.cpu=3",
			requests: "cpu=1", hard: "requests.cpu=3", used: "requests.cpu=2900m", first: raise,
		},
		{
			name: "a default limit below the request", requests: "cpu=2", first: "limits.cpu=2",
			message: `Pod "web-a" is invalid: spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 500m`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}}
			deployment.Spec.Replicas, deployment.Spec.Template.Spec = new(int32(2)), spec(c.requests)
			old := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Name: "web-old", OwnerReferences: []metav1.OwnerReference{{Name: "web"}}}}
			if c.old != "" {
				old.Spec.Template.Spec, old.Status.Replicas = spec(c.old), 2
			}
			short := controllers.Short{Kind: "ReplicaSet", Namespace: "shop", Name: "web-new", Deployment: "web", Missing: 1, Message: c.message}
			quota := controllers.Quota{Namespace: "shop", Name: "team", Hard: amounts(c.hard), Used: amounts(c.used)}
			g := NotCreatedGroups(Input{Shortage: controllers.Shortage{Of: []controllers.Short{short}}, Quotas: []controllers.Quota{quota}})[0]
			read := func(Workload) objects.Object { return deployment }
			rejected := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Name: "web-new", OwnerReferences: old.OwnerReferences}}
			if c.wasRolledBack {
				old.CreationTimestamp, old.Spec.Replicas = metav1.Unix(1, 0), new(int32(0))
				old.Spec.Template.Spec.Containers = []corev1.Container{{SecurityContext: &corev1.SecurityContext{RunAsNonRoot: new(true)}}}
				if c.user != 0 {
					deployment.Spec.Template.Spec.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &c.user}
				}
			}
			g.Changes = g.Comply(read, func(string) []*appsv1.ReplicaSet { return []*appsv1.ReplicaSet{old, rejected} })
			g.Changes = g.Weigh(read)

			first := strings.Join(g.Changes[0].Commands, " ")
			for want := range strings.FieldsSeq(c.first) {
				if !strings.Contains(first, want) {
					t.Errorf("got %s, want %s in it", first, want)
				}
			}
			if (!c.wasRolledBack || c.user != 0) && strings.Contains(first, "runAsUser") {
				t.Errorf("got %s, which replaces the image's user", first)
			}
			if repairs := g.Admit(); c.second != "" && (len(repairs) != 2 || !strings.Contains(strings.Join(repairs[1].Action.Args(), " "), c.second)) {
				t.Errorf("got %+v, want %s as the second choice", repairs, c.second)
			}
		})
	}
}

func TestAStatefulSetThatIsRecreatedKeepsItsRunningPods(t *testing.T) {
	var r refusal
	r.Kind, r.Namespace, r.Name, r.Missing = "StatefulSet", "shop", "db", 1
	r.Message = `violates PodSecurity "baseline:latest": host namespaces (hostPID=true)`
	for strategy, want := range map[appsv1.StatefulSetUpdateStrategyType]bool{"RollingUpdate": true, "Recreate": false} {
		set := &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: new(int32(3)), UpdateStrategy: appsv1.StatefulSetUpdateStrategy{Type: strategy}}}
		set.Spec.Template.Spec = corev1.PodSpec{HostPID: true, Containers: []corev1.Container{{Name: "db"}}}
		a, _ := readApplicant(r, func(Workload) objects.Object { return set }, nil)
		if _, isEdited := a.meetPodSecurity(); isEdited != want {
			t.Errorf("%s: got an edit: %t, want %t", strategy, isEdited, want)
		}
	}
}
