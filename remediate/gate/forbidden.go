package gate

import (
	"context"
	"fmt"
	"net/http"

	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/remediate/live"
)

// A Forbidden says that a working API server does not let the user read the halt switch or write the Lease.
// Unlike an outage, that is no reason to make a change without them.
type Forbidden struct {
	// Unknown is what the run cannot tell, and Permission what it needs for that.
	Unknown, Permission string
	Err                 error
}

func (f *Forbidden) Error() string { return fmt.Sprintf("cannot tell %s: %v", f.Unknown, f.Err) }
func (f *Forbidden) Unwrap() error { return f.Err }

// isForbiddenOnPurpose reports whether an error is a denial that no fault of the API server explains.
//
// Only an authorizer names the user. Any other denial comes from admission, which may be the fault.
// An API server without its client CA takes everybody for anonymous. One that cannot load RBAC from etcd denies everything,
// even /readyz, which every user may get (kubernetes, bootstrappolicy, system:public-info-viewer).
func (a *API) isForbiddenOnPurpose(ctx context.Context, err error) bool {
	if !live.IsForbidden(err) {
		return false
	}
	user := principal.DeniedIn(err.Error())
	if isOfAdmission := user == "" && live.IsFromAPIServer(err); isOfAdmission || principal.IsAnonymous(user) {
		return false
	}
	readiness := a.askBriefly(ctx, func(ctx context.Context) error {
		return a.kube.Request(ctx, http.MethodGet, "/readyz", "", "*/*", nil, nil)
	})
	deniesEverything := live.IsFromAPIServer(readiness) && live.IsForbidden(readiness)
	return !deniesEverything
}
