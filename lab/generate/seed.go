package generate

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// A Seed fixes every choice. Each is a hash of what it is about, so a new candidate does not move the others.
type Seed uint64

func (s Seed) hash(about string) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %s", s, about))
	return binary.BigEndian.Uint64(sum[:])
}

func pick[T any](s Seed, about string, from []T) T { return from[s.hash(about)%uint64(len(from))] }

// turns is how many changes of the kind a round has. Few rules and policies break anything, and they restart nothing.
func (k Kind) turns() int {
	if k == RBACRule || k == Admission {
		return 2
	}
	return 1
}

// Order returns the changes of the given kinds in rounds, in which each kind has its turns until it is used up.
func (s Seed) Order(changes []Change, kinds []Kind) []Change {
	changes = slices.Clone(changes)
	slices.SortFunc(changes, func(a, b Change) int { return cmp.Compare(s.hash(a.ID), s.hash(b.ID)) })
	changes = slices.DeleteFunc(changes, func(c Change) bool { return !slices.Contains(kinds, c.Kind) })
	round, taken := map[string]int{}, map[Kind]int{}
	for _, c := range changes {
		round[c.ID] = taken[c.Kind] / c.Kind.turns()
		taken[c.Kind]++
	}
	slices.SortFunc(changes, func(a, b Change) int {
		return cmp.Or(cmp.Compare(round[a.ID], round[b.ID]), cmp.Compare(s.hash(a.ID+" turn"), s.hash(b.ID+" turn")))
	})
	return changes
}
