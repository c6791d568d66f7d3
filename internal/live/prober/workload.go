package prober

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/kube"
)

const (
	container          = "canary"
	gracePeriodSeconds = 1
)

func (p *probe) selector() map[string]string { return map[string]string{collectors.CanaryLabel: p.id} }

// deployment passes the restricted Pod Security Standard. Its pod mounts a token as most do, which the kubelet must request.
func (p *probe) deployment(at placement) *appsv1.Deployment {
	var terms []corev1.NodeSelectorTerm
	for _, n := range at.nodes { // a term takes one name
		terms = append(terms, corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{n}},
		}})
	}
	pull := corev1.PullNever
	if p.Image != "" {
		pull = corev1.PullIfNotPresent
	}
	amount := func(cpu, memory string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse(cpu), corev1.ResourceMemory: quantity.MustParse(memory)}
	}
	template := p.meta()
	template.Name, template.Labels["sidecar.istio.io/inject"], template.Annotations["linkerd.io/inject"] = "", "false", "disabled"
	return &appsv1.Deployment{ObjectMeta: p.meta(), Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: p.selector()},
		Template: corev1.PodTemplateSpec{ObjectMeta: template, Spec: corev1.PodSpec{
			PriorityClassName: at.priorityClass, TerminationGracePeriodSeconds: new(int64(gracePeriodSeconds)), EnableServiceLinks: new(false),
			NodeSelector: map[string]string{corev1.LabelOSStable: "linux"},
			Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms},
			}},
			Tolerations: []corev1.Toleration{{Key: controlPlaneTaint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}},
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(65535)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: container, Image: at.image, ImagePullPolicy: pull,
				Resources: corev1.ResourceRequirements{Requests: amount("1m", "8Mi"), Limits: amount("250m", "64Mi")},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		}},
	}}
}

func (p *probe) deploy(ctx context.Context) error {
	if err := p.writable(); err != nil {
		return err
	}
	at, err := p.place(ctx)
	if err != nil {
		return err
	}
	p.placement, p.result.Image, p.result.Candidates = at, at.image, at.nodes
	want := p.deployment(at)
	p.addClients(&want.Spec.Template.Spec)
	var got appsv1.Deployment
	if err := p.retry(ctx, func() error { return p.api.do(ctx, http.MethodPost, p.path(deployments)+"?dryRun=All", want, &got) }); err != nil {
		return err
	}
	if err := at.checkAdmitted(got.Spec.Template.Spec); err != nil {
		return err
	}
	if err := p.tryPod(ctx, want.Spec.Template); err != nil {
		return err
	}
	return p.create(ctx, deployments, want)
}

// awaitMine waits until look accepts the probe's objects of one resource.
func awaitMine[T any](ctx context.Context, p *probe, r resource, look func([]T) error, explain func() string) error {
	return p.await(ctx, p.Patience, func() error {
		found, err := list[T](ctx, p.api, p.mine(r))
		if err != nil {
			return err
		}
		return look(found)
	}, explain)
}

