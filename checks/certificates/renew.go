package certificates

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// Renewal keeps each certificate's names, so nothing is lost. It restarts the API server, which is harmless only if that fails already.
var (
	renewExpired = checks.Remedy{
		// etcd reads its files for each TLS handshake. Source: etcd, client/pkg/transport/listener.go.
		Title:   "renew the certificates and restart the components; etcd reloads its certificates without a restart",
		Command: "{renew-certs}", Risk: checks.Disruptive, Cost: effect.Harmless,
	}
	renewEarly = checks.Remedy{
		Title: "renew the certificates", Command: "{renew-certs}", Risk: checks.Disruptive,
		Cost: effect.Cost{Undo: effect.Needless, Restarts: "the node's API server, scheduler and controller manager"},
	}
)
