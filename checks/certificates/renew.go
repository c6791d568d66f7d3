package certificates

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// Renewal keeps each certificate's names, so nothing is lost. It restarts the API server, which is harmless only if that fails already.
var (
	renewExpired = checks.Remedy{
		Title: "renew the certificates and restart the components", Command: "{renew-certs}", Risk: checks.Disruptive, Cost: effect.Harmless,
	}
	renewEarly = checks.Remedy{
		Title: "renew the certificates", Command: "{renew-certs}", Risk: checks.Disruptive,
		Cost: effect.Cost{Undo: effect.Needless, Restarts: "the node's API server, scheduler and controller manager"},
	}
)
