package generate

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Seed fixes the order of the changes, and their values.
type Seed trial.Seed

func (s Seed) hash(about string) uint64 { return trial.Seed(s).Hash(about) }

func pick[T any](s Seed, about string, from []T) T { return trial.Pick(trial.Seed(s), about, from) }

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
