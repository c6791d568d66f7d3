package interpret

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// The entries of large lists.
const (
	LargeEtcdRange Measurement = "etcd-large-range"
	LargeAPIList   Measurement = "apiserver-large-list"
)

// Entry returns the measurement's entry.
func (m Measurement) Entry() *Entry { return Lookup(string(m)) }

// A Form is one of the lines in which a server logs a request. One request can appear in several.
type Form int

// The forms.
const (
	EtcdApply    Form = iota // "took too long"
	EtcdTrace                // "trace[1] range"
	EtcdStats                // "request stats"
	APIHandler               // the trace "List", the access log, a timeout or a panic
	APISerialize             // the trace "SerializeObject"
	APIStorage               // a trace of the watch cache or the etcd client
	Forms                    // their number
)

// A List is a LIST or range request, as far as a line tells. Its strings are parts of that line.
type List struct {
	Form           Form
	Resource       string // "pods", "jobs.batch", or the first part of a key that is not Kubernetes'
	Client         string // the product in its user agent
	Objects, Bytes int64
	Took           time.Duration
	Waited         time.Duration // for raft, before anything was read
}

// A list is large from ten default pages of 500 objects, or from gRPC's default message limit.
// Keys that etcd only counts cost far less than those that it returns.
const (
	largeObjects = 5000
	largeBytes   = 4 << 20
	manyKeys     = 100_000
)

// Large reports whether the size of the request can account for a delay.
func (q List) Large() bool { return q.Bytes >= largeBytes || q.Objects >= largeObjects }

var rangeEnd, traceStart = needle.New("range_end:"), needle.New("Trace[")

// LargeRange returns the large range request that a line of etcd's log reports.
func LargeRange(text string) (q List, ok bool) {
	if !rangeEnd.In(text) {
		return q, false
	}
	q.Objects = number(text, "response_count:")
	key, took := "key:", `"took`
	switch {
	case strings.Contains(text, "range_begin:"):
		q.Form, key, took = EtcdTrace, "range_begin:", "duration"
	case strings.Contains(text, "response size"):
		q.Form, q.Bytes, took = EtcdStats, number(text, "response size"), "time spent"
		if n := number(text, "response count"); n >= manyKeys { // of the whole range, whatever its limit
			q.Objects = n
		}
	default:
		q.Bytes = number(text, " size:")
	}
	if !q.Large() {
		return q, false
	}
	_, step, _ := strings.Cut(text, "agreement among raft nodes")
	q.Waited, _ = time.ParseDuration(valueOf(step, "duration:"))
	q.Took, _ = time.ParseDuration(valueOf(text, took))
	q.Resource = resourceOfKey(valueOf(text, key))
	return q, true
}

// ListOf returns the LIST request that a line of the API server is about.
func ListOf(text string) (q List, ok bool) {
	q.Form = APIHandler
	_, name := Trace(text)
	switch name = strings.TrimLeft(name, `\"`); {
	case strings.HasPrefix(name, "cacher"):
		q.Form, q.Resource = APIStorage, resourceOfType(valueOf(text, "type:"))
		return q, q.Resource != ""
	case strings.HasPrefix(name, "List etcd3"), strings.HasPrefix(name, "List(recursive=true)"):
		q.Form, q.Resource = APIStorage, resourceOfKey("/registry"+valueOf(text, "key"))
		return q, true
	case strings.HasPrefix(name, "List"), strings.Contains(text, `verb="LIST"`):
	case !strings.Contains(text, "GET"):
		return q, false
	case strings.HasPrefix(name, "SerializeObject"):
		q.Form = APISerialize
	}
	q.Client, _, _ = strings.Cut(cmp.Or(valueOf(text, "user-agent:"), valueOf(text, "userAgent=")), "/")
	q.Resource = collectionOf(text)
	return q, q.Resource != ""
}

// Trace returns the ID of the API server's trace that a line belongs to, and what follows it.
func Trace(text string) (id, rest string) {
	if i := traceStart.Index(text); i >= 0 {
		id, rest, _ = strings.Cut(text[i+len(traceStart.Text):], "]: ")
	}
	return id, rest
}

// AddSteps takes the size of the response from steps of the request's trace, and reports whether they have one.
func (q *List) AddSteps(text string) bool {
	objects := max(number(text, " count:"), number(text, "response done ("))
	bytes := max(number(text, ",size:"), number(text, " size:"))
	q.Objects, q.Bytes = max(q.Objects, objects), max(q.Bytes, bytes)
	return objects+bytes > 0
}

// collectionOf returns the resource of a URL that names no single object, or "".
func collectionOf(text string) string {
	group, path := "", valueOf(text, "/api/v1/")
	if parts := strings.SplitN(valueOf(text, "/apis/"), "/", 3); len(parts) == 3 {
		group, path = "."+parts[0], parts[2]
	}
	path, _, _ = strings.Cut(path, "?")
	if parts := strings.SplitN(path, "/", 3); len(parts) == 3 && parts[0] == "namespaces" {
		path = parts[2]
	}
	if path == "" || strings.Contains(path, "/") {
		return ""
	}
	return path + group
}

func resourceOfKey(key string) string {
	if !strings.Contains(key, "/") {
		return "keys"
	}
	resource, _ := etcdkey.ResourceOf(strings.TrimSuffix(key, "/") + "/")
	return resource
}

// resourceOfType returns "" for a Go type, which older releases log in place of the resource.
func resourceOfType(name string) string {
	if strings.HasPrefix(name, "*") {
		return ""
	}
	return name
}

// valueOf returns the word after a label, however it is quoted.
func valueOf(text, label string) string {
	_, rest, _ := strings.Cut(text, label)
	rest = strings.TrimLeft(rest, `\":= `)
	if end := strings.IndexAny(rest, `\",;)} `); end >= 0 {
		return rest[:end]
	}
	return rest
}

// number returns 0 for what is no size, so that sums cannot overflow.
func number(text, label string) int64 {
	value := valueOf(text, label)
	if value == "" {
		return 0
	}
	n, err := strconv.ParseUint(value, 10, 38)
	if err != nil {
		return 0
	}
	return int64(n)
}
