package leases

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// DownNeeds are the facts that Down reads: those of the component, and of a
// neighbour by which it is known whether the way to a node works.
func DownNeeds(e, neighbour *leases.Elected) []collectors.Any {
	return []collectors.Any{e.Instances, e.Health, e.Claims, leases.Leases, neighbour.Health}
}

// DownRemedies are the remedies of a check that calls Down.
func DownRemedies(e *leases.Elected) []checks.Remedy {
	return downRemedies(e, "read the previous container's last log lines", "ended")
}

// withoutRestart are the remedies for instances that have no previous container, and so no log of one.
func withoutRestart(e *leases.Elected) []checks.Remedy {
	return downRemedies(e, "read the current container's log", "logs")
}

func downRemedies(e *leases.Elected, logTitle, logWord string) []checks.Remedy {
	return []checks.Remedy{
		{Title: "show the pods' status", Command: fmt.Sprintf("kubectl get pods {of %s} -o wide", e.Role), Risk: checks.ReadOnly},
		{Title: logTitle, Command: fmt.Sprintf("{%s %s}", logWord, e.Role), Risk: checks.ReadOnly},
		{
			Title:   "check the process (state T: stopped, D: blocked on I/O) and its container",
			Command: fmt.Sprintf("{process %[1]s}; {containers %[1]s}", e.Role),
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	}
}

// Down judges whether a component has healthy instances, by what each says of
// itself, by the kubelet's account of its pod, and by the lease: who renews it
// is alive, whatever else could not be learned.
func Down(p *checks.Pass, e, neighbour *leases.Elected) {
	election := lookAtLease(p, e)
	instances, gap := checks.All(p, e.Instances)
	if gap != nil {
		downUnseen(p, e, election, gap)
		return
	}
	if electionOff(p, e) {
		election.found = false
	}
	ways := reached(p, e, neighbour)
	renewing := election.fresh()
	var states []state
	var unseen []collectors.Answer[struct{}]
	for _, a := range instances {
		if a.Gap != nil {
			p.Unknown(a.Target, a.Gap)
			continue
		}
		h, gap := checks.Of(p, e.Health, a.Target)
		if gap != nil && a.Value.MadeUp { // there is no pod to go by
			unseen = append(unseen, collectors.Answer[struct{}]{Target: a.Target, Gap: gap})
			continue
		}
		if election.outlives(a.Value, gap) {
			renewing = false
		}
		s := judge(a.Value, h, gap, renewing && election.holds(a.Value), ways[a.Target.Node], p.Now())
		if s.is == dead && s.ready && gap != nil {
			// It listens before it serves, and /healthz was asked at the start of the window.
			if claim, gap := checks.Of(p, e.Claims, a.Target); gap == nil && claim.Uptime > 0 && claim.Uptime < timeline.ShortRun {
				s.is, s.why = alive, "it started "+checks.Span(claim.Uptime)+" ago, and serves its metrics; /healthz: "+s.health
			}
		}
		s.target = a.Target
		states = append(states, s)
	}
	if len(states) == 0 && len(unseen) > 0 {
		downUnseen(p, e, election, unseen[0].Gap)
		return
	}
	for _, u := range unseen {
		p.Unknown(u.Target, u.Gap)
	}
	up := count(states, alive)
	if len(states) > 0 && up == 0 && !renewing && (count(states, doubtful) == 0 || election.expired()) {
		v := reportAllDown(p, e.Self(), states).Note(checks.NoteDetail, "%s", election.describeExpiry())
		since := downSince(states)
		if election.expired() { // a hung process stops renewing before its pod is unready
			since = chrono.EarlierKnown(since, election.held.At.Add(-election.lease.Age(election.held.At)))
		}
		timeline.Since(v, since).
			Saw(e.Instances, "healthy", "0", fmt.Sprintf("of %d", len(states)), downSource).
			Saw(leases.Leases, "lease", election.short(), "", "").
			Number("instances", float64(len(states))).Mark(marks(states)...)
		if !slices.ContainsFunc(states, func(s state) bool { return !s.first }) {
			v.OnlyRemedy(withoutRestart(e)...)
		}
		if count(states, dead) == 0 { // the Lease also expires if running instances cannot renew it
			v.Observes(condition.NoLeader).Flag(condition.InstancesUnseen)
		}
		return
	}
	for _, s := range states {
		if s.unseen != nil {
			p.Unknown(s.target, s.unseen)
			continue
		}
		st := checks.OK
		if s.is == dead {
			st = checks.Warning
		}
		v := p.Judge(s.target, st, "%s", s.why).Saw(e.Instances, "ready", fmt.Sprint(s.ready), "", "")
		if s.health != "" {
			v.Saw(e.Health, "/healthz", s.health, "200", "")
		}
		v.Number("healthy", float64(up)).Number("instances", float64(len(states)))
		if s.is == dead {
			v.WithEffect("%d of %d instances are left", len(states)-count(states, dead), len(states))
			timeline.Since(v, s.since).Mark(s.marks...)
			if s.first {
				v.OnlyRemedy(withoutRestart(e)...)
			}
		}
	}
}

const downSource = "kubernetes-mixin KubeSchedulerDown, KubeControllerManagerDown"

// downUnseen judges a component whose pods are not known.
func downUnseen(p *checks.Pass, e *leases.Elected, el election, gap *collectors.Gap) {
	switch {
	case gap.Reason == collectors.OutOfScope:
		p.Unknown(e.Self(), gap)
	case el.fresh():
		p.OK(e.Self(), "an instance is working: %s; its pods are not visible (%s)", el.short(), gap.Reason).Saw(leases.Leases, "lease", el.short(), "", "")
	case gap.Reason == collectors.Timeout: // an instance that runs cannot renew its Lease at such an API server either
		p.Unknown(e.Self(), gap)
	case el.expired():
		p.Critical(e.Self(), "no leader and no known healthy instance (pods: %s)", gap.Reason).Note(checks.NoteDetail, "%s", el.describeExpiry()).
			Saw(leases.Leases, "lease", el.short(), "", "")
	default:
		p.Unknown(e.Self(), gap)
	}
}
