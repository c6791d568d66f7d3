// Package matrix tries ktriage on every fault there is, and on healthy clusters
// of every shape: the measure of whether its first line is the true cause.
package matrix

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
)

// Config says what to try and how.
type Config struct {
	// Ktriage is the program under test.
	Ktriage string
	// Base are the options of the labs, but for what a fault needs.
	Base cluster.Options
	// Up starts a lab.
	Up func(context.Context, cluster.Options) (*cluster.Lab, error)
	// Pristine leaves out the chronic trouble and the earlier faults. Healthy shapes never have them.
	Pristine bool
	// RecordDir, if set, gets a recording of each fault with its expectation. It needs Pristine.
	RecordDir string
	// CaptureDir, if set, gets a capture of each fault, and of the last runs after its repair.
	CaptureDir string
	// Progress gets what happens, line by line.
	Progress io.Writer
	// Verbose shows each report whole, not only those that are wrong.
	Verbose bool
}

// Result is what came of one fault.
type Result struct {
	Fault  faults.Fault
	Report Report
	// Wrong lists what is wrong with the report.
	Wrong []string
	// Err is why there is no report to judge.
	Err error
	// Effect is how long the fault took to show.
	Effect time.Duration
	// LivedIn says that the cluster had a past and chronic trouble. Chronic counts the problems that were left out of
	// Report for it, and Buried says that one of them came before a fault that matters more.
	LivedIn bool
	Chronic int
	Buried  bool
	// Recovery is nil if the fault was not repaired.
	Recovery *Recovery
}

// Right says whether ktriage was.
func (r Result) Right() bool { return r.Err == nil && len(r.Wrong) == 0 }

// Run tries all faults, one after another. Those that need no lab of their own
// share one. A pristine lab is replaced when a fault leaves scars.
func Run(ctx context.Context, c Config, list []faults.Fault) []Result {
	m := &runner{Config: c}
	defer func() {
		if err := m.down(ctx); err != nil {
			fmt.Fprintln(c.Progress, err)
		}
	}()
	var results []Result
	for _, f := range list {
		if ctx.Err() != nil {
			break
		}
		r := m.try(ctx, f)
		results = append(results, r)
		m.tell(r)
	}
	return results
}

// Diagnose injects f and judges what ktriage reports. On a lived-in lab, repaired is when the last fault ended: doctor
// runs no sooner than ClearWithin after that. It is zero on a pristine lab.
func (c Config) Diagnose(ctx context.Context, lab *cluster.Lab, f faults.Fault, repaired time.Time) Result {
	r := Result{Fault: f, LivedIn: !repaired.IsZero()}
	start := time.Now()
	if r.Err = faults.Inject(ctx, lab, f); r.Err != nil {
		return r
	}
	r.Effect = time.Since(start)
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(repaired.Add(ClearWithin))):
	}
	flags := c.capture(f, "")
	if c.RecordDir != "" {
		flags = []string{"--record", recording(c.RecordDir, f)}
	}
	switch r.Report, r.Err = c.doctor(ctx, lab, f, flags...); {
	case r.Err != nil:
	case r.LivedIn:
		r.judgeLivedIn()
	default:
		if r.Wrong = Judge(r.Report, f); c.RecordDir != "" {
			r.Err = saveExpectation(c.RecordDir, r)
		}
	}
	return r
}

// doctor runs ktriage from where f is to be seen.
func (c Config) doctor(ctx context.Context, lab *cluster.Lab, f faults.Fault, flags ...string) (Report, error) {
	if f.OnNode {
		return DoctorOnNode(ctx, c.Ktriage, lab, flags...)
	}
	r, err := Doctor(ctx, c.Ktriage, lab, append(EtcdFlags(lab), flags...)...)
	r.History = lab.History
	return r, err
}

// capture returns the flags that save a run in CaptureDir, if there is one.
func (c Config) capture(f faults.Fault, suffix string) []string {
	if c.CaptureDir == "" {
		return nil
	}
	return []string{"--record", filepath.Join(c.CaptureDir, f.Name+suffix+".tar.gz")}
}

