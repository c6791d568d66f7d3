package objectedit

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
)

const proxy = "/apis/apps/v1/namespaces/shop/daemonsets/proxy"

// newProxyServer has a kube-proxy that mounts the ConfigMap. A new Service has the outcome that reach gives, by the number of writes.
func newProxyServer(t *testing.T, reach func(writes int) canary.Outcome) *server {
	s := newServer(t)
	s.runner.Timeout = time.Minute
	s.put(proxy, parse(t, `{apiVersion: apps/v1, kind: DaemonSet, spec: {selector: {}, template: {spec: {
		serviceAccountName: proxy, containers: [{name: proxy, image: 'example.com/kube-proxy:v1'}], volumes: [{configMap: {name: settings}}]}}},
		status: {desiredNumberScheduled: 1, updatedNumberScheduled: 1, numberAvailable: 1}}`))
	writes := 0
	s.stored = func(document) {
		writes++
		s.put(shopPods+"new", parse(t, "{metadata: {"+controlled+"}, status: {phase: Pending, conditions: [{type: Ready, status: 'True'}]}}"))
	}
	s.cluster.try = func(context.Context, string, string) (t trial) {
		s.Lock()
		defer s.Unlock()
		t.Steps = []canary.Step{{Stage: canary.Ready, Outcome: canary.Done}, {Stage: canary.Reached, Outcome: reach(writes), Detail: "why"}}
		return t
	}
	return s
}

func TestAProxyIsJudgedByANewService(t *testing.T) {
	for _, tt := range []struct {
		before, after        canary.Outcome
		err, output, account string
	}{
		{canary.Done, canary.Done, "", "is verified\nseen to work: starting a pod, connecting to a new Service", "other"},
		{canary.Failed, canary.Done, "", "is verified", "other"},
		{canary.Done, canary.Failed, "the previous state is back", "a new Service worked before and fails now: why", "proxy"},
		{canary.Failed, canary.Failed, "", "not verified: connecting to a new Service fails", "other"},
		{canary.Done, canary.Skipped, "", "not verified: connecting to a new Service could not be tried: why", "other"},
	} {
		s := newProxyServer(t, func(writes int) canary.Outcome { return []canary.Outcome{tt.before, tt.after}[writes%2] })
		s.want(s.fix("daemonset/proxy", "set spec.template.spec.serviceAccountName=other"), tt.err, tt.output)
		s.wantField(proxy, "spec.template.spec.serviceAccountName", tt.account)
		if tt.err == "" {
			s.want(s.undo(), "", "is undone\n")
		}
	}
}

func TestNoCanaryRunsBeforeTheConfirmation(t *testing.T) {
	s := newProxyServer(t, func(int) canary.Outcome { t.Error("the canary ran"); return canary.Done })
	s.runner.Confirm = func(context.Context) bool { return false }
	s.want(s.fix("cm/settings", "set data.mode=new"), "not confirmed", "creates and deletes a Service")
	s.runner.DryRun = true
	s.want(s.fix("daemonset/proxy", "set spec.minReadySeconds=1"), "")
	s.want(s.fix("cm/settings", "delete"), "DaemonSet proxy cannot start without it")
}

func TestAConfigMapIsExercisedUntilItIsLoaded(t *testing.T) {
	var unedited time.Time
	s := newProxyServer(t, func(writes int) canary.Outcome {
		if writes == 0 {
			unedited = time.Now()
		} else if writes == 1 && time.Since(unedited) > 12*settle {
			return canary.Failed
		}
		return canary.Done
	})
	s.want(s.fix("cm/settings", "set data.mode=wrong"), "worked before and fails now")
	s.wantField(settings, "data.mode", "old")
	s.want(s.fix("cm/settings", "set data.mode=new"), "", "not verified: ktriage has not restarted the pods of DaemonSet proxy")
}

func TestRolesOfAddOns(t *testing.T) {
	services := []corev1.Service{{Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "names"}, Ports: []corev1.ServicePort{{Port: 53}}}}}
	for template, want := range map[string]role{
		"metadata: {labels: {app: names}}":                                                               dnsServer,
		"spec: {containers: [{ports: [{containerPort: 53}]}]}":                                           dnsServer,
		"spec: {containers: [{command: [/bin/kube-proxy]}]}":                                             serviceProxy,
		"spec: {volumes: [{hostPath: {path: /etc/cni/net.d}}]}":                                          networkAgent,
		"spec: {hostNetwork: true, containers: [{securityContext: {capabilities: {add: [NET_ADMIN]}}}]}": networkAgent,
		"spec: {hostNetwork: true, containers: [{image: node-exporter}, {image: kube-rbac-proxy}]}":      noRole,
	} {
		w := workloadOf(parse(t, "{apiVersion: apps/v1, kind: DaemonSet, spec: {template: {"+template+"}}}"))
		if got := roleOf(w, services); got != want {
			t.Errorf("%s: got role %d, want %d", template, got, want)
		}
	}
}

func TestTheRBACOfAProviderBelongsToIt(t *testing.T) {
	const rbac = "{apiVersion: rbac.authorization.k8s.io/v1, "
	const binding = rbac + "kind: ClusterRoleBinding, roleRef: {kind: ClusterRole, name: r}, subjects: [{kind: ServiceAccount, namespace: shop, name: proxy}]}"
	s := newProxyServer(t, nil)
	s.put("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/b", parse(t, binding))
	for text, want := range map[string]int{
		binding: 1,
		rbac + "kind: ClusterRole, metadata: {name: r}}":                   1,
		rbac + "kind: ClusterRole, metadata: {name: other}}":               0,
		"{kind: ServiceAccount, metadata: {namespace: shop, name: proxy}}": 1,
	} {
		if got := s.cluster.providersUsing(t.Context(), parse(t, text)); len(got) != want {
			t.Errorf("%s: got %d providers, want %d", text, len(got), want)
		}
	}
}

func TestAProxyIsNotVerifiedWhileTheDNSServiceFails(t *testing.T) {
	s := newProxyServer(t, func(int) canary.Outcome { return canary.Done })
	try := s.cluster.try
	s.cluster.try = func(ctx context.Context, namespace, node string) trial {
		result := try(ctx, namespace, node)
		result.Steps = append(result.Steps, canary.Step{Stage: prober.DNSReached, Outcome: canary.Failed, Detail: "timeout"})
		return result
	}
	s.want(s.fix("daemonset/proxy", "set spec.template.spec.serviceAccountName=other"), "", "not verified: connecting to the DNS Service fails")
}

func TestAnUndoThatLeavesServicesBrokenIsNotVerified(t *testing.T) {
	// Without a first trial, the record is like that of a release that had no exercises.
	for _, hasFirstTrial := range []bool{true, false} {
		outcome := canary.Done
		s := newProxyServer(t, func(int) canary.Outcome { return outcome })
		try := s.cluster.try
		if !hasFirstTrial {
			s.cluster.try = func(context.Context, string, string) trial { return trial{} }
		}
		s.want(s.fix("daemonset/proxy", "set spec.template.spec.serviceAccountName=other"), "")
		s.cluster.try, outcome = try, canary.Failed
		s.want(s.undo(), "", "is undone, but not verified: connecting to a new Service fails: why")
		s.wantField(proxy, "spec.template.spec.serviceAccountName", "proxy")
	}
}
