package remediate

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// DeleteEventKeys is the kind that deletes Events in etcd itself. The API server would take hours for a full database:
// it reads each Event, and deletes one at a time. Events have no finalizers or dependents that this would skip.
const DeleteEventKeys Kind = "etcd.delete-events"

// The arguments of DeleteEventKeys, besides ArgNamespace.
const (
	ArgPrefix = "prefix" // the API server's --etcd-prefix
	ArgBatch  = "batch"  // how many keys one request deletes
)

// etcd loads the values of a batch to list its keys, and applies nothing else while it deletes them.
const (
	batchBytes    = 256 << 20
	smallestBatch = 50
	largestBatch  = 10_000
)

func noSpaceFacts(o Options, _ time.Time) []collectors.Any {
	facts := etcdFacts()
	for _, namespace := range eventNamespaces(o) {
		facts = append(facts, etcd.StoredEvents(namespace))
	}
	return facts
}

// eventNamespaces returns the namespaces whose Events etcd-nospace deletes. The empty name stands for all.
func eventNamespaces(o Options) []string {
	switch {
	case !o.DeleteEvents:
		return nil
	case len(o.Namespaces) == 0:
		return []string{""}
	}
	return o.Namespaces
}

// deleteEvents adds a step for each selected namespace that has Events, and reports whether there is any.
func (p *planner) deleteEvents() (hasSteps bool, _ error) {
	prefix := etcd.StoragePrefix(p.snap)
	undo := "the Events are then only in the snapshot"
	if p.Options.NoSnapshot {
		undo = "deleted Events cannot be brought back"
	}
	for _, namespace := range eventNamespaces(p.Options) {
		keys := etcd.EventKeys(prefix, namespace)
		count, gap := etcd.StoredEvents(namespace).Of(p.snap, target(p.State.Leader))
		if gap != nil {
			return false, &Refusal{fmt.Errorf("cannot count the Events under %s: %w", keys, gap), gap.Remedy}
		}
		if count == 0 {
			p.note("etcd has no Events under %s", keys)
			continue
		}
		largestMean := max(1, p.status(p.State.Leader).DBSize/count)
		batch := min(largestBatch, max(smallestBatch, batchBytes/largestMean))
		p.add(Step{
			Action: Action{Kind: DeleteEventKeys, Target: etcd.Cluster, Args: map[string]string{
				ArgPrefix: prefix, ArgNamespace: namespace, ArgBatch: strconv.FormatInt(batch, 10),
			}},
			Why:    fmt.Sprintf("etcd has %s under %s", checks.Count(count, "Event"), keys),
			Effect: "kubectl get events and kubectl describe no longer show these Events; no other object changes",
			Manual: p.etcdctl(p.State.Leader).command("del", "--prefix", keys, longTimeout),
			Undo:   undo,
		})
		hasSteps = true
	}
	return hasSteps, nil
}

func describeEventDeletion(a Action) string {
	if namespace := a.Args[ArgNamespace]; namespace != "" {
		return "delete all Events of namespace " + namespace
	}
	return "delete the Events of all namespaces"
}
