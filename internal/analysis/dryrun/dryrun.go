// Package dryrun has the facts that a server-side dry run gives. A dry run of the write that a controller needs shows what
// refuses it. Only ktriage fix and --probe make one, because it is sent to webhooks and needs the permission to write.
package dryrun

import (
	"encoding/json"
	"net/url"

	"github.com/ktriage/ktriage/collectors"
)

// Scheme begins the URL of a request for a dry run. The path of the object follows.
const Scheme = "dryrun:"

// An Answer is that of the API server.
type Answer struct {
	Code    int    `json:"code"`
	Message string `json:"message,omitempty"` // empty if it has accepted the write
}

// IsInvalid reports whether the object was not valid after admission had changed it, or a policy says so.
func (a Answer) IsInvalid() bool {
	const unprocessableEntity = 422
	return a.Code == unprocessableEntity
}

// JobFinalizer returns the fact of whether the Job controller may remove its finalizer from a pod.
func JobFinalizer(namespace, pod string) *collectors.Fact[Answer] {
	target := Scheme + "/api/v1/namespaces/" + url.PathEscape(namespace) + "/pods/" + url.PathEscape(pod)
	return &collectors.Fact[Answer]{
		ID:      target,
		Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.Get, URL: target}}
		},
		Read: func(rs []collectors.Answered) (a Answer, err error) {
			err = json.Unmarshal(rs[0].Body, &a)
			return a, err
		},
	}
}
