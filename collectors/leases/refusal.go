package leases

import (
	"errors"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Refusal is how the API server refuses a component.
type Refusal int

// The refusals.
const (
	None      Refusal = iota
	Unknown           // it does not know who asks: 401
	Forbidden         // it knows, and does not allow it: 403
)

// RefusalOf reads, from the answer that a component gives when it is asked for
// its metrics, that the API server refuses the component itself. Each asks the
// API server whether whoever wants metrics may have them, and answers 500 with
// that reply when it gets no yes or no.
func RefusalOf(err error) Refusal {
	class, _ := interpret.Classify(authError(err), "forbidden", "unauthorized")
	return map[string]Refusal{"unauthorized": Unknown, "forbidden": Forbidden}[class]
}

// UnreachedAPIServer returns the address at which a component could not put that question, or "".
func UnreachedAPIServer(err error) string { return interpret.Peer(authError(err)) }

// authError returns the error with which a component itself answered a scrape.
func authError(err error) string {
	var gap *collectors.Gap
	if !errors.As(err, &gap) || gap.Reason != collectors.ServerError || gap.Hop != "" || gap.Scheme() == "kube" {
		return ""
	}
	return gap.Message
}
