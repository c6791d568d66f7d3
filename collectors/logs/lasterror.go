package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// A LastError is the error that one writer's lines end with, whether or not the catalogue knows it.
type LastError struct {
	Writer string `json:"writer,omitempty"` // a pod or a program; empty if only the log's name tells
	Host   string `json:"host,omitempty"`
	Text   string `json:"text"`
	Line   int    `json:"line"`
	Check  string `json:"check,omitempty"` // that reports it, if the catalogue knows it
}

const (
	keptErrors     = 16 // of a writer's first errors, and of its last
	maxTailWriters = 200
	maxErrorLength = 4 << 10
	maxErrorQuote  = 600
	// An undated error is over after this many lines.
	outlastingLines = 20
)

// Tails finds the last new error of each writer of a log. The zero value is ready for use.
type Tails struct{ all []*tail }

type tail struct {
	writer, host  string
	lines, errors int
	end           time.Time
	first         []keptError
	last          [keptErrors]keptError // a ring
}

type keptError struct {
	text          []byte
	at            time.Time
	number, index int // in the file, and among its writer's lines
	level         logline.Level
}

// errorWords are those of applications and scripts that interpret.SoundsLikeError leaves out.
var errorWords = needle.All("Error:", "Exception", "ERROR", "FATAL", "[emerg]", "annot ", "ould not ", " denied", "not found", "no such ")

// Add reads a line. pod is the one whose log was asked for, if that is known.
func (t *Tails) Add(pod string, l *logline.Line) {
	writer := cmp.Or(pod, l.Emitter)
	i := slices.IndexFunc(t.all, func(w *tail) bool { return w.writer == writer && w.host == l.Instance })
	if i < 0 {
		if i = len(t.all); i == maxTailWriters {
			return
		}
		t.all = append(t.all, &tail{writer: strings.Clone(writer), host: strings.Clone(l.Instance)})
	}
	w := t.all[i]
	if strings.HasPrefix(l.Text, "at ") || strings.HasPrefix(l.Text, "/") && strings.Contains(l.Text, ".go:") {
		return // a stack frame
	}
	if w.lines++; !l.At.IsZero() {
		w.end = l.At
	}
	worded := l.Level == logline.NoLevel && (interpret.SoundsLikeError(l.Text) || needle.Any(errorWords, l.Text))
	if l.Level < logline.Error && !worded || len(l.Text) > maxErrorLength {
		return
	}
	k := &w.last[w.errors%keptErrors]
	*k = keptError{append(k.text[:0], l.Text...), w.end, l.Number, w.lines, l.Level}
	if w.errors++; w.errors <= keptErrors {
		w.first = append(w.first, keptError{text: interpret.AppendTemplate(nil, l.Text), at: w.end})
	}
}

// LastErrors returns one error for each writer whose lines end with any.
func (t *Tails) LastErrors() (out []LastError) {
	for _, w := range t.all {
		if e, ok := w.lastError(); ok {
			out = append(out, e)
		}
	}
	return out
}

// lastError prefers the highest level, then an error that the log did not have long before, then the latest.
func (w *tail) lastError() (LastError, bool) {
	recent := slices.DeleteFunc(slices.Clone(w.last[:min(w.errors, keptErrors)]), func(k keptError) bool {
		return w.end.Sub(k.at) > EpisodeGap/2 || k.at.IsZero() && k.level != logline.Fatal && w.lines-k.index > outlastingLines
	})
	chronic := map[int]int{}
	for _, k := range recent {
		template := interpret.AppendTemplate(nil, string(k.text))
		if slices.ContainsFunc(w.first, func(o keptError) bool { return slices.Equal(o.text, template) && k.at.Sub(o.at) > EpisodeGap }) {
			chronic[k.index] = 1
		}
	}
	slices.SortFunc(recent, func(a, b keptError) int {
		return cmp.Or(cmp.Compare(b.level, a.level), chronic[a.index]-chronic[b.index], b.index-a.index)
	})
	for _, k := range recent {
		l := logline.Parse(redact.Quote(string(k.text)))
		matches, _ := new(interpret.Scanner).Scan(interpret.EmitterNamed(w.writer), &l)
		if interpret.ByKubectl(l.Text) || interpret.EndsStream(l.Text) || len(matches) > 0 && !matches[0].Entry.Trouble() {
			continue
		}
		text := interpret.Sentence(&l)
		e := LastError{Writer: w.writer, Host: w.host, Text: interpret.Shorten(text, maxErrorQuote), Line: k.number}
		if len(matches) > 0 {
			e.Check = matches[0].Entry.Check.ID
		}
		return e, text != ""
	}
	return LastError{}, false
}
