package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const maxStages = 32 // each webhook is one

// Traces sums the traces of slow requests that one program logged in its latest episode of them.
type Traces struct {
	Etcd   bool          `json:"etcd,omitempty"` // they are etcd's, not the API server's
	Count  int           `json:"count"`
	Total  time.Duration `json:"total"`
	Last   time.Time     `json:"last,omitzero"`
	Stages []StageTime   `json:"stages,omitempty"` // the longest first
}

// A StageTime is the time that traces spent in one stage.
type StageTime struct {
	Stage   string        `json:"stage"`
	Webhook string        `json:"webhook,omitempty"`
	Took    time.Duration `json:"took"`
}

// noteTrace adds a line of a trace to the sums of its writer.
func (r *Reader) noteTrace(l *logline.Line) {
	text := l.Text
	id, _ := interpret.Trace(text)
	if id != "" && strings.HasPrefix(text, "{") {
		text = l.Message()
	}
	total, steps := r.fields.steps.Read(text)
	if total <= 0 && len(steps) == 0 {
		return
	}
	t := &r.fields.apiTraces
	if id == "" {
		t = &r.fields.etcdTraces
	}
	if total > 0 {
		if !l.At.IsZero() && !t.Last.IsZero() && l.At.Sub(t.Last) > EpisodeGap {
			*t = Traces{}
		}
		t.Etcd, t.Count, t.Total, t.Last = id == "", t.Count+1, t.Total+total, cmp.Or(l.At, t.Last)
	}
	for _, s := range steps {
		t.add(s)
	}
}

func (t *Traces) add(step interpret.Step) {
	webhook := interpret.Shorten(redact.Text(step.Webhook), maxName)
	i := slices.IndexFunc(t.Stages, func(s StageTime) bool { return s.Stage == string(step.Stage) && s.Webhook == webhook })
	switch {
	case i >= 0:
		t.Stages[i].Took += step.Took
	case len(t.Stages) < maxStages:
		t.Stages = append(t.Stages, StageTime{string(step.Stage), strings.Clone(webhook), step.Took})
	}
}

// traces returns the sums that have a stage.
func (f *fields) traces() (all []Traces) {
	for _, t := range []Traces{f.apiTraces, f.etcdTraces} {
		if t.Total > 0 && len(t.Stages) > 0 {
			t.Stages = slices.SortedStableFunc(slices.Values(t.Stages), func(a, b StageTime) int { return cmp.Compare(b.Took, a.Took) })
			all = append(all, t)
		}
	}
	return all
}
