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

// destroysData refuses a change that makes a controller delete a volume. It holds for an undo too.
func destroysData(now, next document) error {
	text := func(d document, path ...string) string { s, _, _ := unstructured.NestedString(d, path...); return s }
	old, w := workloadOf(now), workloadOf(next)
	switch {
	case old != nil && w != nil && w.Spec.PersistentVolumeClaimRetentionPolicy.WhenScaled == "Delete" && w.desired() < old.desired():
		return errors.New("scaling down deletes its PersistentVolumeClaims (whenScaled: Delete), which cannot be undone")
	case text(now, "status", "phase") == "Released" && text(now, "spec", "persistentVolumeReclaimPolicy") != "Delete" &&
		text(next, "spec", "persistentVolumeReclaimPolicy") == "Delete":
		return errors.New("it is Released, so the reclaim policy Delete destroys its data, which cannot be undone")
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
