package owner

import (
	"cmp"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

// An UnreachedPort is attached to a finding whose backend answers ktriage and not the API server. It is the port of its pods.
type UnreachedPort int

// A handshake is ktriage's own TLS connection to a pod behind a Service. It takes a port-forward, so it does not cross
// the network between the API server and the pod.
type handshake struct {
	port int32
	gap  *collectors.Gap
}

// handshakeWith returns the handshake with the backend of a finding, if the run has tried one.
func handshakeWith(s *collectors.Snapshot, f checks.Finding) (handshake, bool) {
	backends, _ := webhooks.Backends.One(s)
	for _, service := range webhooks.Called(s) {
		if service.ID() == cmp.Or(f.Values(c.Service)...) {
			_, gap := webhooks.Shown.Of(s, service.Door())
			return handshake{port: backends[service.ID()].Port(service.Port), gap: gap}, true
		}
	}
	return handshake{}, false
}

// isSilent reports whether calls to a webhook time out, and so did ktriage's own handshake. The network is then not at fault.
func isSilent(s *collectors.Snapshot, f checks.Finding) bool {
	h, wasTried := handshakeWith(s, f)
	isDelayed := f.Has(c.TimedOut) || f.Observation.Kind == c.WebhookSkipped
	return isDelayed && wasTried && h.gap != nil && h.gap.Reason == collectors.Timeout
}

// suspectRoute notes that a backend whose calls time out has completed ktriage's own handshake.
func suspectRoute(s *collectors.Snapshot, f *checks.Finding) {
	h, wasTried := handshakeWith(s, *f)
	if !f.Has(c.TimedOut) || !wasTried || h.gap != nil {
		return
	}
	f.Revise().Attach(UnreachedPort(h.port)).
		Note(checks.NoteReason, "port %d of the pod answers through a port-forward, so a firewall or a NetworkPolicy may block the API server", h.port)
}
