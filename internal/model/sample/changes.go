package sample

import (
	"encoding/json"
	"errors"
	"io"
	"time"
)

// Changes is what a watch of one resource saw.
type Changes struct {
	Seconds   float64 `json:"seconds"`
	Truncated bool    `json:"truncated,omitempty"`
	Events    int     `json:"events"`
	From      string  `json:"from,omitempty"` // the resourceVersion at which it began
	// Managers counts creates and updates by field manager; "" is an unknown one.
	Managers map[string]int `json:"managers"`
	Objects  []Object       `json:"objects"` // the most written first
	Families []Family       `json:"families"`
}

// An Object is the changes of one name.
type Object struct {
	Ref
	Creates       int            `json:"creates,omitempty"`
	Updates       int            `json:"updates,omitempty"`
	Deletes       int            `json:"deletes,omitempty"`
	StatusUpdates int            `json:"statusUpdates,omitempty"`
	Seconds       float64        `json:"seconds"` // from its first change to its last
	Managers      map[string]int `json:"managers"`
	// Takeovers counts how often each manager took a field from another; Field is the last one taken.
	Takeovers map[string]int `json:"takeovers,omitempty"`
	Field     string         `json:"field,omitempty"`
	// Edits counts the updates of anything but the status.
	Edits int `json:"edits,omitempty"`
}

// Writes counts all changes.
func (o Object) Writes() int { return o.Creates + o.Updates + o.Deletes }

type tracked struct {
	Object
	since    time.Time
	previous Metadata
}

// ReadWatch tallies a JSON watch stream until it ends or exceeds a bound. Now is
// the API server's clock. With an error it returns the tally so far.
func ReadWatch(r io.Reader, now func() time.Time) (Changes, error) {
	t := changeTally{Changes: Changes{Managers: map[string]int{}}, index: map[Ref]*tracked{}}
	start, in := now(), &io.LimitedReader{R: r, N: MaxBytes}
	err := t.read(json.NewDecoder(in), now)
	t.Seconds, t.Truncated = now().Sub(start).Seconds(), in.N <= 0 || t.Events >= MaxEvents
	for _, o := range largest(t.order, (*tracked).Writes) {
		t.Objects = append(t.Objects, o.Object)
	}
	t.Families = t.families.Largest()
	if t.Truncated || errors.Is(err, io.EOF) {
		err = nil
	}
	return t.Changes, err
}

type changeTally struct {
	Changes
	index    map[Ref]*tracked
	order    []*tracked
	families Families
}

func (t *changeTally) read(in *json.Decoder, now func() time.Time) error {
	for t.Events < MaxEvents {
		var event struct {
			Type   string
			Object document
		}
		if err := in.Decode(&event); err != nil {
			return err
		}
		objects, err := event.Object.objects()
		if err != nil {
			return err
		}
		if event.Type != "BOOKMARK" && len(objects) == 1 {
			t.add(event.Type, objects[0], now())
		}
	}
	return nil
}

func (t *changeTally) add(event string, m Metadata, at time.Time) {
	o := t.index[m.Ref]
	if o == nil {
		o = &tracked{Object: Object{Ref: m.Ref, Managers: map[string]int{}, Takeovers: map[string]int{}}, since: at}
		t.index[m.Ref], t.order = o, append(t.order, o)
	}
	t.Events++
	o.Seconds = at.Sub(o.since).Seconds()
	switch event {
	case "DELETED": // managedFields do not record who deletes
		o.Deletes++
		o.previous = Metadata{}
		t.families.of(m).Deleted++
		return
	case "ADDED":
		o.Creates++
		t.families.Add(m)
	default:
		o.Updates++
	}
	writer, taken := writerOf(o.previous, m, at, o.Managers)
	if event == "MODIFIED" && (writer.Subresource != "status" || o.previous.Name != "" && m.Generation != o.previous.Generation) {
		o.Edits++
	}
	o.previous = m
	o.Managers[writer.Manager]++
	t.Managers[writer.Manager]++
	if writer.Subresource == "status" {
		o.StatusUpdates++
	}
	if taken != "" {
		o.Takeovers[writer.Manager]++
		o.Field = taken
	}
}
