// Package interpret classifies error messages, whether they come from a log, an
// Event, a status condition, a termination message or a command's output.
//
// What it knows is data: see catalog/README.md. A message is explained by the
// operation that failed, the innermost error and the entities that they name.
//
// Any known error explains any known operation. A root cause (a removed flag, a corrupt WAL) comes before a failed
// operation, and that before a symptom (a lost lease).
//
// A literal prefilter selects the few patterns that can match a line, so a larger catalogue costs little more. A message
// that repeats is classified once.
package interpret

import (
	"embed"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
)

// A Kind says what part an entry plays in explaining a message.
type Kind string

// The kinds of entries.
const (
	Cause     Kind = "cause"     // a root cause by itself
	Operation Kind = "operation" // what failed; an Error says why
	Error     Kind = "error"     // a generic innermost error
	Symptom   Kind = "symptom"   // follows from many causes
	Note      Kind = "note"      // context
	Benign    Kind = "benign"    // looks like an error and is none
	Start     Kind = "start"     // a process starts
)

var defaultRanks = map[Kind]int{Cause: 80, Operation: 55, Error: 40, Symptom: 30, Note: 10, Benign: 1, Start: 1}

// levels are the values of an entry's "level".
var levels = map[string]condition.Precision{
	"failure": condition.Restates, "reason": condition.GivesReason, "suspect": condition.Suggests, "cause": condition.NamesCause,
}

// A Flag changes how an entry's messages are weighed.
type Flag string

// The flags of entries.
const (
	Critical  Flag = "critical"  // one message is critical
	Startup   Flag = "startup"   // expected while a component or cluster starts
	Transient Flag = "transient" // healthy clusters log it too, and retry with success
	Frequent  Flag = "frequent"  // Few applies even if the source does not show how the error began
	Exited    Flag = "exited"    // the process has exited, so the error before this message was fatal
	Routine   Flag = "routine"   // a harmless inner error, so a symptom that wraps it is none
	Root      Flag = "root"      // an error that is a fault whatever operation meets it, such as an expired certificate
	Broad     Flag = "broad"     // a loose pattern, for failures that no other entry matches
	Fallback  Flag = "fallback"  // assigned by log level, without a pattern
	Typed     Flag = "typed"     // assigned to a state or a measurement by state.go, without a pattern
	Split     Flag = "split"     // shows that the etcd members form more than one cluster
	Completes Flag = "completes" // the command has succeeded, which ends the errors before this message
	AddOn     Flag = "addon"     // written by an add-on that every namespace depends on
	Retried   Flag = "retried"   // its writer tries again within seconds, so it repeats while it lasts
	Relayed   Flag = "relayed"   // ignored in the status of a Node, which the node checks report
	Request   Flag = "request"   // names an API request, so lists are counted by resource
	Race      Flag = "race"      // an error that the next attempt usually does not meet
	Remote    Flag = "remote"    // is about the kubelet of the node that it names, not about its writer
	Witness   Flag = "witness"   // is about a peer of its writer, which may itself be healthy
	OwnSteps  Flag = "own-steps" // the remedies of its check do not apply
	Generic   Flag = "generic"   // an error that fits many causes, so it does not say why an operation failed
	Wrapper   Flag = "wrapper"   // says only how a process failed, so a known error inside it supplies the cause and the steps
	AllPods   Flag = "all-pods"  // every new pod of the node meets it
)

var flags = []Flag{Critical, Startup, Transient, Frequent, Exited, Routine, Root, Broad, Fallback, Typed, Split, AddOn, Retried, Relayed, Completes, Request, Race, Remote, Witness, OwnSteps, Generic, Wrapper, AllPods}

// Writers limits who can write the messages of a check. By default any program can.
type Writers string

// The limits.
const (
	ClusterSoftware Writers = "cluster"    // another service in a host's journal only if its line is about the cluster
	ComponentsOnly  Writers = "components" // not other pods
	AnyAPIServer    Writers = "servers"    // also an aggregated API server, about itself
)

// A Risk says what a remedy can do. The values are those of checks.Risk.
type Risk string

// The risks.
const (
	ReadOnly   Risk = "read-only"
	Safe       Risk = "safe"
	Disruptive Risk = "disruptive"
	Dangerous  Risk = "dangerous"
)

// A Remedy is a next step. Its command may be empty.
type Remedy struct {
	Title, Command string
	Risk           Risk
	Effect         effect.Kind
	When           effect.When
	Where          effect.Place
	If, Unless     string
	Cost           effect.Cost

	// For and Except limit it to the messages that a selector matches, or does not match. See Match.selected.
	For, Except string
}

// ForCheck returns the remedy as a check states it.
func (r Remedy) ForCheck() checks.Remedy {
	return checks.Remedy{
		Title: fillTitle(r.Title, nil), Command: r.Command, Risk: checks.Risk(r.Risk), Effect: r.Effect, When: r.When,
		Where: r.Where, If: r.If, Unless: r.Unless, Cost: r.Cost,
	}
}

// The checks that report what belongs to no other.
const (
	UnclassifiedCheck = "log-unclassified"
	HarmlessCheck     = "log-harmless"
)

// A Check is a group of entries that are reported under one check ID.
type Check struct {
	ID, Component, Title, Why string

	Logs      []Emitter // whose log it needs in order to pass; empty for any
	Writers   Writers
	Condition condition.Kind
	Remedies  []Remedy
	Entries   []*Entry
}

// An Entry is one kind of message. catalog/README.md describes its fields.
type Entry struct {
	ID        string
	Check     *Check
	Kind      Kind
	Level     condition.Precision
	Rank, Few int
	Slow      time.Duration
	Emitters  []Emitter
	Condition condition.Kind
	Class     string
	Yields    string // the ID of an entry
	Wordings  []Wording
	Remedies  []Remedy
	Yes, No   []string
	// IsOff makes the entry match nothing. Tests set it to see how a message is reported that the catalogue does not know.
	IsOff bool

	say                                    string
	settings                               []string
	flags                                  []Flag
	match, with, not, alone, find, cleared []*pattern
	variants                               []variant
}

// A Wording is a run of an entry's alternatives, with the upstream files that write them.
type Wording struct{ Patterns, Sources []string }

// Has reports whether the entry has a flag. A nil entry has none.
func (e *Entry) Has(f Flag) bool { return e != nil && slices.Contains(e.flags, f) }

// Trouble reports whether the entry's messages can be a problem.
func (e *Entry) Trouble() bool { return e.Kind != Note && e.Kind != Benign && e.Kind != Start }

// Weak reports whether the entry only counts together with another sign of failure.
func (e *Entry) Weak() bool { return e.Has(Broad) || e.Kind == Error && e.Rank < weakRank }

// Summary returns the diagnosis with placeholders in place of entities.
func (e *Entry) Summary() string { return render(e.say, nil) }

type catalog struct {
	checks  []*Check
	entries map[string]*Entry
}

//go:embed catalog/*.txt
var files embed.FS

// builtin only splits the files into fields. Patterns are compiled on first use.
var builtin = sync.OnceValue(func() *catalog {
	c, err := load(files)
	if err != nil {
		panic(err) // the files are embedded and tested
	}
	return c
})

// Checks returns the catalogue. The caller must not modify it.
func Checks() []*Check { return builtin().checks }

// Lookup returns the entry with an ID, or nil.
func Lookup(id string) *Entry { return builtin().entries[id] }
