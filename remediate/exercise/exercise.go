// Package exercise makes a cluster do the work that an edit of a node's files can break, before the edit and after it.
//
// Liveness probes pass on an API server that rejects every kubelet, and on an etcd that stores nothing. So each row of
// setup.Table names the exercises that show it to work (see [For]), and a setting without any is never verified.
//
// These exercises follow an edit of each component, by the names that --skip-exercise takes:
//
//   - kube-apiserver: read, write, component-access, authorization, earlier-tokens, new-token, aggregated-apis,
//     api-endpoint, server-names, pod-logs and running-pods. Some settings add admit, reconcile, schedule, start-pods,
//     endpoints, services and service-dns.
//   - etcd: read, write, etcd-alarms, etcd-peers and running-pods. Some settings add start-pods.
//   - kube-controller-manager and kube-scheduler: reconcile or schedule, and leadership, which shows that the edited
//     instance did the work. Some settings of the former add start-pods, endpoints, services and running-pods.
//   - the kubelet: node-ready, running-pods and pod-logs. Some settings add start-pods and dns.
//
// They use the node's kubeconfigs, including admin.conf. A worker has none, so its test pod is started with the
// operator's kubeconfig. After an edit of the API server or etcd, they bypass the load
// balancer. The exercise write stores an object as large as the Node or its largest pod.
package exercise

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Name identifies an exercise.
type Name = setup.Exercise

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
	withEndpoints := slices.Clip(stages{canary.Deployed, canary.Created, canary.Scheduled, canary.Ready, canary.Exposed, canary.Endpoints})
	return []definition{
		{setup.TryRead, "reading stored objects", requests, quickly, (*Session).read, nil},
		{setup.TryWrite, "storing a write", requests, quickly, nil, stages{canary.Written, canary.Updated}},
		{setup.TryIdentities, "the components' access to their Leases", requests, quickly, (*Session).identities, nil},
		{setup.TryDenial, "denying an unauthorized user", requests, quickly, (*Session).denial, nil},
		{setup.TryEarlierTokens, "accepting the tokens of running pods", requests, quickly, (*Session).earlierTokens, nil},
		{setup.TryNewToken, "accepting a new token", requests, quickly, nil, stages{canary.Issued, canary.Authenticated}},
		{setup.TryAggregation, "reaching aggregated APIs", requests, slowly, (*Session).aggregation, nil},
		{setup.TryAPIEndpoint, "serving the kubernetes Service", requests, quickly, (*Session).apiEndpoint, nil},
		{setup.TryServerNames, "serving the names in its certificate", requests, quickly, (*Session).serverNames, nil},
		{setup.TryPodLogs, "reading a pod's log", requests, quickly, (*Session).podLogs, nil},
		{setup.TryEtcdAlarms, "etcd's health check with alarms", requests, quickly, (*Session).etcdAlarms, nil},
		{setup.TryEtcdPeers, "a quorum read through etcd's peers", requests, quickly, (*Session).etcdPeers, nil},
		{setup.TryDNS, "resolving a Service with the kubelet's DNS settings", requests, quickly, (*Session).dns, nil},
		{setup.TryAdmit, "admitting a workload", workload, slowly, nil, stages{canary.Deployed}},
		{setup.TryReconcile, "reconciling a Deployment", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Collected}},
		{setup.TrySchedule, "scheduling a pod", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Scheduled}},
		{setup.TryStartPods, "starting a pod", workload, slowly, nil, stages{canary.Deployed, canary.Created, canary.Scheduled, canary.Ready}},
		{setup.TryEndpoints, "publishing a new Service's endpoints", workload, slowly, nil, withEndpoints},
		{setup.TryServices, "connecting to a new Service", workload, slowly, nil, append(withEndpoints, canary.Reached)},
		{setup.TryServiceDNS, "resolving a new Service", workload, slowly, nil, append(withEndpoints, canary.Resolved)},
		{setup.TryNodeReady, "the node's heartbeat and readiness", aftermath, slowly, (*Session).nodeReady, nil},
		{setup.TryRunningPods, "keeping the node's pods running", aftermath, slowly, (*Session).runningPods, nil},
		{setup.TryLeadership, "work by this instance", aftermath, quickly, (*Session).leadership, nil},
	}
}

// dependsOnAddOn reports whether kube-proxy or CoreDNS does the work. After an outage they retry their watches only once a minute.
func (d definition) dependsOnAddOn() bool {
	return d.name == setup.TryServices || d.name == setup.TryServiceDNS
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
