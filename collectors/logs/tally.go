package logs

import (
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/interpret"
	"github.com/ktriage/ktriage/internal/logline"
)

// A Log is what one log says.
type Log struct {
	Name   string       `json:"name"`
	Of     string       `json:"of,omitempty"`   // the instance whose it is, as targets name it; empty if it is not known
	Role   cluster.Role `json:"role,omitempty"` // whose it is; empty if it does not say
	Lines  int          `json:"lines"`
	First  time.Time    `json:"first,omitzero"`
	Last   time.Time    `json:"last,omitzero"`
	Year   int          `json:"year,omitempty"`   // of lines that do not tell theirs, as others do; 0 if none does
	NoYear bool         `json:"noYear,omitempty"` // the year of its times is a guess
	At     time.Time    `json:"at"`               // when it was read: what stopped long before is history
	Hits   []Hit        `json:"hits,omitempty"`

	Truncated bool `json:"truncated,omitempty"` // it was not read to its end
	Excerpt   bool `json:"excerpt,omitempty"`   // somebody chose these lines
	Period    bool `json:"period,omitempty"`    // only the lines of a chosen period were read
	Previous  bool `json:"previous,omitempty"`  // of a container that has been restarted since
	Local     bool `json:"local,omitempty"`     // read on its node, and named after its program
	Started   bool `json:"started,omitempty"`   // it includes the start of a process
	Exited    bool `json:"exited,omitempty"`    // a fatal line follows the last start

	Node     string     `json:"node,omitempty"`     // where it was written, if known
	Emitters []string   `json:"emitters,omitempty"` // the programs known to have written to it
	Repeated []Repeated `json:"repeated,omitempty"` // the most frequent unclassified errors
}

// A Hit is the lines of a log that have the same diagnosis. Several can share an ID.
type Hit struct {
	ID     string         `json:"id"`
	Count  int            `json:"count"`
	First  time.Time      `json:"first,omitzero"`
	Last   time.Time      `json:"last,omitzero"`
	Sample string         `json:"sample"`          // one line, cut; the worst where lines tell how long it took
	Worst  time.Duration  `json:"worst,omitempty"` // the longest that a line tells
	Causes map[string]int `json:"causes,omitempty"`

	// The IDs of catalogue entries. Captures of older versions have none.
	Entry     string `json:"entry,omitempty"`
	Operation string `json:"operation,omitempty"`
	Error     string `json:"error,omitempty"`

	Diagnosis string            `json:"diagnosis,omitempty"`
	Quote     string            `json:"quote,omitempty"`
	Entities  map[string]string `json:"entities,omitempty"`
	Emitter   string            `json:"emitter,omitempty"`
	Object    string            `json:"object,omitempty"`  // of an Event or a status condition
	Line      int               `json:"line,omitempty"`    // the number of Sample in its file
	Follows   string            `json:"follows,omitempty"` // the check that explains the same lines better
	Fatal     bool              `json:"fatal,omitempty"`
	AtStart   bool              `json:"atStart,omitempty"`  // the last line came soon after the process started
	Cleared   bool              `json:"cleared,omitempty"`  // a later line shows recovery
	Relapses  int               `json:"relapses,omitempty"` // how often it came back after recovery, in its last episode
	Episodes  []Span            `json:"episodes,omitempty"` // oldest first
}

// A Span is a run of lines with no pause longer than EpisodeGap.
type Span struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	Count int       `json:"count"`
}

// A Repeated error is a group of unclassified lines with the same template.
type Repeated struct {
	Sample string    `json:"sample"`
	Line   int       `json:"line,omitempty"`
	Count  int       `json:"count"`
	First  time.Time `json:"first,omitzero"`
	Last   time.Time `json:"last,omitzero"`
}

// Result returns the interpretation of the hit's lines. It is false for a check
// that this version does not have.
func (h Hit) Result() (interpret.Result, bool) {
	r := interpret.Result{Diagnosis: h.Diagnosis, Quote: h.Quote, Match: interpret.Match{
		Entry: interpret.Lookup(h.Entry), Operation: interpret.Lookup(h.Operation), Error: interpret.Lookup(h.Error),
		Entities: h.Entities, Fatal: h.Fatal,
	}}
	if r.Entry != nil {
		return r, true
	}
	// The capture is of another version: interpret its sample again.
	l := logline.Parse(h.Sample)
	ms, _ := new(interpret.Scanner).Scan("", &l)
	for _, m := range ms {
		if m.Entry.Check.ID == h.ID || m.Entry.Kind == interpret.Benign {
			return m.Describe(&l), true
		}
	}
	if r.Entry = interpret.Lookup(h.ID); r.Entry == nil {
		return r, false
	}
	return r.Describe(&l), true
}

// Cause is the most frequent of the causes that the lines give.
func (h Hit) Cause() string {
	best := ""
	for c, n := range h.Causes {
		if n > h.Causes[best] || n == h.Causes[best] && c < best {
			best = c
		}
	}
	return best
}

// A Tally is all logs that there are.
type Tally struct {
	Logs   []Log    `json:"logs"`
	Missed []Missed `json:"missed,omitempty"`
}

// A Missed log is one that was to be read, and was not.
type Missed struct {
	Of   string          `json:"of"`
	Role cluster.Role    `json:"role"`
	Gap  *collectors.Gap `json:"gap"`
}

// Date puts times without a year into the log's year or, where it tells none,
// into the one that makes them the latest not after ref. It reports whether
// the year is a guess.
func (l *Log) Date(ref time.Time) (guess bool) {
	guess = l.Year == 0 && !l.Last.IsZero() && l.Last.Year() == 0
	if l.Year != 0 {
		ref = time.Date(l.Year, 12, 31, 0, 0, 0, 0, time.UTC)
	}
	for _, t := range []*time.Time{&l.First, &l.Last} {
		*t = Dated(*t, ref)
	}
	for i := range l.Hits {
		for _, t := range []*time.Time{&l.Hits[i].First, &l.Hits[i].Last} {
			*t = Dated(*t, ref)
		}
		for j, e := range l.Hits[i].Episodes {
			l.Hits[i].Episodes[j] = Span{Dated(e.First, ref), Dated(e.Last, ref), e.Count}
		}
	}
	l.NoYear = guess
	return guess
}
