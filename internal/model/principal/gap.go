package principal

import "github.com/ktriage/ktriage/collectors"

// NotLoggedIn is the kind of a gap whose request the kubeconfig's server treated as anonymous.
const NotLoggedIn collectors.Kind = "not logged in"

// LoginHint is the next step for a user who is not logged in.
const LoginHint = "log in, or renew the kubeconfig's token or client certificate; to see which user it selects: kubectl config get-contexts"

// Describe says that the client is not logged in, given the user that the server named.
func Describe(user string) string { return "not logged in: the server treats this client as " + user }

// Reclassify turns a 403 for an anonymous user into a failure to authenticate, which names no
// missing permission. It returns any other gap unchanged.
func Reclassify(g *collectors.Gap) *collectors.Gap {
	if g == nil || g.Reason != collectors.Forbidden {
		return g
	}
	user := DeniedIn(g.Message)
	if !IsAnonymous(user) {
		return g
	}
	c := *g
	c.Reason, c.Right = collectors.Unauthorized, ""
	switch scheme := g.Scheme(); {
	case scheme == "kube", scheme == "", g.Hop == collectors.HopAPIServer: // old saved reports have no URL
		c.Kind, c.Detail, c.Remedy = NotLoggedIn, Describe(user), LoginHint
	case scheme == "apiserver":
		c.Remedy = "with insecure-skip-tls-verify no token is sent to a single API server, so put the cluster's CA into the kubeconfig; " +
			"otherwise check that server's authentication flags"
	case scheme == "pod+https":
		c.Reason = g.Reason // the user is logged in
		c.Remedy = "the component recognised no token or client certificate: check the kubeconfig, and the component's --authentication-kubeconfig"
	default: // the request was meant to be anonymous
		return g
	}
	return &c
}
