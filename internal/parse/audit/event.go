// Package audit reads Kubernetes audit events and attributes load and failures to
// clients, in bounded memory. Request and response bodies are skipped unparsed.
//
// Counts are per calendar minute, so a burst in its first minute can stay below a threshold. Events have no response size,
// so large LISTs are inferred from duration, and name no priority level, so a client is blamed for 429s only if its own
// requests were queued or throttled. With --from, an event that a container runtime split over several lines is not
// joined.
//
// On a node, the log is the host's file for a path on a hostPath volume, the file as the process sees it for any other
// path, and the container's log for "-", from which audit events are removed before other checks or a capture see it. For
// k3s the flag comes from its command line or config.yaml. There, a burst that ended over 3 minutes ago is advice.
package audit

import (
	"cmp"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/principal"
)

// An Event is the metadata of one request. Its strings share memory with the input.
type Event struct {
	ID               string // the auditID, or GKE's insertId
	Stage, Verb, URI string
	User, Agent, IP  string

	Group, Version, Resource, Subresource, Namespace, Name string

	Code    int
	Message string // of a failure

	Received, At time.Time // Received is zero on GKE
	Queued       time.Duration
	Authorized   bool
	Deprecated   bool
	RemovedIn    string

	Truncated bool // the record is cut off or malformed
}

// Final reports whether this is the last event of its request. A request that fails
// authentication is only logged as ResponseStarted.
func (e *Event) Final() bool {
	return e.Stage != "RequestReceived" && (e.Stage != "ResponseStarted" || e.Code == 401)
}

// Path returns the URI without its query, which can hold the command of an exec.
func (e *Event) Path() string {
	path, _, _ := strings.Cut(e.URI, "?")
	return path
}

// A Client is who sent a request. All nodes count as one user.
type Client struct {
	User    string `json:"user"`    // or the source IP of an unidentified client
	Program string `json:"program"` // the user agent without its version
}

func (c Client) String() string {
	if c.Program == "" {
		return c.User
	}
	return c.User + " (" + c.Program + ")"
}

// AllNodes is the user of every kubelet.
const AllNodes = "system:node:*"

const unidentified = "an unidentified client"

// IsAnonymous reports whether the client is known by its address at most.
func (c Client) IsAnonymous() bool {
	_, err := netip.ParseAddr(c.User)
	return err == nil || c.User == unidentified
}

// BuiltIn reports whether the client is part of Kubernetes.
func (c Client) BuiltIn() bool {
	switch c.User {
	case AllNodes, "system:apiserver", "system:kube-scheduler", "system:kube-controller-manager":
		return true
	}
	return c.Program == "kube-controller-manager" || c.Program == "kube-scheduler" ||
		c.Program == "k3s" && strings.HasPrefix(c.User, "system:serviceaccount:kube-system:")
}

func (e *Event) client() Client {
	user := e.User
	if strings.HasPrefix(user, "system:node:") {
		user = AllNodes
	} else if user == "" || principal.IsAnonymous(user) {
		user = cmp.Or(e.IP, unidentified)
	}
	program, _, _ := strings.Cut(e.Agent, "/")
	return Client{clip(user), clip(program)}
}

func clip(s string) string {
	if len(s) > maxText {
		s = redact.Text(s)
	}
	return s[:min(len(s), maxText)]
}

const maxText = 400

func (e *Event) resource() string {
	if e.Group == "" {
		return e.Resource
	}
	return e.Resource + "." + e.Group
}

// seconds is how long the server worked on the request; 0 for streams, or if unknown.
func (e *Event) seconds() float64 {
	switch e.Subresource {
	case "exec", "attach", "portforward", "log", "proxy":
		return 0
	}
	if e.Verb == "watch" || e.Received.IsZero() || e.Resource == "" || e.Code == 429 {
		return 0
	}
	return max(0, e.At.Sub(e.Received)-e.Queued).Seconds()
}

// stores reports whether the request asks to change a stored object.
func (e *Event) stores() bool {
	return (e.Verb == "create" || e.Verb == "update" || e.Verb == "patch" || e.Verb == "delete") &&
		(e.Subresource == "" || e.Subresource == "status" || e.Subresource == "scale") &&
		e.Resource != "" && !strings.HasSuffix(e.Resource, "reviews") && !strings.Contains(e.URI, "dryRun=")
}

// unbounded reports whether a LIST returns a whole collection. The watch cache
// ignores the limit at resourceVersion 0.
func (e *Event) unbounded() bool {
	_, query, _ := strings.Cut(e.URI, "?")
	q, _ := url.ParseQuery(query)
	return q.Get("fieldSelector")+q.Get("labelSelector") == "" &&
		(cmp.Or(q.Get("limit"), "0") == "0" || q.Get("resourceVersion") == "0")
}
