package topology

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed static_pod_qos.md
var staticPodQoSDoc string

// StaticPodQoS looks for components that the kernel throttles or that the kubelet may put out.
var StaticPodQoS = &checks.Check{
	ID:        "static-pod-qos",
	Component: collectors.Topology,
	Title:     "control-plane pods have CPU requests, top priority and no limits",
	Doc:       staticPodQoSDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title: "show requests, limits and priority class",
			Command: "kubectl get pods {of control-plane} -o " +
				"custom-columns='POD:.metadata.name,PRIORITY:.spec.priorityClassName," +
				"REQUESTS:.spec.containers[*].resources.requests,LIMITS:.spec.containers[*].resources.limits'",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "set a CPU request, no limits and priorityClassName: system-node-critical",
			Command: "vi {etc manifests/{component}.yaml}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
			Effect:  effect.EditManifest,
		},
	},
	Run: staticPodQoS,
}

// nodeCritical is the priority that kubeadm gives its static pods. Source:
// cmd/kubeadm/app/util/staticpod.
const nodeCritical = "system-node-critical"

func staticPodQoS(p *checks.Pass) {
	by, ok := pods(p, target("pods"))
	if !ok {
		return
	}
	for _, r := range []cluster.Role{cluster.RoleEtcd, cluster.RoleAPIServer, cluster.RoleControllers, cluster.RoleScheduler} {
		for _, i := range by[r] {
			t := collectors.Target{Component: collectors.Topology, Name: "pod/" + i.Pod, Node: i.Node}
			pod := condition.Ref{Kind: condition.RefPod, Namespace: i.Namespace, Name: i.Pod, Node: i.Node, Program: condition.Program(r)}
			var wrong, effects []string
			if i.CPULimit != "" {
				wrong = append(wrong, "a limit of "+i.CPULimit+" CPU")
				effects = append(effects, "it is throttled above the CPU limit")
			}
			if i.MemLimit != "" && r != cluster.RoleScheduler && r != cluster.RoleControllers {
				wrong = append(wrong, "a limit of "+i.MemLimit+" memory")
				effects = append(effects, "it is OOM-killed above the memory limit")
			}
			if i.Requests == "" {
				wrong = append(wrong, "no CPU request")
			}
			if i.Priority != nodeCritical && i.Static {
				wrong = append(wrong, "a priority class other than "+nodeCritical)
			}
			if len(wrong) > 0 {
				p.Info(t, "the pod has %s", phrase.And(wrong)).About(pod).WithEffect("%s", strings.Join(effects, ", and ")).
					Saw(cluster.Instances, "requests, limits, priority", strings.Join([]string{i.Requests, i.CPULimit, i.MemLimit, i.Priority}, ", "), "", "kubeadm's own manifests")
				continue
			}
			p.OK(t, "requests %s CPU, with no limits and priority class %s", i.Requests, i.Priority).About(pod)
		}
	}
}
