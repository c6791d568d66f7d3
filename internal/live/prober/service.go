package prober

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/neterr"
)

// Nothing listens in a pause container, so the most that a connection can get is a refusal. For podPort it comes from
// the pod. emptyPort has no endpoints, so kube-proxy itself refuses, whatever NetworkPolicy the pod has.
// A cluster IP that no proxy has programmed gives neither. Other proxies treat emptyPort in their own ways.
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
	return p.createService(ctx, corev1.ServiceSpec{Selector: p.selector(), Ports: []corev1.ServicePort{
		{Name: "pod", Port: podPort}, {Name: "empty", Port: emptyPort, TargetPort: intstr.FromString("none")},
	}})
}

func (p *probe) createService(ctx context.Context, spec corev1.ServiceSpec) error {
	if err := p.create(ctx, services, corev1.Service{ObjectMeta: p.meta(), Spec: spec}); err != nil {
		return err
	}
	return awaitMine(ctx, p, services, func(found []corev1.Service) (err error) {
		if len(found) == 0 {
			return skipf("somebody deleted ktriage's test Service")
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
		return pending("no EndpointSlice of ktriage's test Service has its Ready pod")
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
	dial := dialTCP
	if p.dial != nil {
		dial = p.dial
	}
	var podErr, emptyErr error
	err := p.await(ctx, patience, func() error {
		if podErr = dial(ctx, netip.AddrPortFrom(p.clusterIP, podPort)); isAnswer(podErr) {
			return nil
		}
		if emptyErr = dial(ctx, netip.AddrPortFrom(p.clusterIP, emptyPort)); isAnswer(emptyErr) {
			return nil
		}
		return pending(fmt.Sprintf("the service proxy has not programmed the cluster IP of ktriage's test Service: %v", podErr))
	}, nil)
	switch {
	case err == nil, excuse != "":
	case isSocketRejection(emptyErr) && !isSocketRejection(podErr):
		excuse = "its port without endpoints is rejected as by Cilium, and a NetworkPolicy may isolate ktriage's test pod"
	case p.result.Node != p.Node && p.hasOtherProxy(ctx): // no NetworkPolicy keeps a node from its own pods
		excuse = "this node runs no kube-proxy pod, its network plugin may replace that, and a NetworkPolicy may isolate ktriage's test pod"
	}
	if err != nil && excuse != "" {
		return skipf("the cluster IP of ktriage's test Service did not answer, but %s", excuse)
	}
	return err
}

func dialTCP(ctx context.Context, to netip.AddrPort) error {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", to.String())
	if err != nil {
		return err
	}
	return conn.Close()
}

func isAnswer(err error) bool { return err == nil || neterr.Kind(err) == collectors.ConnRefused }

// isSocketRejection reports whether an error is what Cilium's socket load balancer returns for a port without backends:
// EHOSTUNREACH, or EPERM where it cannot set the error number. A router or firewall would give it for both ports.
func isSocketRejection(err error) bool {
	return errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.EPERM)
}

// hasOtherProxy reports whether this node has no kube-proxy pod, and a Ready pod of a network plugin that can replace it.
func (p *probe) hasOtherProxy(ctx context.Context) (found bool) {
	running, _ := p.podsOn(ctx, p.Node) // without them, the failure stands
	for _, o := range running {
		if strings.HasPrefix(o.Name, "kube-proxy") {
			return false
		}
		isNetworkPlugin := functions.MayImplementServices(&o) && !strings.Contains(o.Name, "proxy") // unlike HAProxy
		found = found || (isNetworkPlugin && kube.PodCondition(&o, corev1.PodReady).Status == corev1.ConditionTrue)
	}
	return found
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
			return pending(fmt.Sprintf("ktriage's test Service does not resolve: %v", err))
		}
		return nil
	}, nil)
}
