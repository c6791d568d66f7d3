package answer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// A Component is one row of the table of the control plane.
type Component struct {
	Name string `json:"name"`
	// Instances counts those that answered, as "2/3 up". It is empty if that is not known.
	Instances string `json:"instances,omitempty"`
	// State says what is wrong, or "ok".
	State  string        `json:"state"`
	Status checks.Status `json:"status"`
	// Figures are its vital signs. A component in trouble has its measurements in the problem instead.
	Figures string `json:"figures,omitempty"`
}

// StateOK is the state of a component whose instances all answer and pass their checks.
const StateOK = "ok"

// A duty is a function of a component, with the component's state if that fails or is impaired.
type duty struct {
	function        function.Function
	fails, impaired string
}

// A profile says how a component's row is worded.
type profile struct {
	name   string
	duties []duty
	// worksOnObjects says that its checks also cover the users' objects.
	worksOnObjects bool
}

var profiles = map[collectors.Component]profile{
	collectors.APIServer: {
		name: "API server",
		duties: []duty{
			{function.Read, "fails requests", "slow or failing at times"}, {function.Write, "fails writes", "slow or failing at times"},
			{function.Authenticate, "rejects credentials", "rejects some credentials"}, {function.Admit, "rejects changes", "delays or rejects some changes"},
		},
	},
	collectors.Etcd: {name: "etcd"},
	collectors.Scheduler: {
		name: "scheduler", duties: []duty{{function.Schedule, "schedules no pods", "some pods are not scheduled"}},
		worksOnObjects: true,
	},
	collectors.Controllers: {
		name: "controller manager", duties: []duty{{function.Reconcile, "does not act on changes", "late or stuck"}},
		worksOnObjects: true,
	},
}

// faults are the states of a component that is the subject of a problem.
var faults = map[c.Kind]string{
	c.WALFsyncSlow: "slow disk", c.BackendCommitSlow: "slow disk", c.DiskSlow: "slow disk", c.EtcdSlow: "slow", c.PeerLatencyHigh: "slow network",
	c.QuorumLost: "no quorum", c.EtcdNoLeader: "a member has no leader", c.LeaderChanges: "keeps changing its leader", c.MemberLagging: "a member lags",
	c.NoSpaceAlarm: "NOSPACE alarm", c.DBNearQuota: "database nearly full", c.DBFragmented: "database fragmented", c.Defragmenting: "defragmenting",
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
		if row.State == StateOK || (len(r.Problems) == 0 && row.Status != checks.Suppressed) {
			row.Figures = figures(r, s.Component)
		}
		rows = append(rows, row)
	}
	if len(rows) == 0 {
		return nil
	}
	return withOutage(r, append(rows, functionRows(r)...))
}

// dataPlane has the functions that belong to no control-plane component, by the name of their row.
var dataPlane = []struct {
	name string
	duty
}{
	{"nodes", duty{function.StartPods, "start no new pods", "some pods do not start"}},
	{"Services", duty{function.Services, "do not work", "some do not work"}},
	{"cluster DNS", duty{function.DNS, "does not resolve names", "some lookups fail"}},
	{"kubelet API", duty{function.ReachKubelets, "logs and exec fail", "logs and exec fail on some nodes"}},
}

// functionRows has a row for each of those functions that a problem impairs.
func functionRows(r *report.Report) (rows []Component) {
	for _, part := range dataPlane {
		i := slices.IndexFunc(r.Functions, func(f function.Status) bool { return f.Name == part.function && f.State.Bad() })
		if i < 0 {
			continue
		}
		cause := slices.IndexFunc(r.Problems, func(p report.Problem) bool { return p.Impairs(r.Functions[i]) })
		if cause < 0 {
			continue
		}
		row := Component{Name: part.name, State: part.impaired, Status: r.Problems[cause].Status}
		switch {
		case part.function == function.Services && r.Problems[cause].Condition == c.AdmissionDenied:
			row.State = "their changes are rejected"
		case r.Functions[i].State == function.Fails:
			row.State = part.fails
		}
		rows = append(rows, row)
	}
	return rows
}

// withOutage adds a row for a critical problem that no other row shows.
func withOutage(r *report.Report, rows []Component) []Component {
	i := slices.IndexFunc(r.Problems, func(p report.Problem) bool { return p.Status == checks.Critical })
	if i < 0 || slices.ContainsFunc(rows, func(row Component) bool { return row.Status.Bad() }) {
		return rows
	}
	p := r.Problems[i]
	return append(rows, Component{Name: string(p.Target.Component), State: stateWith(p.Condition), Status: checks.Critical})
}

