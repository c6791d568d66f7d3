// Package operator examines a controller that runs as a pod: an operator, a webhook's backend, an aggregated API server,
// a second scheduler or a device plugin.
//
// A [Lead] says what a finding knows about the controller. [Fact] follows it to the workload, to one of its pods, and to the
// log and the resource usage of one container. No check needs these facts, so they add nothing to ktriage's RBAC role.
// What the user may not read is left out of the [Examination].
package operator

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Lead identifies a controller by its Service, its Lease, its Deployment or its role.
type Lead struct {
	Namespace string // in which to look for the workload
	Selector  string // of its Service
	// Deployment is the name of its workload, if that is known.
	Deployment string
	Lease      string // the name of its Lease
	Holder     string // the host name in the Lease's holderIdentity: a pod's, or a node's
	// HolderIsPod is set if a pod of that name exists in Namespace.
	HolderIsPod bool
	// IsRenewed is set if the Lease is being renewed, so that the controller is not short of CPU or memory.
	IsRenewed bool
	// Acquired is when the holder got the Lease, if that is known.
	Acquired time.Time
	// Since is when the failure began, if that is known.
	Since time.Time
	// Role and Name are set instead of the other fields, for a program that may run in any namespace.
	Role Role
	Name string
}

// ID is the same for leads that need the same requests.
func (l Lead) ID() string {
	return fmt.Sprintf("%s/%s/%s/%s%s%s%s", l.Namespace, l.Selector, l.Lease, l.Holder, l.Deployment, l.Role, l.Name)
}

// An Examination is what could be read about a controller.
type Examination struct {
	Workload    Workload
	Pods, Ready int      // the workload's pods that have not finished, and those of them that are Ready
	Nodes       []string // of those pods that have one
	Pod         *Pod     // the one that was examined; nil if there is none
	Log         *Log     // of its container; nil if it was not read
	Usage       *Usage   // likewise

	at time.Time // by the API server's clock
}

// Examined holds the examinations of a run by the ID of their lead.
type Examined struct {
	ByLead map[string]Examination
	// Queued is the work that waits for a job queue.
	Queued []Queued
}

var everything = collectors.Target{Component: collectors.Cluster}

// Fact returns the fact that follows a lead. It lists the workloads of one namespace, and the pods of one workload. It then reads
// the end of one log and the cAdvisor metrics of one node. Its answer is a gap if the workload or its pods remain unknown.
func Fact(lead Lead) *collectors.Fact[Examination] {
	workload := workloadFact(lead)
	pods := podsFact(lead, workload)
	log, usage := logFact(lead, pods), usageFact(lead, pods)
	return &collectors.Fact[Examination]{
		ID:      "operator.examination " + lead.ID(),
		Needs:   []collectors.Any{pods, log, usage},
		Targets: collectors.Single(everything),
		Derive: func(s *collectors.Snapshot, _ collectors.Target) (Examination, error) {
			x, gap := pods.One(s)
			if gap != nil {
				return x, gap
			}
			if lines, gap := log.One(s); gap == nil {
				x.Log = lead.readLog(lines, x.Pod, x.at)
			}
			if u, gap := usage.One(s); gap == nil {
				x.Usage = u[x.Pod.containerID()]
			}
			return x, nil
		},
	}
}

// ifPod is the Targets of a fact that is only worth a request for some pods.
func ifPod(pods *collectors.Fact[Examination], applies func(*Pod) bool) func(*collectors.Snapshot) ([]collectors.Target, error) {
	return func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if x, gap := pods.One(s); gap != nil || x.Pod == nil || !applies(x.Pod) {
			return nil, collectors.Gapf(collectors.OutOfScope, "there is no container to ask about")
		}
		return []collectors.Target{everything}, nil
	}
}
