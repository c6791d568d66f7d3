package remediate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
)

// The interval between the looks after a step doubles from firstPoll to poll.
const (
	firstPoll = 500 * time.Millisecond
	poll      = 2 * time.Second
)

// remind is how often a step that waits says what for.
const remind = 15 * time.Second

// settle waits until all that the step must bring about is seen, and the cluster's clients have recovered from it.
func (r *Run) settle(ctx context.Context, n int, s Step, clears []*checks.Check, took time.Duration) ([]checks.Finding, error) {
	began := r.Clock.Now()
	pause, purpose := r.Plan.pauseAfter(n, took)
	if pause > 0 {
		r.say("%s waits %s for %s", r.stepName(n), checks.Span(pause), purpose)
		if err := r.Clock.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
	if r.Plan.mustSpareClients(n) && r.Plan.seesKubernetes() {
		clears = join(clears, r.leasesRenewed(began.Add(unseenRecovery(took))))
	}
	due := r.Clock.Now().Add(poll)
	for interval := firstPoll; ; interval = min(2*interval, poll) {
		fs := r.look(ctx, clears)
		err := demand(clears, fs)
		if err == nil {
			return fs, nil
		}
		if now := r.Clock.Now(); !now.Before(due) && ctx.Err() == nil {
			r.say("%s is waiting: %v", r.stepName(n), err)
			due = now.Add(remind)
		}
		if waited := r.Clock.Now().Sub(began); waited > time.Duration(r.Plan.Options.SettleLimit)+pause {
			return nil, fmt.Errorf("the cluster is not healthy after %s: %w", checks.Span(waited), err)
		}
		if err := r.Clock.Sleep(ctx, interval); err != nil {
			return nil, err
		}
	}
}

// mustSpareClients reports whether step n stalls the clients of a working Kubernetes cluster, and a later step does so again.
func (p *Plan) mustSpareClients(n int) bool {
	stalls := func(s Step) bool { return s.Action.Kind == Defragment || s.Action.Kind == MoveLeader }
	hasClients := (p.State.Kubernetes || p.State.UID != "") && !p.tolerates(rejectedWrites)
	return hasClients && p.Subject == nil && stalls(p.Steps[n-1]) && slices.ContainsFunc(p.Steps[n:], stalls)
}

func (p *Plan) seesKubernetes() bool { return p.State.Kubernetes && p.NeedsKubernetes() }

// unseenRecovery is the wait for clients whose Leases cannot be read. A holder has renewed or lost its Lease after the renew deadline.
func unseenRecovery(took time.Duration) time.Duration {
	return min(max(took.Round(time.Second), time.Duration(DefaultMaxStall)), longestReturn)
}

const (
	// readyTimeout is the API server's default --etcd-readycheck-timeout. A longer pause of its member fails its /readyz.
	readyTimeout = 2 * time.Second
	// longestReturn is what OpenShift waits after any defragmentation (cluster-etcd-operator, minDefragWaitDuration).
	longestReturn = 36 * time.Second
)

// pauseAfter returns the fixed wait after step n, for what no look can show. A load balancer takes an API server out while its
// member pauses, and needs about as many health checks to take it back.
func (p *Plan) pauseAfter(n int, took time.Duration) (pause time.Duration, purpose string) {
	kind, least := p.Steps[n-1].Action.Kind, time.Duration(p.Options.Settle)
	switch {
	case n == len(p.Steps):
	case kind == StopMember:
		return least, "the kubelet to stop etcd"
	case p.mustSpareClients(n) && !p.seesKubernetes():
		return max(least, unseenRecovery(took)), "etcd's clients to recover, which ktriage cannot see without the API server"
	case kind == Defragment && p.mustSpareClients(n) && took > max(readyTimeout, least):
		return max(least, min(took.Round(time.Second), longestReturn)), "load balancers to use the member's API server again"
	case kind == Defragment, kind == MoveLeader && p.Subject == nil:
		return least, "the cluster to settle"
	}
	return 0, ""
}

// leasesRenewed demands that the scheduler and the controller manager have written since its first evaluation, so it compares no
// clocks. Each then has its whole renew deadline for the next pause. If the Leases cannot be read, it waits until a time instead.
// It is not among a step's stored tests, so it also applies to plans of earlier releases.
func (r *Run) leasesRenewed(otherwise time.Time) *checks.Check {
	first := map[string]time.Time{}
	return guard("cure-recovered", "the control plane's Leases were renewed after the step", func(p *checks.Pass) {
		held, gap := checks.One(p, leases.Leases)
		if gap != nil && r.Clock.Now().Before(otherwise) {
			p.Warn(etcd.Cluster, "its clients get time to recover, because their Leases cannot be read")
			return
		}
		for _, l := range held.Leases {
			if isInUse := l.Core() && l.Holder != "" && !l.Renewed.IsZero() && l.Age(r.Plan.Created) <= longDead; !isInUse {
				continue
			}
			if _, wasSeen := first[l.ID()]; !wasSeen {
				first[l.ID()] = l.Renewed
			}
			if l.Renewed.Equal(first[l.ID()]) {
				p.Warn(l.Target(), "has not been renewed since the step ended")
			}
		}
		p.OK(etcd.Cluster, "the Leases of the control plane were compared with those after the step")
	}, leases.Leases)
}
