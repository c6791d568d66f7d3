package generate

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// The standing workload is a DaemonSet with a Service, and a Deployment. The probes' own objects come and go in their namespace.
const (
	namespace = "shop"
	cart      = "cart"
	web       = "web"
	webPort   = 8080
)

// A prober tests a cluster as its users would. It shares no code with ktriage.
type prober struct {
	lab *kubeadm.Lab
	// programs are those of the static pods.
	programs []string
	// user is admin.conf, through the control-plane endpoint. root is super-admin.conf, which RBAC cannot lock out.
	config     *rest.Config
	user, root *kubernetes.Clientset
	// These are from before any change.
	token, webIP, apiIP, dnsIP string
	// podOwner is the standing Service. Without an owner, a probe's pod that ends during an edit would count as lost.
	podOwner metav1.OwnerReference
	// bare is set in a series of edits or repairs, until that pod is lost.
	bare *barePod
}

func newProber(ctx context.Context, lab *kubeadm.Lab) (*prober, error) {
	p := &prober{lab: lab, programs: lab.Options.Layout.StaticPods()}
	files, err := readFiles(ctx, lab.Nodes[0], []string{adminConfig, superAdminConfig})
	if err != nil {
		return nil, err
	}
	first := Node{Name: lab.Nodes[0].Name, Files: files}
	rootConfig := superAdminConfig
	if _, exists := first.Files[rootConfig]; !exists {
		rootConfig = adminConfig
	}
	root, err := first.config(rootConfig)
	if err != nil {
		return nil, err
	}
	if p.root, err = connect(lab.Workstation, root); err != nil {
		return nil, err
	}
	if p.config, err = first.config(adminConfig); err != nil {
		return nil, err
	}
	if p.user, err = connect(lab.Workstation, p.config); err != nil {
		return nil, err
	}
	return p, repeat(ctx, time.Minute, func() error { return p.install(ctx) })
}

// install creates the standing workload.
func (p *prober) install(ctx context.Context) error {
	meta := metav1.ObjectMeta{Name: web, Labels: map[string]string{"app": web}}
	shop := metav1.ObjectMeta{Name: namespace}
	if p.lab.Options.Production { // its default level would refuse the workload
		shop.Labels = map[string]string{podSecurityLabel: "baseline"}
	}
	err := errors.Join(
		create(ctx, p.root.CoreV1().Namespaces(), &corev1.Namespace{ObjectMeta: shop}),
		create(ctx, p.root.CoreV1().Services(namespace), webService(meta)),
		create(ctx, p.root.AppsV1().DaemonSets(namespace), &appsv1.DaemonSet{ObjectMeta: meta, Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: meta.Labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: meta.Labels}, Spec: webPod()},
		}}),
		create(ctx, p.root.AppsV1().Deployments(namespace), cartDeployment(p.lab)))
	if err != nil {
		return err
	}
	for ip, name := range map[*string][2]string{&p.webIP: {namespace, web}, &p.apiIP: {"default", "kubernetes"}, &p.dnsIP: {"kube-system", "kube-dns"}} {
		service, err := p.root.CoreV1().Services(name[0]).Get(ctx, name[1], metav1.GetOptions{})
		if err != nil {
			return err
		}
		*ip = service.Spec.ClusterIP
		if service.Name == web {
			p.podOwner = metav1.OwnerReference{APIVersion: "v1", Kind: "Service", Name: web, UID: service.UID, Controller: new(true)}
		}
	}
	p.token, err = issueToken(ctx, p.root)
	return err
}

// webPod tolerates every taint, so that only a fault of the scheduler keeps it from a node.
func webPod() corev1.PodSpec {
	return corev1.PodSpec{
		TerminationGracePeriodSeconds: new(int64),
		Tolerations:                   []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Containers: []corev1.Container{{
			Name: web, Image: kubeadm.WorkloadImage,
			Command: []string{"/busybox", "sh", "-c", fmt.Sprintf("echo started; exec /busybox httpd -f -p %d -h /etc", webPort)},
		}},
	}
}

