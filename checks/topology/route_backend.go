package topology

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// judgeNewConnections finds a dead backend from the load balancer's side alone, and reports whether there is one. It needs no
// API server to be reachable directly, and it also sees a load balancer that waits for one backend and then tries another.
func judgeNewConnections(p *checks.Pass, m routeMap, faults []routeFault) bool {
	s := m.Front.Split()
	isExplained := len(m.backends().down) > 0 || len(faults) > 0
	// Many cloud load balancers drop a backend's connections to itself. With data from nodes, judgeEndpoint can tell.
	mayBeHairpin := len(m.Nodes) > 0 && m.Front.Failure == collectors.NoReaction
	if !s.IsUneven() || isExplained || mayBeHairpin {
		return false
	}
	addr := m.Front.Addr
	how := "took " + checks.Seconds(s.Shortest) + " or longer"
	if s.Failed > 0 {
		how = "failed or stalled"
	}
	v := p.Warn(collectors.Target{Component: collectors.Topology, Name: "load-balancer"}, "the load balancer at %s probably has a dead backend", addr).
		WithEffect("%d of %d new connections %s, while the others opened in about %s", s.Bad, len(m.Front.Timings), how, checks.Seconds(s.Fastest)).
		Note(checks.NoteDetail, "clients that keep their connections do not notice")
	v.Observes(condition.LoadBalancerFailing).Flag(condition.Failure).Flag(condition.Inferred).
		With(condition.Address, addr).With(condition.Server, string(connection.APIServer)).
		SawAmount(routes.Seen, "new connections that failed or stalled", checks.CountOf(s.Bad), checks.CountOf(connection.FewestAlike), "heuristic").
		OnlyRemedy(
			checks.Remedy{
				Title:   "compare the load balancer's backends with the addresses of the API servers",
				Command: "kubectl get endpointslices -n default -l kubernetes.io/service-name=kubernetes",
				Risk:    checks.ReadOnly,
			},
			checks.Remedy{
				Title: "have the load balancer's owner remove each backend that is not a running API server, and add a health check of /readyz over HTTPS",
				Risk:  checks.Disruptive,
			},
			checks.Remedy{
				Title:   "check that all new connections are about equally fast",
				Command: "for i in 1 2 3 4 5 6; do curl -sk -m 10 -o /dev/null -w '%{http_code} %{time_total}\\n' " + command.Quote("https://"+addr+"/readyz") + "; done",
				Risk:    checks.ReadOnly, Role: checks.Verify,
			})
	return true
}
