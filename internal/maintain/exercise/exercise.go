// Package exercise makes a cluster do the work that an edit of a node's files can break, before the edit and after it.
//
// Liveness probes pass on an API server that rejects every kubelet, and on an etcd that stores nothing. So each setting
// names the exercises that depend on it (see [For]), and a setting without any is never verified.
package exercise

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/model/canary"
)

// A Name identifies an exercise. Edit journals store it, and --skip-exercise takes it.
type Name string

// The exercises.
const (
	Read          Name = "read"
	Write         Name = "write"
	Identities    Name = "component-access"
	Denial        Name = "authorization"
	EarlierTokens Name = "earlier-tokens"
	NewToken      Name = "new-token"
	Aggregation   Name = "aggregated-apis"
	APIEndpoint   Name = "api-endpoint"
	PodLogs       Name = "pod-logs"
	EtcdAlarms    Name = "etcd-alarms"
	EtcdPeers     Name = "etcd-peers"
	DNS           Name = "dns"
	Admit         Name = "admit"
	Reconcile     Name = "reconcile"
	Schedule      Name = "schedule"
	StartPods     Name = "start-pods"
	NodeReady     Name = "node-ready"
	RunningPods   Name = "running-pods"
	Leadership    Name = "leadership"
)

// A phase is a group of exercises that run together. The quick ones go first, so that an outage is soon rolled back.
type phase int

const (
	requests  phase = iota // each is answered at once
	workload               // a canary pod is created
	aftermath              // what a restarted process takes some time to do
)

// How long an exercise may keep failing after a restart.
const (
	// quickly allows for caches that fill after /readyz passes, and for an election in etcd.
	quickly = 20 * time.Second
	// slowly allows for an expired leader Lease (15s) after a client's longest retry interval (30s).
	slowly = time.Minute
)

// A definition has either a function, or the stages of the canary that must be done.
type definition struct {
	name    Name
	title   string
	phase   phase
	settles time.Duration
	run     func(*Session, context.Context, Target) error
	stages  []canary.Stage
}

func definitions() []definition {
	type stages = []canary.Stage
	return []definition{
		{Read, "reading stored objects", requests, quickly, (*Session).read, nil},
		{Write, "storing a write", requests, quickly, nil, stages{canary.Written, canary.Updated}},
		{Identities, "the components' access to their Leases", requests, quickly, (*Session).identities, nil},
		{Denial, "denying an unauthorized user", requests, quickly, (*Session).denial, nil},
		{EarlierTokens, "accepting the tokens of running pods", requests, quickly, (*Session).earlierTokens, nil},
		{NewToken, "accepting a new token", requests, quickly, nil, stages{canary.Issued, canary.Authenticated}},
		{Aggregation, "reaching aggregated APIs", requests, slowly, (*Session).aggregation, nil},
		{APIEndpoint, "serving the kubernetes Service", requests, quickly, (*Session).apiEndpoint, nil},
		{PodLogs, "reading a pod's log", requests, quickly, (*Session).podLogs, nil},
		{EtcdAlarms, "etcd's health check with alarms", requests, quickly, (*Session).etcdAlarms, nil},
		{EtcdPeers, "a quorum read through etcd's peers", requests, quickly, (*Session).etcdPeers, nil},
		{DNS, "resolving a Service with the kubelet's DNS settings", requests, quickly, (*Session).dns, nil},
		{Admit, "admitting a workload", workload, slowly, nil, stages{canary.Deployed}},
		{Reconcile, "reconciling a Deployment", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Collected}},
		{Schedule, "scheduling a pod", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Scheduled}},
		{StartPods, "starting a pod", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Scheduled, canary.Ready}},
		{NodeReady, "the node's heartbeat and readiness", aftermath, slowly, (*Session).nodeReady, nil},
		{RunningPods, "keeping the node's pods running", aftermath, slowly, (*Session).runningPods, nil},
		{Leadership, "work by this instance", aftermath, quickly, (*Session).leadership, nil},
	}
}

// Names lists all exercises.
func Names() (names []Name) {
	for _, d := range definitions() {
		names = append(names, d.name)
	}
	return names
}

// selected returns the definitions of some exercises, in the order of the table.
func selected(names []Name) []definition {
	return slices.DeleteFunc(definitions(), func(d definition) bool { return !slices.Contains(names, d.name) })
}

// unavailable is the error of an exercise that could not be made. It says nothing about the cluster.
type unavailable struct{ error }

// Unavailable returns the error of an exercise that could not be made.
func Unavailable(format string, a ...any) error { return unavailable{fmt.Errorf(format, a...)} }

// overdue is the error of an exercise that met no error, but still waits for a component to act. After a restart that is
// normal for a short time.
type overdue struct{ error }

// failed reports whether the result of an exercise shows that something does not work.
func failed(result error) bool { return result != nil && !errors.As(result, new(unavailable)) }
