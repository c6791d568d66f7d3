package activity

import (
	"encoding/json"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
)

// NodeURL asks a node for the activities in its journal.
const NodeURL = "host:/activities"

// OnNode are the runs of a node's systemd units and cron jobs.
var OnNode = &collectors.Fact[[]Activity]{
	ID:      "host.activities",
	Doc:     "when systemd units and cron jobs ran",
	Targets: collectors.Single(collectors.Target{Component: collectors.Host}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: NodeURL}}
	},
	Read: func(rs []collectors.Answered) (all []Activity, err error) {
		err = json.Unmarshal(rs[0].Body, &all)
		return all, err
	},
}

// CronJobs are the schedules of the cluster's CronJobs.
var CronJobs = &collectors.Fact[[]Activity]{
	ID:      "cluster.cronjob-schedules",
	Doc:     "when CronJobs ran",
	Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/apis/batch/v1/cronjobs"}}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]Activity] {
		var all []Activity
		return collectors.Folder[[]Activity]{
			Add: func(_ int, o objects.Object) {
				if a, ok := OfCronJob(o.(*batchv1.CronJob)); ok {
					all = append(all, a)
				}
			},
			Done: func([]collectors.Answered) ([]Activity, error) { return all, nil },
		}
	},
}
