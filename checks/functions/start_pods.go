package functions

import (
	_ "embed"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/pods"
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
	Needs:     append([]collectors.Any{functions.Pods, pods.Waiting, pods.LateStarts, cluster.Clock, cluster.Instances}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "explain the pending pods", Command: "ktriage pending", Risk: checks.ReadOnly},
		{Title: "show the warning Events of pods", Command: "kubectl get events -A --field-selector type=Warning,involvedObject.kind=Pod", Risk: checks.ReadOnly},
	},
}, startPods)

// mostNodes bounds the findings.
const mostNodes = 5

func startPods(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.StartPodsFails, "") {
		return ""
	}
	a, gap := checks.One(p, functions.Pods)
	waiting, _ := checks.One(p, pods.Waiting)
	events, _ := checks.One(p, pods.LateStarts)
	var stuck []string
	for _, w := range waiting.Pods {
		started, seen := a.StartedOn[w.Node]
		age := waiting.At.Sub(w.Since)
		if !seen && !slices.Contains(a.Nodes, w.Node) || w.Deleting || age < settle || started.After(w.Since) || slices.Contains(stuck, w.Node) {
			continue
		}
		told, why := events[w.ID()], "its kubelet has not acknowledged it"
		switch {
		case len(stuck) == mostNodes:
			continue
		case w.Cause == pods.Starting && everyPodsFault(told):
			why = told.Reason + ": " + told.Message
		case w.Cause != pods.NotStarted:
			continue
		}
		stuck = append(stuck, w.Node)
		v := p.Warn(nodeTarget(w.Node), "no pod has started on this node since %s was bound to it %s ago: %s", w.ID(), checks.Span(age), why)
		reason.Kubelet(told.Message).Explain(v.On(condition.Kubelet, w.Node).During(w.Since, time.Time{}))
	}
	if why := lately(p, t, a.Started, gap, "started"); len(stuck) == 0 {
		return why
	}
	return ""
}

// everyPodsFault reports whether an Event is about what all pods need, unlike an image or a volume of their own.
func everyPodsFault(e pods.Told) bool {
	return e.Reason == "FailedCreatePodSandBox" || e.Reason == "NetworkNotReady" || e.Reason == "FailedMount" && strings.Contains(e.Message, `"kube-api-access-`)
}

func nodeTarget(name string) collectors.Target {
	return collectors.Target{Component: collectors.Nodes, Name: name, Node: name}
}
