package drift

import (
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// A State says how much is known of a value.
type State int

// The states.
const (
	Unknown  State = iota
	Absent         // the setting is not set, or the file does not exist
	Redacted       // all or part of the value is a stand-in
	Unread         // the setting is set, to a value that was not kept
	Set
)

// A Value is the good or the present value of a drift.
type Value struct {
	State State
	// Text is the value of a setting, or the digest of a file's content.
	Text string
}

// IsSet is the text of a value that is Unread.
const IsSet = "is set"

// ValueOf returns the value of a setting that was read. An empty text means that it is not set.
func ValueOf(text string) Value { return valueOf(text, true) }

// valueOf returns the value with a text. isAbsent says whether an empty text means that there is none.
func valueOf(text string, isAbsent bool) Value {
	switch {
	case text == "" && isAbsent:
		return Value{State: Absent}
	case text == "":
		return Value{State: Unknown}
	case text == IsSet:
		return Value{State: Unread, Text: text}
	case redact.HasStandIn(text):
		return Value{State: Redacted, Text: text}
	}
	return Value{State: Set, Text: text}
}

// IsAbsent reports whether the setting is known not to be set.
func (v Value) IsAbsent() bool { return v.State == Absent }

// IsKnown reports whether the value was read, or is known to be absent.
func (v Value) IsKnown() bool { return v.State == Set || v.State == Absent }

// longestShown is how many characters of a value a sentence shows.
const longestShown = 80

func (v Value) String() string {
	switch v.State {
	case Unknown:
		return "unknown"
	case Absent:
		return "not set"
	}
	return collectors.OneLine(v.Text, longestShown)
}