// lifetime is how long a lab is reused. After an hour, the leader changes that the faults cause amount to flapping.
const lifetime = 45 * time.Minute

type runner struct {
	Config
	lab *cluster.Lab
	// options are those that lab was made with, and started is when.
	options cluster.Options
	started time.Time
	// repaired is when the earlier faults of a lived-in lab ended; zero for a pristine one.
	repaired time.Time
}

func (m *runner) try(ctx context.Context, f faults.Fault) Result {
	livedIn := !m.Pristine && !f.Healthy()
	if err := m.ready(ctx, f.Options(m.Base), livedIn); err != nil {
		return Result{Fault: f, Err: errors.Join(err, m.down(ctx))}
	}
	r := m.Diagnose(ctx, m.lab, f, m.repaired)
	if r.Err == nil && !f.Healthy() && !f.Permanent {
		m.Recover(ctx, m.lab, &r)
	}
	if !m.reuse(ctx, r) {
		r.Err = errors.Join(r.Err, m.down(ctx))
	}
	return r
}

// reuse prepares the lab for the next fault, and reports whether it is fit for one.
func (m *runner) reuse(ctx context.Context, r Result) bool {
	switch {
	case r.Fault.Lab != nil, r.Err != nil, time.Since(m.started) > lifetime:
		return false
	case r.Recovery != nil && !r.Recovery.Cleared(): // it would be blamed on the next fault
		return false
	case r.LivedIn:
		// The logs stay. The restarts of several faults in a row would be a crash loop.
		return m.lab.ForgetRestarts(ctx) == nil
	}
	return !r.Fault.Scars && faults.Heal(ctx, m.lab) == nil
}

// ready makes sure that there is a healthy lab with these options.
func (m *runner) ready(ctx context.Context, want cluster.Options, livedIn bool) error {
	if m.lab != nil && reflect.DeepEqual(m.options, want) && livedIn != m.repaired.IsZero() {
		return nil
	}
	if err := m.down(ctx); err != nil {
		return err
	}
	lab, err := m.Up(ctx, want)
	if err != nil {
		return errors.Join(err, cluster.Down(ctx, want.Dir))
	}
	m.lab, m.options, m.started, m.repaired = lab, want, time.Now(), time.Time{}
	if livedIn {
		err = faults.LiveIn(ctx, lab)
		m.repaired = time.Now()
	}
	return err
}

func (m *runner) down(ctx context.Context) error {
	if m.lab == nil {
		return nil
	}
	dir := m.lab.Options.Dir
	m.lab = nil
	// What was begun is taken down, whatever ended the run.
	return cluster.Down(context.WithoutCancel(ctx), dir)
}

func (m *runner) tell(r Result) {
	fmt.Fprintf(m.Progress, "%s %s: %s (effect after %.0f s, told in %.1f s, cleared after: %s)\n",
		r.grade(), r.Fault.Name, r.first(), r.Effect.Seconds(), r.Report.Took.Seconds(), r.cleared())
	for _, w := range r.Wrong {
		fmt.Fprintf(m.Progress, "\t%s\n", w)
	}
	if r.Recovery != nil {
		for _, c := range []*Clearance{r.Recovery.Plain.Previous, r.Recovery.Logs.Previous} {
			if c != nil {
				fmt.Fprintf(m.Progress, "\tafter %.0f s: %s\n", c.After.Seconds(), c.reason())
			}
		}
	}
	if r.Err == nil && (m.Verbose || !r.Right()) {
		fmt.Fprintf(m.Progress, "\t%s\n", strings.ReplaceAll(strings.TrimSpace(r.Report.String()), "\n", "\n\t"))
	}
}

// first is the first problem, in words.
func (r Result) first() string {
	switch {
	case r.Err != nil:
		return "not tried: " + r.Err.Error()
	case len(r.Report.Problems) == 0:
		return "nothing found"
	}
	p := r.Report.Problems[0]
	return fmt.Sprintf("%s of %s: %s", p.Check, p.Target, p.Summary)
}