// cartDeployment is an ordinary workload, except that in a lab without workers it may run on a control-plane node.
func cartDeployment(lab *kubeadm.Lab) *appsv1.Deployment {
	labels, pod := map[string]string{"app": cart}, webPod()
	pod.Tolerations = nil
	if len(lab.Workers) == 0 {
		pod.Tolerations = []corev1.Toleration{{Key: "node-role.kubernetes.io/control-plane"}}
	}
	pod.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("32Mi")}
	return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: cart, Labels: labels}, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: pod},
	}}
}

// redeploy deletes the pod of the standing Deployment.
func (p *prober) redeploy(ctx context.Context) error {
	return p.root.CoreV1().Pods(namespace).DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: "app=" + cart})
}

// tryRedeploy does not insist, because the fault may have stopped the API server.
func (p *prober) tryRedeploy(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	_ = p.redeploy(ctx)
}

// rollOut gives the standing Deployment a new ReplicaSet.
func (p *prober) rollOut(ctx context.Context) error {
	patch := fmt.Appendf(nil, `{"spec": {"template": {"metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": %q}}}}}`, time.Now().Format(time.RFC3339))
	_, err := p.root.AppsV1().Deployments(namespace).Patch(ctx, cart, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}

func (p *prober) cartReady(ctx context.Context) error {
	pods, err := p.user.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: "app=" + cart})
	if err == nil && !slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp == nil && ready(&pod) }) {
		return errors.New("the standing Deployment has no ready pod")
	}
	return err
}

func webService(meta metav1.ObjectMeta) *corev1.Service {
	return &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{
		Selector: map[string]string{"app": web}, Ports: []corev1.ServicePort{{Port: webPort}},
	}}
}

// create succeeds if the object exists afterwards.
func create[T any](ctx context.Context, in interface {
	Create(context.Context, T, metav1.CreateOptions) (T, error)
}, object T) error {
	if _, err := in.Create(ctx, object, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		return err
	}
	return nil
}

func issueToken(ctx context.Context, c *kubernetes.Clientset) (string, error) {
	week := int64(7 * 24 * 60 * 60)
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: &week}}
	reply, err := c.CoreV1().ServiceAccounts(namespace).CreateToken(ctx, "default", request, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	return reply.Status.Token, nil
}

// direct connects to a node's own API server: with the token, or as the user if that is empty.
func (p *prober) direct(m kubeadm.Machine, token string) (*kubernetes.Clientset, error) {
	c := rest.CopyConfig(p.config)
	if token != "" {
		c = rest.AnonymousClientConfig(c)
	}
	c.Host, c.BearerToken = "https://"+m.IP+":6443", token
	return connect(p.lab.Workstation, c)
}

// The names of steps that others need.
const (
	stepRead          = "read"
	stepDeployment    = "standing Deployment"
	stepNodes         = "nodes"
	stepAddOns        = "add-on pods"
	stepEveryInstance = "every instance"
	stepSomeInstance  = "an instance of each component"
)

func stepService(m kubeadm.Machine) string { return "Service from " + m.Name }
func stepName(m kubeadm.Machine) string    { return "DNS from " + m.Name }
func stepLog(api, m kubeadm.Machine) string {
	return "log on " + m.Name + " through " + api.Name
}

// stepAPI passes if the node's API server serves.
func (p *prober) stepAPI(m kubeadm.Machine) string {
	if len(p.lab.Nodes) == 1 {
		return stepRead
	}
	return "API server on " + m.Name
}

