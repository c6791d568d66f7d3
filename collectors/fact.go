package collectors

import (
	"reflect"
	"slices"
	"strings"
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
	prepare(*Snapshot) *job
}

// The methods of Fact are compiled for each of several hundred types, and again in most packages that use them.
// So they only convert values, and leave the work to code without type parameters.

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
func (f *Fact[T]) Requests(s *Snapshot) []Request { return requestsOf(s, f) }

// Type returns the type of the fact's values.
func (f *Fact[T]) Type() reflect.Type { return reflect.TypeFor[T]() }

// Values is Answers for who knows the fact's type only while it runs.
func (f *Fact[T]) Values(s *Snapshot) ([]Answer[any], *Gap) { return s.copyOfAnswers(f) }

// Answers returns what each target said, in target order, or a gap if it is
// not even known whom to ask.
func (f *Fact[T]) Answers(s *Snapshot) ([]Answer[T], *Gap) {
	stored, gap := s.answersTo(f)
	if gap != nil {
		return nil, gap
	}
	answers := make([]Answer[T], len(stored))
	for i := range stored {
		from, to := &stored[i], &answers[i]
		to.Target = from.Target
		to.Value, _ = from.Value.(T) // it is nil if T is an interface
		to.Gap = from.Gap
		to.FailedSample = from.FailedSample
	}
	return answers, nil
}

// Of returns what one target said.
func (f *Fact[T]) Of(s *Snapshot, t Target) (T, *Gap) {
	stored, gap := s.answerOf(f, &t)
	value, _ := stored.(T) // it is nil without an answer
	return value, gap
}

// One returns the answer of a fact that has a single target.
func (f *Fact[T]) One(s *Snapshot) (T, *Gap) {
	stored, gap := s.onlyAnswer(f)
	value, _ := stored.(T) // it is nil without an answer
	return value, gap
}

func (f *Fact[T]) prepare(s *Snapshot) *job { return newJob(s, f) }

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
