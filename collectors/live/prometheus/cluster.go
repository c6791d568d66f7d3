package prometheus

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// checkCluster returns a gap if Prometheus is seen to monitor another cluster, whose nodes and pods can have the same names.
// kube-state-metrics reports when each namespace was created, and kube-system is as old as its cluster.
func (s *Source) checkCluster(ctx context.Context) *collectors.Gap {
	found, gap := s.client.query(ctx, `kube_namespace_created{namespace="kube-system"`+prefixed(s.match)+`}`, s.now)
	if gap != nil || len(found) == 0 {
		return nil
	}
	reply, err := s.behind.Fetch(ctx, collectors.Request{Verb: collectors.Get, URL: "kube:/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system"})
	if err != nil {
		return nil // the history matters most while the API server is down
	}
	defer reply.Body.Close()
	var list struct {
		Items []struct {
			Metadata struct{ CreationTimestamp time.Time }
		}
	}
	if json.NewDecoder(io.LimitReader(reply.Body, 1<<20)).Decode(&list) != nil || len(list.Items) != 1 {
		return nil
	}
	created := list.Items[0].Metadata.CreationTimestamp
	if slices.ContainsFunc(found, func(x sample) bool { return int64(x.number()) == created.Unix() }) {
		return nil
	}
	return collectors.Gapf(collectors.NotAsked, "%s monitors another cluster, whose namespace kube-system was created at another time", s.name).
		With("give this cluster's Prometheus, or select the cluster with --prometheus-match")
}
