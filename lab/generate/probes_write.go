package generate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	// The slowest step on a healthy cluster, the removal of a namespace, takes about 6 s.
	writePatience = 20 * time.Second
	readPatience  = 5 * time.Second
	// probeLabel is on every object that a round creates.
	probeLabel  = "smoke-test"
	roundPrefix = "smoke-"

	stepWrite     = "write"
	stepAdmit     = "dry run of a pod"
	stepRollout   = "rollout"
	stepNamespace = "new namespace"
	stepEndpoints = "endpoints of a new Service"
)

// A round is one run of all steps, with objects of its own.
type round struct {
	*prober
	name string
	// serviceIP is that of the round's Service.
	serviceIP string
}

// exercise runs every step, and removes what they have made as far as the cluster allows.
func (p *prober) exercise(ctx context.Context) findings {
	r := &round{prober: p, name: roundPrefix + rand.String(5)}
	found := runSteps(ctx, slices.Concat(p.readingSteps(), r.writingSteps(), p.editSteps()), patience{readPatience, writePatience})
	if found[stepRead].passed {
		_ = p.sweep(ctx) // the change may prevent it; it is repeated once that is undone
	}
	return found
}

func (r *round) meta(suffix string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: r.name + suffix, Labels: map[string]string{probeLabel: r.name + suffix}}
}

func (r *round) writingSteps() []step {
	canCreate := []string{stepWrite, stepAdmit}
	// A step that tests two functions needs the rollout, so that it does not blame the second for a dead controller manager.
	steps := []step{
		{name: stepWrite, tests: []Function{Write}, needs: []string{stepRead}, run: r.write},
		{name: stepAdmit, tests: []Function{Admit}, needs: []string{stepWrite}, run: r.admit},
		{name: "binding", tests: []Function{Schedule}, needs: canCreate, run: r.schedule},
		{name: stepRollout, tests: []Function{Reconcile}, needs: canCreate, run: r.rollOut},
		{name: "garbage collection", tests: []Function{Reconcile}, needs: []string{stepRollout}, run: r.collect},
		{name: stepNamespace, tests: []Function{Reconcile, StartPods}, needs: []string{stepRollout}, run: r.addNamespace},
		{name: "removal of a namespace", tests: []Function{Reconcile}, needs: []string{stepNamespace}, run: r.removeNamespace},
		{name: stepEndpoints, tests: []Function{Services, Reconcile}, needs: []string{stepRollout}, run: r.addService},
	}
	for _, m := range r.lab.Nodes {
		steps = append(steps, step{name: stepNewToken(m), tests: []Function{Authenticate}, needs: []string{r.stepAPI(m)},
			run: func(ctx context.Context) error { return r.newToken(ctx, m) }})
	}
	for _, m := range r.lab.AllNodes() {
		token, pod, service := stepNewToken(r.apiFor(m)), "new pod on "+m.Name, "new Service from "+m.Name
		var resolvConf string
		steps = append(steps,
			step{name: pod, tests: []Function{StartPods}, needs: []string{stepAdmit, token}, run: func(ctx context.Context) (err error) {
				resolvConf, err = r.startPod(ctx, m)
				return err
			}},
			step{name: "resolver of a " + pod, tests: []Function{DNS}, needs: []string{pod, stepName(m)},
				run: func(ctx context.Context) error { return r.resolveAsPod(ctx, m, resolvConf) }},
			step{name: service, tests: []Function{Services}, needs: []string{stepEndpoints}, run: func(ctx context.Context) error {
				ctx, cancel := context.WithTimeout(ctx, time.Second) // a connection that is opened before the rules exist hangs
				defer cancel()
				_, err := fetchResolvConf(ctx, m, r.serviceIP)
				return err
			}},
			// Asked any earlier, CoreDNS could cache that the name does not exist.
			step{name: "name of a " + service, tests: []Function{DNS}, needs: []string{service, stepName(m)},
				run: func(ctx context.Context) error { return resolves(ctx, m, r.dnsIP, serviceName(r.name), r.serviceIP) }},
			step{name: "exec on " + m.Name, tests: []Function{ReachKubelets}, needs: []string{stepLog(r.apiFor(m), m)},
				run: func(ctx context.Context) error { return r.exec(ctx, m) }})
	}
	for i := range steps {
		steps[i].writes = true
	}
	return steps
}

