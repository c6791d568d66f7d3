package objectedit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An Eviction removes pods that their controllers replace without a loss.
type Eviction struct {
	*Cluster
	request *edit.Eviction
	// pods are those of the first preview. A later pod of the same name is never evicted.
	pods []*corev1.Pod
}

// PlanEviction reads the pods. It leaves out those that are gone or terminating.
func (c *Cluster) PlanEviction(ctx context.Context, request *edit.Eviction) (*Eviction, error) {
	if err := checkNames(append([]string{request.Namespace}, request.Pods...)...); err != nil {
		return nil, err
	}
	e := &Eviction{Cluster: c, request: request}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(request.Pods))) {
		pod, err := e.readPod(ctx, name)
		if err != nil {
			return nil, err
		}
		if pod != nil && (!request.IsOfUnscheduled || pod.Spec.NodeName == "") {
			e.pods = append(e.pods, pod)
		}
	}
	if len(e.pods) == 0 {
		return nil, fmt.Errorf("none of the pods is left to evict: %w", txn.ErrNoChange)
	}
	return e, nil
}

func (e *Eviction) podsPath() string { return "/api/v1/namespaces/" + e.request.Namespace + "/pods" }

// readPod returns nil for a pod that is gone or terminating.
func (e *Eviction) readPod(ctx context.Context, name string) (*corev1.Pod, error) {
	var pod corev1.Pod
	err := e.read(ctx, e.podsPath()+"/"+name, &pod)
	switch {
	case writer.StatusCode(err) == http.StatusNotFound, err == nil && pod.DeletionTimestamp != nil:
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read pod %s: %w", name, err)
	}
	return &pod, nil
}

// Preview implements [txn.Action].
func (e *Eviction) Preview(ctx context.Context) (lines []string, _ error) {
	var left []string
	for _, pod := range e.pods {
		left = append(left, pod.Spec.NodeName)
	}
	var model *fit.Model
	for _, pod := range e.pods {
		name := pod.Namespace + "/" + pod.Name
		replacement, err := e.check(ctx, pod)
		if err != nil {
			return nil, fmt.Errorf("pod %s is not evicted: %w", name, err)
		}
		if replacement == nil {
			lines = append(lines, "evict pod "+name+", which has never run; its controller creates it again")
			continue
		}
		if model == nil {
			if model, err = e.readModel(ctx); err != nil {
				return nil, err
			}
		}
		node, found := model.Destination(replacement, left...)
		if !found {
			return nil, fmt.Errorf("pod %s is not evicted: its replacement fits on no other node", name)
		}
		model = model.With(replacement, node)
		lines = append(lines, fmt.Sprintf("evict pod %s from %s; its replacement fits on %s", name, pod.Spec.NodeName, node))
	}
	return append(lines, "an eviction cannot be undone"), nil
}

// Selected implements [txn.Deletion].
func (e *Eviction) Selected() (uids []types.UID) {
	for _, pod := range e.pods {
		uids = append(uids, pod.UID)
	}
	return uids
}

// check returns the pod that would replace a running one, or nil for a pod without a node.
func (e *Eviction) check(ctx context.Context, pod *corev1.Pod) (replacement *corev1.Pod, _ error) {
	now, err := e.readPod(ctx, pod.Name)
	switch {
	case err != nil:
		return nil, err
	case now == nil || now.UID != pod.UID || now.Spec.NodeName != pod.Spec.NodeName:
		return nil, txn.ErrChanged
	}
	*pod = *now
	isPlaced := pod.Spec.NodeName != ""
	if why := fit.WhyImmovable(pod); isPlaced && why != "" {
		return nil, errors.New(why)
	}
	template, err := e.templateOf(ctx, pod)
	if err != nil {
		return nil, err
	}
	replacement = new(corev1.Pod)
	err = e.kube.Request(ctx, http.MethodPost, e.podsPath()+"?dryRun=All", asJSON, asJSON, template, replacement)
	if (isPlaced && err != nil) || rejectsReplacement(err) {
		return nil, fmt.Errorf("the dry run of its replacement fails: %w", err)
	}
	if !isPlaced {
		replacement = nil
	}
	return replacement, e.evict(ctx, pod, metav1.DryRunAll)
}

// rejectsReplacement reports whether the dry run of a template shows that its controller could not create the pod either.
// The old pod still counts against the quota, and a StatefulSet's template is invalid without its claims.
func rejectsReplacement(err error) bool {
	switch {
	case err == nil:
		return false
	case writer.StatusCode(err) == http.StatusUnprocessableEntity:
		return strings.Contains(err.Error(), "ValidatingAdmissionPolicy") || strings.Contains(err.Error(), "denied the request")
	}
	isOfCaller := strings.Contains(err.Error(), `cannot create resource "pods"`)
	return !isOfCaller && !strings.Contains(err.Error(), "exceeded quota")
}

// replacers has the API group of each kind of controller that replaces an evicted pod.
var replacers = map[string]string{"ReplicaSet": "/apis/apps/v1", "StatefulSet": "/apis/apps/v1", "ReplicationController": "/api/v1"}

