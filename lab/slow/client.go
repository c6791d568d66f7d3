package slow

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	namespace = "shop"
	// deployer is the user of the measuring client.
	deployer = "deployer"
	// TrialPace gives enough writes to measure a fault in a few seconds.
	TrialPace = 500 * time.Millisecond
)

// Latencies are means, by the kind of request and its API server.
type Latencies map[string]time.Duration

// rise returns the latency that has risen most, and by which factor.
func (l Latencies) rise(before Latencies) (name string, factor float64) {
	for _, n := range slices.Sorted(maps.Keys(l)) {
		if before[n] > 0 && float64(l[n])/float64(before[n]) > factor {
			name, factor = n, float64(l[n])/float64(before[n])
		}
	}
	return name, factor
}

// A meter uses every API server at a steady pace, and times it.
type meter struct {
	mu      sync.Mutex
	samples map[string][]time.Duration
	running map[string]time.Time
}

// configFor returns the administrator's configuration for one API server, as another client.
func (b *Bench) configFor(server kubeadm.Machine, user string) *rest.Config {
	c := rest.CopyConfig(b.admin)
	c.Host, c.Dial, c.QPS, c.UserAgent = "https://"+server.IP+":6443", b.lab.Workstation.Dial, -1, user
	c.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: []string{"kubeadm:cluster-admins"}}
	return c
}

func (b *Bench) clientFor(server kubeadm.Machine, user string) *kubernetes.Clientset {
	return kubernetes.NewForConfigOrDie(b.configFor(server, user)) // the same TLS files have made b.client
}

// startMeter creates its objects and measures until ctx ends.
func (b *Bench) startMeter(ctx context.Context) error {
	b.meter = &meter{samples: map[string][]time.Duration{}, running: map[string]time.Time{}}
	if err := ignoreExisting(b.client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: named(namespace)}, metav1.CreateOptions{})); err != nil {
		return err
	}
	for _, m := range b.lab.Nodes {
		name, configMaps := "release-"+m.Name, b.clientFor(m, deployer).CoreV1().ConfigMaps(namespace)
		if err := ignoreExisting(configMaps.Create(ctx, &corev1.ConfigMap{ObjectMeta: named(name)}, metav1.CreateOptions{})); err != nil {
			return err
		}
		leases := b.clientFor(m, deployer).CoordinationV1().Leases(namespace)
		if err := ignoreExisting(leases.Create(ctx, &coordinationv1.Lease{ObjectMeta: named(name)}, metav1.CreateOptions{})); err != nil {
			return err
		}
		go wait.UntilWithContext(ctx, func(ctx context.Context) {
			b.meter.time("write "+m.Name, func() {
				if b.WritesLeases {
					renewal := fmt.Appendf(nil, `{"spec": {"renewTime": %q}}`, time.Now().UTC().Format(metav1.RFC3339Micro))
					_, _ = leases.Patch(ctx, name, types.MergePatchType, renewal, metav1.PatchOptions{})
					return
				}
				patch := fmt.Appendf(nil, `{"data": {"at": "%d"}}`, time.Now().UnixNano())
				_, _ = configMaps.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}) // a failure is timed too
			})
			b.meter.time("read "+m.Name, func() { _, _ = configMaps.Get(ctx, name, metav1.GetOptions{}) })
		}, b.Pace)
	}
	deployments := b.clientFor(b.lab.Nodes[0], deployer).AppsV1().Deployments(namespace)
	if err := ignoreExisting(deployments.Create(ctx, idleDeployment("canary"), metav1.CreateOptions{})); err != nil {
		return err
	}
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		b.meter.time("reconcile", func() {
			patch := fmt.Appendf(nil, `{"spec": {"progressDeadlineSeconds": %d}}`, 600+time.Now().Unix()%600)
			changed, err := deployments.Patch(ctx, "canary", types.MergePatchType, patch, metav1.PatchOptions{})
			if err != nil {
				return
			}
			_ = wait.PollUntilContextCancel(ctx, 200*time.Millisecond, false, func(ctx context.Context) (bool, error) {
				d, err := deployments.Get(ctx, "canary", metav1.GetOptions{})
				return err == nil && d.Status.ObservedGeneration >= changed.Generation, nil
			})
		})
	}, 5*b.Pace)
	return nil
}

func (m *meter) time(name string, request func()) {
	start := time.Now()
	m.mu.Lock()
	m.running[name] = start
	m.mu.Unlock()
	request()
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.running, name)
	m.samples[name] = append(m.samples[name], time.Since(start))
}

// measure returns the means of a period that starts now.
func (m *meter) measure(ctx context.Context, period time.Duration) Latencies {
	return m.measureDuring(func() { sleep(ctx, period) })
}

// measureDuring returns the means of the time that a function takes. Where no request ends in it, the one under way counts.
func (m *meter) measureDuring(wait func()) Latencies {
	m.mu.Lock()
	clear(m.samples)
	m.mu.Unlock()
	wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	means := Latencies{}
	for name, start := range m.running {
		if len(m.samples[name]) == 0 {
			means[name] = time.Since(start)
		}
	}
	for name, samples := range m.samples {
		for _, d := range samples {
			means[name] += d / time.Duration(len(samples))
		}
	}
	return means
}

func idleDeployment(name string) *appsv1.Deployment {
	labels := map[string]string{"app": name}
	return &appsv1.Deployment{ObjectMeta: named(name), Spec: appsv1.DeploymentSpec{
		Replicas: new(int32), Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: kubeadm.WorkloadImage}}},
		},
	}}
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }

func ignoreExisting(_ any, err error) error {
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
