// Package access decides whether a command could use the cluster at all, and says why not: there is no kubeconfig,
// the login failed, the API server is unreachable, or something else answers in its place. It observes the requests that the command sends anyway.
package access

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors"
)

// A Log sums up the requests of one invocation. It is safe for concurrent use. A nil Log records nothing.
type Log struct {
	mu        sync.Mutex
	server    string
	responded bool // the API server did, if only to a request that needs no login
	dismissed bool

	kubeconfig, login, foreign, connection *Failure // the first of each kind
}

func (l *Log) locked(do func()) {
	if l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		do()
	}
}

// Server records the address that the kubeconfig selects.
func (l *Log) Server(address string) { l.locked(func() { l.server = address }) }

// MissingKubeconfig records the places that had no kubeconfig.
func (l *Log) MissingKubeconfig(places string) {
	l.locked(func() { l.kubeconfig = missingKubeconfig(places) })
}

// UnusableKubeconfig records why the kubeconfig selects no cluster.
func (l *Log) UnusableKubeconfig(gap *collectors.Gap) {
	l.locked(func() { l.kubeconfig = cmp.Or(l.kubeconfig, &Failure{NoKubeconfig, gap.Detail, gap.Remedy}) })
}

// Dismiss records that the command has a result of its own, such as data from a node. There is no failure from then on.
func (l *Log) Dismiss() { l.locked(func() { l.dismissed = true }) }

// UnknownPathText is the body of an API server's 404 for a path that it does not serve. Most servers in Go send the same, so it proves nothing.
const UnknownPathText = "404 page not found"

// Observe records the outcome of a request. The gap is nil for a success.
func (l *Log) Observe(verb collectors.Verb, requestURL string, gap *collectors.Gap) {
	u, err := url.Parse(requestURL)
	if err != nil || sendsNoCredentials(verb) {
		return
	}
	l.locked(func() {
		switch {
		case u.Scheme == "etcd": // its address is known, so its responses or errors are the result
			l.dismissed = true
		case u.Scheme != "kube":
		case gap != nil && (gap.Reason == collectors.Unauthorized || gap.Hop == collectors.HopCredentials):
			l.login = cmp.Or(l.login, failedLogin(l.server, gap))
		case gap != nil && gap.Kind == collectors.ForeignResponse:
			l.foreign = cmp.Or(l.foreign, notAPIServer(l.server, gap))
		case gap.TargetFailed(), gap != nil && (gap.Hop == collectors.HopProxy || gap.Kind == collectors.GatewayError):
			l.connection = cmp.Or(l.connection, unreachable(l.server, gap))
		case gap != nil && gap.Message == UnknownPathText:
		case gap == nil || gap.HTTPStatus != 0:
			l.responded, l.dismissed = true, l.dismissed || !isPublic(u.Path)
		}
	})
}

// isPublic reports whether anonymous clients may read a path, through system:public-info-viewer or kubeadm's cluster-info role.
func isPublic(path string) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return slices.Contains([]string{"version", "healthz", "livez", "readyz"}, first) || strings.HasSuffix(path, "/kube-public/configmaps/cluster-info")
}

// Failure returns why no request got through, or nil.
func (l *Log) Failure() (failure *Failure) {
	l.locked(func() {
		switch {
		case l.dismissed:
		case l.responded:
			failure = cmp.Or(l.login, l.foreign)
		default:
			failure = cmp.Or(l.kubeconfig, l.login, l.foreign, l.connection)
		}
	})
	return failure
}

// Or returns the failure if there is one, and otherwise err.
func (l *Log) Or(err error) error {
	if failure := l.Failure(); failure != nil {
		return failure
	}
	return err
}
