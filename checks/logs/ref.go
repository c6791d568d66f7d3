package logs

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// apiKinds restores the spelling of kinds, which hits keep in lower case.
var apiKinds = []condition.RefKind{
	"APIService", "CertificateSigningRequest", "ClusterOperator", "ComponentStatus", "ConfigMap", "CronJob",
	"CustomResourceDefinition", "DaemonSet", "Deployment", "EndpointSlice", "Endpoints", "HorizontalPodAutoscaler", "Ingress",
	"Job", "Lease", "MachineConfigPool", "Namespace", "Node", "PersistentVolume", "PersistentVolumeClaim", "Pod",
	"PodDisruptionBudget", "ReplicaSet", "ReplicationController", "ResourceQuota", "Secret", "Service", "ServiceAccount",
	"StatefulSet", "StorageClass", "VolumeAttachment",
}

// apiKind returns a kind as the API spells it. That of a custom resource stays as kubectl prints it.
func apiKind(name string) condition.RefKind {
	for _, kind := range apiKinds {
		if strings.EqualFold(string(kind), name) {
			return kind
		}
	}
	return condition.RefKind(name)
}

// subjectRef returns what a hit is about, or the zero Ref if that is just what its target names.
func (r reading) subjectRef(t collectors.Target) condition.Ref {
	kind, namespace, name := objectOf(r.hit)
	crashing := interpret.CrashingPod.Find(r.hit.Sample)
	switch pod := r.log.Container; {
	case r.remote() != "":
	case kind == "node":
		return condition.Ref{Kind: apiKind(kind), Name: name}
	case r.hit.Object != "", kind == claimKind: // a controller only reports the trouble of a claim
		return condition.Ref{Kind: apiKind(kind), Namespace: namespace, Name: name}
	case t.Component == collectors.Pods && name != "" && t.Name == path.Join(namespace, name):
		return condition.Ref{Kind: "Pod", Namespace: namespace, Name: name}
	case t.Component == collectors.Pods && t.Name != "" && pod.Pod != "":
		return condition.Ref{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Pod, Node: t.Node}
	case crashing != nil && r.Entities["container"] != "": // the kubelet only reports it
		return condition.Ref{Kind: condition.RefPod, Namespace: crashing["namespace"], Name: crashing["name"], Node: t.Node}
	case t.Component == collectors.Nodes && r.daemon() == condition.Kubelet: // the node has other writers
		ref := condition.Ref{Kind: condition.RefProcess, Program: condition.Kubelet, Node: t.Node}
		if t.Node == "" && t.Name != r.hit.Emitter {
			ref.Name = t.Name // only this tells it from other kubelets
		}
		return ref
	case t.Component == collectors.Controllers && t.Name == "" && r.mayBeOfAnyController():
		return condition.Ref{Kind: condition.RefCluster}
	}
	return condition.Ref{}
}

// mayBeOfAnyController reports whether a hit is one that controllers outside kube-controller-manager write too, and nothing
// says that it wrote this one.
func (r reading) mayBeOfAnyController() bool {
	isOutside := func(e interpret.Emitter) bool {
		return e == interpret.Autoscaler || condition.Program(e) == condition.CloudController
	}
	return r.daemon() != condition.Controllers && slices.ContainsFunc(r.Entry.Check.Logs, isOutside)
}

// daemon returns the cluster component that wrote a hit, or "". The emitter K3s stands for several distributions.
func (r reading) daemon() condition.Program {
	switch by := interpret.Emitter(r.hit.Emitter); {
	case by == interpret.Runtime:
		return condition.Runtime
	case by.Daemon() && by != interpret.K3s:
		return condition.Program(by)
	}
	return ""
}

// otherWriter returns the program or pod that wrote a hit, or "" if that is unknown or is the finding's subject.
func (r reading) otherWriter(t collectors.Target, subject condition.Ref) string {
	writer := r.daemon()
	if writer == "" && r.remote() != "" {
		return r.log.Container.Pod
	}
	isTarget := r.remote() == "" && subject.Kind == "" && cluster.Process(cluster.Role(writer), "", "").Component == t.Component
	if isTarget || subject.Program == writer {
		return ""
	}
	return string(writer)
}
