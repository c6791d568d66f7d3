package objectedit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/live"
)

// maxDNSPods limits the port-forwards of one lookup.
const maxDNSPods = 5

// A clusterDNS queries the pods behind the DNS Service, by port-forward.
type clusterDNS struct {
	api
	source live.Config

	service functions.Resolver
	domain  string // empty until the Service kubernetes has resolved
	unknown string // why it has not
}

// discover finds the Service and the domain as doctor does. Once known they are kept, since pods go on using them after an edit.
func (c *clusterDNS) discover(ctx context.Context) {
	if c.domain != "" {
		return
	}
	src, err := live.New(c.source)
	if err != nil {
		c.unknown = err.Error()
		return
	}
	defer src.Close()
	snapshot := collectors.Collect(ctx, src, time.Now(), 0, collectors.Options{}, functions.AtPods).Snapshot
	var gap *collectors.Gap
	c.unknown = "no pod of cluster DNS resolves the Service kubernetes"
	if c.service, gap = functions.DNS.One(snapshot); gap != nil {
		c.unknown = gap.Detail
	}
	answers, _ := functions.AtPods.Answers(snapshot)
	for _, a := range answers {
		switch {
		case a.Gap != nil:
			c.unknown = a.Gap.Detail
		case a.Value.Works():
			c.domain, _ = functions.Resolved(snapshot)
		case a.Value.Doubt != "":
			c.unknown = a.Value.Doubt
		}
	}
}

// address is invalid if no Service was found.
func (c *clusterDNS) address() netip.AddrPort {
	ip, _ := netip.ParseAddr(c.service.IP)
	return netip.AddrPortFrom(ip, dnsPort)
}

// resolve requires that a Service resolves at each DNS pod that it asks, and returns those pods. The error is a gap if it cannot ask.
func (c *clusterDNS) resolve(ctx context.Context, namespace, service string, want netip.Addr) (pods []string, err error) {
	if c.domain == "" {
		return nil, collectors.Gapf(collectors.OutOfScope, "%s", c.unknown)
	}
	endpoints, err := c.endpoints(ctx)
	if err != nil {
		return nil, err
	}
	src, err := live.New(c.source) // a used source remembers which pods have failed
	if err != nil {
		return nil, err
	}
	defer src.Close()
	for _, e := range endpoints[:min(len(endpoints), maxDNSPods)] {
		server := fmt.Sprintf("pod+dns://%s/%s:%d", c.service.Namespace, url.PathEscape(e.Pod), e.Port)
		if err := lookUp(ctx, src, server, service+"."+namespace+".svc."+c.domain, want); err != nil {
			return nil, fmt.Errorf("pod %s: %v", e.Pod, err) // no gap: a port-forward has worked before
		}
		pods = append(pods, c.service.Namespace+"/"+e.Pod)
	}
	return pods, nil
}

// endpoints returns where the Service sends the queries of pods, which use UDP.
func (c *clusterDNS) endpoints(ctx context.Context) (ready []functions.Endpoint, err error) {
	in := "/namespaces/" + c.service.Namespace
	var service corev1.Service
	var list discoveryv1.EndpointSliceList
	if err := errors.Join(
		c.read(ctx, "/api/v1"+in+"/services/"+c.service.Name, &service),
		c.read(ctx, "/apis/discovery.k8s.io/v1"+in+"/endpointslices?labelSelector="+discoveryv1.LabelServiceName+"%3D"+c.service.Name, &list),
	); err != nil {
		return nil, err
	}
	isDNS := func(port discoveryv1.EndpointPort) bool {
		return port.Name != nil && port.Port != nil && slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool {
			return p.Name == *port.Name && p.Port == dnsPort && p.Protocol == corev1.ProtocolUDP
		})
	}
	for _, slice := range list.Items {
		i := slices.IndexFunc(slice.Ports, isDNS)
		for _, e := range slice.Endpoints {
			if isReady := e.Conditions.Ready == nil || *e.Conditions.Ready; i >= 0 && isReady && e.TargetRef != nil {
				ready = append(ready, functions.Endpoint{Pod: e.TargetRef.Name, Port: *slice.Ports[i].Port})
			}
		}
	}
	return ready, unless(len(ready) > 0, "Service "+c.service.ID()+" has no ready endpoint for UDP port 53")
}

func lookUp(ctx context.Context, src collectors.Source, server, name string, want netip.Addr) error {
	recordType := "A"
	if want.Is6() {
		recordType = "AAAA"
	}
	reply, err := src.Fetch(ctx, collectors.Request{Verb: collectors.Get, URL: server + "/" + url.PathEscape(name) + "?type=" + recordType})
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	var r functions.Response
	if err := json.NewDecoder(reply.Body).Decode(&r); err != nil {
		return err
	}
	return unless(slices.Contains(r.Answers, want.String()), fmt.Sprintf("the response (RCODE %d) lacks %s", r.Code, want))
}
