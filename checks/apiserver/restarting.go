package apiserver

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed restarting.md
var restartingDoc string

// Restarting looks for instances that restarted lately or keep on crashing.
var Restarting = &checks.Check{
	ID:        "apiserver-restarting",
	Component: collectors.APIServer,
	Title:     "API servers stay up",
	Doc:       restartingDoc,
	Observes:  condition.ProcessRestarting,
	Needs:     []collectors.Any{apiserver.Instances, apiserver.Processes, cluster.Clock},
	Remedies: []checks.Remedy{
		{Title: "read the previous container's last log lines", Command: "{ended kube-apiserver}", Risk: checks.ReadOnly},
		{
			Title:   "find the restart reason in the kubelet log",
			Command: "{kubelet-log} | grep -iE 'apiserver|liveness'; {containers kube-apiserver}",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Thresholds: []*checks.Threshold{restartedWithinAt},
	Run:        restarting,
}

const (
	// restartedWithin is how long a restart is mentioned.
	restartedWithin = 10 * time.Minute
	restartSource   = "kubernetes-mixin KubePodCrashLooping"
	crashLoop       = "CrashLoopBackOff"
)

var restartedWithinAt = checks.NewThreshold("within", checks.InSeconds, checks.Secs(restartedWithin), "since the process started", restartSource)

func restarting(p *checks.Pass) {
	fleet, _ := checks.One(p, apiserver.Instances)
	skew, _ := checks.One(p, cluster.Clock)
	now := p.Now().Add(skew) // pods tell times by the cluster's clock
	pods, running := 0, 0
	for _, i := range fleet.Known {
		if i.Pod.Pod != "" {
			pods++
			if i.Pod.Waiting == "" {
				running++
			}
		}
	}
	if pods == 0 {
		byProcess(p)
		return
	}
	for _, i := range fleet.Known {
		if i.Pod.Pod == "" {
			continue
		}
		t, pod := target(i), i.Pod
		up := now.Sub(pod.Started)
		switch {
		case pod.Waiting == crashLoop && running == 0:
			p.Critical(t, "the pod is in CrashLoopBackOff after %s", checks.Count(pod.Restarts, "restart")).
				WithEffect("no other instance is running").Note(checks.NoteReason, "%s", last(pod)).
				Saw(apiserver.Instances, "waiting", pod.Waiting, "running", restartSource).Mark("crash-loop")
		case pod.Waiting == crashLoop:
			p.Warn(t, "the pod is in CrashLoopBackOff after %s", checks.Count(pod.Restarts, "restart")).
				Note(checks.NoteReason, "%s", last(pod)).
				Saw(apiserver.Instances, "waiting", pod.Waiting, "running", restartSource).Mark("crash-loop")
		case pod.Started.IsZero() && pod.Waiting != "":
			p.Warn(t, "container is not running (%s)", pod.Waiting).Saw(apiserver.Instances, "waiting", pod.Waiting, "running", restartSource)
		case pod.Started.IsZero():
			p.Unknown(t, collectors.Gapf(collectors.Absent, "the pod reports no container start time"))
		case pod.Restarts > 0 && up < p.Span(restartedWithinAt):
			v := p.Warn(t, "the server restarted %s ago (%s in total)", checks.Span(up), checks.Count(pod.Restarts, "restart")).
				Note(checks.NoteReason, "%s", last(pod)).
				Record(apiserver.Instances, checks.Measurement{
					Field: "running for", Value: checks.SpanOf(up), Limit: checks.SpanOf(p.Span(restartedWithinAt)), Floor: true, Source: restartSource,
				}).
				Number("uptime", up.Seconds()).Number("restarts", float64(pod.Restarts))
			timeline.Date(v, timeline.RestartsOf(pod, now).History())
		default:
			p.OK(t, "running for %s, %s in total", checks.Span(up), checks.Count(pod.Restarts, "restart")).
				Note(checks.NoteReason, "%s", last(pod)).
				Number("uptime", up.Seconds()).Number("restarts", float64(pod.Restarts))
		}
	}
}

// byProcess judges by the processes' own start where no pods are to be seen. It
// does not tell a restart from a planned one, so it only ever gives advice.
func byProcess(p *checks.Pass) {
	for t, x := range checks.Each(p, apiserver.Processes) {
		if x.Uptime < p.Span(restartedWithinAt) {
			p.Info(t, "started %s ago", checks.Span(x.Uptime)).
				Note(checks.NoteCaveat, "the reason is unknown, since its pod is not visible").Number("uptime", x.Uptime.Seconds())
			continue
		}
		p.OK(t, "running for %s", checks.Span(x.Uptime)).Number("uptime", x.Uptime.Seconds())
	}
}

// last says how the container before this one ended, if there was one.
func last(pod cluster.Instance) string {
	if pod.LastExit == "" {
		return ""
	}
	return "the container last exited with " + pod.LastExit
}
