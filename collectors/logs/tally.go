package logs

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Log is what one log says.
type Log struct {
	Name   string       `json:"name"`
	Part   string       `json:"part,omitempty"` // the header of its section, in a file of several logs
	Of     string       `json:"of,omitempty"`   // the instance whose it is, as targets name it; empty if it is not known
	Role   cluster.Role `json:"role,omitempty"` // whose it is; empty if it does not say
	Lines  int          `json:"lines"`
	First  time.Time    `json:"first,omitzero"`
	Last   time.Time    `json:"last,omitzero"`
	Year   int          `json:"year,omitempty"`   // of lines that do not tell theirs, as others do; 0 if none does
	NoYear bool         `json:"noYear,omitempty"` // the year of its times is a guess
	At     time.Time    `json:"at"`               // when it was read
	Hits   []Hit        `json:"hits,omitempty"`

	Truncated bool `json:"truncated,omitempty"` // it was not read to its end
	Excerpt   bool `json:"excerpt,omitempty"`   // no tool collected it, so its lines may have been chosen, whatever their number
	Ready     bool `json:"ready,omitempty"`     // its pod is Ready, and has few restarts
	Period    bool `json:"period,omitempty"`    // only the lines of a chosen period were read
	Previous  bool `json:"previous,omitempty"`  // of a container that has been restarted since
	Local     bool `json:"local,omitempty"`     // read on its node, and named after its program
	Started   bool `json:"started,omitempty"`   // it includes the start of a process
	Exited    bool `json:"exited,omitempty"`    // a fatal line follows the last start

	// Prose counts the lines that have neither a log header nor a known message, such as remarks between pasted lines.
	Prose int `json:"-"`
	// InputLines counts the other lines of all logs of the input, if that is only a few logs which somebody chose.
	InputLines int `json:"inputLines,omitempty"`

	// Quoted is set for an excerpt of a few lines. Others may have been left out between them.
	Quoted bool `json:"quoted,omitempty"`
	// Tail is how long after its last line the log was probably saved, by a journal's header or by the rest of the input.
	Tail time.Duration `json:"tail,omitempty"`

	// Until is how far the log is known to go on after its last line, if it is.
	Until      time.Time  `json:"until,omitzero"`
	Start      time.Time  `json:"start,omitzero"`   // the last start of a process
	Latest     string     `json:"latest,omitempty"` // the name of the last file that continues it, if one does
	Recoveries []Recovery `json:"recoveries,omitempty"`
	Versions   []Version  `json:"versions,omitempty"`

	Container Container `json:"container,omitzero"`
	Host      string    `json:"host,omitempty"`    // where a file was written, if it tells
	Aliases   []string  `json:"aliases,omitempty"` // hosts in its lines that the rest of the input may know by other names
	Clock     Clock     `json:"clock,omitempty"`   // of its times
	Stopped   bool      `json:"stopped,omitempty"` // its container is known not to run

	Node     string     `json:"node,omitempty"`     // where it was read live
	Emitters []string   `json:"emitters,omitempty"` // the programs known to have written to it
	Repeated []Repeated `json:"repeated,omitempty"` // the most frequent unclassified errors

	Unclassified int `json:"unclassified,omitempty"` // the lines of all unclassified errors

	LastErrors []LastError `json:"lastErrors,omitempty"` // of a file

	Traces []Traces `json:"traces,omitempty"` // where its slow requests spent their time

	Activities []activity.Activity `json:"activities,omitempty"` // the jobs and maintenance that it shows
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
	Host      string            `json:"host,omitempty"`    // that its lines name
	Run       *Run              `json:"run,omitempty"`     // of its process, if the log has several
	Object    string            `json:"object,omitempty"`  // of an Event or a status condition
	Node      string            `json:"node,omitempty"`    // of that object, if it is a pod and files show that
	Line      int               `json:"line,omitempty"`    // the number of Sample in its file
	Follows   string            `json:"follows,omitempty"` // the check that explains the same lines better
	Fatal     bool              `json:"fatal,omitempty"`
	AtStart   bool              `json:"atStart,omitempty"`  // the last line came soon after the process started
	Cleared   bool              `json:"cleared,omitempty"`  // a later line shows recovery
	Relapses  int               `json:"relapses,omitempty"` // how often it came back after recovery, in its last episode
	Episodes  []Span            `json:"episodes,omitempty"` // oldest first
	Bursts    []Burst           `json:"bursts,omitempty"`   // the same lines, divided at much shorter pauses
	Lists     []Lists           `json:"lists,omitempty"`    // the LIST requests among them, the heaviest first

	Container Container `json:"container,omitzero"` // that wrote it, if a prompt or a line's prefix names it
	Ready     bool      `json:"ready,omitempty"`    // the pod that a line's prefix names is Ready, and has few restarts

	// Stack is what the trace after a panic says.
	Stack interpret.Stack `json:"stack,omitzero"`
	// Abandoned counts the timeouts among its lines whose client had closed the request.
	Abandoned int `json:"abandoned,omitempty"`

	// SinceBoot has the times of its first and its last line since the host's boot, if the lines give them.
	SinceBoot [2]time.Duration `json:"sinceBoot,omitzero"`
	// Incidental says why the error of a command is about that command, and not about the cluster.
	Incidental string `json:"incidental,omitempty"`

	Lasted time.Duration `json:"lasted,omitempty"` // how long its object's status shows that it has held, if it does

	Holds  bool   `json:"holds,omitempty"`  // the status of its object shows it, or the failure that it explains
	Aged   bool   `json:"aged,omitempty"`   // the time from First until the log was read is known
	Repair string `json:"repair,omitempty"` // what shows that its object has recovered or is gone

	// MoreObjects counts the objects other than Object that share this hit, as a log keeps only so many apart.
	MoreObjects int `json:"moreObjects,omitempty"`

	Pause  time.Duration `json:"pause,omitempty"`  // the longest of the latest pauses in its last episode
	Uptime time.Duration `json:"uptime,omitempty"` // the longest run of the process after this exit
	// Followed is the number of lines after an undated hit.
	Followed int `json:"followed,omitempty"`
	// Outlasted is how long the dated lines after an undated hit go on.
	Outlasted time.Duration `json:"outlasted,omitempty"`
	// Skipped is how much of a short log's time lies beyond a gap after the hit, if no routine lines follow that gap.
	Skipped time.Duration `json:"skipped,omitempty"`
	// OnStop is set if its lines began after a request to stop the process.
	OnStop bool `json:"onStop,omitempty"`
	// Stopping is set if, in addition, they are the lines of the process that was asked to stop.
	Stopping bool `json:"stopping,omitempty"`
	// Rerun is set for an exit whose process runs again in the same log.
	Rerun *Rerun `json:"rerun,omitempty"`
	// In a file of several logs, the lines of its writer start Late and end Early by this much.
	Late  time.Duration `json:"late,omitempty"`
	Early time.Duration `json:"early,omitempty"`
}

