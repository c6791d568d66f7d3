package segment

import "strings"

// A Filter takes one-line records out of the input, ahead of all other recognition.
type Filter interface {
	// Starts reports whether the first piece of an over-long line starts a record.
	Starts(piece string) bool
	// Take reports whether the line is a record.
	Take(line string, number int) bool
}

// maxRecord is about how much of a line a Filter gets.
const maxRecord = 16 << 20

func (s *Scanner) filtered() bool {
	switch {
	case s.Filter == nil:
		return false
	case !s.lines.partial:
		return s.Filter.Take(s.text, s.number)
	case !s.Filter.Starts(s.text):
		return false
	}
	pieces := []string{s.text}
	for s.lines.partial && len(pieces) < maxRecord/MaxLine {
		piece, _ := s.lines.next()
		pieces = append(pieces, piece)
	}
	s.Filter.Take(strings.Join(pieces, ""), s.number)
	return true
}
