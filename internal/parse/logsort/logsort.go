// Package logsort puts the lines of a saved log in the order of their times. Only a later line can end
// an error, and files come newest first, or joined from rotated pieces in any order.
//
// It is a merge sort in memory: lines are sorted in batches, which are compressed and merged at the end.
// A line without a time stays with the one that it continues.
package logsort

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// The limits on what is held. Together they cover about 200 MB of a typical log.
const (
	defaultBatchSize = 2 << 20
	maxBatches       = 128
	maxCompressed    = 32 << 20
)

// A Sorter holds lines back and passes them on in order. At its limits it passes on the oldest, so the
// newest lines, which decide what is over, always come last and in order.
type Sorter struct {
	// Emit receives the lines.
	Emit func(logline.Line)
	// Late counts the lines that were passed on after newer ones, because of the limits.
	Late int

	batchSize int    // 0 for the default
	packed    []byte // the lines of the open batch
	entries   []entry
	batches   []*batch // in the order of their next lines
	closed    int      // how many batches there have been
	encoder   encoder
	clock     clock
	sources   sources

	last, highest, emitted key // of the last line in the file, of all so far, and of those passed on
	started                bool
}

// An entry describes a line of the open batch.
type entry struct {
	key
	stamp
	from, to int32 // in Sorter.packed
	source   source
}

// A key is a line's place in the order. Lines with equal keys keep their order.
type key struct {
	log int64 // when its log starts, in a file of several programs' logs
	at  int64 // in microseconds
	// lead is how long after the preceding time in the file this time comes. Where two pieces meet at
	// one time, the lines that continue from just before it precede those that start a piece.
	lead int64
}

const (
	undated = math.MinInt64
	second  = int64(time.Second / time.Microsecond)
	minute  = 60 * second
	hour    = 60 * minute
)

func (k key) compare(o key) int {
	switch {
	case k.log != o.log:
		return cmp.Compare(k.log, o.log)
	case k.at != o.at:
		return cmp.Compare(k.at, o.at)
	}
	return cmp.Compare(k.lead, o.lead)
}

// Add takes the next line of the file. It keeps none of the line's memory.
func (s *Sorter) Add(l *logline.Line) {
	size := cmp.Or(s.batchSize, defaultBatchSize)
	if (len(s.packed) >= size && !l.At.IsZero()) || len(s.packed) >= 2*size {
		s.closeBatch(true)
	}
	e := entry{stamp: s.clock.read(l), from: int32(len(s.packed)), source: s.sources.of(l)}
	s.packed = l.AppendPacked(s.packed)
	e.to = int32(len(s.packed))
	s.entries = append(s.entries, e)
}

// StartOutput says that another command prints more of the same log. That output has its own direction,
// and what precedes its first time follows all earlier lines.
func (s *Sorter) StartOutput() {
	s.closeBatch(true)
	s.last = s.highest
}

// Flush passes on all lines. Those added later are another log.
func (s *Sorter) Flush() {
	s.closeBatch(false)
	for len(s.batches) > 0 {
		s.emitOldest()
	}
	*s = Sorter{Emit: s.Emit, Late: s.Late, batchSize: s.batchSize, packed: s.packed, entries: s.entries, encoder: s.encoder}
}

// closeBatch sorts the open batch and stores it.
func (s *Sorter) closeBatch(compress bool) {
	if len(s.entries) == 0 {
		return
	}
	if !s.started {
		first := key{undated, undated, 0}
		s.last, s.highest, s.emitted, s.started = first, first, first, true
	}
	s.clock.align(s.entries)
	if isNewestFirst(s.entries) {
		reverse(s.entries)
	}
	undateOtherZones(s.entries)
	s.sources.assignLogs(s.entries, s.last)
	b := s.encoder.newBatch(s.packed, s.entries, s.sortedIndexes(), compress)
	b.number, s.closed = s.closed, s.closed+1
	s.batches = slices.Insert(s.batches, place(s.batches, b), b)
	s.packed, s.entries = s.packed[:0], s.entries[:0]
	for len(s.batches) > maxBatches || s.heldBytes() > maxCompressed {
		s.emitOldest()
	}
}

// sortedIndexes completes the keys of the open batch, and returns its order.
func (s *Sorter) sortedIndexes() []int32 {
	indexes, sorted := make([]int32, len(s.entries)), true
	for i := range s.entries {
		e := &s.entries[i]
		switch {
		case e.at == undated, e.log == s.last.log && stepBetween(s.last.at, e.at) == 0 && e.at <= s.last.at:
			e.key = s.last
		case s.last.at == undated || e.at < s.last.at:
			e.lead = math.MaxInt64
		default:
			e.lead = e.at - s.last.at
		}
		sorted = sorted && (i == 0 || s.last.compare(e.key) <= 0)
		if indexes[i], s.last = int32(i), e.key; e.compare(s.highest) > 0 {
			s.highest = e.key
		}
	}
	if !sorted {
		slices.SortStableFunc(indexes, func(a, b int32) int { return s.entries[a].compare(s.entries[b].key) })
	}
	return indexes
}

func (s *Sorter) heldBytes() (n int) {
	for _, b := range s.batches {
		n += b.size
	}
	return n
}

// emitOldest passes on the oldest line, and those after it in its batch that are older than any other batch's.
func (s *Sorter) emitOldest() {
	b, others, limit := s.batches[0], s.batches[1:], key{log: math.MaxInt64}
	if len(others) > 0 {
		limit = others[0].head
	}
	for first := b.head; !b.empty() && (b.head == first || b.head.compare(limit) < 0); {
		if b.head.log == s.emitted.log && b.head.at < s.emitted.at {
			s.Late++
		} else {
			s.emitted = b.head
		}
		s.Emit(b.next())
	}
	if b.empty() {
		s.batches = slices.Delete(s.batches, 0, 1)
		return
	}
	n := copy(s.batches, others[:place(others, b)])
	s.batches[n] = b
}

// place returns where a batch belongs among others that are in order.
func place(others []*batch, b *batch) int {
	i, _ := slices.BinarySearchFunc(others, b, func(x, y *batch) int { return cmp.Or(x.head.compare(y.head), x.number-y.number) })
	return i
}
