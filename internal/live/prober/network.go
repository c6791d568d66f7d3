package prober

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

// DNSReached is the stage of RunNetwork in which a node connects to the DNS Service.
const DNSReached canary.Stage = "DNS cluster IP"

// The containers whose readiness probes make the connections.
const (
	serviceClient = "new-service"
	dnsClient     = "dns-service"
)

// RunNetwork tries Services and DNS, and needs no route into the cluster: the kubelet makes the connections, as readiness
// probes of the canary's pod. One goes to dnsService, if that is valid. The other goes to a new Service, since old ones
// keep working under a broken proxy. Nothing listens in a pause container, so that Service has the API servers as endpoints.
//
// Since Kubernetes 1.34, the baseline Pod Security Standard refuses a probe that names a host.
func (pr *Prober) RunNetwork(ctx context.Context, dnsService netip.AddrPort) canary.Result {
	return pr.run(ctx, func(p *probe) []*step {
		type stages = []canary.Stage
		deploy := func(ctx context.Context) error {
			p.clients = map[string]netip.AddrPort{serviceClient: netip.AddrPortFrom(p.clusterIP, podPort), dnsClient: dnsService}
			return p.deploy(ctx)
		}
		return []*step{
			p.step(canary.Swept, p.sweep, nil),
			p.step(canary.Exposed, p.exposeWithoutSelector, stages{canary.Swept}),
			p.step(canary.Endpoints, p.copyAPIEndpoints, stages{canary.Exposed}),
			p.step(canary.Deployed, deploy, stages{canary.Exposed}, canary.Endpoints),
			p.step(canary.Created, p.created, stages{canary.Deployed}),
			p.step(canary.Scheduled, p.scheduled, stages{canary.Created}),
			p.step(canary.Ready, p.ready, stages{canary.Scheduled}),
			p.step(canary.Reached, p.connected(serviceClient), stages{canary.Endpoints, canary.Ready}),
			p.step(DNSReached, p.connected(dnsClient), stages{canary.Ready}),
			// Not sooner, since an NXDOMAIN is cached.
			p.step(canary.Resolved, p.resolve, stages{canary.Exposed}, canary.Ready),
		}
	})
}

func (p *probe) exposeWithoutSelector(ctx context.Context) error {
	return p.createService(ctx, corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: podPort}}})
}

// copyAPIEndpoints gives the canary's Service the endpoints of the Service kubernetes.
func (p *probe) copyAPIEndpoints(ctx context.Context) error {
	path := fmt.Sprintf(string(endpointSlices), corev1.NamespaceDefault) + "?labelSelector=" + discoveryv1.LabelServiceName + "%3Dkubernetes"
	found, err := list[discoveryv1.EndpointSlice](ctx, p.api, path)
	if err != nil {
		return skipf("read the endpoints of the Service kubernetes: %v", err)
	}
	if len(found) == 0 || len(found[0].Endpoints) == 0 || len(found[0].Ports) == 0 {
		return skipf("the Service kubernetes has no endpoints")
	}
	slice := discoveryv1.EndpointSlice{
		ObjectMeta: p.meta(), AddressType: found[0].AddressType, Endpoints: found[0].Endpoints,
		Ports: []discoveryv1.EndpointPort{{Port: found[0].Ports[0].Port}},
	}
	slice.Labels[discoveryv1.LabelServiceName], slice.Labels[discoveryv1.LabelManagedBy] = p.name, "ktriage"
	return p.create(ctx, endpointSlices, slice)
}

// addClients adds a container to the canary's pod for each address that its node is to connect to.
func (p *probe) addClients(pod *corev1.PodSpec) {
	for _, name := range []string{serviceClient, dnsClient} {
		if to := p.clients[name]; to.IsValid() {
			c := pod.Containers[0]
			c.Name = name
			c.ReadinessProbe = &corev1.Probe{PeriodSeconds: 1, TimeoutSeconds: 2}
			c.ReadinessProbe.TCPSocket = &corev1.TCPSocketAction{Host: to.Addr().String(), Port: intstr.FromInt32(int32(to.Port()))}
			pod.Containers = append(pod.Containers, c)
		}
	}
}

// connected returns a stage that waits for the readiness probe of a client container to pass.
func (p *probe) connected(client string) func(context.Context) error {
	return func(ctx context.Context) error {
		to := p.clients[client]
		if !to.IsValid() {
			return skipf("no Service of cluster DNS was found")
		}
		return awaitMine(ctx, p, pods, func(found []corev1.Pod) error {
			switch i := slices.IndexFunc(found, func(o corev1.Pod) bool { return o.Name == p.pod }); {
			case i < 0:
				return skipf("ktriage's test pod was deleted")
			case !probesHost(found[i], client, to.Addr()):
				return skipf("admission changed the readiness probe of ktriage's test pod")
			case !isContainerReady(found[i], client):
				return pending(fmt.Sprintf("node %s cannot connect to %s", p.result.Node, to))
			}
			return nil
		}, func() (last string) {
			for _, e := range p.eventsOf(ctx, "Pod", p.pod) {
				if _, reason, found := strings.Cut(e.Message, to.String()+": "); found {
					last = quote(reason)
				}
			}
			return last
		})
	}
}

func probesHost(o corev1.Pod, name string, host netip.Addr) bool {
	return slices.ContainsFunc(o.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == name && c.ReadinessProbe != nil && c.ReadinessProbe.TCPSocket != nil && c.ReadinessProbe.TCPSocket.Host == host.String()
	})
}

func isContainerReady(o corev1.Pod, name string) bool {
	return slices.ContainsFunc(o.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == name && c.Ready })
}
