package load

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"k8s.io/apiserver/pkg/util/shufflesharding"

	"github.com/ktriage/ktriage/internal/model/sample"
)

// The default APF configuration for service accounts outside kube-system. With
// another one, no account matches. Source: k8s.io/apiserver, apis/flowcontrol/bootstrap.
const (
	accountSchema = "service-accounts"
	accountLevel  = "workload-low"
	handSize      = 6
)

// KubeletSchema is the default FlowSchema of kubelets.
const KubeletSchema = "system-nodes"

// fingerprint finds the active service accounts when one of them leaks watches.
//
// A watch is in the request dump only while it starts, often for under a
// millisecond. But APF deals each user a fixed hand of queues by a hash of its
// name, and a queue's progress counter shows that it was used.
func (v *investigation) fingerprint(ctx context.Context) {
	if !slices.ContainsFunc(v.Resources, func(r *Resource) bool {
		c := v.Watcher(r)
		return r.Suspicion.Watches && c.Seen < enoughSightings && c.Schema == accountSchema
	}) {
		return
	}
	var accounts []sample.Ref
	if gap := v.read(ctx, sample.Names, "kube:/api/v1/serviceaccounts?limit=500", &accounts); gap != nil {
		v.note("service accounts", "", gap)
		return
	}
	v.Accounts = map[string]float64{}
	inParallel(v.addresses(), func(addr string) {
		var q sample.Queues
		v.note("APF queues", "", v.read(ctx, sample.PollQueues, addr+sample.DumpPath+"dump_queues", &q))
		v.mu.Lock()
		defer v.mu.Unlock()
		for _, a := range accounts {
			user := accountPrefix + a.Namespace + ":" + a.Name
			self := slices.ContainsFunc(v.polls[addr], func(p sample.Requests) bool { return p.Self == user })
			if rate := handRate(q, user); rate > 0 && !self {
				v.Accounts[user] += rate
			}
		}
	})
}

// handRate estimates a service account's requests per second from the least used
// of its queues, which others are the least likely to share.
func handRate(q sample.Queues, user string) float64 {
	used := q.Used[accountLevel]
	var counts []int
	for _, i := range hand(accountSchema, user, len(used)) {
		counts = append(counts, used[i])
	}
	if counts == nil {
		return 0
	}
	slices.Sort(counts)
	// The second lowest: a slow client can miss one queue by chance.
	return ratio(float64(counts[1]*handSize*sample.QueueDumpsPerSecond), float64(q.Dumps-1))
}

// hand returns the queues of a user. Source: k8s.io/apiserver, util/flowcontrol, hashFlowID.
func hand(schema, user string, queues int) []int {
	dealer, err := shufflesharding.NewDealer(queues, handSize)
	if err != nil {
		return nil
	}
	hash := sha256.Sum256([]byte(schema + "\x00" + user))
	return dealer.DealIntoHand(binary.LittleEndian.Uint64(hash[:]), nil)
}

// Watcher returns the client that opens most new watches of a resource. Without a user it may still have a FlowSchema.
func (s *Survey) Watcher(r *Resource) Client {
	seen := s.User(Match(r.Name, "watch"))
	if seen.Seen >= enoughSightings {
		return seen
	}
	var schemas []string
	for schema, rate := range s.WatchSchemas {
		if opened := r.Before.WatchGrowth + r.Before.WatchesEnded; opened >= 0.5 && rate >= opened/2 {
			schemas = append(schemas, schema)
		}
	}
	// In a large cluster kubelets always open many watches, but of ConfigMaps and Secrets.
	if i := slices.Index(schemas, KubeletSchema); i >= 0 && len(schemas) > 1 && r.Name != "configmaps" && r.Name != "secrets" {
		schemas = slices.Delete(schemas, i, i+1)
	}
	if candidates := s.PossibleWatchers(r); len(schemas) == 1 && len(candidates) == 1 && schemas[0] == accountSchema {
		return Client{User: candidates[0], Schema: accountSchema, Level: accountLevel, Deduced: true}
	}
	switch {
	case slices.Contains(schemas, seen.Schema):
		return seen
	case len(schemas) == 1:
		return Client{Schema: schemas[0]}
	}
	return Client{}
}

// PossibleWatchers returns the service accounts that send enough requests to account for a resource's new watches.
func (s *Survey) PossibleWatchers(r *Resource) []string {
	opened := min(r.During.WatchGrowth+r.During.WatchesEnded, handSize*sample.QueueDumpsPerSecond)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Accounts)), func(user string) bool { return s.Accounts[user] < opened/3 })
}
