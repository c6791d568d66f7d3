package etcd

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed peer_failures.md
var peerFailuresDoc string

// PeerFailures looks for members that cannot send to their peers, or lose
// their connections to them.
var PeerFailures = &checks.Check{
	ID:        "etcd-peer-failures",
	Component: collectors.Etcd,
	Title:     "etcd members stay connected to each other",
	Doc:       peerFailuresDoc,
	Observes:  condition.PeerUnreachable,
	Needs:     []collectors.Any{etcd.PeerFailures, etcd.PeerMetrics, etcd.WhoIsWho},
	Remedies: []checks.Remedy{
		{
			Title: "test the TLS connection to the peer",
			Command: "timeout 5 openssl s_client -connect {peer-endpoint} -cert {etc pki/etcd/peer.crt} -key {etc " +
				"pki/etcd/peer.key} -CAfile {etc pki/etcd/ca.crt} </dev/null",
			Risk:  checks.ReadOnly,
			Where: effect.Node,
		},
		{
			Title:   "search etcd's log for peer connection errors",
			Command: "{log etcd 2000} | grep -E 'peer|stream' | tail -20",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{unsentWarnAt},
	Run:        peerFailures,
}

const (
	// Source: etcd-mixin, etcdMemberCommunicationSlow's neighbour
	// etcdMembersDown, which takes 0.01 failed sends a second for a sign that a
	// member is down; that is 1 in 100 s.
	unsentWarn   = 0.01
	unsentSource = "etcd-mixin etcdMembersDown: sends that fail, over 0.01/s"
	// unsentFew is how many it takes, be the window ever so short (heuristic).
	unsentFew = 3
)

var unsentWarnAt = checks.NewThreshold("warn", checks.InRate, unsentWarn, "messages that could not be sent to a peer", unsentSource)

func peerFailures(p *checks.Pass) {
	who, _ := checks.One(p, etcd.WhoIsWho)
	for m, failures := range checks.Each(p, etcd.PeerFailures) {
		peers, _ := checks.Of(p, etcd.PeerMetrics, m)
		name := func(id uint64) string {
			if n := who.Name(id); n != "" {
				return n
			}
			if id == 0 {
				return "a peer without an ID"
			}
			return fmt.Sprintf("%x", id)
		}
		var worst uint64
		var unsent, lost, ever float64
		watched, why, elapsed := true, "", 0.0
		for _, id := range slices.Sorted(maps.Keys(failures)) {
			f := failures[id]
			g := f.Unsent
			if g.Total == 0 && f.Disconnected.Total > 0 {
				g = f.Disconnected
			}
			watched, why, elapsed = g.Watched, g.Why, g.Elapsed
			ever += f.Unsent.Total + f.Disconnected.Total
			if n := f.Unsent.Delta + f.Disconnected.Delta; n > unsent+lost {
				worst, unsent, lost = id, f.Unsent.Delta, f.Disconnected.Delta
			}
		}
		switch {
		case len(failures) == 0:
			p.OK(m, "no send failures to %s since startup", checks.Count(len(peers.RTT), "peer"))
		case !watched:
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "%.0f failures since startup; current rate unknown: %s", ever, why))
		case unsent >= unsentFew && unsent/elapsed > p.At(unsentWarnAt) || lost >= unsentFew:
			var v *checks.Verdict
			if unsent == 0 {
				v = p.Warn(m, "a peer connection is failing, and the member was disconnected %s from %s in %s", checks.Times(lost), name(worst), checks.Seconds(elapsed))
			} else {
				v = p.Warn(m, "a peer connection is failing, and %.0f messages to %s were not sent in %s", unsent, name(worst), checks.Seconds(elapsed))
				if lost > 0 {
					v.Note(checks.NoteDetail, "the peer was disconnected %s", checks.Times(lost))
				}
			}
			rate, limit := unsent/elapsed, p.At(unsentWarnAt)
			v.SawAmount(etcd.PeerFailures, "not sent", checks.RateOf(rate).As("%.2f/s", rate), checks.RateOf(limit).As("%g/s", limit), unsentSource).
				Number("unsent", unsent).Measure(condition.Lost, lost).With(condition.Peer, name(worst))
		case unsent+lost > 0:
			counted := lost
			if unsent/elapsed > p.At(unsentWarnAt) {
				counted = max(lost, unsent)
			}
			p.OK(m, "%s to %s failed in %s, %.0f since it started", checks.Count(unsent+lost, "message"), name(worst), checks.Seconds(elapsed), ever).
				TooFewBy(unsentFew / counted)
		default:
			p.OK(m, "no send failures in %s; %.0f since startup", checks.Seconds(elapsed), ever)
		}
	}
}