// state gives a component one state. It is ok only if every known instance answered, and every check of the component
// itself passed. For example, a pod that fits on no node is a problem, but the scheduler is ok.
func state(r *report.Report, s report.ComponentStatus, named map[report.InstanceState][]string) (string, checks.Status) {
	down, unreached := named[report.Down], named[report.Unreached]
	answers := len(named[report.Responding]) > 0 || s.Endpoint == report.Responding
	fault, neglected := trouble(r, s), neglectedDuty(r, s.Component)
	isOutsider := s.Component == collectors.Etcd && slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return p.Condition == c.MembershipMismatch })
	switch {
	case len(down) > 0 && len(unreached) > 0:
		return "down on " + checks.List(down, 3) + "; no answer from " + checks.List(unreached, 3), checks.Critical
	case len(down) > 0 && isOutsider:
		return "membership problem on " + checks.List(down, 3), checks.Critical
	case len(down) > 0:
		return "down on " + checks.List(down, 3), checks.Critical
	case s.Endpoint == report.Down && !answers:
		return "does not answer", checks.Critical
	case s.Status.Bad() && fault != "":
		return fault, s.Status
	case answers && neglected != "": // the cause is elsewhere, such as in a webhook
		return neglected, r.Problems[0].Status
	case len(unreached) > 0:
		return "not checked on " + checks.List(unreached, 3), checks.Unknown
	case s.Status == checks.Unknown && !answers:
		return "not checked", checks.Unknown
	case s.Status == checks.OutOfScope:
		return "not checked", s.Status
	case s.Status == checks.Unknown, s.Status.Bad() && (s.Totals.Unknown > 0 || s.Totals.OK == 0):
		return "not fully checked", checks.Unknown
	case hasAcceptedFault(r, s.Component):
		return "has an accepted problem", checks.Suppressed
	case s.Status == checks.Suppressed:
		return "has a suppressed problem", s.Status
	case s.Component == collectors.Etcd && slices.ContainsFunc(r.Problems, isSlowInEtcd):
		return "no fault found, but API requests wait for etcd", checks.OK
	}
	return StateOK, checks.OK
}

// hasAcceptedFault reports whether an accepted problem has a finding about a component itself.
func hasAcceptedFault(r *report.Report, component collectors.Component) bool {
	return slices.ContainsFunc(r.Findings, func(f report.Finding) bool {
		isOwn := !profiles[component].worksOnObjects || slices.Contains(ownSubjects, f.Subject.Kind)
		return f.Suppressed != nil && f.Suppressed.Problem != "" && isOwn && slices.Contains(f.CountsFor(), component)
	})
}

// trouble says what is wrong with a component that is not down: its own fault, or else the work that it does not do.
// It is empty if only the objects that it works on have problems.
func trouble(r *report.Report, s report.ComponentStatus) string {
	for _, p := range r.Problems {
		if p.Target.Component == s.Component && p.Condition == c.ProcessRestarting && p.Episodes == 1 {
			return "has restarted"
		}
		if p.Target.Component == s.Component && !p.CauseEnded && faults[p.Condition] != "" {
			return faults[p.Condition]
		}
		if isProcessOf(p.Subject, s.Component) && p.State == c.PhaseRecurring && p.HasCondition(c.ProcessRestarting) {
			return faults[c.ProcessRestarting]
		}
	}
	switch duty := neglectedDuty(r, s.Component); {
	case duty != "":
		return duty
	case isSlowed(r, s.Component), s.Component == collectors.Etcd && slices.ContainsFunc(r.Problems, isSlowInEtcd):
		return "slow"
	}
	return partInProblems(r, s.Component)
}

func isSlowInEtcd(p report.Problem) bool {
	return slowedFunction(p) != "" && 2*p.Budget.Find(budget.Storage).Seconds > p.Budget.Seconds
}

func isProcessOf(subject c.Ref, component collectors.Component) bool {
	return subject.Kind == c.RefProcess && cluster.Role(subject.Program).Component() == component
}

func isSlowed(r *report.Report, component collectors.Component) bool {
	return slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return slowedFunction(p) != "" && p.Budget.Target.Component == component })
}

// neglectedDuty returns the state of a component whose function a problem impairs, or "".
func neglectedDuty(r *report.Report, component collectors.Component) string {
	for _, state := range []function.State{function.Fails, function.Impaired} {
		for _, d := range profiles[component].duties {
			i := slices.IndexFunc(r.Functions, func(f function.Status) bool { return f.Name == d.function && f.State == state })
			if i < 0 {
				continue
			}
			cause := slices.IndexFunc(r.Problems, func(p report.Problem) bool { return p.Impairs(r.Functions[i]) })
			switch {
			case cause < 0:
			case state == function.Fails:
				return d.fails
			case isSlowed(r, component):
				return "slow"
			case d.function == function.Admit && skipsWebhook(r.Problems[cause]):
				return "skips a webhook"
			default:
				return d.impaired
			}
		}
	}
	return ""
}