func stepNewToken(m kubeadm.Machine) string { return "new token at " + m.Name }

func (r *round) write(ctx context.Context) error {
	maps, m := r.user.CoreV1().ConfigMaps(namespace), &corev1.ConfigMap{ObjectMeta: r.meta("")}
	if err := create(ctx, maps, m); err != nil {
		return err
	}
	return maps.Delete(ctx, m.Name, metav1.DeleteOptions{})
}

func (r *round) admit(ctx context.Context) error {
	pod := &corev1.Pod{ObjectMeta: r.meta("-dry"), Spec: webPod()}
	_, err := r.user.CoreV1().Pods(namespace).Create(ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	return err
}

// pod returns a pod of the round, which it creates if need be.
func (r *round) pod(ctx context.Context, suffix, node string) (*corev1.Pod, error) {
	pods := r.user.CoreV1().Pods(namespace)
	pod, err := pods.Get(ctx, r.name+suffix, metav1.GetOptions{})
	if !apierrors.IsNotFound(err) {
		return pod, err
	}
	pod = &corev1.Pod{ObjectMeta: r.meta(suffix), Spec: webPod()}
	pod.Spec.NodeName = node
	pod.OwnerReferences = []metav1.OwnerReference{r.podOwner}
	return pods.Create(ctx, pod, metav1.CreateOptions{})
}

func (r *round) schedule(ctx context.Context) error {
	pod, err := r.pod(ctx, "-any", "")
	if err == nil && pod.Spec.NodeName == "" {
		return errors.New("the pod has no node")
	}
	return err
}

func (r *round) startPod(ctx context.Context, m kubeadm.Machine) (resolvConf string, err error) {
	pod, err := r.pod(ctx, "-"+m.Name, m.Name)
	if err != nil {
		return "", err
	}
	if !ready(pod) {
		return "", fmt.Errorf("the pod is %s and not ready", pod.Status.Phase)
	}
	return fetchResolvConf(ctx, m, pod.Status.PodIP)
}

// resolveAsPod looks up the short name of the standing Service with a pod's first nameserver and search domain.
func (r *round) resolveAsPod(ctx context.Context, m kubeadm.Machine, resolvConf string) error {
	first := map[string]string{}
	for line := range strings.Lines(resolvConf) {
		if words := strings.Fields(line); len(words) > 1 && first[words[0]] == "" {
			first[words[0]] = words[1]
		}
	}
	if first["nameserver"] == "" || first["search"] == "" {
		return fmt.Errorf("the pod's resolv.conf is %q", resolvConf)
	}
	return resolves(ctx, m, first["nameserver"], web+"."+first["search"], r.webIP)
}

// rollOut uses a pod with a scheduling gate, which needs only the controllers.
func (r *round) rollOut(ctx context.Context) error {
	meta, spec := r.meta(""), webPod()
	spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "example.org/hold"}}
	deployments := r.user.AppsV1().Deployments(namespace)
	d, err := deployments.Get(ctx, r.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		d, err = deployments.Create(ctx, &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: meta.Labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: meta.Labels}, Spec: spec},
		}}, metav1.CreateOptions{})
	}
	if err == nil && d.Status.Replicas == 0 {
		return errors.New("the Deployment reports no pod")
	}
	return err
}

func (r *round) collect(ctx context.Context) error {
	if err := r.user.AppsV1().Deployments(namespace).Delete(ctx, r.name, metav1.DeleteOptions{}); unlessGone(err) != nil {
		return err
	}
	pods, err := r.user.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: probeLabel + "=" + r.name})
	if err == nil && len(pods.Items) > 0 {
		return errors.New("the pod of a deleted Deployment remains")
	}
	return err
}

// addNamespace waits for the two objects without which no pod starts in it.
func (r *round) addNamespace(ctx context.Context) error {
	core := r.user.CoreV1()
	if err := create(ctx, core.Namespaces(), &corev1.Namespace{ObjectMeta: r.meta("")}); err != nil {
		return err
	}
	if _, err := core.ServiceAccounts(r.name).Get(ctx, "default", metav1.GetOptions{}); err != nil {
		return err
	}
	ca, err := core.ConfigMaps(r.name).Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})
	if err == nil && !strings.Contains(ca.Data["ca.crt"], strings.TrimSpace(string(r.config.CAData))) {
		return errors.New("kube-root-ca.crt lacks the cluster's CA")
	}
	return err
}