// readingSteps use only what is there.
func (p *prober) readingSteps() []step {
	afterRead := []string{stepRead}
	steps := []step{
		{name: stepRead, tests: []Function{Read}, run: func(ctx context.Context) error {
			_, err := p.user.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
			return err
		}},
		{name: stepNodes, tests: []Function{StartPods}, needs: afterRead, run: p.nodesReady},
		{name: stepSomeInstance, needs: afterRead, run: func(ctx context.Context) error { return p.instancesReady(ctx, 1) }},
		{name: stepAddOns, needs: afterRead, run: p.addOnsReady},
		{name: stepDeployment, needs: afterRead, run: p.cartReady},
	}
	// A component that comes and goes may be down while ktriage runs, and up for the probes that follow.
	for lease, function := range map[string]Function{"kube-scheduler": Schedule, "kube-controller-manager": Reconcile} {
		steps = append(steps, step{name: "lease of " + lease, tests: []Function{function}, hint: true, run: func(ctx context.Context) error {
			return p.renewed(ctx, metav1.NamespaceSystem, lease, time.Now().Add(-renewDeadline))
		}})
	}
	if n := len(p.lab.Nodes); n > 1 {
		steps = append(steps, step{name: stepEveryInstance, tests: []Function{Redundancy}, needs: []string{stepSomeInstance},
			run: func(ctx context.Context) error { return p.instancesReady(ctx, n) }})
	}
	for _, m := range p.lab.Nodes {
		api := []string{p.stepAPI(m)}
		if len(p.lab.Nodes) > 1 {
			steps = append(steps, step{name: api[0], tests: []Function{Redundancy}, needs: afterRead,
				run: func(ctx context.Context) error { return p.get(ctx, m, "", "/api/v1/namespaces") }})
		}
		steps = append(steps,
			step{name: "old token at " + m.Name, tests: []Function{Authenticate}, needs: api,
				run: func(ctx context.Context) error { return p.accepts(ctx, m, p.token) }})
		for _, node := range p.lab.AllNodes() {
			steps = append(steps, step{name: stepLog(m, node), tests: []Function{ReachKubelets}, needs: api, run: func(ctx context.Context) error {
				pod, err := p.webPodOn(ctx, node)
				if err != nil {
					return err
				}
				return p.get(ctx, m, "", "/api/v1/namespaces/"+namespace+"/pods/"+pod+"/log")
			}})
		}
	}
	for _, m := range p.lab.AllNodes() {
		steps = append(steps,
			step{name: stepService(m), tests: []Function{Services}, run: func(ctx context.Context) error {
				_, err := fetchResolvConf(ctx, m, p.webIP)
				return err
			}},
			step{name: "Service kubernetes from " + m.Name, tests: []Function{Services}, needs: afterRead, run: func(ctx context.Context) error {
				conn, err := m.Dial(ctx, "tcp", net.JoinHostPort(p.apiIP, "443"))
				if err != nil {
					return err
				}
				return conn.Close()
			}},
			step{name: stepName(m), tests: []Function{DNS}, needs: []string{stepRead, stepService(m)},
				run: func(ctx context.Context) error { return resolves(ctx, m, p.dnsIP, serviceName(web), p.webIP) }})
	}
	return steps
}

// apiFor is the control-plane node through which the probes reach a node's kubelet.
func (p *prober) apiFor(m kubeadm.Machine) kubeadm.Machine {
	if slices.Contains(p.lab.Workers, m) {
		return p.lab.Nodes[0]
	}
	return m
}

func serviceName(name string) string { return name + "." + namespace + ".svc.cluster.local" }

func (p *prober) get(ctx context.Context, m kubeadm.Machine, token, path string) error {
	client, err := p.direct(m, token)
	if err != nil {
		return err
	}
	err = client.CoreV1().RESTClient().Get().AbsPath(path).Do(ctx).Error()
	if apierrors.IsUnauthorized(err) && strings.HasSuffix(path, "/log") {
		return errors.New("the kubelet rejects the API server: " + err.Error()) // the user was authenticated
	}
	return err
}

// accepts requires the token to authenticate. What it is then allowed to do is another matter.
func (p *prober) accepts(ctx context.Context, m kubeadm.Machine, token string) error {
	err := p.get(ctx, m, token, "/api")
	if apierrors.IsForbidden(err) && strings.Contains(err.Error(), "system:serviceaccount:") {
		return nil
	}
	return err
}

