package kube

import (
	"cmp"
	"fmt"
	"strings"
)

// The keys of the kubelet's pressure conditions, and of a node without a network.
const (
	DiskPressureTaint       = "node.kubernetes.io/disk-pressure"
	MemoryPressureTaint     = "node.kubernetes.io/memory-pressure"
	PIDPressureTaint        = "node.kubernetes.io/pid-pressure"
	NetworkUnavailableTaint = "node.kubernetes.io/network-unavailable"
)

const (
	startAgent = "get the agent that removes this startup taint running on %s"
	replace    = "wait for the autoscaler to replace or release %s"
	terminate  = "wait for the cloud provider to replace %s"
)

// taintFixes says, by taint key, what makes the taint's owner remove it.
var taintFixes = map[string]string{
	"node.kubernetes.io/not-ready":                   "get %s ready again",
	"node.kubernetes.io/unreachable":                 "get the kubelet of %s to report again",
	"node.kubernetes.io/out-of-service":              "bring %s back into service",
	NetworkUnavailableTaint:                          "repair the network of %s",
	MemoryPressureTaint:                              "relieve %s of its memory pressure",
	DiskPressureTaint:                                "relieve %s of its disk pressure",
	"node.kubernetes.io/out-of-disk":                 "free disk space on %s",
	PIDPressureTaint:                                 "relieve %s of its PID pressure",
	"node.cloudprovider.kubernetes.io/uninitialized": "get the cloud controller manager to initialize %s",
	"node.cloudprovider.kubernetes.io/shutdown":      "start the machine of %s",
	"node.cluster.x-k8s.io/uninitialized":            "get Cluster API to initialize %s",
	"karpenter.sh/unregistered":                      "get Karpenter to register %s",
	"cni.istio.io/not-ready":                         startAgent,
}

// IsManagedTaint reports whether a controller sets and removes the taint with that key, to mirror the state of its node. Such a taint
// comes back when it is removed, and a pod that tolerates it lands on a node that cannot run it. The only remedy is to fix the node.
func IsManagedTaint(key string) bool { return fixOfTaint(key) != "" }

// IsAutoscalerTaint reports whether a node autoscaler sets the taint with that key while it adds or removes the node.
func IsAutoscalerTaint(key string) bool {
	return purposeOfTaint(key) == ScaleDown || key == "karpenter.sh/unregistered"
}

// IsControlPlaneTaint reports whether the taint with that key reserves a node for the control plane.
func IsControlPlaneTaint(key string) bool {
	role, ok := strings.CutPrefix(key, "node-role.kubernetes.io/")
	return ok && (role == "control-plane" || role == "controlplane" || role == "master" || role == "etcd")
}

// TaintFix returns what to do about a managed taint, as an imperative. node is a noun phrase: "node cp-1".
func TaintFix(key, node string) string { return fmt.Sprintf(fixOfTaint(key), node) }

// taintFamilies are the fixes for keys that share a prefix.
var taintFamilies = map[string]string{
	"readiness.k8s.io/": "fix the node condition that a NodeReadinessRule requires of %s",
	"startup-taint.cluster-autoscaler.kubernetes.io/": startAgent,
}

func fixOfTaint(key string) string {
	domain, name, _ := strings.Cut(key, "/")
	if name == "agent-not-ready" { // Cilium and the EBS and EFS CSI drivers
		return startAgent
	}
	switch purposeOfTaint(key) {
	case ScaleDown:
		return replace
	case Termination:
		return terminate
	}
	return cmp.Or(taintFixes[key], taintFamilies[domain+"/"])
}
