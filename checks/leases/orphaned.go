package leases

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/timeline"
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
		Observes(condition.LeaseOrphaned).OnlyRemedy(release(l))
	timeline.Since(v, el.held.At.Add(-age))
}

// release returns the step that frees a lease. A candidate takes one without a holder at once, and writes its own duration
// (client-go, tools/leaderelection, tryAcquireOrRenew). The patch fails if the lease was renewed or acquired since.
func release(l leases.Lease) checks.Remedy {
	r := checks.Remedy{
		Title:  "clear the Lease's holderIdentity, so that a replica acquires it",
		Unless: "the holder still runs elsewhere, because two replicas would then lead",
		Risk:   checks.Disruptive, Effect: effect.Unrelated, Cost: effect.Cost{GivesUp: "the present holder's claim on the Lease"},
	}
	if command.Usable(l.Namespace) && command.Usable(l.Name) {
		patch := fmt.Sprintf(`[{"op":"test","path":"/spec/renewTime","value":%q},{"op":"replace","path":"/spec/holderIdentity","value":""}]`,
			l.Renewed.UTC().Format(metav1.RFC3339Micro))
		r.Command = fmt.Sprintf("kubectl -n %s patch lease %s --type=json -p %s", command.Quote(l.Namespace), command.Quote(l.Name), command.Quote(patch))
	}
	return r
}
