// Package origin describes the configuration behind a problem: which object, which
// field manager wrote it, and when. Package trace finds it.
package origin

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
)

// An Origin is a configuration object or file that a problem comes from.
type Origin struct {
	// Kind is an API kind or "File". It is empty if the source of Effect was not found.
	Kind      string `json:"kind,omitempty"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
	// Instance identifies, within a run, the process or add-on that an origin without a Kind describes.
	Instance string `json:"-"`
	// Deliberate is set if somebody stopped that process on purpose, which leaves no other cause to look for.
	Deliberate bool `json:"-"`
	// Effect says how the object bears on the problem, unless the problem is about it.
	Effect string `json:"effect,omitempty"`
	// Possible means that the object could have had the effect, but nothing records that it did.
	Possible bool `json:"possible,omitempty"`
	// Injected means that editing the pod template cannot remove the value.
	Injected bool `json:"injected,omitempty"`

	Field   string    `json:"field,omitempty"`
	Manager string    `json:"manager,omitempty"`
	Action  Action    `json:"action,omitempty"`
	Time    time.Time `json:"time,omitzero"`

	FirstSymptom time.Time `json:"firstSymptom,omitzero"`
	// SecondsBeforeSymptom is negative if Time is after FirstSymptom.
	SecondsBeforeSymptom *float64 `json:"secondsBeforeSymptom,omitempty"`

	Summary string `json:"summary"`
}

// An Action is what happened at an origin's Time.
type Action string

// The actions.
const (
	Created Action = "created"
	// Written is the manager's last change to the object. Field changed then or earlier.
	Written  Action = "written"
	Modified Action = "modified" // a file's mtime
	Missing  Action = "missing"  // there is no Time
)

// File is the Kind of a file on a node.
const File = "File"

// Dated relates o to the first symptom, which may be zero, and writes its Summary.
func (o Origin) Dated(symptom, now time.Time) Origin {
	o.Time, o.FirstSymptom = o.Time.UTC().Truncate(time.Second), symptom.UTC().Truncate(time.Second)
	if !o.Time.IsZero() && !symptom.IsZero() {
		o.SecondsBeforeSymptom = new(o.FirstSymptom.Sub(o.Time).Seconds())
	}
	o.Summary = o.sentence(now)
	return o
}

func (o Origin) sentence(now time.Time) string {
	subject := strings.TrimSpace(o.object() + " " + o.Effect)
	again := subject
	if o.Effect != "" && o.Kind != "" && o.Kind != File { // the effect may end with another object
		again += "; the " + shortKind(o.Kind)
	}
	switch {
	case o.Action == Missing:
		return subject + " does not exist; only an audit log records deletions"
	case o.Time.IsZero():
		return subject
	case o.Action == Modified:
		return subject + " was modified " + o.when(now)
	case o.Manager == "":
		return again + " was created " + o.when(now) + "; who set " + o.Field + " is not recorded"
	case o.Action == Created:
		return again + " was created by " + o.Manager + " " + o.when(now)
	case o.Field == "spec": // too broad to be worth naming
		return again + " was changed by " + o.Manager + " " + o.when(now)
	default:
		return again + " was changed by " + o.Manager + " (the manager of " + o.Field + ") " + o.when(now)
	}
}

// shortKind is how a sentence refers to a kind that it has named already.
func shortKind(kind string) string {
	for _, last := range []string{"Binding", "Policy", "Configuration"} {
		if strings.HasSuffix(kind, last) {
			return strings.ToLower(last)
		}
	}
	return kind
}

func (o Origin) object() string {
	switch {
	case o.Kind == File:
		return o.Name
	case o.Namespace != "":
		return o.Kind + " " + o.Namespace + "/" + o.Name
	}
	return o.Kind + " " + o.Name
}

// DatingError is how much too early a symptom can be dated. That of a Lease or a heartbeat starts at its last renewal.
const DatingError = time.Minute

func (o Origin) when(now time.Time) string {
	at := "at " + o.Time.Format("2006-01-02 15:04:05 UTC")
	switch lead := o.FirstSymptom.Sub(o.Time); {
	case o.FirstSymptom.IsZero() && now.After(o.Time):
		return at + ", " + checks.Span(now.Sub(o.Time)) + " before this run"
	case o.FirstSymptom.IsZero():
		return at
	case lead > 0:
		return at + ", " + checks.Span(lead) + " before the first recorded symptom"
	case lead <= -DatingError:
		return at + ", " + checks.Span(-lead) + " after the first recorded symptom"
	}
	return at + ", about when the symptoms began"
}

// String returns the line that reports show.
func (o Origin) String() string { return "origin: " + o.Summary }
