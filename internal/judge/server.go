package judge

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// blameServer reports a certificate that several components reject as the fault of the API server that presents it.
// One client alone may have a wrong kubeconfig.
func (Judge) blameServer(r Result) Result {
	for _, kind := range []c.Kind{c.CertNameMismatch, c.CertExpired, c.CertUntrusted} {
		isMeasured := slices.ContainsFunc(r.Findings, func(f checks.Finding) bool {
			return f.Observation.Kind == kind && f.Status.Bad() && !f.Observation.Logged
		})
		clientsHaveOldCA := kind == c.CertUntrusted && r.canRead() // the run's own kubeconfig trusts the certificate
		switch rejections := sharedRejections(r.Findings, kind); {
		case len(rejections) == 0, clientsHaveOldCA:
		case !isMeasured:
			r = r.addServerFault(rejections)
		case !r.canRead():
			r = r.markOutage(kind)
		}
	}
	return r
}

// markOutage notes that the API is unavailable, on the findings about the API server's own certificate file.
func (r Result) markOutage(kind c.Kind) Result {
	r.Findings = slices.Clone(r.Findings)
	for i, f := range r.Findings {
		isOfFile := f.Target.Component == collectors.Host && slices.Contains(f.Values(c.Server), string(c.APIServer))
		if isOfFile && f.Observation.Kind == kind && f.Status == checks.Critical && !f.Has(function.Read.Stopped()) {
			r.Findings[i].Marks = slices.Clone(f.Marks)
			r.Findings[i].Revise().Flag(function.Read.Stopped()).Flag(function.Write.Stopped())
		}
	}
	return r
}

// apiClients are the components that do nothing without the API server.
var apiClients = []c.Program{c.Controllers, c.Scheduler, c.Kubelet}

// sharedRejections returns one message of each component that keeps rejecting the certificate at the same address, if there are several.
func sharedRejections(findings []checks.Finding, kind c.Kind) []checks.Finding {
	byAddress := map[string][]checks.Finding{}
	for _, f := range findings {
		o, addresses := f.Observation, f.Values(c.Address)
		isRejection := o.Kind == kind && o.Logged && f.Has(c.BadCertificate)
		isCurrent := f.Status.Bad() && !o.Over() && !f.Has(c.Previous)
		if !isRejection || !isCurrent || len(addresses) != 1 || !slices.Contains(apiClients, o.Entity.Program) {
			continue
		}
		isSameProgram := func(other checks.Finding) bool { return other.Observation.Entity.Program == o.Entity.Program }
		server := addresses[0]
		if assess.Loopback(server) {
			server += " on " + o.Entity.Node
		}
		if !slices.ContainsFunc(byAddress[server], isSameProgram) {
			byAddress[server] = append(byAddress[server], f)
		}
	}
	for _, address := range slices.Sorted(maps.Keys(byAddress)) {
		if len(byAddress[address]) > 1 {
			return byAddress[address]
		}
	}
	return nil
}

// addServerFault adds a finding like the first rejection, about the API server. It is an outage unless the run itself could read.
func (r Result) addServerFault(rejections []checks.Finding) Result {
	f := rejections[0]
	node := r.nodeOfAPIServer(f.Values(c.Address)[0])
	f.Target, f.Formerly = collectors.Target{Component: collectors.APIServer, Name: node, Node: node}, []collectors.Target{f.Target}
	if r.IndexOf(f) >= 0 {
		return r // its own log has a finding of that check
	}
	d := f.Described()
	d.Subject, d.Notes, d.Quotes = subject.Process(c.APIServer, node), nil, slices.Clone(d.Quotes)
	for i := range d.Quotes {
		d.Quotes[i].Writer = string(f.Observation.Entity.Program)
	}
	f.Marks = slices.Clone(f.Marks)
	v := f.Revise().WithDescription(d).On(c.APIServer, node).With(c.Server, string(c.APIServer))
	if !r.canRead() {
		v.Flag(function.Read.Stopped()).Flag(function.Write.Stopped())
	}
	revise.Grade(&f, checks.Critical, "several components reject the certificate, so the fault is the API server's")
	r.Findings = append(slices.Clip(r.Findings), f)
	return r
}

func (r Result) canRead() bool {
	return slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Observation.Kind == c.ReadsFail && f.Status == checks.OK })
}

// nodeOfAPIServer returns the node with an address, or else that of the only known API server, or "".
func (r Result) nodeOfAPIServer(address string) string {
	all := r.Entities()
	host := strings.Trim(address[:max(0, strings.LastIndexByte(address, ':'))], "[]")
	if node := all.Nodes.NameOf(host); node != "" && node != host {
		return node
	}
	if servers := all.Of(collectors.APIServer); len(servers) == 1 {
		return servers[0].Node
	}
	return ""
}
