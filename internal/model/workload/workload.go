// Package workload reads the name of a workload as kubectl takes it, such as deploy/cart, and says whether its pods are ready.
// It does the same for a Node, a Service and a PersistentVolumeClaim.
package workload

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Kind is a kind of workload, as the API spells it.
type Kind string

// The kinds.
const (
	Deployment  Kind = "Deployment"
	StatefulSet Kind = "StatefulSet"
	DaemonSet   Kind = "DaemonSet"
	Job         Kind = "Job"
	Pod         Kind = "Pod"

	Node    Kind = "Node"
	Service Kind = "Service"
	Claim   Kind = "PersistentVolumeClaim"
)

var kinds = map[Kind]struct{ apiVersion, short string }{
	Deployment: {"apps/v1", "deploy"}, StatefulSet: {"apps/v1", "sts"}, DaemonSet: {"apps/v1", "ds"}, Job: {"batch/v1", "job"}, Pod: {"v1", "po"},
	Node: {"v1", "no"}, Service: {"v1", "svc"}, Claim: {"v1", "pvc"},
}

// IsWorkload reports whether the kind is a pod, or makes pods.
func (k Kind) IsWorkload() bool { return k != Node && k != Service && k != Claim }

// A Ref names a workload. Its namespace is empty if that is not known.
type Ref struct {
	Kind      Kind   `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// Parse reads KIND/NAME. The kind may be singular, plural or short, and have its API group: deployments.apps/cart.
func Parse(arg string) (Ref, bool) {
	resource, name, _ := strings.Cut(arg, "/")
	resource, group, hasGroup := strings.Cut(strings.ToLower(resource), ".")
	for kind, k := range kinds {
		isKind := resource == k.short || strings.TrimSuffix(resource, "s") == strings.ToLower(string(kind))
		if isKind && (!hasGroup || strings.HasPrefix(k.apiVersion, group+"/")) && len(validation.IsDNS1123Subdomain(name)) == 0 {
			return Ref{Kind: kind, Name: name}, true
		}
	}
	return Ref{}, false
}

// String is "Deployment shop/cart".
func (r Ref) String() string {
	return string(r.Kind) + " " + strings.TrimPrefix(r.Namespace+"/"+r.Name, "/")
}

// Args selects it in a command: "deployment/cart -n shop".
func (r Ref) Args() string {
	return strings.ToLower(string(r.Kind)) + "/" + r.Name + phrase.Prefixed(" -n ", r.Namespace)
}

// API returns how objects of the kind are read.
func (k Kind) API() objects.Kind {
	api, _ := objects.Of(kinds[k].apiVersion, string(k))
	return api
}

// A State says how far a workload is.
type State struct {
	Ref
	// Ready counts its ready pods or, for a Job, its completions and ready pods. Desired is how many it should have.
	// For a Service they count endpoints. Ready is 1 for a Node that is Ready, and for a claim that is bound.
	Ready   int `json:"ready"`
	Desired int `json:"desired"`
	// Settled is set if it has its pods, of its present template, and its controller has seen its last change.
	Settled bool `json:"settled"`
}

// StateOf returns the state of an object of that kind.
func StateOf(kind Kind, o objects.Object) State {
	s := State{Ref: Ref{kind, o.GetNamespace(), o.GetName()}}
	set := func(ready, desired int32, isCurrent bool) {
		s.Ready, s.Desired, s.Settled = int(ready), int(desired), isCurrent && ready >= desired
	}
	switch w := o.(type) {
	case *appsv1.Deployment:
		desired := kube.Desired(w.Spec.Replicas)
		hasOldPods := w.Status.Replicas > w.Status.UpdatedReplicas
		set(w.Status.ReadyReplicas, desired, w.Status.ObservedGeneration >= w.Generation && !hasOldPods)
	case *appsv1.StatefulSet: // a partition or OnDelete keeps old pods on purpose
		set(w.Status.ReadyReplicas, kube.Desired(w.Spec.Replicas), w.Status.ObservedGeneration >= w.Generation)
	case *appsv1.DaemonSet:
		set(w.Status.NumberReady, w.Status.DesiredNumberScheduled, w.Status.ObservedGeneration >= w.Generation)
	case *batchv1.Job:
		working := w.Status.Succeeded
		if w.Status.Ready != nil {
			working += *w.Status.Ready
		}
		s.Ready, s.Desired = int(working), int(kube.Desired(w.Spec.Completions))
		s.Settled = s.Ready >= s.Desired || (w.Status.Active > 0 && working-w.Status.Succeeded >= w.Status.Active)
	case *corev1.Pod:
		s.Desired = 1
		for _, c := range w.Status.Conditions {
			if w.Status.Phase == corev1.PodSucceeded || (c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue) {
				s.Ready, s.Settled = 1, true
			}
		}
	case *corev1.Node:
		s.Desired = 1
		for _, c := range w.Status.Conditions {
			if c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue {
				s.Ready, s.Settled = 1, !w.Spec.Unschedulable
			}
		}
	case *corev1.PersistentVolumeClaim:
		if s.Desired = 1; w.Status.Phase == corev1.ClaimBound {
			s.Ready, s.Settled = 1, true
		}
	case *corev1.Service: // any other type needs AddEndpoints
		s.Settled = w.Spec.Type == corev1.ServiceTypeExternalName
	}
	return s
}

// AddEndpoints counts the endpoints in one of a Service's slices. One that is ready settles the Service.
func (s *State) AddEndpoints(slice *discoveryv1.EndpointSlice) {
	for _, endpoint := range slice.Endpoints {
		s.Desired++
		if ready := endpoint.Conditions.Ready; ready == nil || *ready {
			s.Ready, s.Settled = s.Ready+1, true
		}
	}
}
