package answer

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/apiserver"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// brokenHops name the parts of the path to a cluster, to go before "failed".
var brokenHops = map[collectors.Hop]string{
	collectors.HopProxy:       "a proxy or tunnel",
	collectors.HopCredentials: "the credential plugin",
}

// brokenPath names what kept every request from the API server, or returns "".
func brokenPath(r *report.Report) string {
	broken := ""
	for _, f := range r.Findings {
		switch {
		case f.Check != apiserver.Unreachable.ID:
		case f.Status == checks.OK: // a proxy may refuse only the addresses of single instances
			return ""
		case f.Status == checks.Unknown && f.Gap != nil:
			broken = cmp.Or(broken, brokenHops[f.Gap.Hop])
		}
	}
	return broken
}

// foreignResponse returns what answered in the API server's place, if the run reached nothing else. Otherwise it returns nil.
func foreignResponse(r *report.Report) *collectors.Gap {
	if g := r.Sources.NoAccess; r.ReachedNothing() && g != nil && g.Kind == collectors.ForeignResponse {
		return g
	}
	return nil
}

// isLoginRejected reports whether a rejected credential is why nothing is known about any function.
func isLoginRejected(r *report.Report) bool {
	isRejected := func(f report.Finding) bool {
		return f.Check == apiserver.Unreachable.ID && f.Gap != nil && f.Gap.Reason == collectors.Unauthorized
	}
	isKnown := func(f function.Status) bool { return f.State != function.Unknown }
	return slices.ContainsFunc(r.Findings, isRejected) && !slices.ContainsFunc(r.Functions, isKnown)
}

// path says what the run noticed about this machine and its path to the cluster. None of it is a problem of the cluster.
func (w writer) path() {
	if slices.ContainsFunc(w.r.Findings, func(f report.Finding) bool { return access.IsHiddenByProxy(f.Gap) }) {
		w.say(Untested, "The metrics of the scheduler and the controller manager were not read, because the kubeconfig's credentials are for a proxy")
	}
	var offset, slowHop string
	for _, f := range w.r.Findings {
		for _, e := range f.Evidence {
			switch {
			case f.Check == apiserver.Unreachable.ID && e.Fact == cluster.Clock.ID:
				offset = e.Value
			case f.Check == apiserver.Stalled.ID && e.Fact == access.Via.ID:
				slowHop = e.Value
			}
		}
	}
	if slowHop != "" {
		w.say(Note, "Some requests were slow, probably because of "+slowHop+". The API server measured no slow read")
	}
	if offset != "" {
		w.say(Note, "This machine's clock is "+offset+" the API server's")
	}
}
