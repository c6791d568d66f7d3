package graph

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
)

// Objects resolves the references between API objects: Service → workload → ServiceAccount and ConfigMap, and
// ServiceAccount → binding → role.
type Objects struct {
	Addons, RBAC defaults.Objects
	// HasNodes is unset if a DaemonSet without pods may just have no node yet.
	HasNodes bool
}

// A Workload is a Deployment or DaemonSet of kube-system.
type Workload struct {
	Ref objects.Ref
	corev1.PodTemplateSpec
	Idle    bool // it wants no pod
	Serving bool // it has a ready pod
}

// Workloads lists them in order.
func (g Objects) Workloads() (out []Workload) {
	for _, r := range g.Addons.Refs("Deployment", "DaemonSet") {
		switch o := g.Addons.Get(r).(type) {
		case *appsv1.Deployment:
			out = append(out, Workload{r, o.Spec.Template, o.Spec.Replicas != nil && *o.Spec.Replicas == 0, o.Status.ReadyReplicas > 0})
		case *appsv1.DaemonSet:
			idle := g.HasNodes && o.Status.DesiredNumberScheduled == 0 && o.Status.ObservedGeneration > 0
			out = append(out, Workload{r, o.Spec.Template, idle, o.Status.NumberReady > 0})
		}
	}
	return out
}

// Ports returns those of all containers, and the first for UDP.
func (w Workload) Ports() (all []corev1.ContainerPort, udp int32) {
	for _, c := range w.Spec.Containers {
		all = append(all, c.Ports...)
	}
	if i := slices.IndexFunc(all, func(p corev1.ContainerPort) bool { return p.Protocol == corev1.ProtocolUDP }); i >= 0 {
		udp = all[i].ContainerPort
	}
	return all, udp
}

// Behind reports whether a Service, which may be nil, selects the workload's pods.
func (w Workload) Behind(svc *corev1.Service) bool {
	return svc != nil && len(svc.Spec.Selector) > 0 && labels.SelectorFromSet(svc.Spec.Selector).Matches(labels.Set(w.Labels))
}

func (w Workload) account() objects.Ref {
	return defaults.InSystem("ServiceAccount", cmp.Or(w.Spec.ServiceAccountName, "default"))
}

// A Reference leads from a pod template to an object that its pods cannot start without.
type Reference struct {
	To    objects.Ref
	Field string // tells apart those of one template
	Path  string // in the pod's spec
}

// Dangling returns the references of a workload to objects that do not exist.
func (g Objects) Dangling(w Workload) []Reference {
	all := []Reference{{w.account(), "serviceAccountName", "serviceAccountName"}}
	for _, v := range w.Spec.Volumes {
		if c := v.ConfigMap; c != nil && (c.Optional == nil || !*c.Optional) {
			all = append(all, Reference{defaults.InSystem("ConfigMap", c.Name), "volume-" + v.Name, "volumes[name=" + v.Name + "].configMap.name"})
		}
	}
	return slices.DeleteFunc(all, func(r Reference) bool { return g.Addons.Get(r.To) != nil })
}

// RunsAs reports whether a workload that wants pods has a ServiceAccount.
func (g Objects) RunsAs(account objects.Ref) bool {
	return slices.ContainsFunc(g.Workloads(), func(w Workload) bool { return !w.Idle && w.account() == account })
}

// Bound reports whether a ClusterRoleBinding may give a ServiceAccount a role. The defaults for its groups only allow discovery.
func (g Objects) Bound(account objects.Ref, policy []defaults.Default) bool {
	groups := []string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:" + account.Namespace}
	return slices.ContainsFunc(g.RBAC.Refs("ClusterRoleBinding"), func(r objects.Ref) bool {
		isDefault := slices.ContainsFunc(policy, func(d defaults.Default) bool { return d.Ref == r })
		return slices.ContainsFunc(g.RBAC.Get(r).(*objects.RBAC).Subjects, func(s objects.Ref) bool {
			if s.Kind == "Group" {
				return !isDefault && slices.Contains(groups, s.Name)
			}
			return defaults.User(s) == defaults.User(account)
		})
	})
}
