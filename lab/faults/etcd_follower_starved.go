package faults

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

// followerOff makes round trips far longer than etcd's alerts allow, and is less
// than a follower waits before it wants to lead.
const followerOff = 800 * time.Millisecond

var etcdFollowerStarved = Fault{
	Name:     "etcd-follower-starved",
	Doc:      "The etcd follower on cp-3 alternately runs for 40 ms and waits for CPU for 800 ms. Only requests to that member are slow.",
	Want:     Problem{Check: "etcd-member-stalled", Target: "etcd/cp-3", Says: starved},
	Symptoms: []Problem{{Check: "etcd-apply-slow|etcd-grpc-slow|etcd-peer-rtt-high", Target: "etcd/cp-3"}},
	Scars:    true, // the peer RTT histograms keep it
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 0); err != nil {
			return err
		}
		return lab.Starve(ctx, lab.Options.Components(cluster.Etcd)[2], followerOff, starvedOn)
	},
	Wait: slowPeers,
	Heal: func(ctx context.Context, lab *cluster.Lab) error {
		return lab.Nourish(ctx, lab.Options.Components(cluster.Etcd)[2])
	},
}
