package collectors

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors/objects"
)

// A job is one fact being collected: its targets, their requests and their answers.
// It calls the fact's typed functions by reflection, so that one copy of its code serves all facts.
type job struct {
	id        string
	valueType reflect.Type
	partial   bool
	// These are the fields of the [Fact] with the same names.
	readAnswers, fold, derive reflect.Value

	gap   *Gap // why the targets are not known
	parts []*task
}

// A task is the part of a job that concerns one target.
type task struct {
	target   Target
	requests []Request
	answers  []Answered
	add      func(i int, o objects.Object) // nil without a fold
	shares   []share                       // by request; nil without a fold
	done     reflect.Value                 // the Done of the fold
}

// notYet is the answer to a request before it is made. The first of two looks is
// never, where one tells.
var notYet = Gapf(NotAsked, "only one sample was taken")

// newJob plans the requests of a *[Fact]. A panic in the fact becomes the job's gap.
func newJob(s *Snapshot, f Any) (j *job) {
	fact := reflect.ValueOf(f).Elem()
	j = &job{
		id: f.Name(), valueType: f.Type(), partial: fact.FieldByName("Partial").Bool(),
		readAnswers: fact.FieldByName("Read"), fold: fact.FieldByName("Fold"), derive: fact.FieldByName("Derive"),
	}
	defer func() {
		if r := recover(); r != nil {
			j.gap = Gapf(Bug, "fact %s: %v", j.id, r)
			j.parts = nil
		}
	}()
	whom := fact.FieldByName("Targets").Interface().(func(*Snapshot) ([]Target, error))
	ask := fact.FieldByName("Ask").Interface().(func(*Snapshot, Target) []Request)
	abridged := fact.FieldByName("Abridged").Interface().(func(objects.Object) bool)
	targets, err := whom(s)
	if err != nil {
		j.gap = AsGap(err, Bug)
		return j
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
		if !j.fold.IsNil() {
			p.startFold(call(j.fold, s, t)[0], abridged)
		}
		j.parts = append(j.parts, p)
	}
	return j
}

// startFold gives the objects of the task's lists to a [Folder].
func (p *task) startFold(folder reflect.Value, abridged func(objects.Object) bool) {
	var mu sync.Mutex // the lists of one target are read side by side
	add := folder.FieldByName("Add").Interface().(func(int, objects.Object))
	p.done = folder.FieldByName("Done")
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

func call(function reflect.Value, args ...any) []reflect.Value {
	in := make([]reflect.Value, len(args))
	for i, arg := range args {
		in[i] = reflect.ValueOf(arg)
	}
	return function.Call(in)
}

func (j *job) tasks() []*task { return j.parts }

// requestsOf is [Fact.Requests].
//
//go:noinline
func requestsOf(s *Snapshot, f Any) (requests []Request) {
	for _, t := range newJob(s, f).tasks() {
		requests = append(requests, t.requests...)
	}
	return requests
}

// finish returns what a snapshot stores for the fact: [collected] or a *[Gap].
func (j *job) finish(s *Snapshot) any {
	if j.gap != nil {
		return j.gap
	}
	answers, reads := make([]Answer[any], len(j.parts)), make([][]Read, len(j.parts))
	for i, p := range j.parts {
		var value any
		gap, void := j.read(p, func(replies []Answered) (err error) {
			value, err = j.valueOf(s, p, replies)
			return err
		})
		if void {
			value = nil
		}
		if value == nil {
			value = reflect.Zero(j.valueType).Interface()
		}
		answers[i] = Answer[any]{Target: p.target, Value: value, Gap: gap, FailedSample: p.failedSample()}
		reads[i] = p.reads(gap)
	}
	return collected{j.valueType, answers, reads}
}

// valueOf calls the fact's Derive, Done or Read.
func (j *job) valueOf(s *Snapshot, p *task, replies []Answered) (any, error) {
	var results []reflect.Value
	switch {
	case !j.derive.IsNil():
		results = call(j.derive, s, p.target)
	case !j.fold.IsNil():
		results = call(p.done, replies)
	default:
		results = call(j.readAnswers, replies)
	}
	err, _ := results[1].Interface().(error) // it may be nil
	return results[0].Interface(), err
}

// read has value make the value of a task. Void says that the value must be discarded.
func (j *job) read(p *task, value func([]Answered) error) (gap *Gap, void bool) {
	defer func() {
		if r := recover(); r != nil {
			gap, void = Gapf(Bug, "fact %s, %s: %v", j.id, p.target, r), true
		}
	}()
	if !j.derive.IsNil() {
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
	if !j.fold.IsNil() {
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

// failedSample returns the gap of a sample that was requested and failed.
func (p *task) failedSample() *Gap {
	for i, a := range p.answers {
		if p.requests[i].Sample != Once && a.Gap != nil && a.Gap.Reason != NotAsked {
			return a.Gap
		}
	}
	return nil
}
