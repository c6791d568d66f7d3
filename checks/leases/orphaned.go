package leases

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/edit"
)

// worthWaiting is the rest of a lease that is not worth a repair. OpenShift's leases last 137 s, and on a single node 270 s
// (library-go, pkg/config/leaderelection), so each restart there leaves such a rest.
const worthWaiting = 270 * time.Second

// orphaned reports whether a lease stays valid for long although no running replica holds it, and how that shows.
// The lease's own duration is no measure of that: it is the setting at fault.
func orphaned(p *checks.Pass, e *leases.Elected, el election, v votes) (why string, ok bool) {
	l, age := el.lease, el.lease.Age(el.held.At)
	if !el.fresh() || age <= usual || l.Duration-age <= worthWaiting || !allStandBy(p, e, v) {
		return "", false
	}
	if replicas, ok := strangers(p, l); ok && l.Silent(el.held.At) { // a holder elsewhere may have a long retry period
		return fmt.Sprintf("the holder %q is not a known replica (the component runs on %s)", l.Host(), checks.List(replicas, 3)), true
	}
	if i, ok := restarted(p, l); ok {
		return fmt.Sprintf("the process on %s restarted %s ago, and now has a new identity", l.Host(), ago(el.held.At.Sub(i.Started))), true
	}
	return "", false
}

func reportOrphaned(p *checks.Pass, e *leases.Elected, el election, why string) {
	l, age := el.lease, el.lease.Age(el.held.At)
	v := p.Critical(e.Self(), "there is no leader, because Lease %s stays valid for %s although its holder %q has not renewed it for %s", l.ID(), ago(l.Duration), l.Host(), ago(age)).
		Note(checks.NoteReason, "%s", why).WithEffect("no replica can lead until the Lease expires").
		Saw(leases.Leases, "holder", l.Holder, "", "").
		SawAmount(leases.Leases, "renewed", checks.SpanOf(age).As("%s ago", ago(age)), ageOf(usual), leaseSource).
		Observes(condition.LeaseOrphaned).OnlyRemedy(shorten(p, e, l))
	timeline.Since(v, el.held.At.Add(-age))
}

// shorten returns the step that lets a lease expire. A candidate waits for the lease's duration from when it sees a change
// (client-go, tools/leaderelection, tryAcquireOrRenew). A holder that still runs can renew it meanwhile.
func shorten(p *checks.Pass, e *leases.Elected, l leases.Lease) checks.Remedy {
	duration := usual
	replicas, _ := checks.All(p, e.Instances)
	for _, replica := range replicas { // the next holder writes its own, which must not look like a revert of the edit
		if own, err := time.ParseDuration(replica.Value.Flags["leader-elect-lease-duration"]); err == nil && own >= time.Second && own < worthWaiting {
			duration = own
		}
	}
	r := checks.Remedy{
		Title: "shorten the Lease to " + ago(duration) + ", so that a replica acquires it",
		Risk:  checks.Disruptive, Effect: effect.Unrelated,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "the present holder's claim on the Lease"},
	}
	if _, isReplaced := restarted(p, l); !isReplaced {
		r.When = effect.HolderIdle
	}
	if command.Usable(l.Namespace) && command.Usable(l.Name) {
		change := edit.Change{Op: edit.Set, Name: "spec.leaseDurationSeconds", Value: fmt.Sprint(int(duration.Seconds()))}
		r.Action = &edit.Object{Resource: "lease", Namespace: l.Namespace, Name: l.Name, Changes: []edit.Change{change}}
	}
	return r
}
