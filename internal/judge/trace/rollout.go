package trace

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A rollout is the change of a Deployment's template that brought what blocks a pod.
type rollout struct {
	from, to *appsv1.ReplicaSet
	what     string // "raised the cpu request from 1 to 64"
	ready    int    // pods, of all revisions
}

// recreated is how soon after its ReplicaSet a pod must have been created to date from the rollout.
const recreated = 2 * time.Minute

func revision(rs *appsv1.ReplicaSet) int {
	n, _ := strconv.Atoi(rs.Annotations["deployment.kubernetes.io/revision"]) // 0 if it has none
	return n
}

// revisions returns the ReplicaSets of the pod's Deployment, the newest first.
func (p *admitted) revisions(g pending.Group) (all []*appsv1.ReplicaSet) {
	if g.Pod().Owner.Kind != "Deployment" {
		return nil
	}
	for _, rs := range p.t.replicaSets(p.Namespace) {
		if owner := metav1.GetControllerOf(rs); owner != nil && owner.Name == g.Pod().Owner.Name && revision(rs) > 0 {
			all = append(all, rs)
		}
	}
	slices.SortFunc(all, func(a, b *appsv1.ReplicaSet) int { return revision(b) - revision(a) })
	return all
}

// rollout compares the pod's ReplicaSet with the last one that worked. A rollout that has
// ever completed is not blamed, as undoing it would take back a version that runs.
func (p *admitted) rollout(g pending.Group) (r rollout, ok bool) {
	ref := metav1.GetControllerOf(p.Pod)
	all := p.revisions(g)
	if ref == nil || len(all) < 2 || all[0].Name != ref.Name {
		return r, false
	}
	r.to = all[0]
	older := all[1:]
	for _, rs := range all {
		r.ready += int(rs.Status.ReadyReplicas)
	}
	if i := slices.IndexFunc(older, func(rs *appsv1.ReplicaSet) bool { return rs.Status.ReadyReplicas > 0 }); i >= 0 {
		r.from = older[i]
	} else if r.to.Status.ReadyReplicas == 0 && (p.CreationTimestamp.Sub(r.to.CreationTimestamp.Time) < recreated || p.isRollingOut(g)) {
		r.from = older[0]
	} else {
		return r, false
	}
	r.what = p.changed(g, &r.from.Spec.Template.Spec, &r.to.Spec.Template.Spec)
	return r, r.what != ""
}

// isRollingOut reports whether the last rollout of the pod's Deployment is known not to have completed. After it has, the
// reason of the condition stays NewReplicaSetAvailable. Source: k8s.io/kubernetes, pkg/controller/deployment, syncRolloutStatus.
func (p *admitted) isRollingOut(g pending.Group) bool {
	d, isRead := p.t.edited(pending.Workload{Kind: "Deployment", Namespace: p.Namespace, Name: g.Pod().Owner.Name}).(*appsv1.Deployment)
	return isRead && slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return c.Type == appsv1.DeploymentProgressing && (c.Reason == "ReplicaSetUpdated" || c.Reason == "ProgressDeadlineExceeded")
	})
}

// explainsAll reports whether the rollout has brought all that keeps the pod off one of the nodes.
func (r rollout) explainsAll(g pending.Group) bool {
	isOlder := func(f fit.Failure) bool {
		return changedConstraint(f, &r.from.Spec.Template.Spec, &r.to.Spec.Template.Spec) == ""
	}
	return slices.ContainsFunc(g.Candidates(), func(n fit.Group) bool { return !slices.ContainsFunc(n.Failures, isOlder) })
}

func (r rollout) origin(g pending.Group) origin.Origin {
	return origin.Origin{
		Kind: "Deployment", Namespace: r.to.Namespace, Name: g.Pod().Owner.Name,
		Effect: fmt.Sprintf("%s in revision %d", r.what, revision(r.to)),
	}
}

// changed says how two templates differ in what blocks the pod, or returns "".
func (p *admitted) changed(g pending.Group, from, to *corev1.PodSpec) string {
	name := g.Pod().Container
	switch before, after := container(from, name), container(to, name); {
	case g.Turn == pending.NoScheduler && from.SchedulerName != to.SchedulerName:
		return "set schedulerName " + to.SchedulerName
	case g.Turn == pending.Gate && len(from.SchedulingGates) < len(to.SchedulingGates):
		return "added a scheduling gate"
	case g.Turn != pending.Starting:
	case (g.Blames() == condition.ImageUnavailable || g.Pod().Init) && before.Image != after.Image:
		return "set the image of " + name + " to " + after.Image
	case g.Pod().Init && !slices.Equal(slices.Concat(before.Command, before.Args), slices.Concat(after.Command, after.Args)):
		return "changed the command of " + name
	case g.Blames() == condition.ObjectMissing && refers(to, g.Lacks()) && !refers(from, g.Lacks()):
		return "added the reference to " + g.Lacks()
	}
	for _, f := range p.failures(g) {
		if what := changedConstraint(f, from, to); what != "" && g.Turn == pending.Unschedulable {
			return what
		}
	}
	return ""
}

