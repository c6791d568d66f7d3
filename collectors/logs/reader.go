package logs

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Bounds on what a Reader keeps, whatever the size of the log.
const (
	maxSample    = 400
	maxVariants  = 16 // hits of one entry that differ only in their entities
	maxTemplates = 500
	maxRepeated  = 5
	maxNames     = 1000
)

// A Reader interprets a log line by line, in bounded memory.
type Reader struct {
	log     Log
	scanner interpret.Scanner
	named   interpret.Emitter            // by the log's name
	names   map[string]interpret.Emitter // by the names in envelopes
	pasted  Container                    // whose log the last command prints
	number  int                          // of lines passed to Add
	started time.Time                    // the last start of a process
	dated   time.Time                    // of the last line that has a time
	datedAt int                          // its place in log.Lines
	raw     time.Time                    // of that line, as it was written
	zone    time.Duration                // of times without a year
	zoned   bool                         // the zone is known
	hasKlog bool
	period  period
	days    calendar

	hits        []*tracked
	byKey       map[hitKey]*tracked
	byCondition map[condition.Kind][]*tracked
	variants    map[*interpret.Entry]int
	exits       []*tracked
	writers     writers
	hosts       map[string]*Span
	runs        map[process]*Run
	attempts    map[tag]*attempts
	exiting     *attempts // of the writer of the current line, if that is fatal
	sequel      sequel
	stop        stop
	repeated    map[string]*Repeated
	template    []byte
	activities  activity.Tracker
	fields      fields
	stack       openStack
	hangUps     hangUps
	topics      interpret.Topics // of the last line

	lastError      logline.Line
	lastErrorKnown bool // the catalogue has it
	lastErrorAt    int  // in log.Lines
}

// NewReader starts a log. Its name may tell which program wrote it.
func NewReader(name string) *Reader { return newReader(name, "") }

func newReader(name, part string) *Reader {
	l := Log{Name: name, Part: part}
	l.Container = containerAt(l.Path())
	named := l.Container.program()
	if !l.Container.Known() {
		named = cmp.Or(interpret.EmitterNamed(part), interpret.EmitterNamed(name))
	}
	return &Reader{
		log: l, named: named, names: map[string]interpret.Emitter{}, hosts: map[string]*Span{}, runs: map[process]*Run{},
		byKey: map[hitKey]*tracked{}, byCondition: map[condition.Kind][]*tracked{}, variants: map[*interpret.Entry]int{},
		repeated: map[string]*Repeated{}, writers: writers{spans: map[string]*Span{}},
	}
}

// Next returns a Reader for the next section of the same file. Its title may tell which program wrote it.
func (r *Reader) Next(title string) *Reader {
	next := newReader(r.log.Name, title)
	next.Period(r.period.since, r.period.until)
	return next
}

// Add reads one line.
func (r *Reader) Add(b []byte) {
	if r.number++; len(b) == 0 {
		return
	}
	l := logline.Parse(string(b))
	l.Number = cmp.Or(l.Number, r.number)
	r.AddLine(l)
}

