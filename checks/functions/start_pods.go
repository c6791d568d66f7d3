package functions

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed start_pods.md
var startPodsDoc string

// StartPods compares the pod that each node started last with those that wait there.
var StartPods = measure(&checks.Check{
	ID:        "function-start-pods",
	Component: collectors.Pods,
	Title:     "the kubelets start the pods that are bound to them",
	Doc:       startPodsDoc,
	Observes:  condition.StartPodsFails,
	Needs:     append([]collectors.Any{functions.Pods, pods.Waiting, pods.LateStarts, cluster.Clock, cluster.Instances, cluster.NodeSummary, addon.DaemonSets}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "explain the pending pods", Command: "ktriage pending", Risk: checks.ReadOnly},
		{Title: "show the warning Events of pods", Command: "kubectl get events -A --field-selector type=Warning,involvedObject.kind=Pod", Risk: checks.ReadOnly},
	},
}, startPods)

func startPods(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.StartPodsFails, "") {
		return ""
	}
	a, gap := checks.One(p, functions.Pods)
	waiting, _ := checks.One(p, pods.Waiting)
	events, _ := checks.One(p, pods.LateStarts)
	failed := failedStarts(a, waiting, events)
	var stuck, young []string
	var newer []pods.Waiter // than the last start on any node
	for _, node := range slices.Sorted(maps.Keys(failed)) {
		first := longestWaiting(failed[node])
		age := waiting.At.Sub(first.Since)
		switch {
		case age >= patienceWith(failed[node], events):
			stuck = append(stuck, node)
		case age >= inFlight && first.Cause == pods.Starting && !hasFlag(events[first.ID()], interpret.Startup): // as on a node that joins
			young = append(young, node)
		}
		starts := slices.Collect(maps.Values(comparableStarts(a, first, events)))
		if age >= inFlight && !slices.ContainsFunc(starts, first.Since.Before) {
			newer = append(newer, first)
		}
	}
	everywhere := failsOnEveryNode(p, a, stuck, failed, events)
	for _, node := range slices.Concat(stuck, young) {
		w := longestWaiting(failed[node])
		told := events[w.ID()]
		why, message := "the kubelet has not acknowledged the pod", ""
		if w.Cause == pods.Starting {
			why, message = told.Reason, told.Message
		}
		v := p.Judge(nodeTarget(node), failing(!everywhere), "%s has started on this node since %s was bound to it %s ago (%s)",
			noPodSince(w, a.StartedOn[node]), w.ID(), checks.Span(waiting.At.Sub(w.Since)), why).Quoting(message)
		cause := reason.Logged(condition.Kubelet, told.Message)
		cause.ExplainAny(v.On(condition.Kubelet, node).During(w.Since, time.Time{}))
		if v.Observation.Blames != "" {
			v.Note(checks.NoteReason, "%s", cause.Diagnosis)
		}
		if slices.Contains(young, node) {
			timeline.Grace{Age: waiting.At.Sub(w.Since), Wait: patienceWith(failed[node], events)}.Apply(v)
		}
	}
	var unexercised string
	switch {
	case len(newer) > 0:
		w := longestWaiting(newer)
		unexercised = fmt.Sprintf("%s has started since %s was bound to %s %s ago",
			noPodSince(w, a.Started.At), w.ID(), w.Node, checks.Span(waiting.At.Sub(w.Since)))
	case !everywhere:
		unexercised = lately(p, t, a.Started, gap, "started")
	}
	if len(stuck) > 0 {
		return ""
	}
	return unexercised
}

// patienceWith returns how long the pods of one node may fail to start.
func patienceWith(failed []pods.Waiter, events map[string]pods.Told) time.Duration {
	if longestWaiting(failed).Cause == pods.Starting && independentFailures(failed, events) {
		return sharedSettle
	}
	return settle
}

// comparableStarts returns when each node last started a pod that needed what w waits for.
// The sandbox of a hostNetwork pod needs no CNI plugin, so it says nothing about those of other pods.
func comparableStarts(a functions.Activity, w pods.Waiter, events map[string]pods.Told) map[string]time.Time {
	if w.Cause == pods.Starting && isSandboxFailure(events[w.ID()]) {
		return a.NetworkedOn
	}
	return a.StartedOn
}

