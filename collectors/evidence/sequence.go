package evidence

import "runtime"

// Bounds on the files that are read at once.
const (
	maxReaders = 8  // each may hold the 32 MiB of a log that is being sorted
	maxOpen    = 64 // with those that only wait for their turn
	// A file that waits with no more than this in memory lets another be read meanwhile.
	maxHeldIdle = 256 << 10
	// A larger member of a tar is not copied out of the stream, so later members wait for it.
	maxBuffered = 16 << 20
)

// A sequence reads files in parallel, with the result of reading one after the other. The lines of a log only change
// the state of their own file. Before a file changes the Evidence, it waits for its turn: until all earlier files are done.
type sequence struct {
	readers, open chan struct{} // semaphores
	last          *turn
}

// A turn is a file's place in a sequence. A nil turn never waits.
type turn struct {
	of           *sequence
	before, done chan struct{}
	reading      bool // it counts among the readers
	held         int  // bytes of the file that may be in memory
	unpacking    bool // its decompressor may have a large window
}

func newSequence() *sequence {
	return &sequence{readers: make(chan struct{}, min(runtime.GOMAXPROCS(0), maxReaders)), open: make(chan struct{}, maxOpen)}
}

// next blocks until another file may be read. Its turn must be ended.
func (s *sequence) next() *turn {
	s.open <- struct{}{}
	s.readers <- struct{}{}
	t := &turn{of: s, done: make(chan struct{}), reading: true}
	if s.last != nil {
		t.before = s.last.done
	}
	s.last = t
	return t
}

// wait blocks until all files are done.
func (s *sequence) wait() {
	if s.last != nil {
		<-s.last.done
	}
}

// wait blocks until all earlier files are done.
func (t *turn) wait() {
	if t == nil || t.before == nil {
		return
	}
	select {
	case <-t.before:
	default:
		if t.held <= maxHeldIdle && !t.unpacking {
			t.stopReading()
		}
		<-t.before
	}
	t.before = nil
}

// end gives the turn to the next file.
func (t *turn) end() {
	t.wait()
	close(t.done)
	t.stopReading()
	<-t.of.open
}

func (t *turn) stopReading() {
	if t.reading {
		t.reading = false
		<-t.of.readers
	}
}

// Write counts text that was read.
func (t *turn) Write(p []byte) (int, error) {
	if t != nil {
		t.held += len(p)
	}
	return len(p), nil
}

// textDropped says that the text which was read is no longer in memory.
func (t *turn) textDropped() {
	if t != nil {
		t.held = 0
	}
}
