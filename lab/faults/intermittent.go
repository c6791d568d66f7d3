package faults

import (
	"context"
	"errors"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

// Intermittent lists the faults that come and go. Each is over when Inject returns, and its Want is about the past.
func Intermittent() []Fault {
	return []Fault{
		fsyncBursts("fsync-burst", "For 10 s, every fsync of every etcd member takes 3 s.", 1),
		fsyncBursts("fsync-bursts", "Three times within 70 s, every fsync of every etcd member takes 3 s.", 3),
		webhookBurst, etcdLeaderPause, apiServerPause,
	}
}

func fsyncBursts(name, doc string, bursts int) Fault {
	const stall, length, gap = 3 * time.Second, 10 * time.Second, 20 * time.Second
	return Fault{
		Name: name, Doc: doc, Scars: true,
		Want: Problem{Check: "etcd-(wal-fsync-slow|log-slow-fsync)", Target: "etcd(/.*)?"},
		Inject: func(ctx context.Context, lab *cluster.Lab) error {
			for i := range bursts {
				if i > 0 {
					if err := hold(ctx, gap); err != nil {
						return err
					}
				}
				for _, c := range lab.Options.Components(cluster.Etcd) {
					if err := lab.DelaySync(ctx, c, stall); err != nil {
						return err
					}
				}
				if err := errors.Join(hold(ctx, length), healSyncs(ctx, lab)); err != nil {
					return err
				}
			}
			return nil
		},
		Wait: recovered,
		Heal: healSyncs,
	}
}

var webhookBurst = Fault{
	Name: "webhook-burst",
	Doc:  "The backend of an admission webhook that fails closed hangs for 25 s while clients create pods.",
	Want: Problem{Check: ".*webhook.*", Says: "guard"},
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		ca, err := guardBackend(ctx, lab, 0)
		if err != nil {
			return err
		}
		if err := errors.Join(guardPods(ctx, lab, ca, 2), writePods(ctx, lab)); err != nil {
			return err
		}
		if err := waitWebhook(ctx, lab); err != nil {
			return err
		}
		return errors.Join(pause(ctx, lab, guard, 25*time.Second), lab.StopHelper(ctx, writers))
	},
	Wait: recovered,
	Heal: removeGuard,
}

var etcdLeaderPause = Fault{
	Name:  "etcd-leader-pause",
	Doc:   "The etcd leader, cp-3's member, is frozen for 30 s and comes back as a follower.",
	Want:  Problem{Target: "etcd/cp-3"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 2); err != nil {
			return err
		}
		return pause(ctx, lab, lab.Options.Components(cluster.Etcd)[2].Name(), 30*time.Second)
	},
	Wait: recovered,
	Heal: thawMember,
}

var apiServerPause = Fault{
	Name:  "apiserver-pause",
	Doc:   "The only API server is frozen for 30 s. The scheduler and the controller manager lose their leases.",
	Want:  Problem{Target: "apiserver(/cp-1)?"},
	Scars: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		return pause(ctx, lab, firstAPIServer(lab).Name(), 30*time.Second)
	},
	Wait: recovered,
	Heal: apiServerFrozen.Heal,
}

// pause freezes a process for a while. It thaws it even if ctx ends.
func pause(ctx context.Context, lab *cluster.Lab, process string, d time.Duration) error {
	if err := lab.Freeze(ctx, process); err != nil {
		return err
	}
	return errors.Join(hold(ctx, d), lab.Thaw(context.WithoutCancel(ctx), process))
}

func hold(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

func recovered(ctx context.Context, lab *cluster.Lab) error { return lab.WaitHealthy(ctx) }