// templateOf returns the pod that a pod's controller would create.
func (e *Eviction) templateOf(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	ref := metav1.GetControllerOf(pod)
	if ref == nil || replacers[ref.Kind] == "" || checkNames(ref.Name) != nil {
		return nil, errors.New("it has no ReplicaSet or StatefulSet that would create it again")
	}
	var owner struct {
		Metadata metav1.ObjectMeta
		Spec     struct{ Template corev1.PodTemplateSpec }
	}
	path := replacers[ref.Kind] + "/namespaces/" + pod.Namespace + "/" + strings.ToLower(ref.Kind) + "s/" + ref.Name
	if err := e.read(ctx, path, &owner); err != nil {
		return nil, fmt.Errorf("read its %s: %w", ref.Kind, err)
	}
	if owner.Metadata.UID != ref.UID || owner.Metadata.DeletionTimestamp != nil {
		return nil, fmt.Errorf("its %s was deleted", ref.Kind)
	}
	template := &corev1.Pod{ObjectMeta: owner.Spec.Template.ObjectMeta, Spec: owner.Spec.Template.Spec}
	template.Name = ""
	template.GenerateName = ref.Name + "-"
	return template, nil
}

func (e *Eviction) readModel(ctx context.Context) (*fit.Model, error) {
	nodes, err := listAll[*corev1.Node](ctx, e.api, "/api/v1/nodes")
	if err != nil {
		return nil, fmt.Errorf("list nodes: %w", err)
	}
	pods, err := listAll[*corev1.Pod](ctx, e.api, "/api/v1/pods")
	if err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	namespaces, err := listAll[*corev1.Namespace](ctx, e.api, "/api/v1/namespaces")
	if err != nil {
		return nil, fmt.Errorf("list namespaces: %w", err)
	}
	return fit.New(fit.Cluster{Nodes: nodes, Pods: pods, Namespaces: namespaces}), nil
}

// evict uses the eviction API, which enforces the pod's disruption budget.
func (e *Eviction) evict(ctx context.Context, pod *corev1.Pod, dryRun ...string) error {
	options := metav1.NewPreconditionDeleteOptions(string(pod.UID))
	options.DryRun = dryRun
	if pod.Spec.NodeName == "" { // it may be scheduled at any moment, and has not passed the guards for that
		options.Preconditions.ResourceVersion = &pod.ResourceVersion
	}
	eviction := policyv1.Eviction{
		TypeMeta:      metav1.TypeMeta{APIVersion: "policy/v1", Kind: "Eviction"},
		ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		DeleteOptions: options,
	}
	path := e.podsPath() + "/" + pod.Name + "/eviction"
	if len(dryRun) > 0 {
		path += "?dryRun=All"
	}
	_, err := e.send(ctx, http.MethodPost, path, eviction)
	return err
}

// Do implements [txn.Action]. It evicts one pod at a time, and stops if a replacement does not become ready.
func (e *Eviction) Do(ctx context.Context) (result string, _ error) {
	var evicted []string
	for _, pod := range e.pods {
		siblings, err := e.siblingsOf(ctx, pod)
		if err == nil {
			err = e.evict(ctx, pod)
		}
		if err != nil {
			err = fmt.Errorf("evict pod %s: %w", pod.Name, err)
			if len(evicted) > 0 {
				return "", txn.Failed(fmt.Errorf("%w\nalready evicted: %s", err, strings.Join(evicted, ", ")))
			}
			return "", err
		}
		evicted = append(evicted, pod.Name)
		if pod.Spec.NodeName == "" {
			continue
		}
		e.note("evicted pod %s; waiting for its replacement", pod.Name)
		if err := e.awaitReplacement(ctx, pod, siblings); err != nil {
			return "", txn.Failed(fmt.Errorf("pod %s was evicted, but %w", pod.Name, err))
		}
	}
	return "evicted " + strings.Join(evicted, ", "), nil
}

// siblingsOf returns the pods that have the same controller as a pod.
func (e *Eviction) siblingsOf(ctx context.Context, pod *corev1.Pod) (map[types.UID]*corev1.Pod, error) {
	all, err := listAll[*corev1.Pod](ctx, e.api, e.podsPath())
	siblings := map[types.UID]*corev1.Pod{}
	for _, other := range all {
		if owner := metav1.GetControllerOf(other); owner != nil && owner.UID == metav1.GetControllerOf(pod).UID {
			siblings[other.UID] = other
		}
	}
	return siblings, err
}

func (e *Eviction) awaitReplacement(ctx context.Context, pod *corev1.Pod, earlier map[types.UID]*corev1.Pod) error {
	state := errors.New("its controller has not replaced it")
	isReplaced := func(ctx context.Context) (bool, error) {
		siblings, _ := e.siblingsOf(ctx, pod) // the next attempt may succeed
		for uid, sibling := range siblings {
			if earlier[uid] != nil {
				continue
			}
			if trouble(sibling) == "" {
				e.note("its replacement %s is ready on %s", sibling.Name, sibling.Spec.NodeName)
				return true, nil
			}
			state = fmt.Errorf("its replacement %s is not ready (%s)", sibling.Name, trouble(sibling))
		}
		return false, nil
	}
	if wait.PollUntilContextCancel(ctx, min(settle/10, time.Second), true, isReplaced) != nil {
		return state
	}
	return nil
}
