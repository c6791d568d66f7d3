// Package sample reduces watch streams, metadata lists and API Priority and
// Fairness (APF) dumps to small tallies. A live source answers the verbs below
// with a tally as JSON, so a capture holds names and counts. Of an object's content it holds
// only the values of a [Flip].
package sample

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/collectors"
)

// The verbs. Their values are part of the capture format. Request.After says
// how long to watch or poll.
const (
	Watch        collectors.Verb = "watch"         // a collection; answers Changes
	Census       collectors.Verb = "census"        // a collection; answers Stock
	Names        collectors.Verb = "names"         // a collection; answers []Ref
	Size         collectors.Verb = "size"          // an object; answers its length in bytes
	Diff         collectors.Verb = "diff"          // one object of a collection, from a resourceVersion; answers []Flip
	PollRequests collectors.Verb = "poll-requests" // APF's dump_requests; answers Requests
	PollQueues   collectors.Verb = "poll-queues"   // APF's dump_queues; answers Queues
)

// Bounds of one request.
const (
	MaxEvents = 10_000
	MaxPages  = 20
	MaxBytes  = 32 << 20
	maxRows   = 100 // of each ranking in a tally
)

// Top returns the key with the highest count, the first in order on a tie.
func Top[N int | float64](counts map[string]N) (key string, count N) {
	for _, k := range slices.Sorted(maps.Keys(counts)) {
		if counts[k] > count {
			key, count = k, counts[k]
		}
	}
	return key, count
}

// largest returns the heaviest rows; ties keep their order.
func largest[T any](rows []T, weight func(T) int) []T {
	slices.SortStableFunc(rows, func(a, b T) int { return cmp.Compare(weight(b), weight(a)) })
	return rows[:min(len(rows), maxRows)]
}
