package logsort

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/klauspost/compress/s2"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	chunkSize = 128 << 10 // of what a batch has decompressed at a time
	keySize   = 3 * 8
)

// A batch is a sorted sequence of packed lines, each but the last followed by the key of the next.
// So a batch that waits for its turn has nothing decompressed.
type batch struct {
	head   key // of the next line
	number int // in the order of the file, which decides between equal keys
	open   string
	chunks [][]byte // compressed; they follow open
	size   int      // of chunks
}

// An encoder makes batches, and keeps its buffers for the next.
type encoder struct{ plain, scratch []byte }

func (e *encoder) newBatch(packed []byte, entries []entry, indexes []int32, compress bool) *batch {
	b := &batch{head: entries[indexes[0]].key}
	plain := e.plain[:0]
	if !compress {
		plain = make([]byte, 0, len(packed)+len(entries)*keySize)
	}
	for n, i := range indexes {
		plain = append(plain, packed[entries[i].from:entries[i].to]...)
		isLast := n == len(indexes)-1
		if !isLast {
			k := entries[indexes[n+1]].key
			for _, field := range [...]int64{k.log, k.at, k.lead} {
				plain = binary.LittleEndian.AppendUint64(plain, uint64(field))
			}
		}
		if compress && (len(plain) >= chunkSize || isLast) {
			//lint:ignore SA1019 its successor would be a further module, for data that only this process reads
			e.scratch = s2.Encode(e.scratch[:cap(e.scratch)], plain)
			b.chunks, b.size, plain = append(b.chunks, slices.Clone(e.scratch)), b.size+len(e.scratch), plain[:0]
		}
	}
	if compress {
		e.plain = plain
	} else {
		b.open = unsafe.String(unsafe.SliceData(plain), len(plain)) // never written again
	}
	return b
}

func (b *batch) empty() bool { return b.open == "" && len(b.chunks) == 0 }

// next removes the first line.
func (b *batch) next() (l logline.Line) {
	if b.open == "" {
		plain, err := s2.Decode(nil, b.chunks[0])
		if err != nil {
			panic("logsort: a chunk does not decompress: " + err.Error())
		}
		b.open = unsafe.String(unsafe.SliceData(plain), len(plain)) // never written again
		b.size -= len(b.chunks[0])
		b.chunks[0], b.chunks = nil, b.chunks[1:]
	}
	if l, b.open = logline.Unpack(b.open); b.open != "" {
		field := func(i int) int64 { return int64(binary.LittleEndian.Uint64([]byte(b.open[8*i : 8*i+8]))) }
		b.head = key{field(0), field(1), field(2)}
		b.open = b.open[keySize:]
	}
	return l
}