// Path is the log's name, followed by that of its section.
func (l *Log) Path() string { return strings.TrimSuffix(l.Name+"/"+l.Part, "/") }

// End returns how far a log is known to go on.
func (l *Log) End() time.Time {
	switch {
	case l.Until.After(l.Last):
		return l.Until
	case l.Node != "": // read live: it has logged nothing more until now
		return l.At
	}
	return l.Last
}

// EndOf returns how far the writer of a hit is known to go on.
func (l *Log) EndOf(h Hit) time.Time {
	switch end := l.End(); {
	case l.tailCounts(h) && l.Tail > end.Sub(l.Last):
		return l.Last.Add(l.Tail)
	case end.After(l.Last):
		return end
	}
	return l.shownUntil(h)
}

// StartOf returns from when the writer of a hit is known.
func (l *Log) StartOf(h Hit) time.Time { return l.First.Add(h.Late) }

// A Span is a run of lines with no pause longer than EpisodeGap.
type Span struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	Count int       `json:"count"`
}

// The fields of a finding's evidence that hold Log.Unclassified and Log.Repeated.
const (
	UnclassifiedField = "unclassified lines"
	RepeatedField     = "repeated"
)

// A Repeated error is a group of unclassified lines with the same template.
type Repeated struct {
	Sample string    `json:"sample"`
	Line   int       `json:"line,omitempty"`
	Count  int       `json:"count"`
	First  time.Time `json:"first,omitzero"`
	Last   time.Time `json:"last,omitzero"`
	Worded bool      `json:"worded,omitempty"` // only its words make it an error, not its level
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

// Grave reports whether the hit is an exit, damage or a split cluster. Only direct evidence ends it.
func (h Hit) Grave() bool {
	e := interpret.Lookup(h.Entry)
	return h.Fatal || e.Has(interpret.Critical) || e.Has(interpret.Split)
}

// Mild reports whether the hit's lines are delays below their entry's threshold. Longer ones are another hit.
func (h Hit) Mild() bool {
	e := interpret.Lookup(h.Entry)
	return e != nil && h.Worst > 0 && h.Worst < e.Slow
}

// A Tally is all logs that there are.
type Tally struct {
	Logs   []Log    `json:"logs"`
	Missed []Missed `json:"missed,omitempty"`

	// Uptimes says for how long each program had run when files of a cluster with one node were saved.
	Uptimes map[string]time.Duration `json:"uptimes,omitempty"`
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
	l.adjust(func(t time.Time) time.Time { return Dated(t, ref) })
	l.NoYear = guess
	return guess
}
