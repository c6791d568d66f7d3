package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/budget"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A Component is one row of the table of the control plane.
type Component struct {
	Name string `json:"name"`
	// Instances counts those that answered, as "2/3 up". It is empty if that is not known.
	Instances string `json:"instances,omitempty"`
	// State says what is wrong, or "ok".
	State  string        `json:"state"`
	Status checks.Status `json:"status"`
	// Figures are its main measurements, if the cluster has no problem.
	Figures string `json:"figures,omitempty"`
}

// A duty is a function of a component, with the component's state if that fails or is impaired.
type duty struct {
	function        function.Function
	fails, impaired string
}

// A figure is a vital, and a format for its value.
type figure struct{ vital, format string }

var profiles = map[collectors.Component]struct {
	name    string
	duties  []duty
	figures []figure
}{
	collectors.APIServer: {"API server", []duty{
		{function.Read, "fails requests", "slow or failing at times"}, {function.Write, "fails writes", "slow or failing at times"},
		{function.Authenticate, "rejects credentials", "rejects some credentials"}, {function.Admit, "rejects changes", "delays or rejects changes"},
	}, []figure{{"write p99", "write p99 %s"}, {"error ratio", "%s errors"}}},
	collectors.Etcd:        {"etcd", nil, []figure{{"fsync p99", "WAL fsync p99 %s"}, {"db size", "database %s"}}},
	collectors.Scheduler:   {"scheduler", []duty{{function.Schedule, "schedules no pods", "leaves pods waiting"}}, []figure{{"pending pods", "Pending pods: %s"}}},
	collectors.Controllers: {"controller manager", []duty{{function.Reconcile, "does not act on changes", "late or stuck"}}, []figure{{"queued", "queued items: %s"}}},
}

// faults are the states of a component that is the subject of a problem.
var faults = map[c.Kind]string{
	c.WALFsyncSlow: "slow disk", c.BackendCommitSlow: "slow disk", c.DiskSlow: "slow disk", c.EtcdSlow: "slow", c.PeerLatencyHigh: "slow network",
	c.QuorumLost: "no quorum", c.EtcdNoLeader: "a member has no leader", c.LeaderChanges: "keeps changing its leader", c.MemberLagging: "a member lags",
	c.NoSpaceAlarm: "database full", c.DBNearQuota: "database nearly full", c.DBFragmented: "database fragmented", c.Defragmenting: "defragmenting",
	c.DataCorrupt: "corrupt data", c.DataLost: "has lost data", c.CPUThrottled: "at its CPU limit", c.CPUStarved: "short of CPU",
	c.ProcessRestarting: "keeps restarting", c.ProcessFrozen: "hangs", c.NoLeader: "no leader", c.LeaseOrphaned: "no leader",
}

func components(r *report.Report) (rows []Component) {
	if r.FromFiles() { // no component was asked
		return nil
	}
	for _, s := range r.Components {
		named := map[report.InstanceState][]string{}
		for _, instance := range s.Instances {
			named[instance.State] = append(named[instance.State], cmp.Or(instance.Node, instance.Target.Name))
			slices.Sort(named[instance.State])
		}
		row := Component{Name: cmp.Or(profiles[s.Component].name, string(s.Component))}
		row.State, row.Status = state(r, s, named)
		switch count, isCounted := r.ReachedOf(s.Component); {
		case isCounted && len(named[report.Unreached]) == 0:
			row.Instances = fmt.Sprintf("%d/%d up", count.Answered, count.Known)
		case len(named[report.Responding]) > 0: // there may be others
			row.Instances = fmt.Sprintf("%d up", len(named[report.Responding]))
		}
		if len(r.Problems) == 0 {
			row.Figures = figures(r, s.Component)
		}
		rows = append(rows, row)
	}
	return rows
}

// state gives a component one state. It is ok only if every known instance answered, and every check passed.
func state(r *report.Report, s report.ComponentStatus, named map[report.InstanceState][]string) (string, checks.Status) {
	down, unreached := named[report.Down], named[report.Unreached]
	answers := len(named[report.Responding]) > 0 || s.Endpoint == report.Responding
	switch {
	case len(down) > 0 && len(unreached) > 0:
		return "down on " + checks.List(down, 3) + "; no answer from " + checks.List(unreached, 3), checks.Critical
	case len(down) > 0:
		return "down on " + checks.List(down, 3), checks.Critical
	case s.Endpoint == report.Down && !answers:
		return "does not answer", checks.Critical
	case s.Status.Bad():
		return trouble(r, s), s.Status
	case len(unreached) > 0:
		return "not checked on " + checks.List(unreached, 3), checks.Unknown
	case s.Status == checks.Unknown && !answers:
		return "not checked", checks.Unknown
	case s.Status == checks.OutOfScope:
		return "not checked", s.Status
	case s.Status == checks.Unknown:
		return "checked in part", checks.Unknown
	case s.Status == checks.Suppressed:
		return "has a suppressed problem", s.Status
	}
	return "ok", s.Status
}

// trouble says what is wrong with a component that is not down: its own fault, or else the work that it does not do.
func trouble(r *report.Report, s report.ComponentStatus) string {
	isSubject := func(p report.Problem) bool { return p.Target.Component == s.Component }
	for _, p := range r.Problems {
		if isSubject(p) && !p.CauseEnded && faults[p.Condition] != "" {
			return faults[p.Condition]
		}
	}
	for _, state := range []function.State{function.Fails, function.Impaired} {
		for _, d := range profiles[s.Component].duties {
			isSlowed := func(p report.Problem) bool {
				return slowedFunction(p) != "" && p.Budget.Target.Component == s.Component
			}
			switch {
			case !slices.ContainsFunc(r.Functions, func(f function.Status) bool { return f.Name == d.function && f.State == state }):
			case state == function.Fails:
				return d.fails
			case slices.ContainsFunc(r.Problems, isSlowed):
				return "slow"
			default:
				return d.impaired
			}
		}
	}
	isSlowInEtcd := func(p report.Problem) bool {
		return slowedFunction(p) != "" && 2*p.Budget.Find(budget.Storage).Seconds > p.Budget.Seconds
	}
	switch {
	case s.Component == collectors.Etcd && slices.ContainsFunc(r.Problems, isSlowInEtcd):
		return "slow"
	case s.Status == checks.Warning:
		return "has warnings"
	}
	return "has errors"
}

// figures gives the worst instance's value of each.
func figures(r *report.Report, component collectors.Component) string {
	var parts []string
	for _, f := range profiles[component].figures {
		own := slices.DeleteFunc(slices.Clone(r.Vitals), func(v vitals.Vital) bool { return v.Component != component || v.Name != f.vital || v.Of != "" })
		if len(own) > 0 {
			parts = append(parts, fmt.Sprintf(f.format, slices.MaxFunc(own, func(a, b vitals.Vital) int { return cmp.Compare(a.Value, b.Value) })))
		}
	}
	return strings.Join(parts, ", ")
}
