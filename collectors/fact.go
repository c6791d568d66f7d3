package collectors

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A Fact describes one kind of knowledge: whom to ask, what to ask, and how to
// read the answer. All of it is pure; only Collect does I/O.
//
// A fact has exactly one of Read, Fold and Derive.
type Fact[T any] struct {
	ID    string // "etcd.status", stable
	Doc   string // what it is, as a sentence
	Needs []Any  // the facts that Targets, Ask and Derive read

	// Targets says whom to ask. A gap as its error says why that is not known.
	Targets func(*Snapshot) ([]Target, error)

	// Ask lists the requests to one target. It is nil with Derive.
	Ask func(*Snapshot, Target) []Request

	// Read makes the value of the replies, in Ask's order.
	Read func([]Answered) (T, error)

	// Partial lets Read see gaps. Without it, any gap is the answer.
	Partial bool

	// Fold starts the reading of lists: Add is given each object of each page,
	// must not keep it, and may keep what it copies out of it; Done makes the
	// value.
	Fold func(*Snapshot, Target) Folder[T]

	// Abridged reports whether Fold can judge an object that was read from a table
	// or a description. If it is nil, Fold gets none of those.
	Abridged func(objects.Object) bool

	// Derive makes the value of other facts, without asking anyone.
	Derive func(*Snapshot, Target) (T, error)
}

// A Folder reads lists object by object. The index is that of the request.
// When a run's window is extended, the objects of a request of the Last sample
// are given again: the later ones replace the earlier.
type Folder[T any] struct {
	Add  func(request int, o objects.Object)
	Done func([]Answered) (T, error)
}

// Answered is a reply, read and cut to what was wanted, or a gap. Of a list it
// has no body: its objects went through the Folder.
type Answered struct {
	Reply
	Body    []byte       // of a Get or a Call
	Metrics *metrics.Set // of a Scrape; may hold more than was wanted
	Gap     *Gap
}

// An Answer is what one target said: a value, or the gap where it should be.
type Answer[T any] struct {
	Target Target
	Value  T
	Gap    *Gap

	// FailedSample is why one of the window's two samples is missing.
	FailedSample *Gap
}

// Any is a Fact of some type.
type Any interface {
	Name() string
	Describe() string
	Requires() []Any
	Requests(*Snapshot) []Request
	Asks() bool
	Type() reflect.Type
	Values(*Snapshot) ([]Answer[any], *Gap)
	prepare(*Snapshot) job
}

// Name returns the fact's ID.
func (f *Fact[T]) Name() string { return f.ID }

// Describe returns the fact's Doc.
func (f *Fact[T]) Describe() string { return f.Doc }

// Asks reports whether f asks anybody, rather than being derived.
func (f *Fact[T]) Asks() bool { return f.Ask != nil }

// Requires returns the facts that f is made from.
func (f *Fact[T]) Requires() []Any { return f.Needs }

// Requests returns what f asks, by what the snapshot says of the facts that it
// needs. It is empty for a fact that is derived.
func (f *Fact[T]) Requests(s *Snapshot) []Request { return requestsOf(f.prepare(s)) }

func requestsOf(j job) []Request {
	var out []Request
	for _, t := range j.tasks() {
		out = append(out, t.requests...)
	}
	return out
}

// Type returns the type of the fact's values.
func (f *Fact[T]) Type() reflect.Type { return reflect.TypeFor[T]() }

// Values is Answers for who knows the fact's type only while it runs.
func (f *Fact[T]) Values(s *Snapshot) ([]Answer[any], *Gap) {
	as, ok := s.answers[f.ID].([]Answer[T])
	if !ok {
		return nil, s.gapOf(f.ID)
	}
	return untyped(as), nil
}

// untyped converts an []Answer[T]. With reflection, the binary has one copy of it for all facts.
func untyped(answers any) (out []Answer[any]) {
	from := reflect.ValueOf(answers)
	for i := range from.Len() {
		out = append(out, Answer[any]{})
		to := reflect.ValueOf(&out[i]).Elem()
		for n := range to.NumField() {
			to.Field(n).Set(from.Index(i).Field(n))
		}
	}
	return out
}

// Answers returns what each target said, in target order, or a gap if it is
// not even known whom to ask.
func (f *Fact[T]) Answers(s *Snapshot) ([]Answer[T], *Gap) {
	if as, ok := s.answers[f.ID].([]Answer[T]); ok {
		return slices.Clone(as), nil
	}
	return nil, s.gapOf(f.ID)
}

// gapOf says why a fact has no answers.
func (s *Snapshot) gapOf(id string) *Gap {
	if gap, ok := s.answers[id].(*Gap); ok {
		return gap
	}
	if s.partial {
		return Gapf(Bug, "%s is read by a fact that does not need it", id)
	}
	return Gapf(NotAsked, "%s was not collected", id)
}

