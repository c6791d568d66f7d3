package topology

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed probe_failing.md
var probeFailingDoc string

// ProbeFailing looks for components whose probes fail, before the kubelet restarts them for it.
var ProbeFailing = &checks.Check{
	ID:        "static-pod-probe-failing",
	Component: collectors.Topology,
	Title:     "the kubelets' probes of the control plane succeed",
	Doc:       probeFailingDoc,
	Observes:  condition.PodFailing,
	Needs:     []collectors.Any{cluster.Instances, topology.Probes, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title: "list the probe failures",
			Command: "kubectl get events -A --field-selector reason=Unhealthy,involvedObject.name={obj} " +
				"--sort-by=.lastTimestamp",
			Risk: checks.ReadOnly,
		},
		{Title: "read the pod's log", Command: "{log {component} 100}", Risk: checks.ReadOnly},
	},
	Run: probeFailing,
}

const (
	// recent is how long a failed probe is mentioned. After 25 failures, the kubelet
	// updates the Event only this often (client-go's EventSourceObjectSpamFilter).
	recent = 5 * time.Minute
	// probeTimeout is kubeadm's, and so the longest pause between two failures in a row.
	probeTimeout = 15 * time.Second
	probeSource  = "kubeadm: liveness every 10s, 8 failures in a row restart it"
)

// failureThreshold is the kubelet's default. Fewer failures have no effect on a pod.
const failureThreshold = 3

// isStartupReadiness reports whether a readiness probe failed only while the
// container was starting, as it does on every start of an API server.
func isStartupReadiness(e topology.Probe, i cluster.Instance) bool {
	return probeKind(e) == "Readiness" && e.Last.Sub(i.Started) < time.Minute
}

// isStarting reports whether a startup probe failed as it does while a process starts. Waiting does not resolve a 401 or a 404.
func isStarting(e topology.Probe, i cluster.Instance) bool {
	isRefused := hasStatus(e, "401", "404")
	isEarly := i.Started.IsZero() || e.Last.Sub(i.Started) < time.Minute
	return probeKind(e) == "Startup" && (i.Ready || (isEarly && !isRefused))
}

// isLateAnswer reports whether a probe timed out, or got the status with which a health check reports its own timeout.
func isLateAnswer(e topology.Probe) bool {
	return hasStatus(e, "500", "503") || interpret.ProbeTimedOut.In(e.Message)
}

func probeKind(e topology.Probe) string { return interpret.ProbeKind.Find(e.Message)["kind"] }

// hasStatus reports whether a probe got one of some HTTP statuses.
func hasStatus(e topology.Probe, codes ...string) bool {
	return slices.Contains(codes, interpret.ProbeStatus.Find(e.Message)["code"])
}

// probeHistory dates an Event. Failures that lie far apart on average are separate episodes.
func probeHistory(e topology.Probe, i cluster.Instance, now time.Time) timeline.History {
	h := timeline.Repeated(e.First, e.Last, int(e.Count))
	h.Until, h.Rhythm, h.Standing = now, max(h.Rhythm, probeTimeout), !i.Ready
	return h
}

func probeFailing(p *checks.Pass) {
	by, ok := pods(p, target("pods"))
	if !ok {
		return
	}
	events, gap := checks.One(p, topology.Probes)
	if gap != nil {
		p.Unknown(target("pods"), gap)
		return
	}
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(a, b topology.Probe) int { return b.Last.Compare(a.Last) })
	n, bad := 0, 0
	for _, r := range []cluster.Role{cluster.RoleEtcd, cluster.RoleAPIServer, cluster.RoleControllers, cluster.RoleScheduler} {
		for _, i := range by[r] {
			n++
			for _, e := range events {
				age := clock.Server(p).Sub(e.Last)
				if e.Pod != i.Pod || age > recent || isStarting(e, i) || !i.Started.IsZero() && e.Last.Before(i.Started) {
					continue // of a container that is gone, or one that is only starting
				}
				if e.Count < failureThreshold || i.Ready && isStartupReadiness(e, i) {
					continue
				}
				bad++
				t := collectors.Target{Component: collectors.Topology, Name: "pod/" + i.Pod, Node: i.Node}
				v := p.Warn(t, "a probe failed %s, most recently %s ago", checks.Times(e.Count), checks.Span(age)).Quoting(e.Message).
					SawAmount(topology.Probes, "failures", checks.CountOf(e.Count), checks.CountOf(8).As("8 in a row"), probeSource).On(condition.Program(r), i.Node)
				if hasStatus(e, "401") && i.Flag("anonymous-auth", "") == "false" {
					reason.AnonymousOff(v)
				}
				if i.Ready && isLateAnswer(e) {
					v.Flag(condition.TimedOut)
				}
				timeline.Date(v, probeHistory(e, i, clock.Server(p)))
				break
			}
		}
	}
	if bad == 0 {
		p.OK(target("pods"), "no repeated probe failures on %s in the last %s", checks.Count(n, "pod"), checks.Span(recent))
	}
}