// partInProblems is the state of a component that has no fault or neglected duty with a name.
// Its own trouble comes before what another problem does to it.
func partInProblems(r *report.Report, component collectors.Component) (state string) {
	const past = "had a fault that has ended"
	for _, p := range r.Problems {
		switch {
		case !isProcessOf(p.Subject, component), slices.Contains(ofObjects, p.Condition):
		case p.CauseEnded:
			state = past
		default:
			return stateWith(p.Condition)
		}
	}
	for _, f := range r.Findings {
		isOwn := !profiles[component].worksOnObjects || slices.Contains(ownSubjects, f.Subject.Kind)
		switch {
		case !f.Status.Bad() || !isOwn || !slices.Contains(f.CountsFor(), component), slices.Contains(ofObjects, conditionOf(r, f)):
		case slices.ContainsFunc(r.Problems, func(p report.Problem) bool { return p.CauseEnded && p.Check == f.Check && p.Target.Is(f.Target) }):
			state = past
		case f.Explained, len(f.Affects) > 1 && f.Subject.Kind == c.RefFile: // a file between two components, such as a client certificate
			kind := conditionOf(r, f)
			state = cmp.Or(state, sufferedStates[kind], stateWith(kind))
		default:
			return stateWith(conditionOf(r, f))
		}
	}
	return state
}

// conditionOf returns the condition of a finding that is the cause or a symptom of a problem, or "".
func conditionOf(r *report.Report, f report.Finding) c.Kind {
	for _, p := range r.Problems {
		if p.Check == f.Check {
			return p.Condition
		}
		if i := slices.IndexFunc(p.Symptoms, func(s report.Symptom) bool { return s.Check == f.Check }); i >= 0 {
			return p.Symptoms[i].Condition
		}
	}
	return ""
}

// otherStates reword the conditions whose names do not read as the state of a component.
var otherStates = map[c.Kind]string{
	c.Hazard: "has a risky setting or version", c.ConfigChanged: "has a changed setting", c.ObjectMissing: "lacks an object that it needs",
	c.CertExpired: "has an expired certificate", c.CertUntrusted: "has an untrusted certificate", c.TLSFailing: "TLS handshakes fail",
	c.DBLarge: "stores much data", c.DBGrowing: "its database grows", c.VotersEven: "has an even number of voters",
	c.RunawayWriter: "a client keeps writing", c.WriteFlood: "flooded with writes", c.AuditFailing: "cannot write its audit log",
	c.RequestsRejected: "its requests are rejected", c.LeaseRequestsFail: "cannot renew its Lease", c.LeaseNotRenewed: "does not renew its Lease",
	c.LeaseRenewalSlow: "renews its Lease slowly", c.LeaseLost: "has lost its Lease", c.StorageSlow: "waits for etcd", c.APINotReady: "not ready",
	c.ConfigInvalid: "has an invalid setting", c.ManifestInvalid: "has no valid manifest", c.ManifestDuplicate: "has two manifests",
	c.PermissionDenied: "is denied access to a file", c.CertNameMismatch: "its certificate lacks a name", c.ProcessDown: "has restarted",
	c.APIStalled: "stalls at times", c.StageSlow: "slow", c.AuthzWebhookSlow: "waits for its authorization webhook",
	c.RequestsQueued: "queues requests", c.WatchCacheLagging: "its watch cache lags", c.WatchLeak: "a client leaks watches",
	c.APIUnreachable: "cannot reach the API server", c.KubeletUnreachable: "cannot reach a kubelet", c.AdmissionDenied: "its requests are rejected",
	c.CompactionStalled: "is not being compacted", c.EtcdRequestsFail: "fails requests", c.RequestTooLarge: "rejects large requests",
	c.LearnerStuck: "a learner is not promoted", c.MemberStalled: "a member stalls", c.MembershipMismatch: "has a wrong member list",
	c.SplitBrain: "its instances see different data", c.LoadBalancerFailing: "the load balancer fails",
	// As symptoms, these do not show that the disk or the network is at fault.
	c.WALFsyncSlow: "slow", c.BackendCommitSlow: "slow", c.DiskSlow: "slow", c.PeerLatencyHigh: "slow",
}

// ofObjects are conditions that a component's checks report about the objects that it works on. The component itself is in order.
var ofObjects = []c.Kind{c.WorkloadUnavailable, c.QuotaExceeded, c.NodesSilent, c.PodsEvicted}

// sufferedStates are for a component that meets a fault which may be its peer's.
var sufferedStates = map[c.Kind]string{
	c.CertExpired: "a connection has an expired certificate", c.CertUntrusted: "a connection has an untrusted certificate",
}

// stateWith words a condition as the state of a component.
func stateWith(kind c.Kind) string {
	return cmp.Or(otherStates[kind], faults[kind], "has a problem")
}

// ownSubjects are the parts of a component, as opposed to the objects that it works on.
var ownSubjects = []c.RefKind{c.RefProcess, c.RefLease, c.RefCertificate, c.RefFile, c.RefUnit, c.RefHost, c.RefDevice, c.RefAddress}