// Of returns what one target said.
func (f *Fact[T]) Of(s *Snapshot, t Target) (T, *Gap) {
	var none T
	as, gap := f.Answers(s)
	if gap != nil {
		return none, gap
	}
	for _, a := range as {
		if a.Target.Is(t) {
			return a.Value, a.Gap
		}
	}
	return none, Gapf(NotAsked, "%s was not requested from %s", f.ID, t)
}

// One returns the answer of a fact that has a single target.
func (f *Fact[T]) One(s *Snapshot) (T, *Gap) {
	var none T
	as, gap := f.Answers(s)
	switch {
	case gap != nil:
		return none, gap
	case len(as) != 1:
		return none, Gapf(NotAsked, "%s has %d targets, not one", f.ID, len(as))
	}
	return as[0].Value, as[0].Gap
}

// A job is one fact being collected: its targets, their requests and, once
// they are answered, its answers.
type job interface {
	tasks() []*task
	finish(*Snapshot) any // []Answer[T] or *Gap
}

// A task is the part of a job that concerns one target.
type task struct {
	target   Target
	requests []Request
	answers  []Answered
	add      func(i int, o objects.Object) // nil without a fold
	shares   []share                       // by request; nil without a fold
}

// A factJob is compiled once for each type of fact, so all that does not depend on the type is in anyJob.
type factJob[T any] struct {
	anyJob
	fact *Fact[T]
	done []func([]Answered) (T, error) // by target; nil without a fold
}

type anyJob struct {
	id      string
	partial bool
	gap     *Gap
	parts   []*task
}

// notYet is the answer to a request before it is made. The first of two looks is
// never, where one tells.
var notYet = Gapf(NotAsked, "only one sample was taken")

func (f *Fact[T]) prepare(s *Snapshot) job {
	j := &factJob[T]{anyJob: anyJob{id: f.ID, partial: f.Partial}, fact: f}
	var fold func(Target) func(int, objects.Object)
	if f.Fold != nil {
		fold = func(t Target) func(int, objects.Object) {
			folder := f.Fold(s, t)
			j.done = append(j.done, folder.Done)
			return folder.Add
		}
	}
	j.plan(s, f.Targets, f.Ask, f.Abridged, fold)
	return j
}

func (j *anyJob) plan(s *Snapshot, whom func(*Snapshot) ([]Target, error), ask func(*Snapshot, Target) []Request,
	abridged func(objects.Object) bool, fold func(Target) func(int, objects.Object)) {
	defer func() {
		if r := recover(); r != nil {
			j.gap, j.parts = Gapf(Bug, "fact %s: %v", j.id, r), nil
		}
	}()
	targets, err := whom(s)
	if err != nil {
		j.gap = AsGap(err, Bug)
		return
	}
	slices.SortFunc(targets, CompareTargets)
	for _, t := range slices.CompactFunc(targets, Target.Is) {
		p := &task{target: t}
		if ask != nil {
			p.requests = ask(s, t)
		}
		p.answers = make([]Answered, len(p.requests))
		for i := range p.answers {
			p.answers[i].Gap = notYet
		}
		if fold != nil {
			var mu sync.Mutex // the lists of one target are read side by side
			add := fold(t)
			p.shares = make([]share, len(p.requests))
			p.add = func(n int, o objects.Object) {
				mu.Lock()
				defer mu.Unlock()
				if !reads(abridged, o) {
					p.shares[n].withheld = true
					return
				}
				p.shares[n].given = true
				add(n, o)
			}
		}
		j.parts = append(j.parts, p)
	}
}

func (j *anyJob) tasks() []*task { return j.parts }

func (j *factJob[T]) finish(s *Snapshot) any {
	if j.gap != nil {
		return j.gap
	}
	out := make([]Answer[T], len(j.parts))
	for i, p := range j.parts {
		a := &out[i]
		gap, void := j.read(p, j.fact.Derive != nil, j.done != nil, func(answers []Answered) (err error) {
			switch f := j.fact; {
			case f.Derive != nil:
				a.Value, err = f.Derive(s, p.target)
			case f.Fold != nil:
				a.Value, err = j.done[i](answers)
			default:
				a.Value, err = f.Read(answers)
			}
			return err
		})
		if void {
			*a = Answer[T]{}
		}
		a.Target, a.Gap, a.FailedSample = p.target, gap, p.failedSample()
	}
	return out
}

// read has value make the value of a task. Void says that the value must be discarded.
func (j *anyJob) read(p *task, derived, folded bool, value func([]Answered) error) (gap *Gap, void bool) {
	defer func() {
		if r := recover(); r != nil {
			gap, void = Gapf(Bug, "fact %s, %s: %v", j.id, p.target, r), true
		}
	}()
	if derived {
		return AsGap(value(nil), Malformed), false
	}
	p.withhold()
	if !j.partial {
		for _, a := range p.answers {
			if a.Gap != nil {
				return a.Gap, true
			}
		}
	}
	if folded {
		return AsGap(value(p.answers), Malformed), false
	}
	answers, dropped := watchDropped(p.answers)
	gap = AsGap(value(answers), Malformed)
	if g := dropped(); g != nil {
		return g, true
	}
	if gap != nil && (gap.Reason == Absent || gap.Reason == OutOfScope) {
		if lost := p.unheld(); lost != nil {
			return Gapf(NotAsked, "the capture does not contain %s", strings.Join(lost, " or ")).
				Of(NotCaptured).With("run ktriage against the live cluster instead"), false
		}
	}
	return gap, false
}

