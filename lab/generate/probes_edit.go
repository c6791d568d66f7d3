package generate

import (
	"context"

	"k8s.io/client-go/rest"
)

const (
	apiName = "kubernetes.default.svc"

	stepDNSOverTCP   = "DNS over TCP"
	stepRequestAsPod = "request to " + apiName
	stepUnready      = "status of a pod that turns unready"
	stepReady        = "status of a pod that turns ready"
)

// editSteps are the additional probes of a series of edits or repairs. Only those have a bare pod.
func (p *prober) editSteps() []step {
	if p.bare == nil {
		return nil
	}
	node := p.lab.AppNodes()[0]
	afterDNS := []string{stepName(node)}
	return []step{
		{name: stepDNSOverTCP, tests: []Function{DNS}, needs: afterDNS,
			run: func(ctx context.Context) error {
				return resolvesOver(ctx, "tcp", node, p.dnsIP, serviceName(web), p.webIP)
			}},
		{name: stepRequestAsPod, tests: []Function{Services}, needs: afterDNS,
			run: func(ctx context.Context) error { return p.requestAsPod(ctx, apiName) }},
		{name: stepUnready, tests: []Function{StartPods}, needs: []string{stepWrite}, writes: true,
			run: func(ctx context.Context) error { return p.reportsReadiness(ctx, false) }},
		{name: stepReady, tests: []Function{StartPods}, needs: []string{stepUnready}, writes: true,
			run: func(ctx context.Context) error { return p.reportsReadiness(ctx, true) }},
	}
}

// requestAsPod resolves a name of the API server's Service, checks the certificate for that name, and sends a ServiceAccount token.
func (p *prober) requestAsPod(ctx context.Context, name string) error {
	node := p.lab.AppNodes()[0]
	if err := resolves(ctx, node, p.dnsIP, name+".cluster.local", p.apiIP); err != nil {
		return err
	}
	config := rest.AnonymousClientConfig(p.config)
	config.Host, config.ServerName, config.BearerToken = "https://"+p.apiIP, name, p.token
	client, err := connect(node, config)
	if err != nil {
		return err
	}
	return client.CoreV1().RESTClient().Get().AbsPath("/api").Do(ctx).Error()
}
