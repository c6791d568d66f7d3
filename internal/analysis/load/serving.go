package load

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// Exposure says which workloads can receive requests. Its zero value knows nothing.
type Exposure struct {
	// podLabels has the labels of each workload's pods, as text. It lacks the workloads that can listen on a node's address.
	podLabels map[Workload]string
	services  map[string][]service // by namespace
}

type service struct {
	name string
	// selector is empty if something else writes the endpoints.
	selector string
	// hasTraffic is set if it has a port for more than metrics.
	hasTraffic bool
}

// Serving shares its lists with the facts of package controllers.
var Serving = &collectors.Fact[Exposure]{
	ID:      "load.serving",
	Doc:     "the Services that select the pods of each Deployment and StatefulSet",
	Needs:   []collectors.Any{cluster.Clock}, // so that it is ready with the other facts about these lists
	Targets: collectors.Single(collectors.Target{Component: collectors.Controllers, Addr: "kube:"}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{
			collectors.ListOf("/api/v1/services"),
			collectors.ListOf("/apis/apps/v1/deployments"),
			collectors.ListOf("/apis/apps/v1/statefulsets"),
		}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Exposure] {
		e := Exposure{podLabels: map[Workload]string{}, services: map[string][]service{}}
		return collectors.Folder[Exposure]{
			Add: func(_ int, o objects.Object) { e.add(o) },
			Done: func(answers []collectors.Answered) (Exposure, error) {
				if answers[0].Partial {
					return Exposure{}, collectors.NotListed("services", "the evidence holds only a part of the Services")
				}
				return e, nil
			},
		}
	},
}

func (e Exposure) add(o objects.Object) {
	ref := sample.Ref{Namespace: strings.Clone(o.GetNamespace()), Name: strings.Clone(o.GetName())}
	switch o := o.(type) {
	case *appsv1.Deployment:
		e.addWorkload(Workload{"Deployment", ref}, o.Spec.Template)
	case *appsv1.StatefulSet:
		e.addWorkload(Workload{"StatefulSet", ref}, o.Spec.Template)
	case *corev1.Service:
		isAPIServer := ref.Namespace == "default" && ref.Name == "kubernetes"
		if isAPIServer || o.Spec.Type == corev1.ServiceTypeExternalName {
			return
		}
		hasTraffic := slices.ContainsFunc(o.Spec.Ports, func(p corev1.ServicePort) bool {
			return !strings.Contains(o.Name, "metrics") && !strings.Contains(p.Name, "metrics")
		})
		e.services[ref.Namespace] = append(e.services[ref.Namespace], service{ref.Name, labels.Set(o.Spec.Selector).String(), hasTraffic})
	}
}

func (e Exposure) addWorkload(w Workload, pod corev1.PodTemplateSpec) {
	hasHostPort := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort != 0 })
	}
	if !pod.Spec.HostNetwork && !slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), hasHostPort) {
		e.podLabels[w] = labels.Set(pod.Labels).String()
	}
}

// ServiceOf returns a Service through which a workload gets traffic or the calls of a webhook, or "" if there is none.
// The answer is unknown if the workload may be reached in another way, or if its Services seem to be only for metrics.
func (e Exposure) ServiceOf(w Workload) (name string, isKnown bool) {
	pod, err := labels.ConvertSelectorToLabelsMap(e.podLabels[w])
	if err != nil || len(pod) == 0 {
		return "", false
	}
	isKnown = true
	for _, s := range e.services[w.Namespace] {
		selector, err := labels.ConvertSelectorToLabelsMap(s.selector)
		switch {
		case err != nil, len(selector) == 0:
			isKnown = false
		case s.hasTraffic && selector.AsSelector().Matches(pod):
			return s.name, true
		case maySelect(selector, pod):
			isKnown = false
		}
	}
	return "", isKnown
}

// addedLabels are those that Kubernetes adds to the labels of a pod template.
var addedLabels = []string{
	appsv1.DefaultDeploymentUniqueLabelKey, appsv1.ControllerRevisionHashLabelKey, appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel,
}

// maySelect reports whether a selector may match the pods of a template. A pod can get further labels, such as the role of
// a database's primary.
func maySelect(selector, template labels.Set) bool {
	if labels.Conflicts(selector, template) {
		return false
	}
	for key := range selector {
		if template.Has(key) || slices.Contains(addedLabels, key) {
			return true
		}
	}
	return false
}
