package logs

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const maxRecoveries = 32

// A Recovery is the last line that shows the success of what a catalogue entry reports as failing.
type Recovery struct {
	Entry    string            `json:"entry"`
	Emitter  string            `json:"emitter,omitempty"`
	Entities map[string]string `json:"entities,omitempty"`
	At       time.Time         `json:"at,omitzero"`

	object, text string
}

// subjects are the entities of which one process handles many, each with its own outcome.
var subjects = []string{"image", "volume", "member", "pod", "webhook", "driver", "object", "server"}

// ends reports whether the success ends a hit: one of the same entry, or of the same
// condition and entity. A process that exited must run again to end its error.
func (r Recovery) ends(h *Hit) bool {
	if h.Object != r.object || h.Holds || !r.At.IsZero() && r.At.Before(h.Last) {
		return false
	}
	for name, value := range r.Entities {
		if h.Entities[name] != "" && h.Entities[name] != value {
			return false
		}
	}
	entries := []string{h.Entry, h.Operation, h.Error}
	if slices.Contains(entries, r.Entry) {
		return true
	}
	k := conditionOf(r.Entry)
	a, b := interpret.Emitter(r.Emitter), interpret.Emitter(h.Emitter)
	if k == "" || h.Fatal || a.Daemon() && b.Daemon() && !a.Includes(b) && !b.Includes(a) ||
		!slices.ContainsFunc(entries, func(id string) bool { return conditionOf(id) == k }) {
		return false
	}
	identified := r.object != ""
	for _, name := range subjects {
		if value := h.Entities[name]; value != "" && r.object == "" {
			if identified = r.Entities[name] != "" || strings.Contains(r.text, value); !identified {
				return false
			}
		}
	}
	return identified || !trait.Has(k, trait.Heterogeneous|trait.PerProgram)
}

func conditionOf(entry string) condition.Kind {
	if e := interpret.Lookup(entry); e != nil {
		return e.Condition
	}
	return ""
}

// clear marks the earlier hits that a line shows to be over, and keeps it for those of earlier files.
func (r *Reader) clear(m interpret.Match, by interpret.Emitter, l *logline.Line) {
	x := Recovery{m.Entry.ID, string(by), m.Entities, l.At, l.Object, l.Text}
	host := hostOf(by, l)
	for _, h := range r.byCondition[m.Entry.Condition] {
		elsewhere := host != "" && h.Host != "" && host != h.Host && !r.succeeds(host, h.Host)
		if !h.Cleared && !elsewhere && x.ends(&h.Hit) {
			h.Cleared, h.clearedAt = true, l.At
		}
	}
	if l.At.IsZero() || l.Object != "" {
		return
	}
	x.text = ""
	same := func(y Recovery) bool { return y.Entry == x.Entry && y.Entities["member"] == x.Entities["member"] }
	if i := slices.IndexFunc(r.log.Recoveries, same); i >= 0 {
		r.log.Recoveries[i] = x
	} else if len(r.log.Recoveries) < maxRecoveries {
		r.log.Recoveries = append(r.log.Recoveries, x)
	}
}
