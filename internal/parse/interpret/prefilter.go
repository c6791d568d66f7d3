package interpret

import (
	"encoding/binary"
	"slices"
)

// A prefilter finds which of many literals occur in a text, ignoring case, at a
// cost that does not depend on their number. It hashes a sliding window into a
// bit set of 64 KiB, and compares literals only where a bit is set.
type prefilter struct {
	bits     [1 << hashBits / 64]uint64
	buckets  [1 << bucketBits]uint32 // the first anchor of each, counted from 1
	anchors  []anchor
	literals []literal
}

type literal struct {
	text string
	id   int
}

// An anchor is one window of a literal. It has enough of the literal to
// reject most texts without another cache miss.
type anchor struct {
	window, start   uint64
	offset, literal int32
	next            uint32 // in the bucket
}

const (
	hashBits   = 19
	bucketBits = 13
	// The window moves by stride bytes, so each literal is indexed at that many
	// consecutive offsets. Literals too short for the long window use the short one.
	stride      = 4
	longWindow  = 8
	shortWindow = 4
	minLiteral  = shortWindow + stride - 1
	foldCase    = 0x2020202020202020
)

func newPrefilter(literals []literal) *prefilter {
	// A window that many literals share, such as "failed t", is common in logs too.
	// They are counted by hash: a collision only makes a window seem more common.
	shared := make([]uint16, 1<<hashBits)
	var ws []uint64
	for _, l := range literals {
		ws = appendWindows(ws[:0], l.text)
		for _, w := range ws {
			shared[hash(w)]++
		}
	}
	f := &prefilter{literals: literals, anchors: make([]anchor, 0, stride*len(literals))}
	var costs []int // of the windows before each
	for n, l := range literals {
		if len(l.text) < minLiteral {
			panic("prefilter literal is too short: " + l.text)
		}
		ws, costs = appendWindows(ws[:0], l.text), append(costs[:0], 0)
		for i, w := range ws {
			costs = append(costs, costs[i]+int(shared[hash(w)]))
		}
		rarest := 0
		for i := range len(ws) - stride + 1 {
			if costs[i+stride]-costs[i] < costs[rarest+stride]-costs[rarest] {
				rarest = i
			}
		}
		for offset := rarest; offset < rarest+stride; offset++ {
			h := hash(ws[offset])
			bucket := &f.buckets[h%(1<<bucketBits)]
			f.anchors = append(f.anchors, anchor{ws[offset], start(l.text), int32(offset), int32(n), *bucket})
			f.bits[h/64] |= 1 << (h % 64)
			*bucket = uint32(len(f.anchors))
		}
	}
	return f
}

func appendWindows(out []uint64, s string) []uint64 {
	size := longWindow
	if len(s) < longWindow+stride-1 {
		size = shortWindow
	}
	for ; len(s) >= size; s = s[1:] {
		out = append(out, window(s)&(1<<(8*size)-1))
	}
	return out
}

// window returns the first bytes of s, case-folded and padded with spaces.
func window(s string) uint64 {
	if len(s) >= longWindow {
		return binary.LittleEndian.Uint64([]byte(s[:longWindow])) | foldCase
	}
	var b [longWindow]byte
	copy(b[:], s)
	return binary.LittleEndian.Uint64(b[:]) | foldCase
}

func hash(w uint64) uint64 { return w * 0x9E3779B97F4A7C15 >> (64 - hashBits) }

func (f *prefilter) has(w uint64) bool { return f.bits[hash(w)/64]&(1<<(hash(w)%64)) != 0 }

// find appends the IDs of the literals in text to found, sorted.
func (f *prefilter) find(text string, found []int) []int {
	for i := f.skip(text, 0); i+shortWindow <= len(text); i = f.skip(text, i+stride) {
		long := window(text[i:])
		if f.has(long) {
			found = f.verify(text, i, long, found)
		}
		if short := uint64(uint32(long)); f.has(short) {
			found = f.verify(text, i, short, found)
		}
	}
	if len(found) < 2 {
		return found
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// verify appends the literals that have the window at text[i:].
func (f *prefilter) verify(text string, i int, window uint64, found []int) []int {
	for n := f.buckets[hash(window)%(1<<bucketBits)]; n != 0; n = f.anchors[n-1].next {
		if a := &f.anchors[n-1]; a.window == window && i >= int(a.offset) {
			if rest, l := text[i-int(a.offset):], &f.literals[a.literal]; start(rest) == a.start && hasLowerPrefix(rest, l.text) {
				found = append(found, l.id)
			}
		}
	}
	return found
}

// start is a window of as many bytes as every literal has.
func start(s string) uint64 { return window(s) << (8 * (longWindow - minLiteral)) }

// skip advances to the next window that may belong to a literal. It is the hot
// loop, kept free of calls so that it runs in registers.
func (f *prefilter) skip(text string, i int) int {
	for ; i+longWindow <= len(text); i += stride {
		w := binary.LittleEndian.Uint64([]byte(text[i:i+longWindow])) | foldCase
		if f.has(w) || f.has(uint64(uint32(w))) {
			break
		}
	}
	return i
}

func hasLowerPrefix(s, prefix string) bool {
	if len(s) < len(prefix) {
		return false
	}
	for ; len(prefix) >= 8; s, prefix = s[8:], prefix[8:] {
		if lowerWord(binary.LittleEndian.Uint64([]byte(s[:8]))) != binary.LittleEndian.Uint64([]byte(prefix[:8])) {
			return false
		}
	}
	for i := range len(prefix) {
		if lowerByte(s[i]) != prefix[i] {
			return false
		}
	}
	return true
}
