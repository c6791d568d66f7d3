package machine

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

// etcdRole finds the node's member in the first member list that it can get. A learner that
// failed to start answers nothing, so the peers are asked too.
func (s *Source) etcdRole(ctx context.Context) (host.EtcdRole, *collectors.Gap) {
	n := s.node()
	own := strings.Split(n.Flag(host.Etcd, "initial-advertise-peer-urls", ""), ",")
	urls := []string{own[0]}
	for _, p := range staticetcd.ParseInitialCluster(n.Flag(host.Etcd, "initial-cluster", "")) {
		urls = append(urls, slices.DeleteFunc(p.URLs, func(u string) bool { return slices.Contains(own, u) })...)
	}
	urls = urls[:min(len(urls), maxPeers)]
	gap := collectors.Gapf(collectors.Absent, "no member list has this node's peer URL")
	for _, u := range urls {
		body, err := s.getMembers(ctx, n, u)
		var members []struct {
			PeerURLs  []string
			IsLearner bool
		}
		if err == nil {
			err = json.Unmarshal(body, &members)
		}
		if err != nil {
			gap = collectors.Gapf(collectors.Unreachable, "no member returned the member list: %v", err)
		}
		for _, m := range members {
			if slices.Contains(m.PeerURLs, own[0]) {
				return host.EtcdRole{Learner: m.IsLearner}, nil
			}
		}
	}
	return host.EtcdRole{}, gap
}