// AddLine reads a line that is already parsed.
func (r *Reader) AddLine(l logline.Line) {
	r.topics = interpret.AllTopics // if it is not classified
	r.toUTC(&l)
	if r.log.Period && !r.period.includes(l.At) {
		return
	}
	r.log.Lines++
	r.noteTime(&l)
	r.activities.Add(&l)
	by := r.emitter(&l)
	if l.Level == logline.Fatal && l.Format == logline.Logrus && l.At.IsZero() && interpret.EndsStream(l.Message()) {
		return // crictl did not find the container
	}
	if by.Daemon() && l.Level == logline.Error && l.Format == logline.Text && l.At.IsZero() {
		if interpret.EndsStream(l.Text) {
			return // it says how the copy of the log ended
		}
		if interpret.ByKubectl(l.Text) {
			by = interpret.Kubectl
		}
	}
	r.noteHost(hostOf(by, &l), l.At)
	r.readStack(&l)
	matches, cleared := r.scanner.Classify(by, &l)
	if len(matches) > 0 && len(cleared) > 0 {
		matches, cleared = r.scanner.Scan(by, &l)
	}
	r.topics = r.scanner.Topics()
	for _, m := range cleared {
		r.clear(m, by, &l)
	}
	matches = r.readFields(matches, by, &l)
	fatal := len(matches) > 0 && matches[0].Fatal
	r.clearAnswered(&l)
	r.endRemovedPod(&l)
	r.noteSequel(&l, matches)
	if !l.At.IsZero() {
		r.dated, r.datedAt = l.At, r.log.Lines
		r.writers.add(r.writerOf(by, &l), l.At)
	} else if fatal && r.datedAt == r.log.Lines-1 { // a panic has no time, and follows the last line that has
		l.At = r.dated
	}
	r.noteRun(by, &l, fatal)
	r.exiting = r.noteAttempt(&l, fatal)
	switch {
	case len(matches) == 0:
		r.unclassified(&l)
		if l.Format == logline.Text && l.Level == logline.NoLevel && l.At.IsZero() && l.Emitter == "" {
			r.log.Prose++
		}
	case matches[0].Entry.Kind == interpret.Start:
		r.noteStart(r.processOf(by, &l, matches[0]), l.At)
		r.restartAttempt(&l)
		r.stop = stop{}
	case matches[0].Entry.Has(interpret.Completes):
		for _, h := range r.hits {
			if !h.Grave() && (l.Emitter == "" || !interpret.Emitter(h.Emitter).Daemon()) { // a system log has other writers
				h.Cleared, h.clearedAt, h.Relapses = true, l.At, 0
			}
		}
	case matches[0].Entry.Has(interpret.Exited):
		r.record(matches, by, &l)
		r.blameLastError(interpret.EmitterNamed(matches[0].Entities["unit"]))
	default:
		r.record(matches, by, &l)
	}
	r.noteStop(by, &l)
	mayBeError := l.Level >= logline.Error || l.Level == logline.NoLevel && by.Daemon()
	if mayBeError && (len(matches) == 0 || matches[0].Entry.Trouble()) {
		r.lastError, r.lastErrorAt, r.lastErrorKnown = l, r.log.Lines, len(matches) > 0
	}
}

// Topics returns what the last line may have, so that a caller need not search every line.
func (r *Reader) Topics() interpret.Topics { return r.topics }

// blameLastError treats the error that a program logged just before it exited as fatal.
func (r *Reader) blameLastError(exited interpret.Emitter) {
	l := r.lastError
	if r.lastErrorAt == 0 || r.lastErrorAt != r.log.Lines-1 {
		return
	}
	// After a fatal line, text without a level is its stack trace or usage.
	if l.Level == logline.NoLevel && (r.log.Exited || !r.lastErrorKnown && !interpret.ReportsFailure(&l)) {
		return
	}
	if by := r.emitter(&l); by == exited && !interpret.IsFatal(by, &l) {
		l.Level = logline.Fatal
		matches, _ := r.scanner.Scan(by, &l)
		r.exiting = r.noteAttempt(&l, true)
		r.record(matches, by, &l)
	}
}

// emitter returns who wrote a line: by its format, its envelope or the log's name.
func (r *Reader) emitter(l *logline.Line) interpret.Emitter {
	by := r.named
	r.hasKlog = r.hasKlog || l.Format == logline.Klog
	if l.Emitter != "" {
		var known bool
		if by, known = r.names[l.Emitter]; !known {
			by = interpret.EmitterNamed(l.Emitter)
			if len(r.names) < maxNames {
				r.names[strings.Clone(l.Emitter)] = by
			}
		}
	}
	if by == "" || l.Format != logline.Klog && (l.Format != logline.Zap || by != interpret.Etcd) {
		by = cmp.Or(interpret.EmitterOf(l), by)
	}
	// Text with no log header is not evidence that a daemon's log was read.
	isLog := l.Format != logline.Text || l.Emitter != "" || !by.Daemon()
	if by != "" && isLog && !slices.Contains(r.log.Emitters, string(by)) {
		r.log.Emitters = append(r.log.Emitters, string(by))
	}
	return by
}

