package objectedit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ktriage/ktriage/checks"
)

// configuration reports whether a copy of an object of the resource is as good as the original. Any other may hold
// data, run pods, or be known by its UID.
func configuration(r resource) bool {
	return slices.Contains([]string{
		"admissionregistration.k8s.io", "apiregistration.k8s.io", "flowcontrol.apiserver.k8s.io", "rbac.authorization.k8s.io", "autoscaling", "policy",
	}, r.version.Group) || slices.Contains([]string{
		"configmaps", "limitranges", "resourcequotas", "networkpolicies.networking.k8s.io", "priorityclasses.scheduling.k8s.io",
	}, r.String())
}

// destroysData refuses a change that makes a controller delete a volume or the object. It holds for an undo too.
func destroysData(now, next document) error {
	if now == nil || next == nil {
		return nil
	}
	value := func(d document, path ...string) any { v, _, _ := unstructured.NestedFieldNoCopy(d, path...); return v }
	changes := func(path ...string) bool { return !equal(value(now, path...), value(next, path...)) }
	const policy = "persistentVolumeReclaimPolicy"
	phase, reclaims := value(now, "status", "phase"), value(next, "spec", policy) != nil && value(next, "spec", policy) != "Retain"
	old, w := workloadOf(now), workloadOf(next)
	switch {
	case old != nil && w != nil && w.Spec.PersistentVolumeClaimRetentionPolicy.WhenScaled == "Delete" && (w.desired() < old.desired() || changes("spec", "ordinals")):
		return errors.New("removing a replica deletes its PersistentVolumeClaims (whenScaled: Delete), which cannot be undone")
	case reclaims && (phase == "Released" || phase == "Failed") && changes("spec", policy):
		return fmt.Errorf("it is %s, so the reclaim policy %s destroys its data, which cannot be undone", phase, value(next, "spec", policy))
	case changes("spec", "claimRef") && (phase == "Bound" || reclaims && value(next, "spec", "claimRef", "uid") != nil):
		return errors.New("another claimRef takes the volume from its claim or releases it, which can destroy its data")
	case changes("metadata", "ownerReferences"):
		return errors.New("the garbage collector deletes an object whose owners are gone, so a change of ownerReferences cannot be undone safely")
	}
	return nil
}

// checkDeletion refuses what creating the object again would not undo. The note says where it could not look.
func (a api) checkDeletion(ctx context.Context, r resource, d document) (note string, err error) {
	m := meta(d)
	switch {
	case !configuration(r):
		return "", fmt.Errorf("deleting a %s cannot be undone from a copy; only configuration, such as a webhook, a policy or a quota, can be deleted", r.Kind)
	case len(m.GetFinalizers()) > 0:
		return "", fmt.Errorf("it has finalizers (%s), whose cleanup cannot be undone", checks.List(m.GetFinalizers(), 3))
	}
	var (
		dependents, unseen []string
		mu                 sync.Mutex
		wg                 sync.WaitGroup
		slots, seen        = make(chan struct{}, 4), map[string]bool{"events": true, "events.events.k8s.io": true}
	)
	failed, err := a.discover(ctx, func(schema.GroupVersion) bool { return true }, func(other resource) bool {
		if seen[other.String()] || r.Namespaced && !other.Namespaced || !slices.Contains(other.Verbs, "delete") || !slices.Contains(other.Verbs, "list") {
			return true
		}
		seen[other.String()] = true
		slots <- struct{}{}
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, glance)
			defer cancel()
			var list metav1.PartialObjectMetadataList // one page: the API server may be sick
			err := a.kube.Request(ctx, http.MethodGet, other.path(m.GetNamespace())+"?limit=500", "", asJSON+";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", nil, &list)
			<-slots
			mu.Lock()
			defer mu.Unlock()
			if err != nil || list.Continue != "" {
				unseen = append(unseen, other.String())
			}
			for _, o := range list.Items {
				if slices.ContainsFunc(o.OwnerReferences, func(ref metav1.OwnerReference) bool { return ref.UID == m.GetUID() }) {
					dependents = append(dependents, other.Kind+" "+o.Name)
				}
			}
		})
		return true
	})
	wg.Wait()
	slices.Sort(dependents)
	slices.Sort(unseen)
	switch unseen = append(unseen, failed...); {
	case len(dependents) > 0:
		return "", fmt.Errorf("it owns %s, which the garbage collector would delete", checks.List(dependents, 3))
	case len(unseen) > 0:
		note = "not all " + checks.List(unseen, 3) + " could be listed: any that it owns are deleted too, and that cannot be undone"
	}
	return note, err
}