func (p *prober) webPodOn(ctx context.Context, m kubeadm.Machine) (string, error) {
	pods, err := p.user.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: "app=" + web, FieldSelector: "spec.nodeName=" + m.Name})
	if err != nil {
		return "", err
	}
	if len(pods.Items) == 0 {
		return "", fmt.Errorf("no pod of %s on %s", web, m.Name)
	}
	return pods.Items[0].Name, nil
}

func (p *prober) nodesReady(ctx context.Context) error {
	for _, m := range p.lab.AllNodes() {
		node, err := p.user.CoreV1().Nodes().Get(ctx, m.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		for _, c := range node.Status.Conditions {
			if (c.Type == corev1.NodeReady) != (c.Status == corev1.ConditionTrue) {
				return fmt.Errorf("%s has %s=%s: %s", m.Name, c.Type, c.Status, c.Message)
			}
		}
	}
	return nil
}

func ready(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func (p *prober) instancesReady(ctx context.Context, want int) error {
	pods, err := p.user.CoreV1().Pods(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{LabelSelector: "tier=control-plane"})
	if err != nil {
		return err
	}
	count := map[string]int{}
	for _, pod := range pods.Items {
		if ready(&pod) {
			count[pod.Labels["component"]]++
		}
	}
	for _, program := range p.programs {
		if count[program] < want {
			return fmt.Errorf("%d of %d pods of %s are ready", count[program], len(p.lab.Nodes), program)
		}
	}
	return nil
}

func (p *prober) addOnsReady(ctx context.Context) error {
	pods, err := p.user.CoreV1().Pods(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{LabelSelector: "tier!=control-plane"})
	if err != nil {
		return err
	}
	for _, pod := range pods.Items {
		if pod.DeletionTimestamp == nil && !ready(&pod) {
			return fmt.Errorf("%s is not ready", pod.Name)
		}
	}
	return nil
}

// caughtUp requires the leaders, and the kubelets and static pods that were restarted, to have shown life since then.
// Until they have, the API may still describe their predecessors.
func (p *prober) caughtUp(ctx context.Context, since time.Time, nodes, restarted []string) error {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	leases := [][2]string{{metav1.NamespaceSystem, "kube-scheduler"}, {metav1.NamespaceSystem, "kube-controller-manager"}}
	for _, node := range nodes {
		for _, program := range restarted {
			if program == kubelet {
				leases = append(leases, [2]string{corev1.NamespaceNodeLease, node})
			}
			if !slices.Contains(p.programs, program) {
				continue
			}
			pod, err := p.root.CoreV1().Pods(metav1.NamespaceSystem).Get(ctx, program+"-"+node, metav1.GetOptions{})
			if err != nil {
				return err
			}
			// A container can start while the change is still being made on other nodes.
			if s := pod.Status.ContainerStatuses; len(s) == 0 || s[0].State.Running == nil || since.Sub(s[0].State.Running.StartedAt.Time) > 2*stopLimit {
				return fmt.Errorf("%s has not restarted", pod.Name)
			}
		}
	}
	for _, name := range leases {
		if err := p.renewed(ctx, name[0], name[1], since); err != nil {
			return err
		}
	}
	return nil
}

// renewDeadline is how long a leader tries to renew its lease before it exits.
const renewDeadline = 10 * time.Second

func (p *prober) renewed(ctx context.Context, namespace, name string, since time.Time) error {
	lease, err := p.root.CoordinationV1().Leases(namespace).Get(ctx, name, metav1.GetOptions{})
	if err == nil && (lease.Spec.RenewTime == nil || lease.Spec.RenewTime.Time.Before(since)) {
		return fmt.Errorf("lease %s has not been renewed", name)
	}
	return err
}

// look runs each step that only reads, once.
func (p *prober) look(ctx context.Context) findings {
	return runSteps(ctx, p.readingSteps(), patience{})
}