// noPodSince names the pods of which none has started since w was bound, given the last start of any pod.
func noPodSince(w pods.Waiter, lastStart time.Time) string {
	if lastStart.After(w.Since) {
		return "no pod without hostNetwork"
	}
	return "no pod"
}

// failedStarts lists by node the pods that were bound after its last start, and wait for something that every pod needs.
func failedStarts(a functions.Activity, waiting pods.Waiters, events map[string]pods.Told) map[string][]pods.Waiter {
	failed := map[string][]pods.Waiter{}
	for _, w := range waiting.Pods {
		started := comparableStarts(a, w, events)[w.Node]
		_, seen := a.StartedOn[w.Node]
		inSight := seen || slices.Contains(a.Nodes, w.Node)
		heldByNode := w.Cause == pods.NotStarted || (w.Cause == pods.Starting && everyPodsFault(events[w.ID()]))
		if inSight && heldByNode && !w.Deleting && !started.After(w.Since) {
			failed[w.Node] = append(failed[w.Node], w)
		}
	}
	return failed
}

// failsOnEveryNode reports whether most of the nodes that take ordinary pods are stuck, and none of the others has started
// a pod since. One workload's errors do not show that: its sandbox can fail for its own RuntimeClass, sysctls or network.
func failsOnEveryNode(p *checks.Pass, a functions.Activity, stuck []string, failed map[string][]pods.Waiter, events map[string]pods.Told) bool {
	nodes, gap := checks.One(p, cluster.NodeSummary)
	ordinary := nodes.Count - len(nodes.ControlPlane) + len(nodes.Open)
	reserved := func(node string) bool { // without ordinary nodes, the workloads tolerate the control plane's taint
		return ordinary > 0 && slices.Contains(nodes.ControlPlane, node) && !slices.Contains(nodes.Open, node)
	}
	stuck = slices.DeleteFunc(slices.Clone(stuck), reserved)
	if gap != nil || 2*len(stuck) <= cmp.Or(ordinary, nodes.Count) {
		return false
	}
	var attempts []pods.Waiter
	for _, node := range stuck {
		attempts = append(attempts, failed[node]...)
	}
	first := longestWaiting(attempts)
	for node, started := range comparableStarts(a, first, events) {
		if started.After(first.Since) && !reserved(node) && !slices.Contains(stuck, node) {
			return false
		}
	}
	return first.Cause == pods.NotStarted || independentFailures(attempts, events)
}

// independentFailures reports whether neither one pod template nor one namespace's token and root CA explain all failures.
func independentFailures(all []pods.Waiter, events map[string]pods.Told) bool {
	if slices.ContainsFunc(all, func(w pods.Waiter) bool { return isOfNodeNetwork(events[w.ID()]) || stopsAllPods(events[w.ID()]) }) {
		return true
	}
	return ofSeveralWorkloads(all) && slices.ContainsFunc(all, func(w pods.Waiter) bool {
		return w.Namespace != all[0].Namespace || events[w.ID()].Reason != "FailedMount"
	})
}

// isOfNodeNetwork reports whether an Event shows that the node's own pod network is broken.
func isOfNodeNetwork(e pods.Told) bool {
	return isSandboxFailure(e) && interpret.NodeNetworkBroken.In(e.Message)
}

// stopsAllPods reports whether an Event has an error that every new pod of the node meets, such as a wrong cgroup driver.
func stopsAllPods(e pods.Told) bool { return isSandboxFailure(e) && hasFlag(e, interpret.AllPods) }

// hasFlag reports whether the catalogue gives the error of an Event a flag.
func hasFlag(e pods.Told, flag interpret.Flag) bool {
	result, isKnown := interpret.Message(interpret.EmitterNamed(string(condition.Kubelet)), e.Message)
	return isKnown && result.Entry.Has(flag)
}

// everyPodsFault reports whether an Event is about what all pods need, unlike an image or a volume of their own.
func everyPodsFault(e pods.Told) bool {
	return isSandboxFailure(e) || (e.Reason == "FailedMount" && interpret.TokenVolume.In(e.Message))
}

func isSandboxFailure(e pods.Told) bool {
	return e.Reason == "FailedCreatePodSandBox" || e.Reason == "NetworkNotReady"
}

func nodeTarget(name string) collectors.Target {
	return collectors.Target{Component: collectors.Nodes, Name: name, Node: name}
}
