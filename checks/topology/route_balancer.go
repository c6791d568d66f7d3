package topology

import (
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// backends is what is known of the API servers past the load balancer.
type backends struct {
	up, down []string
	addrs    map[string]string // host:port of each
	serials  map[string]string // of each one's serving certificate
}

func (m routeMap) backends() backends {
	b := backends{addrs: map[string]string{}, serials: map[string]string{}}
	up := maps.Clone(m.Ready)
	for _, a := range m.Attempts {
		if a.Service != connection.APIServer || a.To == "" || a.From == a.To && b.addrs[a.To] != "" {
			continue
		}
		b.addrs[a.To] = a.Addr
		if len(a.Serials) == 1 {
			b.serials[a.To] = a.Serials[0]
		}
		if _, known := m.Ready[a.To]; !known && (a.Works() || a.From != "") {
			up[a.To] = up[a.To] || a.Works()
		}
	}
	for _, node := range slices.Sorted(maps.Keys(up)) {
		if up[node] {
			b.up = append(b.up, node)
		} else {
			b.down = append(b.down, node)
		}
	}
	return b
}

// missing lists the API servers whose certificates a load balancer never presented, if it passes TLS through.
func (b backends) missing(presented []string) (out []string) {
	for _, node := range slices.Sorted(maps.Keys(b.serials)) {
		if !slices.Contains(presented, b.serials[node]) {
			out = append(out, node)
		}
	}
	if len(out) == len(b.serials) {
		return nil
	}
	return out
}

// judgeEndpoint compares the control-plane endpoint with the API servers behind it, and reports whether it is at fault.
func judgeEndpoint(p *checks.Pass, m routeMap, addr string, faults []routeFault) bool {
	b := m.backends()
	var sum connection.Result
	var sources []string
	for _, a := range m.Attempts {
		explained := slices.ContainsFunc(faults, func(f routeFault) bool {
			return slices.ContainsFunc(f.breaks, func(x routeBreak) bool { return x.From == a.From && x.Addr == a.Addr })
		})
		// Many cloud load balancers drop a backend's connections to itself.
		hairpin := a.Failure == collectors.NoReaction && !a.Dead() && slices.Equal(b.missing(a.Serials), []string{a.From})
		// A workstation that never gets through while a node does has a problem of its own.
		offline := a.From == "" && a.Dead() && m.any(func(x connection.Attempt) bool { return x.Shared && x.Works() })
		if a.Addr != addr || explained || hairpin || offline || a.Dead() && isCertificate(a.Failure) {
			continue
		}
		sum.Tries, sum.Failed, sum.Serials = sum.Tries+a.Tries, sum.Failed+a.Failed, append(sum.Serials, a.Serials...)
		if a.Failed > 0 {
			sum.Failure, sum.Error, sources = a.Failure, a.Error, append(sources, a.From)
		}
	}
	missing := b.missing(sum.Serials)
	target := collectors.Target{Component: collectors.Topology, Name: "load-balancer"}
	var v *checks.Verdict
	switch {
	case sum.Failed == 0 || len(m.ready()) == 0:
		return false
	case sum.Dead():
		var reason string
		state, fix := "is down", "start or repair what serves "+addr+" (HAProxy, keepalived, kube-vip or a cloud load balancer); its backends must be "
		if sum.Failure == collectors.TLSTimeout || sum.Failure == collectors.ConnClosed { // something accepted the connection
			state = "accepts connections but does not forward them"
			reason = "the load balancer may have reached its connection limit, or may find no healthy backend"
			fix = "compare the open connections of the load balancer at " + addr + " with its limit (maxconn in HAProxy); also correct its health check, for the backends "
		}
		v = p.Critical(target, "the load balancer or virtual IP at %s %s, so every connection %s", addr, state, stage(sum.Failure)).
			Note(checks.NoteReason, "%s", reason).Flag(condition.Most)
		if len(sources) == 1 && sum.Failure != collectors.ConnRefused && sum.Failure != collectors.ConnClosed {
			v.Flag(condition.Inferred) // or the one source's own route to it
		}
		v.Remedy(checks.Remedy{Title: fix + b.list(), Risk: checks.Disruptive})
	case len(b.down) > 0 || len(faults) > 0 || len(b.up) < 2:
		return false // the load balancer has yet to drop a backend that is at fault
	case sum.Failed == 1 && sum.Tries > 2, sum.Failure == collectors.TLSTimeout && len(missing) == 0 && len(b.serials) > 1:
		return false // one lost packet, or a busy server
	default:
		which, fix := "has a bad backend", "remove each backend that is not a running API server"
		if len(missing) > 0 {
			which, fix = "has a bad backend in place of "+checks.List(missing, 3), "correct the entry for "+checks.List(missing, 3)
		}
		v = p.Warn(target, "the load balancer at %s %s", addr, which).
			WithEffect("in %d of %d tries the connection %s", sum.Failed, sum.Tries, stage(sum.Failure))
		switch {
		case sum.Failure == collectors.TLSTimeout:
			v.Flag(condition.Inferred)
		case isCertificate(sum.Failure):
			v.Flag(condition.BadCertificate)
		}
		v.Remedy(checks.Remedy{
			Title: "edit the load balancer's configuration to " + fix + " and to check /readyz over HTTPS; its only backends should be " + b.list(),
			Risk:  checks.Disruptive,
		})
	}
	v.Note(checks.NoteDetail, "%s directly", answer(b.up)).Quote(checks.Quote{Text: sum.Error, Paraphrased: true})
	v.Observes(condition.LoadBalancerFailing).Flag(condition.Failure).With(condition.Address, addr).
		With(condition.Server, string(condition.APIServer)).
		Saw(routes.Seen, "from "+machines(sources), sum.Error, "", "").
		OnlyRemedy(checks.Remedy{
			Title:   "check that every connection gets an HTTP status; 000 is a failure",
			Command: "for i in 1 2 3 4 5 6; do curl -sk -m 5 -o /dev/null -w '%{http_code}\\n' " + command.Quote("https://"+addr+"/readyz") + "; done",
			Risk:    checks.ReadOnly, Role: checks.Verify,
		})
	if direct := b.addrs[m.ready()[0]]; direct != "" {
		v.Remedy(checks.Remedy{
			Title:   "connect to an API server directly until the load balancer is repaired",
			Command: "kubectl --server " + command.Quote("https://"+direct) + " get --raw /readyz",
			Risk:    checks.ReadOnly,
		})
	}
	return true
}

func (b backends) list() string {
	if len(b.addrs) == 0 {
		return "the API servers"
	}
	return checks.List(slices.Sorted(maps.Values(b.addrs)), len(b.addrs))
}

func isCertificate(k collectors.Kind) bool {
	return slices.Contains([]collectors.Kind{
		collectors.CertUntrusted, collectors.CertNameMismatch, collectors.CertExpired, collectors.CertNotYetValid,
	}, k)
}

func answer(nodes []string) string {
	if len(nodes) == 1 {
		return "the API server on " + nodes[0] + " answers"
	}
	return "the API servers on " + checks.List(nodes, 5) + " answer"
}