// awaitPod waits until look accepts the newest pod. Its ReplicaSet replaces one that is evicted.
func (p *probe) awaitPod(ctx context.Context, look func(corev1.Pod) error, explain func() string) error {
	return awaitMine(ctx, p, pods, func(found []corev1.Pod) error {
		if len(found) == 0 {
			return pending("ktriage's test pod was deleted")
		}
		o := slices.MaxFunc(found, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
		p.pod, p.result.Node = o.Name, o.Spec.NodeName
		if err := p.checkStored(o); err != nil {
			return errors.Join(err, p.removeMine(ctx, deployments))
		}
		return look(o)
	}, explain)
}

func (p *probe) created(ctx context.Context) error {
	if p.podFailure != nil {
		return p.podFailure
	}
	return awaitMine(ctx, p, pods, func(found []corev1.Pod) error {
		if len(found) > 0 {
			return nil
		}
		sets, err := list[appsv1.ReplicaSet](ctx, p.api, p.mine(replicaSets))
		if err != nil {
			return err
		}
		if len(sets) == 0 {
			return p.noReplicaSet(ctx)
		}
		var message string
		for _, c := range sets[0].Status.Conditions {
			message = c.Message // ReplicaFailure is the only type
		}
		if canary.Refuses(message) {
			return verdict{canary.Refused, message}
		}
		return pending("ktriage's test ReplicaSet has no pod" + quote(message))
	}, nil)
}

// noReplicaSet says why. A policy that admits a Deployment and denies its ReplicaSet denies the controller's own write.
func (p *probe) noReplicaSet(ctx context.Context) error {
	found, err := list[appsv1.Deployment](ctx, p.api, p.mine(deployments))
	if err != nil || len(found) == 0 {
		return cmp.Or(err, skipf("somebody deleted ktriage's test Deployment"))
	}
	var message string
	for _, c := range found[0].Status.Conditions {
		if c.Reason == "ReplicaSetCreateError" {
			message = c.Message
		}
	}
	if canary.Exceeds(message) {
		return verdict{canary.Refused, message}
	}
	return pending("ktriage's test Deployment has no ReplicaSet" + quote(message))
}

func (p *probe) scheduled(ctx context.Context) error {
	var c corev1.PodCondition
	return p.awaitPod(ctx, func(o corev1.Pod) error {
		switch c = kube.PodCondition(&o, corev1.PodScheduled); {
		case o.Spec.NodeName != "":
			return nil
		case c.Reason == corev1.PodReasonUnschedulable:
			return skipf("the scheduler found no node for ktriage's test pod: %s", c.Message)
		case c.Reason == corev1.PodReasonSchedulingGated:
			return skipf("admission gave ktriage's test pod a scheduling gate")
		default:
			return pending("ktriage's test pod has no node" + quote(c.Message))
		}
	}, func() string {
		if c.Message != "" { // the Event would repeat it
			return ""
		}
		return p.lastEvent(ctx, "Pod", p.pod)
	})
}

// imageReasons are those of a container whose image the node does not have.
var imageReasons = []string{"ErrImageNeverPull", "ErrImagePull", "ImagePullBackOff", "InvalidImageName"}

func (p *probe) ready(ctx context.Context) error {
	var last corev1.Pod
	began := time.Now()
	err := p.awaitPod(ctx, func(o corev1.Pod) error {
		last = o
		waitsOnlyForClients := p.clients != nil && isContainerReady(o, container)
		if kube.PodCondition(&o, corev1.PodReady).Status == corev1.ConditionTrue || waitsOnlyForClients {
			return nil
		}
		if strings.HasPrefix(o.Status.Reason, "OutOf") {
			return skipf("node %s has no room for ktriage's test pod: %s", o.Spec.NodeName, o.Status.Message)
		}
		state := strings.TrimSpace(o.Status.Reason + " " + o.Status.Message)
		for _, c := range o.Status.ContainerStatuses {
			switch w := c.State.Waiting; {
			case c.Name != container:
			case w != nil && slices.Contains(imageReasons, w.Reason), p.Image != "" && c.RestartCount > 0:
				return skipf("node %s cannot run image %s; name one that it can with --probe-image", o.Spec.NodeName, p.result.Image)
			case w != nil:
				state = strings.TrimSpace(w.Reason + " " + w.Message)
			}
		}
		if err := waitsForInjectedContainer(o); err != nil && time.Since(began) >= injectedPatience {
			return err
		}
		if len(o.Status.ContainerStatuses) == 0 && state == "" {
			state = "the kubelet has reported no status"
		}
		return pending("ktriage's test pod is not Ready" + quote(state))
	}, func() string {
		return p.lastEvent(ctx, "Pod", p.pod) + p.rehearse(ctx, http.MethodPatch, pods, p.pod+"/status")
	})
	if err != nil && outcome(err) == canary.Failed {
		return cmp.Or(waitsForInjectedContainer(last), waitsForInjectedVolume(last, p.eventsOf(ctx, "Pod", p.pod)), err)
	}
	return err
}

func (p *probe) available(ctx context.Context) error {
	return awaitMine(ctx, p, deployments, func(found []appsv1.Deployment) error {
		if len(found) > 0 && found[0].Status.AvailableReplicas > 0 {
			return nil
		}
		return pending("the status of ktriage's test Deployment does not count its Ready pod")
	}, func() string {
		set := p.pod[:max(0, strings.LastIndex(p.pod, "-"))]
		return cmp.Or(p.rehearse(ctx, http.MethodPatch, replicaSets, set+"/status"), p.rehearse(ctx, http.MethodPatch, deployments, p.name+"/status"))
	})
}

// collect deletes the Deployment and waits for the garbage collector to delete its dependents.
func (p *probe) collect(ctx context.Context) error {
	sets, err := list[object](ctx, p.api, p.mine(replicaSets))
	if err != nil || len(sets) == 0 {
		return skipf("ktriage's test Deployment had no ReplicaSet to collect")
	}
	if err := p.removeMine(ctx, deployments); err != nil {
		return err
	}
	var left resource
	var name string
	return p.await(ctx, p.Patience, func() error {
		for _, left = range []resource{replicaSets, pods} {
			found, err := list[object](ctx, p.api, p.mine(left))
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(found, func(o object) bool { return o.DeletionTimestamp == nil }); i >= 0 {
				name = found[i].Name
				return pending(fmt.Sprintf("the garbage collector has not deleted %s/%s, whose owner is gone", left.name(), name))
			}
		}
		return nil
	}, func() string { return p.rehearse(ctx, http.MethodDelete, left, name) })
}

func (p *probe) terminated(ctx context.Context) error {
	return awaitMine(ctx, p, pods, func(found []object) error {
		switch {
		case len(found) == 0:
			return nil
		case len(found[0].Finalizers) > 0:
			return skipf("admission gave ktriage's test pod a finalizer")
		case found[0].DeletionGracePeriodSeconds != nil && *found[0].DeletionGracePeriodSeconds > max(gracePeriodSeconds, int64(p.Patience.Seconds()/2)):
			return skipf("admission gave ktriage's test pod a termination grace period of %ds", *found[0].DeletionGracePeriodSeconds)
		}
		return pending("ktriage's test pod is still terminating")
	}, func() string { return p.lastEvent(ctx, "Pod", p.pod) })
}

// eventsOf returns an object's Events, or none if they cannot be read.
func (p *probe) eventsOf(ctx context.Context, kind, name string) []corev1.Event {
	found, _ := list[corev1.Event](ctx, p.api, p.path(events)+"?fieldSelector=involvedObject.kind%3D"+kind+",involvedObject.name%3D"+name)
	return found
}

// lastEvent quotes an object's latest warning, or else its latest Event.
func (p *probe) lastEvent(ctx context.Context, kind, name string) string {
	found := p.eventsOf(ctx, kind, name)
	if len(found) == 0 {
		return ""
	}
	at := func(e corev1.Event) time.Time { return cmp.Or(e.LastTimestamp.Time, e.EventTime.Time) }
	e := slices.MaxFunc(found, func(a, b corev1.Event) int { // names end in the time of creation
		return cmp.Or(strings.Compare(a.Type, b.Type), at(a).Compare(at(b)), strings.Compare(a.Name, b.Name))
	})
	return "; last Event: " + e.Reason + ": " + e.Message
}

// rehearse quotes what admission says to a dry run of a component's write, whose own error is only in its log.
// It says nothing to a user who may not make that write.
func (p *probe) rehearse(ctx context.Context, method string, r resource, name string) string {
	var body any
	if method == http.MethodPatch {
		body = struct{}{}
	}
	err := p.api.do(ctx, method, p.path(r)+"/"+name+"?dryRun=All", body, nil)
	if err == nil || outcome(err) == canary.Skipped {
		return ""
	}
	if _, sub, ok := strings.Cut(name, "/"); ok {
		return fmt.Sprintf("; a dry-run update of %s/%s fails: %v", r.name(), sub, err)
	}
	return fmt.Sprintf("; a dry-run deletion fails: %v", err)
}

func quote(message string) string {
	if message == "" {
		return ""
	}
	return ": " + message
}
