package faults

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

// sweeps repeat faults at lower severities, around the thresholds of the checks. The top of each range is a fault of
// its own: slow-fsync, etcd-peer-latency and etcd-cpu-starved.
func sweeps() []Fault {
	const ms = time.Millisecond
	tolerable := fsyncAt(20 * ms)
	tolerable.KnownMiss = "no request is slow at this load, so the disk is only advice"
	return []Fault{
		tolerable, fsyncAt(40 * ms), fsyncAt(80 * ms), fsyncAt(150 * ms),
		roundTripAt(60 * ms), roundTripAt(120 * ms),
		leaderStalledFor(120 * ms), leaderStalledFor(250 * ms),
	}
}

// Demo is the fault of the embedded demo: slow enough to be critical.
func Demo() Fault { return fsyncAt(220 * time.Millisecond) }

func fsyncAt(delay time.Duration) Fault {
	return underWrites(Fault{
		Name: fmt.Sprint("slow-fsync-", delay),
		Doc:  fmt.Sprintf("Every fsync of every etcd member takes %s.", delay),
		Want: slowFsync.Want,
		Inject: func(ctx context.Context, lab *cluster.Lab) (err error) {
			for _, member := range lab.Options.Components(cluster.Etcd) {
				err = errors.Join(err, lab.DelaySync(ctx, member, delay))
			}
			return err
		},
		Heal: healSyncs,
	})
}

func roundTripAt(rtt time.Duration) Fault {
	f := etcdPeerLatency
	f.Name = fmt.Sprint(f.Name, "-", rtt)
	f.Doc = fmt.Sprintf("A round trip between any two etcd members takes %s.", rtt)
	f.Inject = func(ctx context.Context, lab *cluster.Lab) error { return lab.DelayPeers(ctx, rtt/2) }
	return underWrites(f)
}

func leaderStalledFor(stall time.Duration) Fault {
	f := etcdCPUStarved
	f.Name = fmt.Sprint(f.Name, "-", stall)
	f.Doc = fmt.Sprintf("The etcd leader, cp-1, alternately runs for %s and waits for CPU for %s.", starvedOn, stall)
	f.Inject = func(ctx context.Context, lab *cluster.Lab) error {
		if err := lab.MoveEtcdLeader(ctx, 0); err != nil {
			return err
		}
		return lab.Starve(ctx, lab.Options.Components(cluster.Etcd)[0], stall, starvedOn)
	}
	return underWrites(f)
}

// underWrites adds a light write load to a fault of etcd, and waits until enough writes have felt the fault.
func underWrites(f Fault) Fault {
	const writes = 150
	inject, heal := f.Inject, f.Heal
	f.Doc += " A client creates and deletes one object a second."
	f.Scars = true
	f.Symptoms = append([]Problem{{Check: "etcd-(apply|grpc)-slow|apiserver-.*latency.*"}}, f.Symptoms...)
	f.Inject = func(ctx context.Context, lab *cluster.Lab) error {
		writer := cluster.Helper{Writer: &cluster.Writer{Kubeconfig: lab.Options.Kubeconfig(), Objects: 1}}
		return errors.Join(inject(ctx, lab), lab.StartHelper(ctx, busyClient, 0, writer))
	}
	f.Heal = func(ctx context.Context, lab *cluster.Lab) error {
		return errors.Join(heal(ctx, lab), busy.Heal(ctx, lab))
	}
	f.Wait = func(ctx context.Context, lab *cluster.Lab) error {
		var first float64
		return cluster.Until(ctx, effectTimeout, "writes under the fault", func(ctx context.Context) error {
			metrics, err := lab.EtcdMetrics(ctx, 1)
			if err != nil {
				return err
			}
			committed := metrics["etcd_server_proposals_committed_total"]
			if first == 0 {
				first = committed
			}
			if committed-first < writes {
				return fmt.Errorf("%.0f of %d proposals are committed", committed-first, writes)
			}
			return nil
		})
	}
	return f
}
