package trial

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// A Seed fixes every choice. Each is a hash of what it is about, so that no choice moves another.
type Seed uint64

// Hash is the seed's number for a subject.
func (s Seed) Hash(about string) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %s", s, about))
	return binary.BigEndian.Uint64(sum[:])
}

// Pick chooses one of the values, of which there must be at least one.
func Pick[T any](s Seed, about string, from []T) T { return from[s.Hash(about)%uint64(len(from))] }
