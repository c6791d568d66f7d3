package keyspace

import (
	"slices"
	"strings"
)

// A Tally sums up keys that arrive in any order, as they do from a database file.
type Tally struct{ s scan }

// NewTally groups keys by the Prefix and Depth of o.
func NewTally(o Options) *Tally {
	return &Tally{scan{Options: o, out: &Usage{}, byID: map[string]*Counted{}}}
}

// Add counts the current value of a key.
func (t *Tally) Add(key []byte, valueBytes, version int64) {
	t.s.add(weighed{Key: key, Bytes: valueBytes, Version: version})
}

// Usage returns the sums.
func (t *Tally) Usage() *Usage {
	slices.SortFunc(t.s.out.Groups, func(a, b *Counted) int { return strings.Compare(a.Prefix, b.Prefix) })
	return t.s.out
}