func changedConstraint(f fit.Failure, from, to *corev1.PodSpec) string {
	request := func(s *corev1.PodSpec) int64 {
		name := corev1.ResourceName(f.Resource.Name)
		s = s.DeepCopy()
		for i, c := range s.Containers { // a pod's request defaults to its limit
			if _, ok := c.Resources.Requests[name]; !ok {
				s.Containers[i].Resources.Requests = corev1.ResourceList{name: c.Resources.Limits[name]}
			}
		}
		return fit.Amount(name, resourcehelper.PodRequests(&corev1.Pod{Spec: *s}, resourcehelper.PodResourcesOptions{})[name])
	}
	// The earlier pods may hold the room that the earlier request needs.
	outgrewNode := func() bool { return request(from) <= f.Resource.Allocatable && f.Resource.Allocatable < request(to) }
	switch {
	case f.Resource != nil && request(to) > request(from) && (request(to)-request(from) >= f.Resource.ShortBy || outgrewNode()):
		name := f.Resource.Name
		return fmt.Sprintf("raised the %s request from %s to %s", name, fit.Quantity(name, request(from)), fit.Quantity(name, request(to)))
	case f.Taint != nil && tolerates(from, f.Taint.Key) && !tolerates(to, f.Taint.Key):
		return "removed the toleration of " + f.Taint.Key
	case f.Term != nil && f.Term.Of == nodeSelector && !maps.Equal(from.NodeSelector, to.NodeSelector):
		return "changed the nodeSelector"
	case f.Term != nil && !reflect.DeepEqual(constraint(from, f.Term.Of), constraint(to, f.Term.Of)):
		return "changed the " + f.Term.Of
	case f.Spread != nil && !reflect.DeepEqual(from.TopologySpreadConstraints, to.TopologySpreadConstraints):
		return "changed the " + spread
	case f.Volume != nil && f.Volume.Claim != "" && refers(to, f.Volume.Claim) && !refers(from, f.Volume.Claim):
		return "added the reference to " + f.Volume.Claim
	}
	return ""
}

// restore returns the changes of the new template that take back what blocks the pod. It returns none if it cannot
// take back all of that.
func (p *admitted) restore(g pending.Group, r rollout) (all []edit.Change) {
	if g.Turn != pending.Unschedulable {
		return nil
	}
	from, to := &r.from.Spec.Template.Spec, &r.to.Spec.Template.Spec
	for _, f := range p.failures(g) {
		if changedConstraint(f, from, to) == "" {
			continue
		}
		changes := restoreConstraint(f, from, to)
		if len(changes) == 0 {
			return nil
		}
		for _, change := range changes {
			if !slices.Contains(all, change) {
				all = append(all, change)
			}
		}
	}
	return all
}

func restoreConstraint(f fit.Failure, from, to *corev1.PodSpec) (changes []edit.Change) {
	setOrRemove := func(path string, value any, isSet bool) []edit.Change {
		if isSet {
			return []edit.Change{podedit.Set(path, podedit.JSON(value))}
		}
		return []edit.Change{{Op: edit.Remove, Name: path}}
	}
	switch {
	case f.Resource != nil:
		return podedit.ResourceChanges(to, from, corev1.ResourceName(f.Resource.Name))
	case f.Taint != nil:
		for _, toleration := range from.Tolerations {
			if toleration.Key == f.Taint.Key {
				changes = append(changes, edit.Change{Op: edit.Append, Name: "tolerations", Value: podedit.JSON(toleration)})
			}
		}
	case f.Term != nil && f.Term.Of == nodeSelector:
		return setOrRemove(nodeSelector, from.NodeSelector, len(from.NodeSelector) > 0)
	case f.Term != nil && f.Term.Of == nodeAffinity:
		required, _ := constraint(from, nodeAffinity).(*corev1.NodeSelector)
		return setOrRemove(podedit.RequiredNodeAffinity, required, required != nil)
	}
	return changes
}

func tolerates(s *corev1.PodSpec, key string) bool {
	return slices.ContainsFunc(s.Tolerations, func(t corev1.Toleration) bool { return t.Key == key })
}

// refers reports whether a spec uses a ConfigMap, Secret or claim of that name.
func refers(s *corev1.PodSpec, name string) bool {
	for _, v := range s.Volumes {
		if v.ConfigMap != nil && v.ConfigMap.Name == name || v.Secret != nil && v.Secret.SecretName == name ||
			v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name {
			return true
		}
	}
	for _, c := range containers(s) {
		for _, e := range c.EnvFrom {
			if e.ConfigMapRef != nil && e.ConfigMapRef.Name == name || e.SecretRef != nil && e.SecretRef.Name == name {
				return true
			}
		}
		for _, e := range c.Env {
			if v := e.ValueFrom; v != nil && (v.ConfigMapKeyRef != nil && v.ConfigMapKeyRef.Name == name || v.SecretKeyRef != nil && v.SecretKeyRef.Name == name) {
				return true
			}
		}
	}
	return false
}
