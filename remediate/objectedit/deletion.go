package objectedit

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	writer "github.com/ktriage/ktriage/remediate/live"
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

// checkDeletion refuses what creating the object again would not undo. The note says which extension APIs are down.
func (a api) checkDeletion(ctx context.Context, r resource, d document) (note string, _ error) {
	m := meta(d)
	switch {
	case !configuration(r):
		return "", fmt.Errorf("deleting a %s cannot be undone from a copy; only configuration, such as a webhook, a policy or a quota, can be deleted", r.Kind)
	case len(m.GetFinalizers()) > 0:
		return "", fmt.Errorf("it has finalizers (%s), whose cleanup cannot be undone", checks.List(m.GetFinalizers(), 3))
	}
	s, err := a.findDependents(ctx, r, m)
	if servesAsOwner(r) {
		s.unread, s.down = slices.Concat(s.unread, s.down), nil
	}
	const orphan = "kubectl delete --cascade=orphan deletes it and keeps what it owns"
	switch {
	case len(s.dependents) > 0:
		return "", fmt.Errorf("it owns %s, which the garbage collector would delete", checks.List(s.dependents, 3))
	case err != nil:
		return "", err
	case len(s.forbidden) > 0:
		return "", usererr.Hint(fmt.Errorf("cannot tell what the garbage collector would delete with it: you may not list %s", checks.List(s.forbidden, 3)),
			"to check that, ktriage needs list on all resources"+phrase.Prefixed(" in namespace ", m.GetNamespace())+"; "+orphan)
	case len(s.unread) > 0:
		return "", usererr.Hint(fmt.Errorf("cannot tell what the garbage collector would delete with it: listing %s fails", checks.List(s.unread, 3)), orphan)
	case len(s.down) > 0:
		note = "no dependents were looked for in " + checks.List(s.down, 3) + ", whose API is down"
	}
	return note, nil
}

// servesAsOwner reports whether installers and operators make objects of a resource the owners of others. The remaining
// configuration is only read by the control plane, and deleting it is what ends an outage of an uninstalled extension API.
func servesAsOwner(r resource) bool {
	return r.String() == "configmaps" || r.version.Group == rbacv1.GroupName
}

// A search has the objects that an object owns, and the resources or API versions that could not be listed.
type search struct {
	dependents        []string
	forbidden, unread []string
	down              []string // of aggregated APIs, and custom resources whose conversion fails
}

func (a api) findDependents(ctx context.Context, r resource, owner metav1.Object) (s search, _ error) {
	var (
		mu          sync.Mutex
		wg          sync.WaitGroup
		slots, seen = make(chan struct{}, 4), map[string]bool{"events": true, "events.events.k8s.io": true}
	)
	addFailure := func(name, group string, err error) {
		switch {
		case writer.IsForbidden(err):
			s.forbidden = append(s.forbidden, name)
		case apiserver.IsBuiltInGroup(group):
			s.unread = append(s.unread, name)
		default:
			s.down = append(s.down, name)
		}
	}
	storesObjects := func(v schema.GroupVersion) bool { return !strings.HasSuffix(v.Group, "metrics.k8s.io") }
	failed, err := a.discover(ctx, storesObjects, func(other resource) bool {
		if seen[other.String()] || r.Namespaced && !other.Namespaced || !slices.Contains(other.Verbs, "delete") || !slices.Contains(other.Verbs, "list") {
			return true
		}
		seen[other.String()] = true
		slots <- struct{}{}
		wg.Go(func() {
			var dependents []string
			err := listPages(ctx, a, other.path(owner.GetNamespace()), url.Values{"limit": {"500"}}, asMetadataList, func(o metav1.PartialObjectMetadata) {
				if slices.ContainsFunc(o.OwnerReferences, func(ref metav1.OwnerReference) bool { return ref.UID == owner.GetUID() }) {
					dependents = append(dependents, other.Kind+" "+o.Name)
				}
			})
			<-slots
			mu.Lock()
			defer mu.Unlock()
			if s.dependents = append(s.dependents, dependents...); err != nil {
				addFailure(other.String(), other.version.Group, err)
			}
		})
		return true
	})
	wg.Wait()
	for _, version := range failed {
		if version == "v1" {
			s.unread = append(s.unread, version)
		} else { // the API server answers for its own groups from memory
			s.down = append(s.down, version)
		}
	}
	for _, names := range [][]string{s.dependents, s.forbidden, s.unread, s.down} {
		slices.Sort(names)
	}
	return s, err
}