// unclassified counts an error that the catalogue does not know under its template.
func (r *Reader) unclassified(l *logline.Line) {
	worded := l.Level == logline.NoLevel && (l.Emitter != "" || !l.At.IsZero()) && interpret.SoundsLikeError(l.Text) ||
		l.Level == logline.Info && l.Format == logline.Klog && interpret.StartsLikeError(l.Message())
	if !worded && l.Level < logline.Error && (l.Level != logline.Warning || interpret.EmitterOf(l) != interpret.Events) {
		return
	}
	r.log.Unclassified += max(1, l.Count)
	r.template = interpret.AppendTemplate(r.template[:0], l.Text)
	group := r.repeated[string(r.template)]
	if group == nil {
		for floor := 1; len(r.repeated) >= maxTemplates; floor *= 2 {
			maps.DeleteFunc(r.repeated, func(_ string, g *Repeated) bool { return g.Count <= floor })
		}
		group = &Repeated{Sample: sample(l), Line: l.Number, Worded: worded}
		r.repeated[string(r.template)] = group
	}
	group.Count += max(1, l.Count)
	if l.At.Year() > 1 { // a time without a year cannot be compared with the present
		widen(&group.First, &group.Last, l.At)
	}
}

func sample(l *logline.Line) string {
	clean := *l
	clean.Text = redact.Quote(l.Text) // while its quotes are still escaped
	return strings.Clone(interpret.Shorten(lineOf(clean).Text, maxSample))
}

// Log returns what was read.
func (r *Reader) Log() Log {
	l := r.log
	l.Role = roleOfEmitter(r.named)
	isMixed := r.hasKlog && slices.Contains(l.Emitters, string(interpret.Etcd)) // etcd does not use klog
	if r.named == "" && len(l.Emitters) == 1 && !isMixed {
		l.Role = roleOfEmitter(interpret.Emitter(l.Emitters[0]))
	}
	if len(r.hosts) == 1 {
		l.Host = nodeName(slices.Collect(maps.Keys(r.hosts))[0])
	}
	r.writers.flush()
	r.applyJournalHeader(&l)
	l.Traces = r.fields.traces()
	l.Activities = r.activities.Activities(activity.Run{From: l.First, To: l.Last})
	l.Start, l.Recoveries = r.started, slices.Clone(l.Recoveries)
	for _, t := range r.hits {
		h := t.Hit
		h.Pause = slices.Max(t.pauses[:])
		if h.Stack.Function = redact.Quote(h.Stack.Function); h.Emitter == "" && !h.Container.Known() && !l.Container.Known() {
			h.Emitter = string(h.Stack.Program)
		}
		h.Skipped, h.Rerun = r.sequel.skippedAfter(t.lines), r.rerunOf(t)
		if s := r.writers.spans[t.writer]; s != nil && !h.Last.IsZero() && !s.Last.Before(h.Last) {
			h.Late, h.Early = s.First.Sub(l.First), l.Last.Sub(s.Last)
		}
		if !h.Last.IsZero() && l.Last.After(t.reached) { // a line quoted from another time zone is whole hours behind
			h.Early = max(h.Early, (t.reached.Sub(h.Last) + seam).Truncate(time.Hour))
		}
		if by := interpret.Emitter(h.Emitter); h.Last.IsZero() && !t.previous.IsZero() && (by == "" || by.Daemon() || by == interpret.Kernel) {
			h.Outlasted = l.Last.Sub(t.previous)
		}
		if h.Last.IsZero() {
			h.Followed = l.Lines - t.lines
		}
		h.Episodes, h.Bursts, h.Lists = slices.Clone(h.Episodes), slices.Clone(h.Bursts), SumLists(h.Lists)
		if run := r.runs[t.process]; run != nil && (len(r.runs) > 1 || run.Exited != l.Exited) {
			h.Run = new(*run)
		}
		if e := interpret.Lookup(h.Error); e != nil {
			h.Causes = map[string]int{e.Summary(): h.Count}
		}
		l.Hits = append(l.Hits, h)
	}
	l.Hits = r.rename(l.Hits)
	slices.SortStableFunc(l.Hits, func(a, b Hit) int { return strings.Compare(a.ID, b.ID) })
	for _, g := range r.repeated {
		l.Repeated = append(l.Repeated, *g)
	}
	slices.SortFunc(l.Repeated, func(a, b Repeated) int {
		return cmp.Or(b.Count-a.Count, a.Line-b.Line, strings.Compare(a.Sample, b.Sample))
	})
	l.Repeated = l.Repeated[:min(len(l.Repeated), maxRepeated)]
	return l
}
