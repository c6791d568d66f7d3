// Package watch waits for problems. It samples a cluster cheaply, diagnoses it when something
// changes, and reports and saves each episode.
package watch

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/loop"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const (
	// Without a sign of trouble, a diagnosis runs every minPace. On a large cluster it runs
	// less often, so that it reads no more than paceBytes per second on average.
	minPace, maxPace = 2 * time.Minute, 8 * time.Minute
	paceBytes        = 32 << 10
	// usageEvery is the pace of sampling a node's processes.
	usageEvery = 5 * time.Second
	// gcPercent lets the heap grow by half between collections, where Go's default doubles it.
	gcPercent = 50
	// maxCapture bounds the replies of one diagnosis, before compression.
	maxCapture = 128 << 20
)

// Options describe one ktriage watch.
type Options struct {
	Source   run.Options
	Node     run.NodeOptions
	Checks   []*checks.Check
	Partial  bool // see run.Job
	Interval time.Duration
	For      time.Duration // zero is until ctx ends
	Dir      string
	Keep     int
	JSON     bool
}

// Run watches until ctx ends, and then saves the episodes that are open.
func Run(ctx context.Context, env *run.Env, opts Options) error {
	opts.Node.KeepPriority = true // a niced process would miss the stall that it waits for
	if env.Getenv("GOGC") == "" { // there is CPU time to spare, and it may run for days on a small node
		defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	}
	w := newWatcher(env, opts)
	if err := w.folder.check(); err != nil {
		return usererr.Hint(usererr.Usagef("--dir: %w", err), "name a directory that this user can write to")
	}
	o, err := env.OpenWithNode(ctx, opts.Source, opts.Node)
	if err != nil {
		return err
	}
	w.quiet = env.Quiet() // with the etcd password, if one was typed
	return w.run(ctx, o, func(ctx context.Context) (*run.Origin, error) {
		return w.quiet.OpenWithNode(ctx, opts.Source, opts.Node)
	})
}

type watcher struct {
	healthy    *healthy.Record // may be nil
	env, quiet *run.Env
	opts       Options
	folder     folder
	tracker    tracker
	others     []tracker // of the clusters that the kubeconfig named earlier
	trigger    trigger

	usage    collectors.Source // who used the local node; nil elsewhere
	state    *lookback.State
	layout   *collectors.Snapshot // whom to sample
	growth   string               // changes whenever a counter shows new trouble
	slowDue  time.Time
	fullDue  time.Time
	diagnose bool   // the next round is a diagnosis
	trouble  string // what was last said to hinder watching
	broken   error  // of standard output
}

func newWatcher(env *run.Env, opts Options) *watcher {
	return &watcher{env: env, quiet: env.Quiet(), opts: opts, folder: folder{opts.Dir, opts.Keep}, trigger: trigger{}, diagnose: true}
}

func (w *watcher) run(ctx context.Context, o *run.Origin, open func(context.Context) (*run.Origin, error)) error {
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	if w.opts.For > 0 {
		defer time.AfterFunc(w.opts.For, cancel).Stop()
	}
	loop.New(w.env.Now, w.opts.Interval).Run(running, loop.Job{Origin: o, Open: open, Round: w.round, Failed: func(err error) {
		w.hindered(fmt.Sprintf("not watching, and trying again: %v", err))
	}})
	if w.tracker.last == nil && ctx.Err() == nil {
		return fmt.Errorf("--for %s ended before the first diagnosis did", w.opts.For)
	}
	var last []event
	for _, w.tracker = range append(w.others, w.tracker) {
		closed := w.tracker.stop()
		w.emit(closed)
		last = append(last, closed...)
	}
	switch {
	case w.broken != nil:
		return w.broken
	case slices.ContainsFunc(last, func(e event) bool { return e.kind == stillOpen && e.best.Status == checks.Critical }):
		return run.ErrCritical
	case w.trouble != "":
		return run.ErrBlind
	}
	return nil
}

// round is a cheap sample or a diagnosis. Each diagnosis gets a new source, as a run of
// doctor does, and the samples after it reuse its connections and port-forwards.
func (w *watcher) round(ctx context.Context, o *run.Origin) loop.Step {
	if _, node := o.Views(); node != nil && w.usage == nil {
		w.usage = w.sampleNode(ctx)
	}
	if w.diagnose {
		w.diagnose = false
		w.full(ctx, o)
		return loop.Step{AtOnce: true, Stop: w.broken != nil}
	}
	w.cheap(ctx, o)
	now := w.env.Now()
	w.diagnose = w.trigger.due(now) || !now.Before(w.fullDue)
	return loop.Step{AtOnce: w.diagnose, Reopen: w.diagnose}
}

// sampleNode samples the node's processes until ctx ends. It has its own pace, as
// a stall holds up the rounds just when the processes matter.
func (w *watcher) sampleNode(ctx context.Context) collectors.Source {
	sampler := w.env.NewSampler(w.opts.Node)
	go func() {
		for sampler.Sample(); run.Sleep(ctx, usageEvery) == nil; {
			sampler.Sample()
		}
	}()
	return sampler
}

func (w *watcher) cheap(ctx context.Context, o *run.Origin) {
	now := w.env.Now()
	slow := !now.Before(w.slowDue)
	if slow {
		w.slowDue = now.Add(slowEvery - w.opts.Interval/2)
	}
	api, node := o.Views()
	values, readings := sample(ctx, api, node, now, w.layout, slow)
	before := w.state.At()
	w.state = w.state.Advance(readings...)
	if len(w.state.Since(before)) > 0 {
		w.growth = now.String()
	}
	values["counters"] = w.growth
	for _, r := range readings {
		if r.Instance.Name != "" { // a load balancer's answers come from several processes
			values["start "+r.Instance.String()] = r.Started.Truncate(10 * time.Second).String()
		}
	}
	w.trigger.note(now, values)
}

