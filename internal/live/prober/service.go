package prober

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/canary"
)

// Nothing listens in a pause container, so the most that a connection can get is a refusal. For podPort it comes from
// the pod. emptyPort has no endpoints, so kube-proxy itself refuses, whatever NetworkPolicy the pod has.
// A cluster IP that no proxy has programmed gives neither.
const (
	podPort   = 8080
	emptyPort = 8081

	dialTimeout = 500 * time.Millisecond
	// briefly is how long to wait where silence would prove nothing.
	briefly = 5 * time.Second
)

func (p *probe) expose(ctx context.Context) error {
	if err := p.writable(); err != nil {
		return err
	}
	err := p.create(ctx, services, corev1.Service{ObjectMeta: p.meta(), Spec: corev1.ServiceSpec{Selector: p.selector(), Ports: []corev1.ServicePort{
		{Name: "pod", Port: podPort}, {Name: "empty", Port: emptyPort, TargetPort: intstr.FromString("none")},
	}}})
	if err != nil {
		return err
	}
	return awaitMine(ctx, p, services, func(found []corev1.Service) (err error) {
		if len(found) == 0 {
			return skipf("somebody deleted the canary's Service")
		}
		p.clusterIP, err = netip.ParseAddr(found[0].Spec.ClusterIP)
		return err
	}, nil)
}

func (p *probe) endpoints(ctx context.Context) error {
	return p.await(ctx, p.Patience, func() error {
		found, err := list[discoveryv1.EndpointSlice](ctx, p.api, p.path(endpointSlices)+"?labelSelector="+discoveryv1.LabelServiceName+"%3D"+p.name)
		if err != nil {
			return err
		}
		for _, s := range found {
			for _, e := range s.Endpoints {
				if e.Conditions.Ready == nil || *e.Conditions.Ready {
					return nil
				}
			}
		}
		return pending("no EndpointSlice of the canary's Service has its Ready pod")
	}, func() string { return p.lastEvent(ctx, "Service", p.name) })
}

func (p *probe) reach(ctx context.Context) error {
	if !p.onNode && !p.InPod {
		return skipf("cluster IPs are dialled only from a control-plane node or a pod of the cluster")
	}
	patience, excuse := p.Patience, ""
	switch {
	case p.InPod:
		patience, excuse = min(patience, briefly), "a NetworkPolicy may isolate ktriage's own pod"
	case !p.done(canary.Endpoints):
		patience, excuse = min(patience, briefly), "some proxies drop connections to a Service without endpoints"
	}
	err := p.await(ctx, patience, func() (err error) {
		for _, port := range []uint16{podPort, emptyPort} {
			var conn net.Conn
			conn, err = (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", netip.AddrPortFrom(p.clusterIP, port).String())
			if err == nil {
				return conn.Close()
			}
			if errors.Is(err, syscall.ECONNREFUSED) {
				return nil
			}
		}
		return pending(fmt.Sprintf("the service proxy has not programmed the canary's cluster IP: %v", err))
	}, nil)
	if err != nil && excuse != "" {
		return skipf("the canary's cluster IP did not answer, but %s", excuse)
	}
	return err
}

func (p *probe) resolve(ctx context.Context) error {
	if p.Resolve == nil {
		return skipf("this run has no path to the cluster's DNS")
	}
	return p.await(ctx, p.Patience, func() error {
		err := p.Resolve(ctx, p.Namespace, p.name, p.clusterIP)
		if gap, ok := errors.AsType[*collectors.Gap](err); ok {
			return skipf("%s", gap.Detail)
		} else if err != nil {
			return pending(fmt.Sprintf("the canary's Service does not resolve: %v", err))
		}
		return nil
	}, nil)
}
