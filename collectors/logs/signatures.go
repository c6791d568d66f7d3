package logs

import (
	"regexp"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Severity says how much a signature means.
type Severity int

// The severities.
const (
	Note     Severity = iota // explains other things
	Trouble                  // it hurts, or will
	Failure                  // the component cannot do its work while it lasts
	Terminal                 // one such line is enough: the process ended, or its data is damaged
)

// A Signature describes the log lines that one check reports.
type Signature struct {
	ID        string
	Component collectors.Component // whom it is about
	Only      cluster.Role         // whose logs are looked at; empty: all
	Severity  Severity
	Few       int    // how many lines it takes to be more than an accident; 0 means 1
	Healthy   string // the title of its check
	Words     string // what it is called in a summary, of several lines
	Means     string // why it matters, sentences
	Next      string // a command
	NextTitle string
	Changes   bool                  // Next changes something
	Any       []string              // parts of lines in lower case, one of which must be there
	Match     func() *regexp.Regexp // must match too; may be nil
	Not       []string              // parts of lines in lower case that make it another thing
	Example   []string              // one line a part or form, for the page and for the tests
}

// Of reports whether logs of the role are looked at. A log that does not say
// whose it is might be anyone's.
func (s *Signature) Of(r cluster.Role) bool { return s.Only == "" || r == "" || s.Only == r }

// Find returns the signature of an ID.
func Find(id string) (Signature, bool) {
	for _, s := range Signatures {
		if s.ID == id {
			return s, true
		}
	}
	return Signature{}, false
}

// patternOf returns the pattern of a check's first entry.
func patternOf(id string) *regexp.Regexp {
	all := interpret.Checks()
	return all[slices.IndexFunc(all, func(c *interpret.Check) bool { return c.ID == id })].Entries[0].Regexp()()
}

// roleOfEmitter returns the control-plane role of an emitter, if it has one.
func roleOfEmitter(e interpret.Emitter) cluster.Role {
	if cluster.Role(e).Component() != "" || e == interpret.CloudController {
		return cluster.Role(e)
	}
	return ""
}