func (w *watcher) full(ctx context.Context, o *run.Origin) {
	d := &diagnosis{from: w.env.Now()}
	w.fullDue = d.from.Add(minPace) // also after a panic
	var buf bytes.Buffer
	j := run.Job{Checks: w.opts.Checks, Previous: w.state, Usage: w.usage, Partial: w.opts.Partial}
	if w.env.Remembers() {
		j.Memory, j.Stored, j.Healthy = run.Keeps, true, w.healthy
	}
	rep, err := w.quiet.Record(ctx, o, j, run.RecordOptions{Stream: &buf, Redact: true, MaxSize: maxCapture})
	if ctx.Err() != nil {
		return // what was cut short would show problems that are not there
	}
	if err != nil {
		w.hindered(fmt.Sprintf("the diagnosis failed: %v", err))
		return
	}
	d.report, d.capture, d.to, w.healthy = rep, buf.Bytes(), w.env.Now(), rep.Kept()
	d.noticed = w.trigger.fire(d.from, d.to)
	if rep.LookBack != nil && rep.LookBack.State != nil {
		w.state = rep.LookBack.State
	}
	w.track(rep.Stamp().Cluster)
	first := w.tracker.last == nil
	w.emit(w.tracker.observe(d))
	if first {
		w.env.WarnOfAccess(rep)
		w.env.Note("watching %s; captures are saved in %s", describe(rep), w.opts.Dir)
	}
	if rep.IsBlind() || (run.SawNothing(rep) && len(rep.Problems) == 0) {
		w.hindered("the cluster cannot be checked; ktriage doctor says why")
	} else {
		w.hindered("")
	}
	pace := min(maxPace, max(minPace, time.Duration(rep.Cost.Bytes/paceBytes)*time.Second))
	w.fullDue = w.tracker.due(d.to.Add(pace))
	w.learnLayout(ctx, o, d)
	debug.FreeOSMemory() // the next diagnosis is minutes away
}

// track chooses the tracker of a cluster. Each diagnosis reads the kubeconfig again, and its current context may have changed.
func (w *watcher) track(cluster report.ClusterRef) {
	if w.tracker.cluster.IsOther(cluster) {
		w.env.Note("the kubeconfig now leads to another cluster, %s; the problems of %s stay open", cluster, w.tracker.cluster)
		w.others = append(w.others, w.tracker)
		w.tracker = tracker{}
		if i := slices.IndexFunc(w.others, func(t tracker) bool { return !t.cluster.IsOther(cluster) }); i >= 0 {
			w.tracker = w.others[i]
			w.others = slices.Delete(w.others, i, i+1)
		}
	}
	w.tracker.cluster = w.tracker.cluster.With(cluster)
}

// learnLayout reads whom to sample from a diagnosis, which costs the cluster nothing.
// While the API is down, the last known layout keeps the local etcd in view.
func (w *watcher) learnLayout(ctx context.Context, o *run.Origin, d *diagnosis) {
	complete := func(s *collectors.Snapshot) bool {
		if s == nil {
			return false
		}
		_, gap := cluster.Instances.One(s)
		return gap == nil
	}
	src, _ := o.Views()
	if !o.Node {
		rec, err := capture.Open(bytes.NewReader(d.capture))
		if err != nil {
			return
		}
		src = rec
	} else if src == nil || complete(w.layout) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	if s := collectors.Collect(ctx, src, d.from, 0, collectors.Options{}, layoutFacts...).Snapshot; complete(s) || !complete(w.layout) {
		w.layout = s
	}
}

func describe(r *report.Report) string {
	s := r.Cluster.Name
	if s == "" {
		s = "the cluster"
	}
	if n := r.Totals.Unknown; n > 0 {
		s += fmt.Sprintf(" (%s unknown; ktriage doctor says why)", checks.Count(n, "finding"))
	}
	return s
}

// hindered says once why watching does not work, and once that it does again. Empty means that it works.
func (w *watcher) hindered(why string) {
	switch {
	case why == w.trouble:
	case why == "":
		w.env.Note("watching again")
	default:
		w.env.Note("%s", why)
	}
	w.trouble = why
}

// emit prints events, and saves the captures of the episodes that they close.
func (w *watcher) emit(events []event) {
	for _, e := range events {
		l := newLine(e, w.env.Now())
		if e.kind == ended || e.kind == stillOpen {
			l.Capture = w.save(e, l)
		}
		text := w.env.Rename(l.text())
		if w.opts.JSON {
			text = l.json()
		}
		if _, err := fmt.Fprintln(w.env.Stdout, text); err != nil {
			w.broken = fmt.Errorf("write to standard output: %w", err)
		}
	}
}

// save returns the path of the episode's capture. If there is none, it says why.
func (w *watcher) save(e event, l line) string {
	if e.during == nil {
		w.env.Note("no capture of %s: the buffer was full", l.Target)
		return ""
	}
	var after []byte
	if last := w.tracker.last.capture; e.kind == ended && &last[0] != &e.during[0] {
		after = last
	}
	path, err := w.folder.save(l.From, func(to io.Writer) error {
		return capture.WriteEpisode(to, capture.Episode{
			Check: string(l.Check), Target: l.Target, From: l.From, To: l.Time, Approximate: l.Approximate, Open: e.kind == stillOpen,
		}, e.before, e.during, after)
	})
	if err != nil {
		w.env.Note("cannot save the capture of %s: %v", l.Target, err)
		return ""
	}
	if err := w.folder.prune(path); err != nil {
		w.env.Note("cannot delete old captures: %v", err)
	}
	return path
}
