package audit

import "hash/maphash"

// generation bounds the memory for recognising events to two maps of about 36 MiB. Exports overlap by far fewer.
const generation = 1_800_000

// seen recognises the events that overlapping files have in common. The zero value is ready to use.
type seen struct{ recent, older map[uint64]struct{} }

var seed = maphash.MakeSeed()

// repeats records an event, and reports whether it was recorded before. The time is part of an event's identity,
// because a client can send the same Audit-ID header with all its requests.
func (s *seen) repeats(e *Event) bool {
	if e.ID == "" {
		return false
	}
	type identity struct {
		id, stage string
		at        int64
	}
	digest := maphash.Comparable(seed, identity{e.ID, e.Stage, e.At.UnixMilli()})
	_, isRecent := s.recent[digest]
	if _, isOlder := s.older[digest]; isRecent || isOlder {
		return true
	}
	if s.recent == nil || len(s.recent) == generation {
		s.older, s.recent = s.recent, map[uint64]struct{}{}
	}
	s.recent[digest] = struct{}{}
	return false
}
