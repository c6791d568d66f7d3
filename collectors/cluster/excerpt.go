package cluster

import "github.com/ktriage/ktriage/collectors"

// Excerpt is true if the objects are a few that somebody chose to show.
//
// Deprecated: no check reads it, because the size of the input decides nothing.
var Excerpt = &collectors.Fact[bool]{
	ID:      "cluster.excerpt",
	Doc:     "whether the objects are an excerpt that somebody chose, rather than a cluster or a bundle; deprecated",
	Needs:   []collectors.Any{HowReached},
	Targets: collectors.Single(Self),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (bool, error) {
		a, _ := HowReached.One(s)
		return a.Excerpt, nil
	},
}
