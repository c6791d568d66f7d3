package prober

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
)

const (
	idLength = 10
	// lifetimeAnnotation holds the Lifetime of the probe that made an object. An older object has no probe any more.
	lifetimeAnnotation = "ktriage.dev/canary-lifetime"
	// clockSkew is how far the clocks of two API servers may differ.
	clockSkew = 5 * time.Second
	// maxCanaries caps the probes whose objects are in a namespace, whether they run or cannot be swept.
	maxCanaries = 5
)

// A resource is the path of a collection, with a verb for its namespace.
type resource string

const (
	deployments    resource = "/apis/apps/v1/namespaces/%s/deployments"
	replicaSets    resource = "/apis/apps/v1/namespaces/%s/replicasets"
	pods           resource = "/api/v1/namespaces/%s/pods"
	services       resource = "/api/v1/namespaces/%s/services"
	configMaps     resource = "/api/v1/namespaces/%s/configmaps"
	endpointSlices resource = "/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices"
	events         resource = "/api/v1/namespaces/%s/events"
)

// made lists owners before their dependents, which they would otherwise replace.
var made = []resource{deployments, replicaSets, pods, services, endpointSlices, configMaps}

func (r resource) name() string { return path.Base(string(r)) }

func (p *probe) path(r resource) string { return fmt.Sprintf(string(r), p.Namespace) }

// mine is the path of a list of this probe's objects.
func (p *probe) mine(r resource) string {
	return p.path(r) + "?labelSelector=" + collectors.CanaryLabel + "%3D" + p.id
}

func (p *probe) meta() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name:        p.name,
		Labels:      map[string]string{collectors.CanaryLabel: p.id, "app.kubernetes.io/name": "ktriage-canary", "app.kubernetes.io/managed-by": "ktriage"},
		Annotations: map[string]string{lifetimeAnnotation: p.Lifetime().String()},
	}
}

type object = metav1.PartialObjectMetadata

// canaryOf returns the ID of the probe that made an object, or "". Label and name must agree.
func canaryOf(o object) string {
	id := o.Labels[collectors.CanaryLabel]
	if name := collectors.CanaryPrefix + id; len(id) != idLength || o.Name != name && !strings.HasPrefix(o.Name, name+"-") {
		return ""
	}
	return id
}

// sweep connects, deletes what killed probes left, and enforces the cap. Nothing is stored unless it succeeds.
func (p *probe) sweep(ctx context.Context) (err error) {
	if p.conf, err = p.Config(); err != nil {
		return skipf("%v", err)
	}
	if p.api, err = newClient(p.conf, &p.requests); err != nil {
		return skipf("%v", err)
	}
	remain := map[string]bool{}
	for _, r := range made {
		var found []object
		err := p.retry(ctx, func() (err error) {
			found, err = list[object](ctx, p.api, p.path(r)+"?labelSelector="+collectors.CanaryLabel)
			return err
		})
		if err != nil {
			return fmt.Errorf("look for the test objects of earlier probes: %w", err)
		}
		for _, o := range found {
			lifetime, err := time.ParseDuration(o.Annotations[lifetimeAnnotation])
			if r == endpointSlices { // it has its Service's labels, but not its annotations
				lifetime, err = p.Lifetime(), nil
			}
			switch id := canaryOf(o); {
			case id == "":
			case err != nil, p.api.now().Sub(o.CreationTimestamp.Time) < lifetime+clockSkew, p.remove(ctx, r, o) != nil, len(o.Finalizers) > 0:
				remain[id] = true
			default:
				p.result.Swept++
			}
		}
	}
	if len(remain) >= maxCanaries {
		return skipf("namespace %s has the objects of %d other probes, which is the limit; they have the label %s", p.Namespace, len(remain), collectors.CanaryLabel)
	}
	return nil
}

// remove deletes the very object that was listed. A pod does not wait for its kubelet, which may be down.
func (p *probe) remove(ctx context.Context, r resource, o object) error {
	opts := metav1.DeleteOptions{
		Preconditions: &metav1.Preconditions{UID: &o.UID}, PropagationPolicy: new(metav1.DeletePropagationBackground), GracePeriodSeconds: new(int64(0)),
	}
	err := p.api.do(ctx, http.MethodDelete, p.path(r)+"/"+o.Name, opts, nil)
	if hasCode(err, http.StatusNotFound) || hasCode(err, http.StatusConflict) {
		return nil // it is gone, or is another object by now
	}
	return err
}

// removeMine deletes this probe's objects of one resource.
func (p *probe) removeMine(ctx context.Context, r resource) error {
	return p.retry(ctx, func() error {
		found, err := list[object](ctx, p.api, p.mine(r))
		for _, o := range found {
			if canaryOf(o) == p.id {
				err = cmp.Or(err, p.remove(ctx, r, o))
			}
		}
		return err
	})
}

// cleanUp does not rely on the garbage collector, which may be what is broken.
func (p *probe) cleanUp(ctx context.Context) (err error) {
	for _, r := range made {
		err = cmp.Or(err, p.removeMine(ctx, r))
	}
	return err
}
