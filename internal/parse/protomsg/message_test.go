package protomsg

import "testing"

func TestFields(t *testing.T) {
	const (
		number  = "\x08\xac\x02"                 // 1: 300
		entries = "\x12\x06\x0a\x01a\x12\x01x" + // 2: {a: x}
			"\x12\x06\x0a\x01b\x12\x01y" // 2: {b: y}
		cutShort = "\x1a\x05ab" // 3: two of five bytes
	)
	m := Message(number + entries + cutShort)
	if got := m.Number(1); got != 300 {
		t.Errorf("Number(1) = %d, want 300", got)
	}
	if got := m.Entry(2, "b"); got != "y" || len(m.All(2)) != 2 {
		t.Errorf("Entry(2, b) = %q among %d entries, want y among 2", got, len(m.All(2)))
	}
	if m.Check() == nil || Message(number+entries).Check() != nil {
		t.Error("Check must reject only the message that is cut short")
	}
	if m.One(3) != nil || m.Number(4) != 0 || m.Entry(2, "c") != "" {
		t.Errorf("damaged or missing fields read as %q, %d and %q", m.One(3), m.Number(4), m.Entry(2, "c"))
	}
}
