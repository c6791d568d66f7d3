package controllers

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed restarts.md
var restartsDoc string

// Restarts looks for controller managers that restarted of late.
var Restarts = &checks.Check{
	ID:        "kcm-restarts",
	Component: collectors.Controllers,
	Title:     "no controller manager restarted recently",
	Doc:       restartsDoc,
	Observes:  condition.ProcessRestarting,
	Needs:     []collectors.Any{controllers.Elected.Instances, leases.Leases, cluster.Instances},
	Remedies: []checks.Remedy{
		checks.ReadLogs,
		{
			Title:   "read the previous container's last log lines",
			Command: "{ended kube-controller-manager}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: restarts,
}

// restartRecent is how long a restart is mentioned.
// Source: kubernetes-mixin, KubePodCrashLooping, which looks at 10 minutes.
const (
	restartRecent = 10 * time.Minute
	restartSource = "kubernetes-mixin KubePodCrashLooping"
)

// isLooping reports whether a controller manager keeps exiting soon after it starts.
func isLooping(i cluster.Instance, h timeline.History) bool {
	return h.Course().Phase == condition.PhaseRecurring && 0 < i.LastRan && i.LastRan < timeline.ShortRun &&
		!i.Started.IsZero() && h.Until.Sub(i.Started) < timeline.ShortRun
}

// leads reports whether the running process holds the lease, and renews it.
func leads(held leases.Held, i cluster.Instance) bool {
	l, ok := held.Of(string(condition.Controllers))
	return ok && i.Ready && l.Host() == i.Node && l.Fresh(held.At) && l.Renewed.After(i.Started)
}

// wasStoppedFromOutside reports whether the previous run ended as it does in a planned restart. Repeated kills do not count,
// because a failing liveness probe causes those.
func wasStoppedFromOutside(i cluster.Instance, now time.Time) bool {
	return timeline.RestartsOf(i, now).Orderly || (timeline.WasKilled(i) && i.Restarts < timeline.Recurrent)
}

// sameMoment is the time within which replicas count as having exited together.
const sameMoment = 10 * time.Second

// exitedWithReplica reports whether two replicas exited with code 2 at the same time. A panic has that code too, but only
// the leader runs controllers, so a signal has stopped them.
func exitedWithReplica(i cluster.Instance, replicas []collectors.Answer[cluster.Instance]) bool {
	return i.LastExitCode == "2" && !i.LastExited.IsZero() && slices.ContainsFunc(replicas, func(a collectors.Answer[cluster.Instance]) bool {
		other := a.Value
		return other.Node != i.Node && other.LastExitCode == "2" && other.LastExited.Sub(i.LastExited).Abs() <= sameMoment
	})
}

// controllersStart is how long a new leader may take to exit because it cannot start its controllers (heuristic).
const controllersStart = 10 * time.Second

// hasSteadyLeader reports whether one process has held the Lease for long enough to have started its controllers.
func hasSteadyLeader(held leases.Held) bool {
	l, ok := held.Of(string(condition.Controllers))
	return ok && l.Holder != "" && l.Fresh(held.At) && !l.Acquired.IsZero() && l.Renewed.Sub(l.Acquired) >= controllersStart
}

// outage is how long an API server may take to come back after its manifest was changed (heuristic).
const outage = time.Minute

// exitedWithAPIServer reports whether the last exit fell into a restart of the API server on the same node.
func exitedWithAPIServer(p *checks.Pass, i cluster.Instance) bool {
	all, _ := checks.One(p, cluster.Instances)
	return slices.ContainsFunc(all, func(server cluster.Instance) bool {
		isItsServer := server.Role == cluster.RoleAPIServer && server.Node == i.Node && server.Ready
		return isItsServer && !i.LastExited.IsZero() && server.Started.Sub(i.LastExited).Abs() <= outage
	})
}

func restarts(p *checks.Pass) {
	held, gap := checks.One(p, leases.Leases)
	now := p.Now()
	if gap == nil {
		now = held.At // the API server's clock; the difference only matters around the limit
	}
	known, _ := checks.All(p, controllers.Elected.Instances)
	works := slices.ContainsFunc(known, func(a collectors.Answer[cluster.Instance]) bool {
		return !a.Value.Started.IsZero() && now.Sub(a.Value.Started) >= timeline.ShortRun
	})
	for t, i := range checks.Each(p, controllers.Elected.Instances) {
		last := ""
		if i.LastExit != "" {
			last = ", last terminated with " + i.LastExit
		}
		n := checks.Count(i.Restarts, "restart")
		history := timeline.RestartsOf(i, now).History()
		if history.Repair == "" && leads(held, i) && exitedWithAPIServer(p, i) {
			history.Repair = "the API server that it lost is back, and it leads again"
		}
		wasStopped := wasStoppedFromOutside(i, now) || exitedWithReplica(i, known)
		if history.Repair == "" && history.Resumed && wasStopped && hasSteadyLeader(held) {
			history.Repair = "it exited as it does on a signal, it is ready again, and the leader renews its Lease"
		}
		var v *checks.Verdict
		switch {
		case i.Waiting == "CrashLoopBackOff":
			// What that means for the component is for kcm-down to say.
			v = p.Warn(t, "the container is in CrashLoopBackOff (%s%s)", n, last)
		case isLooping(i, history):
			s, only := checks.Critical, "no other replica is stable"
			if works {
				s, only = checks.Warning, ""
			}
			v = p.Judge(t, s, "the container is crash looping, and its previous run lasted %s (%s%s)", checks.Span(i.LastRan), n, last).WithEffect("%s", only).
				Record(controllers.Elected.Instances, checks.Measurement{
					Field: "last run", Value: checks.SpanOf(i.LastRan), Limit: checks.SpanOf(timeline.ShortRun), Floor: true, Source: "heuristic",
				}).
				Flag(condition.CrashLoop)
			timeline.Date(v, history)
		case i.Restarts > 0 && !i.Started.IsZero() && now.Sub(i.Started) < restartRecent:
			v = p.Warn(t, "restarted %s ago (%s%s)", checks.Span(max(0, now.Sub(i.Started))), n, last)
			timeline.Date(v, history)
		case i.MadeUp:
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "the input does not include its pod"))
			continue
		case i.Started.IsZero():
			p.Nothing(t, "no container is running (%s%s)", n, last)
			continue
		default:
			v = p.OK(t, "running for %s (%s%s)", checks.Span(max(0, now.Sub(i.Started))), n, last)
		}
		v.SawAmount(controllers.Elected.Instances, "restarts", checks.CountOf(i.Restarts), checks.NoLimit, "")
		if !i.Started.IsZero() {
			uptime := checks.SpanOf(max(0, now.Sub(i.Started))).As("%s", i.Started.UTC().Format(time.RFC3339))
			v.Record(controllers.Elected.Instances, checks.Measurement{
				Field: "started", Value: uptime, Limit: checks.SpanOf(restartRecent), Floor: true, Source: restartSource,
			})
		}
		if i.LastExit != "" {
			v.Saw(controllers.Elected.Instances, "last exit", i.LastExit, "", "").Mark("exit="+i.LastExit).
				With(condition.ExitCode, i.LastExitCode)
		}
	}
}
