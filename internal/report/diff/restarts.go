package diff

import (
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/report"
)

// apiClients are the components whose trouble can follow from a restart of the API server, but does not cause one.
var apiClients = []collectors.Component{collectors.Controllers, collectors.Scheduler, collectors.Leases, collectors.Webhooks}

// isPartOfRestart reports whether a period of an ended problem is no news of its own. That holds for what began and ended
// with a planned restart, apart from an outage that the restart does not explain. After another restart of the API server, it holds for the warnings of its clients, as the restart is the news.
func isPartOfRestart(r *report.Report, p report.Problem, period report.Period) bool {
	return slices.ContainsFunc(r.Restarts, func(restart report.Restart) bool {
		if !restart.Covers(period) {
			return false
		}
		isRestart := func(other report.Problem) bool { return involves(other, restart) }
		isAfterEffect := restart.Program == condition.APIServer && slices.Contains(apiClients, p.Component) && !p.WasCritical && !isRestart(p)
		isExpected := restart.Planned && (!p.WasCritical || isRestart(p) || stopsCluster(r, restart))
		return isExpected || (isAfterEffect && slices.ContainsFunc(slices.Concat(r.Problems, r.Ended), isRestart))
	})
}

// stopsCluster reports whether a restart is that of the only API server or etcd member.
func stopsCluster(r *report.Report, restart report.Restart) bool {
	component := map[condition.Program]collectors.Component{condition.APIServer: collectors.APIServer, condition.Etcd: collectors.Etcd}[restart.Program]
	return slices.ContainsFunc(r.Cluster.Reached, func(x report.Reached) bool { return x.Component == component && x.Known == 1 })
}

// involves reports whether the restart of a process is the cause of a problem, or one of its effects.
func involves(p report.Problem, restart report.Restart) bool {
	return slices.ContainsFunc(slices.Concat(p.AllParts(), p.Effects), func(id report.Identity) bool {
		return id.Cause == identity.Cause(condition.ProcessDown) && id.Owner.Program == restart.Program && id.Owner.Node == restart.Node
	})
}