func (r *round) removeNamespace(ctx context.Context) error {
	namespaces := r.user.CoreV1().Namespaces()
	ns, err := namespaces.Get(ctx, r.name, metav1.GetOptions{})
	if err != nil {
		return unlessGone(err)
	}
	if ns.DeletionTimestamp == nil {
		if err := namespaces.Delete(ctx, r.name, metav1.DeleteOptions{}); err != nil {
			return err
		}
	}
	return errors.New("the deleted namespace remains")
}

func (r *round) addService(ctx context.Context) error {
	services := r.user.CoreV1().Services(namespace)
	service, err := services.Get(ctx, r.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		service, err = services.Create(ctx, webService(r.meta("")), metav1.CreateOptions{})
	}
	if err != nil {
		return err
	}
	r.serviceIP = service.Spec.ClusterIP
	found, err := r.user.DiscoveryV1().EndpointSlices(namespace).List(ctx, metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + r.name})
	if err == nil && !slices.ContainsFunc(found.Items, func(s discoveryv1.EndpointSlice) bool { return len(s.Endpoints) > 0 }) {
		return errors.New("the Service has no endpoints")
	}
	return err
}

func (r *round) newToken(ctx context.Context, m kubeadm.Machine) error {
	client, err := r.direct(m, "")
	if err != nil {
		return err
	}
	token, err := issueToken(ctx, client)
	if err != nil {
		return err
	}
	return r.accepts(ctx, m, token)
}

func (r *round) exec(ctx context.Context, m kubeadm.Machine) error {
	pod, err := r.webPodOn(ctx, m)
	if err != nil {
		return err
	}
	return r.lab.Workstation.Run(ctx, fmt.Sprintf("timeout %v kubectl --server=https://%s:6443 -n %s exec %s -- /busybox true", attemptLimit, r.apiFor(m).IP, namespace, pod))
}

func unlessGone(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// sweep removes the objects of all rounds and their Events. It relies on no controller and no kubelet.
func (p *prober) sweep(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*attemptLimit)
	defer cancel()
	api, ours := p.root.CoreV1().RESTClient(), metav1.ListOptions{LabelSelector: probeLabel}
	var errs []error
	remove := func(group, ns, resource, selector string) {
		err := api.Delete().AbsPath(group, "namespaces", ns, resource).Param("labelSelector", selector).Param("gracePeriodSeconds", "0").Do(ctx).Error()
		errs = append(errs, unlessGone(err))
	}
	remove("/apis/apps/v1", namespace, "deployments", probeLabel)
	remove("/apis/apps/v1", namespace, "replicasets", probeLabel)
	for _, resource := range []string{"pods", "services", "endpoints", "configmaps"} {
		remove("/api/v1", namespace, resource, probeLabel)
	}
	remove("/apis/discovery.k8s.io/v1", namespace, "endpointslices", probeLabel)
	for _, ns := range []string{namespace, metav1.NamespaceDefault} { // the second has the Events of objects that could not be created
		events := p.root.CoreV1().Events(ns)
		all, err := events.List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, e := range all.Items {
			if strings.HasPrefix(e.InvolvedObject.Name, roundPrefix) {
				errs = append(errs, unlessGone(events.Delete(ctx, e.Name, metav1.DeleteOptions{})))
			}
		}
	}
	namespaces := p.root.CoreV1().Namespaces()
	left, err := namespaces.List(ctx, ours)
	if err != nil {
		return err
	}
	for _, ns := range left.Items {
		if ns.DeletionTimestamp == nil {
			errs = append(errs, unlessGone(namespaces.Delete(ctx, ns.Name, metav1.DeleteOptions{})))
		}
		remove("/api/v1", ns.Name, "serviceaccounts", "")
		remove("/api/v1", ns.Name, "configmaps", "")
		latest, err := namespaces.Get(ctx, ns.Name, metav1.GetOptions{})
		if err == nil {
			latest.Spec.Finalizers = nil
			_, err = namespaces.Finalize(ctx, latest, metav1.UpdateOptions{})
		}
		errs = append(errs, unlessGone(err))
	}
	return errors.Join(errs...)
}
