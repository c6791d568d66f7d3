package objectedit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// signs are cheap observations of the cluster, by name: nil for what works. Only what worked before an edit counts
// after it, so neither chronic trouble nor a missing permission causes a rollback.
type signs map[string]error

// working lists what works, or only that part of some names.
func (s signs) working(among []string) (names []string) {
	if among == nil {
		among = slices.Sorted(maps.Keys(s))
	}
	for _, name := range among {
		if err, known := s[name]; known && err == nil {
			names = append(names, name)
		}
	}
	return names
}

// worse returns the first sign that has stopped working.
func (s signs) worse(worked []string) error {
	for _, name := range worked {
		if s[name] != nil {
			return fmt.Errorf("%s worked before and fails now: %w", name, s[name])
		}
	}
	return nil
}

// tryCreatingPod returns an error if the admission of a pod fails in a dry run.
func (a api) tryCreatingPod(ctx context.Context, namespace string) error {
	pod := corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "ktriage-probe-"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "probe", Image: "probe"}}},
	}
	_, err := a.send(ctx, http.MethodPost, "/api/v1/namespaces/"+namespace+"/pods?dryRun=All", pod)
	if writer.StatusCode(err)/100 == 4 { // a quota or a policy may reject a bare pod; admission works
		return nil
	}
	return err
}

// steady is how long a Deployment must have been available to count. A crash loop is available for moments.
const steady = time.Minute

// observe takes the signs for an edit of an object: of the whole cluster, of kube-system and of its own namespace.
func (e *Edit) observe(ctx context.Context, o *object, baseline bool) signs {
	if e.Pace == BeforeEdit && o.onlyPauses() { // it stops no request, and the outage lasts until the next step
		return nil
	}
	var (
		a   = e.api
		out = signs{}
		mu  sync.Mutex
		wg  sync.WaitGroup
	)
	set := func(name string, err error) {
		mu.Lock()
		defer mu.Unlock()
		out[name] = err
	}
	probe := func(name string, f func() error) { wg.Go(func() { set(name, f()) }) }
	// A dry run that has failed before the edit decides nothing, and may wait for a webhook that hangs.
	dryRunProbe := func(name string, f func() error) {
		if name += " (dry run)"; e.Worked == nil || slices.Contains(e.Worked, name) {
			probe(name, f)
		}
	}

	probe("the API server's /readyz", func() error { return a.read(ctx, "/readyz", nil) })
	probe("listing APIServices", func() error {
		var list struct{ Items []objects.APIService }
		err := a.read(ctx, "/apis/apiregistration.k8s.io/v1/apiservices", &list)
		for _, s := range list.Items {
			for _, c := range s.Status.Conditions {
				if c.Type == "Available" {
					set("APIService "+s.Name, unless(c.Status == "True", redact.Quote(c.Message)))
				}
			}
		}
		return err
	})
	m := meta(o.either())
	own := m.GetNamespace()
	if m.GetKind() == "Namespace" {
		own = m.GetName()
	} else if own == "" {
		own = metav1.NamespaceDefault
	}
	for _, namespace := range slices.Compact([]string{metav1.NamespaceSystem, own}) {
		in, sample := "/namespaces/"+namespace, metav1.ObjectMeta{GenerateName: "ktriage-probe-"}
		create := func(path string, object any) error {
			_, err := a.send(ctx, http.MethodPost, path+"?dryRun=All", object)
			return err
		}
		dryRunProbe("creating a ConfigMap in "+namespace, func() error {
			return create("/api/v1"+in+"/configmaps", corev1.ConfigMap{ObjectMeta: sample})
		})
		dryRunProbe("creating a Lease in "+namespace, func() error {
			return create("/apis/coordination.k8s.io/v1"+in+"/leases", document{"metadata": sample})
		})
		dryRunProbe("creating a Pod in "+namespace, func() error { return a.tryCreatingPod(ctx, namespace) })
		probe("listing Deployments in "+namespace, func() error {
			var list appsv1.DeploymentList
			err := a.read(ctx, "/apis/apps/v1"+in+"/deployments", &list)
			for _, d := range list.Items {
				settled := slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
					return c.Type == appsv1.DeploymentAvailable && c.Status == corev1.ConditionTrue && time.Since(c.LastTransitionTime.Time) > steady
				})
				if (m.GetKind() != "Deployment" || d.Name != m.GetName() || namespace != own) && (settled || !baseline) {
					set("Deployment "+namespace+"/"+d.Name, unless(d.Status.AvailableReplicas > 0 || d.Spec.Replicas != nil && *d.Spec.Replicas == 0, "it has no available replica"))
				}
			}
			return err
		})
	}
	if o.Before != nil && o.After != nil {
		dryRunProbe("updating the object", func() error {
			now, err := a.get(ctx, o.Path)
			if now != nil {
				_, err = a.write(ctx, o.Path, dryRun, now, bare(now))
			}
			if writer.StatusCode(err) == http.StatusConflict {
				return nil
			}
			return err
		})
	}
	if m.GetAPIVersion() == "v1" && m.GetKind() == "Service" {
		probe("Service "+own+"/"+m.GetName(), func() error {
			var list discoveryv1.EndpointSliceList
			err := a.read(ctx, "/apis/discovery.k8s.io/v1/namespaces/"+own+"/endpointslices?labelSelector="+discoveryv1.LabelServiceName+"%3D"+m.GetName(), &list)
			return errors.Join(err, unless(err != nil || slices.ContainsFunc(list.Items, serves), "it has no ready endpoint"))
		})
	}
	if e.network != nil && m.GroupVersionKind().Group == rbacv1.GroupName {
		for _, p := range e.network.providers {
			for _, r := range watchedBy[p.role] {
				probe(fmt.Sprintf("the access of ServiceAccount %s/%s to %s", p.Metadata.Namespace, p.serviceAccount(), r), func() error { return a.mayWatch(ctx, p, r) })
			}
		}
	}
	wg.Wait()
	return out
}

// watchedBy has the resources that a provider cannot work without. An open watch outlives its permission by minutes, so no
// exercise shows that the permission is gone.
var watchedBy = map[role][]schema.GroupResource{
	serviceProxy: {corev1.Resource("services"), discoveryv1.Resource("endpointslices"), corev1.Resource("nodes")},
	dnsServer:    {corev1.Resource("services"), discoveryv1.Resource("endpointslices"), corev1.Resource("namespaces")},
}

func (a api) mayWatch(ctx context.Context, p provider, r schema.GroupResource) error {
	for _, verb := range []string{"list", "watch"} {
		review := authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + p.Metadata.Namespace + ":" + p.serviceAccount(),
			Groups:             []string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:" + p.Metadata.Namespace},
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Group: r.Group, Resource: r.Resource},
		}}
		if err := a.kube.Request(ctx, http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", asJSON, asJSON, review, &review); err != nil {
			return err
		}
		if !review.Status.Allowed {
			return fmt.Errorf("it may not %s them", verb)
		}
	}
	return nil
}

func serves(s discoveryv1.EndpointSlice) bool {
	return slices.ContainsFunc(s.Endpoints, func(e discoveryv1.Endpoint) bool { return e.Conditions.Ready == nil || *e.Conditions.Ready })
}

func unless(ok bool, why string) error {
	if ok {
		return nil
	}
	return errors.New(why)
}
