package etcd

import (
	"fmt"
	"math"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// demand are the facts that tell what etcd has to do, and for whom.
var demand = []collectors.Any{apiserver.StoreDemand, etcd.WriteMetrics, etcd.LeaseMetrics}

// loaded adds to a finding about a slow member what it had to do meanwhile, as
// far as that was measured: who writes most, what lists read, how many leases
// come and go. That much is written is not said to be why it is slow.
func loaded(p *checks.Pass, v *checks.Verdict, m collectors.Target) {
	if d, gap := checks.One(p, apiserver.StoreDemand); gap == nil {
		for _, x := range d.Tell() {
			v.Saw(apiserver.StoreDemand, x[0], x[1], "", "")
		}
	}
	if w, gap := checks.Of(p, etcd.WriteMetrics, m); gap == nil && w.Puts.Watched && w.Bytes.Watched && w.Puts.Elapsed > 0 {
		v.Saw(etcd.WriteMetrics, "keys written a second", fmt.Sprintf("%s, %s", apiserver.Rate(w.Puts.Delta/w.Puts.Elapsed), checks.Bytes(int64(w.Bytes.Delta/w.Bytes.Elapsed))), "", "")
	}
	if l, gap := checks.Of(p, etcd.LeaseMetrics, m); gap == nil && l.Granted.Watched && l.Granted.Elapsed > 0 && l.Granted.Delta+l.Revoked.Delta > 0 {
		v.Saw(etcd.LeaseMetrics, "leases of etcd a second", fmt.Sprintf("%s granted, %s revoked", apiserver.Rate(l.Granted.Delta/l.Granted.Elapsed), apiserver.Rate(l.Revoked.Delta/l.Granted.Elapsed)), "", "")
	}
}

// writeParts are the facts that splitWrite reads.
var writeParts = []collectors.Any{apiserver.StoreLatency, etcd.FsyncLatency, etcd.PeerMetrics}

// splitWrite shows where the time of a write goes, as the API server on the member's node measures it.
// A write takes at least one WAL fsync and one round trip to the nearest peer.
func splitWrite(p *checks.Pass, v *checks.Verdict, m collectors.Target) {
	var writes metrics.Latency
	servers, _ := checks.All(p, apiserver.StoreLatency)
	for _, a := range servers {
		if a.Gap == nil && m.Node != "" && a.Target.Node == m.Node {
			writes = a.Value["create"].Add(a.Value["update"]).Add(a.Value["delete"])
		}
	}
	fsync, _ := checks.Of(p, etcd.FsyncLatency, m)
	if writes.Window.Count == 0 || fsync.Window.Count == 0 {
		return
	}
	total, disk, rtt := writes.Window.Sum/writes.Window.Count, fsync.Window.Sum/fsync.Window.Count, math.Inf(1)
	peers, _ := checks.Of(p, etcd.PeerMetrics, m)
	for _, l := range peers.RTT {
		if l.Window.Count > 0 {
			rtt = min(rtt, l.Window.Sum/l.Window.Count)
		}
	}
	network, rest := "peer RTT "+checks.Seconds(rtt), "CPU, queueing and retransmissions"
	if math.IsInf(rtt, 1) {
		network, rtt = "peer RTT not sampled", 0
	}
	v.Saw(apiserver.StoreLatency, "mean write", fmt.Sprintf("%s: WAL fsync %s, %s, %s %s",
		checks.Seconds(total), checks.Seconds(disk), network, rest, checks.Seconds(max(0, total-disk-rtt))), "", "")
}
