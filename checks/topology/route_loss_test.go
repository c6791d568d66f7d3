package topology

import (
	"context"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/routes"
)

func TestPacketLossIsLocatedByComparingLinks(t *testing.T) {
	type flows = map[string]host.Flow
	flow := func(lost, sent float64) host.Flow { return host.Flow{Sent: sent, Lost: lost} }
	const one, two, three = "10.0.0.1", "10.0.0.2", "10.0.0.3"
	for _, c := range []struct {
		name string
		sent map[string]flows
		want []string
	}{
		{"a few retransmissions are normal", map[string]flows{"cp-1": {two: flow(4, 100), three: flow(9, 2000)}}, nil},
		{"a node that drops what it receives makes the others retransmit", map[string]flows{
			"cp-1": {two: flow(90, 600), three: flow(0, 600)}, "cp-2": {one: flow(10, 400), three: flow(0, 30)}, "cp-3": {one: flow(1, 400), two: flow(4, 30)},
		}, []string{"packet loss at cp-2, on its links to cp-1: 10% of TCP segments were retransmitted (threshold 2.0%)"}},
		{"one node sees that all of its links lose packets", map[string]flows{"cp-1": {two: flow(60, 600), three: flow(60, 600)}},
			[]string{"packet loss between cp-1 and each of cp-2 and cp-3: 10% of TCP segments were retransmitted (threshold 2.0%)"}},
		{"the link between the others clears them", map[string]flows{"cp-1": {two: flow(60, 600), three: flow(60, 600)}, "cp-2": {three: flow(0, 40)}},
			[]string{"packet loss at cp-1, on its links to cp-2 and cp-3: 10% of TCP segments were retransmitted (threshold 2.0%)"}},
		{"a single link does not say which end", map[string]flows{"cp-3": {one: flow(60, 600)}},
			[]string{"packet loss between cp-1 and cp-3: 10% of TCP segments were retransmitted (threshold 2.0%)"}},
		{"a dead node is another check's", map[string]flows{"cp-1": {two: flow(38, 40), three: flow(0, 600)}}, nil},
		{"a client that is no node is left out", map[string]flows{"cp-1": {"192.0.2.7": flow(60, 600)}}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMesh(1, 2, 3)
			m.Flows = c.sent
			snap := collectors.Collect(context.Background(), nil, checktest.Now, 0, collectors.Options{}, routes.Given(m.Map)).Snapshot
			var got []string
			for _, f := range checks.Run(snap, []*checks.Check{RouteFailing}) {
				if f.Observation.Kind == condition.PacketLoss {
					got = append(got, f.Summary)
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}
