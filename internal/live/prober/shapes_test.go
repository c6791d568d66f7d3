package prober

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

func TestACanaryThatCouldDisturbIsNotCreated(t *testing.T) {
	const forbidden = `403 pods is forbidden: User "a" cannot create resource "pods" in API group "" in the namespace "default"`
	for _, test := range []struct {
		name    string
		cluster *cluster
		created bool
	}{
		{"the default priority", &cluster{admitPod: `"priority":0,"schedulerName":"default-scheduler"`}, true},
		{"a raised priority", &cluster{admitPod: `"priorityClassName":"gold","priority":500`}, false},
		{"one that never preempts", &cluster{admitPod: `"priorityClassName":"gold","priority":500,"preemptionPolicy":"Never"`}, true},
		{"another scheduler", &cluster{admitPod: `"schedulerName":"batch"`}, false},
		{"a fixed node", &cluster{admitPod: `"nodeName":"n2"`}, false},
		{"no permission for the dry run", &cluster{reject: map[string]string{"POST pods": forbidden}}, false},
		{"a webhook that is down", &cluster{reject: map[string]string{"POST pods": webhookDown}}, false},
		{"a webhook without dry runs", &cluster{reject: map[string]string{"POST pods": `400 admission webhook "a.example" does not support dry run`}}, false},
	} {
		r := test.cluster.prober(t).Run(t.Context())
		if got := slices.Contains(test.cluster.posted, "deployments"); got != test.created || r.Step(canary.Deployed).Outcome == canary.Failed {
			t.Errorf("%s: created %t with %+v, want %t and no failure", test.name, got, r.Step(canary.Deployed), test.created)
		}
	}
}

func TestNoCanaryRunsOnAVirtualNode(t *testing.T) {
	c := &cluster{}
	p := c.prober(t)
	c.objects["nodes/n1"].SetLabels(map[string]string{"type": "virtual-kubelet"})
	if s := p.Run(t.Context()).Step(canary.Deployed); s.Outcome != canary.Skipped || !strings.Contains(s.Detail, "virtual nodes") {
		t.Errorf("got %+v, want it skipped", s)
	}
}

func TestAPodThatDiffersFromItsDryRunIsWithdrawn(t *testing.T) {
	for status, node := range map[string]string{"": "", "nominatedNodeName: n1, conditions: [{type: PodScheduled, reason: Unschedulable}]": "n1"} {
		c := &cluster{pod: "{spec: {priority: 500}, status: {" + status + "}}"}
		r := c.prober(t).Run(t.Context())
		if s := r.Step(canary.Scheduled); s.Outcome != canary.Skipped || r.PreemptedOn != node || len(c.left()) > 0 {
			t.Errorf("got %+v, a preemption on %q and %v left, want it skipped, %q and nothing", s, r.PreemptedOn, c.left(), node)
		}
	}
}

func TestWhatAdmissionInjects(t *testing.T) {
	const (
		pod = `{spec: {nodeName: n1, initContainers: [{name: mesh, restartPolicy: Always}], containers: [{name: canary}],
  volumes: [{name: certs}, {name: kube-api-access-x}]}, status: {initContainerStatuses: [{name: mesh, %s}], containerStatuses: [{name: canary, %s}]}}`
		initializing = "state: {waiting: {reason: PodInitializing}}"
	)
	for _, test := range []struct {
		name, injected, own, unmounted string
		want                           canary.Outcome
	}{
		{"it runs and waits", "state: {running: {}}", initializing, "", canary.Skipped},
		{"it keeps exiting", "lastState: {terminated: {reason: Error}}", initializing, "", canary.Skipped},
		{"its image is missing", "state: {waiting: {reason: ImagePullBackOff}}", initializing, "", canary.Skipped},
		{"it is not ready beside the canary", "started: true, state: {running: {}}", "ready: true", "", canary.Skipped},
		{"its volume is missing", initializing, initializing, "certs", canary.Skipped},
		{"the token is missing too", initializing, initializing, "certs kube-api-access-x", canary.Failed},
		{"the pod has no sandbox", initializing, initializing, "", canary.Failed},
		{"the runtime cannot start it", "lastState: {terminated: {reason: StartError}}", initializing, "", canary.Failed},
		{"the canary itself does not start", "started: true, state: {running: {}}", "state: {waiting: {reason: CreateContainerError}}", "", canary.Failed},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := &cluster{pod: fmt.Sprintf(pod, test.injected, test.own)}
			for volume := range strings.FieldsSeq(test.unmounted) {
				c.add("events", fmt.Sprintf(`{metadata: {name: %s}, reason: FailedMount, message: 'MountVolume.SetUp failed for volume %[1]q'}`, volume), nil)
			}
			if s := c.prober(t).Run(t.Context()).Step(canary.Ready); s.Outcome != test.want {
				t.Errorf("got %+v, want %s", s, test.want)
			}
		})
	}
}

func TestServiceProxies(t *testing.T) {
	silence := os.ErrDeadlineExceeded
	for _, test := range []struct {
		name, from, agents string
		podErr, emptyErr   error
		want               canary.Outcome
	}{
		{"kube-proxy and a policy", "cp", "kube-proxy-a", silence, syscall.ECONNREFUSED, canary.Done},
		{"Cilium and a policy", "cp", "cilium-a kube-proxy-a", silence, syscall.EHOSTUNREACH, canary.Skipped},
		{"Cilium on an old kernel", "cp", "", silence, syscall.EPERM, canary.Skipped},
		{"a replacement that drops", "cp", "antrea-agent-a", silence, silence, canary.Skipped},
		{"it does not reach its own node's pod", "n1", "antrea-agent-a", silence, silence, canary.Failed},
		{"a stalled kube-proxy", "cp", "calico-node-a kube-proxy-a", silence, silence, canary.Failed},
		{"a router rejects the address", "cp", "kube-proxy-a", syscall.EHOSTUNREACH, syscall.EHOSTUNREACH, canary.Failed},
		{"no Service proxy", "cp", "haproxy-cp", silence, silence, canary.Failed},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := &cluster{}
			c.add("nodes", "metadata: {name: cp}", nil)
			for name := range strings.FieldsSeq(test.agents) {
				c.add("pods", `{metadata: {name: `+name+`}, spec: {hostNetwork: true}, status: {conditions: [{type: Ready, status: "True"}]}}`, nil)
			}
			p := c.prober(t)
			p.Node = test.from
			p.dial = func(_ context.Context, to netip.AddrPort) error {
				return map[uint16]error{podPort: test.podErr, emptyPort: test.emptyErr}[to.Port()]
			}
			if s := p.Run(t.Context()).Step(canary.Reached); s.Outcome != test.want {
				t.Errorf("got %+v, want %s", s, test.want)
			}
		})
	}
}
