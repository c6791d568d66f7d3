package collectors

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// A Reason says why something is not known.
type Reason string

// The reasons. OutOfScope is the only one that is no defect of the run: there
// is nothing there to know.
const (
	Unreachable  Reason = "unreachable"  // no connection, or it broke
	NoPath       Reason = "no path"      // what leads there failed, which says nothing of the thing itself
	Timeout      Reason = "timeout"      // connected, but no answer in time
	Canceled     Reason = "canceled"     // the run was stopped first
	Unauthorized Reason = "unauthorized" // the credentials were not accepted
	Forbidden    Reason = "forbidden"    // the credentials do not suffice
	ServerError  Reason = "server error" // it answered that it failed
	Absent       Reason = "absent"       // it answered, and what was wanted is not there
	Malformed    Reason = "malformed"    // it answered something that cannot be read
	NotAsked     Reason = "not asked"    // nothing was asked, or the recording does not hold it
	OutOfScope   Reason = "out of scope" // this cluster has no such thing, or hides it from everyone
	Bug          Reason = "bug in ktriage"
)

// A Kind is what is known of a gap beyond its Reason. Most have none.
type Kind string

// The kinds.
const (
	// Hidden is of what is out of scope since somebody keeps it to itself: it
	// is there, and may be in trouble.
	Hidden Kind = "hidden"
	// NotCaptured is a request that a capture or offline evidence does not contain.
	NotCaptured Kind = "not captured"
	// QueueTimeout is a request that was never sent because earlier ones were too slow.
	QueueTimeout Kind = "queue timeout"
	// OverBudget is a request that --budget did not allow.
	OverBudget Kind = "over budget"
	// MetricAbsent is a metric family that an endpoint does not serve.
	MetricAbsent Kind = "metric absent"
)

// The kinds of transport failure, in the order in which a request can meet them.
const (
	DNSFailure         Kind = "dns failure"
	NoRoute            Kind = "no route"
	NoReaction         Kind = "no reaction" // the TCP connect timed out
	ConnRefused        Kind = "connection refused"
	TLSTimeout         Kind = "tls timeout"
	CertExpired        Kind = "certificate expired"
	CertNotYetValid    Kind = "certificate not yet valid"
	CertUntrusted      Kind = "certificate untrusted"
	CertNameMismatch   Kind = "certificate name mismatch"
	ClientCertRejected Kind = "client certificate rejected"
	WrongProtocol      Kind = "wrong protocol" // the server does not speak TLS or gRPC
	ConnClosed         Kind = "connection closed"
	ResponseTimeout    Kind = "response timeout"
	GatewayError       Kind = "gateway error"    // the target's load balancer answered 5xx in its place, or its jump host did not connect
	ForeignResponse    Kind = "foreign response" // something else answered in an API server's place, such as a proxy's login page
)

// A Hop is an intermediary between ktriage and the target of a request.
type Hop string

// The hops, nearest first.
const (
	HopCredentials Hop = "credential plugin"
	HopProxy       Hop = "proxy"     // HTTPS_PROXY, the kubeconfig's proxy-url, an access proxy such as Rancher, or a local tunnel
	HopAPIServer   Hop = "apiserver" // as the first leg of a port-forward
	HopTunnel      Hop = "tunnel"    // Konnectivity, or a port-forward that failed at an unknown leg
	HopKubelet     Hop = "kubelet"
	HopRuntime     Hop = "container runtime"
)

// A Gap is the absence of an answer. It is an error, and it is data: a
// capture keeps it and a report shows it. Detail, Remedy and Note are for
// display only; code branches on the other fields.
type Gap struct {
	Reason Reason `json:"reason"`
	Detail string `json:"detail"`           // what was tried and what came back
	Right  string `json:"right,omitempty"`  // the missing RBAC permission: "list pods"
	Remedy string `json:"remedy,omitempty"` // what would fix it: a flag, a role
	Kind   Kind   `json:"kind,omitempty"`
	Note   string `json:"note,omitempty"` // background that is too long for a headline

	// Hop is the intermediary that failed. If it is set, the other fields
	// describe that hop and the gap is no evidence about the target.
	Hop        Hop    `json:"hop,omitempty"`
	URL        string `json:"url,omitempty"`        // the request that failed
	Node       string `json:"node,omitempty"`       // the node of the target pod
	HTTPStatus int    `json:"httpStatus,omitempty"` // the status code, if there was an HTTP response
	Message    string `json:"message,omitempty"`    // the server's own error text
	Cause      *Gap   `json:"cause,omitempty"`      // the failed sample that left a window without a rate
}

// TargetFailed reports whether the request was addressed to the target itself
// and got no response. It is false for a nil gap.
func (g *Gap) TargetFailed() bool {
	return g != nil && g.Hop == "" && (g.Reason == Unreachable || g.Reason == Timeout)
}

// At returns a copy of g that names the request URL and, for a pod URL, its node.
func (g *Gap) At(requestURL string) *Gap {
	c := *g
	c.URL = requestURL
	if u, err := url.Parse(requestURL); err == nil && strings.HasPrefix(u.Scheme, "pod+") {
		c.Node = u.User.Username()
	}
	return &c
}

// Scheme returns the scheme of the failed request: see Request.
func (g *Gap) Scheme() string {
	scheme, _, _ := strings.Cut(g.URL, ":")
	return scheme
}

// Path returns the path of the failed request at its target, such as "/metrics".
func (g *Gap) Path() string {
	u, err := url.Parse(g.URL)
	if err != nil {
		return ""
	}
	if strings.HasPrefix(u.Scheme, "pod+") { // the first segment is pod:port
		_, path, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
		return "/" + path
	}
	return u.Path
}

// Error returns the reason and the detail in one line.
func (g *Gap) Error() string {
	if g.Detail == "" {
		return string(g.Reason)
	}
	return fmt.Sprintf("%s: %s", g.Reason, g.Detail)
}

// NoTurn is the Detail of a QueueTimeout gap.
const NoTurn = "the request was not sent, because earlier requests took too long"

// Gapf makes a Gap.
func Gapf(r Reason, format string, a ...any) *Gap {
	return &Gap{Reason: r, Detail: fmt.Sprintf(format, a...)}
}

// With returns a copy of g with the remedy.
func (g *Gap) With(remedy string) *Gap {
	c := *g
	c.Remedy = remedy
	return &c
}

// Prefix returns a copy of g whose detail begins with what was tried for it.
func (g *Gap) Prefix(tried string) *Gap {
	c := *g
	c.Detail = tried + g.Detail
	return &c
}

// Of returns a copy of g with the kind.
func (g *Gap) Of(k Kind) *Gap {
	c := *g
	c.Kind = k
	return &c
}

// AsGap classifies an error that a Source or a reader returned. A Gap in its
// chain is kept; contexts' errors are told apart; of the rest, otherwise is
// the reason.
func AsGap(err error, otherwise Reason) *Gap {
	var g *Gap
	switch {
	case err == nil:
		return nil
	case errors.As(err, &g):
		return g
	case errors.Is(err, context.DeadlineExceeded):
		return &Gap{Reason: Timeout, Detail: err.Error()}
	case errors.Is(err, context.Canceled):
		return &Gap{Reason: Canceled, Detail: err.Error()}
	}
	return &Gap{Reason: otherwise, Detail: err.Error()}
}