// unheld lists the families that the task wants and a recording was cut of.
func (p *task) unheld() []string {
	var out []string
	for i, a := range p.answers {
		if a.Families == nil {
			continue
		}
		for _, w := range p.requests[i].Want {
			if !slices.Contains(a.Families, w.Name) && !slices.Contains(out, w.Name) {
				out = append(out, w.Name)
			}
		}
	}
	return out
}

// Single is the Targets of a fact about the cluster as a whole, or about one
// component as a whole.
func Single(t Target) func(*Snapshot) ([]Target, error) {
	return func(*Snapshot) ([]Target, error) { return []Target{t}, nil }
}

// Scrapes returns the two requests of a window on a metrics endpoint, with
// the start time of the process among the wanted families.
func Scrapes(url string, or []string, want ...metrics.Select) []Request {
	want = append(slices.Clone(want), metrics.Select{Name: metrics.StartTime})
	return []Request{
		{Verb: Scrape, URL: url, Or: or, Sample: First, Want: want},
		{Verb: Scrape, URL: url, Or: or, Sample: Last, Want: want},
	}
}

// What a Window that has one look says of the other, before its gap.
const (
	firstFailed  = "the first sample failed: "
	secondFailed = "the second sample failed: "
)

// FailedLook returns g.Cause.
func (g *Gap) FailedLook() *Gap { return g.Cause }

// failedSample returns the gap of a sample that was requested and failed.
func (p *task) failedSample() *Gap {
	for i, a := range p.answers {
		if p.requests[i].Sample != Once && a.Gap != nil && a.Gap.Reason != NotAsked {
			return a.Gap
		}
	}
	return nil
}

// ReadWindow makes the Window of the replies to Scrapes, in a fact that is
// Partial. One look of the two is enough for a Window without comparison.
func ReadWindow(rs []Answered) (metrics.Window, error) {
	first, last := rs[0], rs[1]
	switch {
	case last.Gap == nil && first.Gap == nil:
		w := metrics.NewWindow(first.Metrics, last.Metrics, first.At, last.At)
		w.Skew = last.skew()
		return w, nil
	case last.Gap == nil:
		w := metrics.NewWindow(nil, last.Metrics, time.Time{}, last.At)
		w.Skew = last.skew()
		if first.Gap.Reason != NotAsked {
			w.Broken = firstFailed + first.Gap.Error()
		}
		return w, nil
	case first.Gap == nil:
		w := metrics.NewWindow(nil, first.Metrics, time.Time{}, first.At)
		w.Skew = first.skew()
		w.Broken = secondFailed + last.Gap.Error()
		return w, nil
	}
	return metrics.Window{}, last.Gap
}

// skew is the server's clock less this machine's. It is zero within the precision of a Date header, and for a sample that
// Prometheus has stored.
func (a Answered) skew() time.Duration {
	const precision = 2 * time.Second
	if d := a.Date.Sub(a.At); !a.Date.IsZero() && !a.Stored && d.Abs() > precision {
		return d
	}
	return 0
}

// WindowFact makes a fact of what a metrics endpoint served over the window.
// Targets yields the endpoints, by their Addr; read may return a Gap.
func WindowFact[T any](id, doc string, needs []Any, targets func(*Snapshot) ([]Target, error), ask func(*Snapshot, Target) []Request, read func(metrics.Window) (T, error)) *Fact[T] {
	return &Fact[T]{
		ID: id, Doc: doc, Needs: needs, Targets: targets, Ask: ask, Partial: true,
		Read: func(rs []Answered) (v T, err error) {
			w, err := ReadWindow(rs)
			if err != nil {
				return v, err
			}
			return read(w)
		},
	}
}

// AbsentMetric is the gap of an endpoint that answers but does not serve a family.
func AbsentMetric(names ...string) *Gap {
	return Gapf(Absent, "the /metrics response does not include %s", strings.Join(names, " or ")).Of(MetricAbsent)
}

// ReadHistogram returns the reader of a histogram, which older versions may serve under other names.
func ReadHistogram(family string, older ...string) func(metrics.Window) (metrics.Latency, error) {
	return func(w metrics.Window) (metrics.Latency, error) {
		l, ok := w.Latency(w.Last.First(append([]string{family}, older...)...))
		if !ok {
			return l, AbsentMetric(family)
		}
		return l, nil
	}
}
