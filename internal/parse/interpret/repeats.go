package interpret

import (
	"hash/maphash"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// repeats remembers the readings of messages that a long log has more than once. A log
// that an error fills has few different ones.
type repeats struct {
	lines int
	seed  maphash.Seed
	slots *[repeatSlots]repeat // nil until the log has proved long
}

const repeatSlots = 1024

// A repeat has only the hash until its message comes a second time.
type repeat struct {
	hash             uint64
	key              repeatKey
	matches, cleared []Match
	topics           Topics
}

type repeatKey struct {
	by     Emitter
	level  logline.Level
	format logline.Format
	text   string
}

// slot returns where the readings of a line are or are to be kept, or nil if it has not come before.
func (r *repeats) slot(key repeatKey) *repeat {
	if r.lines++; r.lines < repeatSlots || key.text == "" {
		return nil
	}
	if r.slots == nil {
		r.seed, r.slots = maphash.MakeSeed(), new([repeatSlots]repeat)
	}
	hash := maphash.String(r.seed, key.text)
	slot := &r.slots[hash%repeatSlots]
	if slot.hash != hash {
		slot.hash = hash
		return nil
	}
	return slot
}

// keyOf returns all that the readings of a log line depend on. The text is empty for other lines.
func keyOf(by Emitter, l *logline.Line) repeatKey {
	const longest = 2 << 10
	if l.Format == logline.Event || l.State != nil || l.Entry != "" || len(l.Text) > longest {
		return repeatKey{}
	}
	return repeatKey{by, l.Level, l.Format, afterTime(l)}
}

// afterTime cuts off the level and the time that a line starts with.
func afterTime(l *logline.Line) string {
	const klog = "I0102 15:04:05.000000"
	text := l.Text
	if l.Format == logline.Klog && len(text) > len(klog) && text[5] == ' ' && text[14] == '.' {
		return text[len(klog):]
	}
	for _, start := range [...]string{`{"level":"info","ts":`, `{"level":"warn","ts":`, `{"level":"error","ts":`, `{"ts":`} {
		if strings.HasPrefix(text, start) {
			return text[len(start)+strings.IndexByte(text[len(start):], ',')+1:]
		}
	}
	if strings.HasPrefix(text, `time="`) {
		_, text, _ = strings.Cut(text, `" `)
	}
	return text
}
