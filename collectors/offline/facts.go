// Package offline holds the facts that only files can supply: those given with
// --from, and the audit log of the local node.
//
// They travel in the reply that describes a run's input, which every run and
// capture already has. A live run therefore sends no request for them, and an
// old capture lacks none.
package offline

import (
	"encoding/json"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

// URL is the request whose reply has the fields of Files.
const URL = "config:/cluster"

// NodeURL asks a control-plane node for the same fields. It has an audit log at most.
const NodeURL = "host:/audit-log"

// AuditTarget is the target of findings about audit logs.
var AuditTarget = collectors.Target{Component: collectors.APIServer, Name: "audit-log"}

// Files summarises the files that have no live counterpart.
type Files struct {
	Databases []etcdfile.Summary `json:"etcdFiles,omitempty"`
	Audit     *audit.Summary     `json:"audit,omitempty"`

	Activities []activity.Activity `json:"activities,omitempty"`
}

// Databases are the etcd snapshots and data directories that were given.
var Databases = fact("etcd.files", collectors.Etcd, "etcd snapshot or data directory",
	func(f Files) ([]etcdfile.Summary, bool) { return f.Databases, len(f.Databases) > 0 })

// Audit sums up the audit logs that were given.
var Audit = fact("apiserver.audit-log", collectors.APIServer, "audit log", func(f Files) (audit.Summary, bool) {
	if f.Audit == nil {
		return audit.Summary{}, false
	}
	return *f.Audit, true
})

// Activities are the CronJobs that manifests, tables and Events show.
var Activities = fact("cluster.given-cronjobs", collectors.Cluster, "CronJob",
	func(f Files) ([]activity.Activity, bool) { return f.Activities, len(f.Activities) > 0 })

func fact[T any](id string, c collectors.Component, what string, pick func(Files) (T, bool)) *collectors.Fact[T] {
	return &collectors.Fact[T]{
		ID:      id,
		Doc:     "a summary of any " + what + " given with --from",
		Targets: collectors.Single(collectors.Target{Component: c}),
		Partial: true,
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.Get, URL: URL}}
		},
		Read: func(rs []collectors.Answered) (v T, err error) {
			var f Files
			if rs[0].Gap == nil {
				if err := json.Unmarshal(rs[0].Body, &f); err != nil {
					return v, err
				}
			}
			v, ok := pick(f)
			if !ok {
				return v, collectors.Gapf(collectors.OutOfScope, "no %s was read with --from", what)
			}
			return v, nil
		},
	}
}
