package generate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// The modes of a series of repairs.
const (
	// WithRecord is doctor where it has run on the healthy cluster before.
	WithRecord Mode = "with-record"
	// WithoutRecord is doctor where it has never run.
	WithoutRecord Mode = "without-record"
)

var repairModes = []Mode{WithRecord, WithoutRecord}

// A Repair is what came of the first repair that one build printed in one mode.
type Repair struct {
	// Status is that of the report, and Problem its first problem. Both are empty if doctor printed no report.
	Status  string `json:"status"`
	Problem string `json:"problem,omitempty"`
	// Saved is the path of the report and the capture, without .json and .tar.gz.
	Saved string `json:"saved"`
	// ClusterWide lists the functions that failed in the whole cluster when doctor ran.
	ClusterWide []Function     `json:"clusterWide,omitempty"`
	Pasted      []trial.Pasted `json:"pasted,omitempty"`
	// Shared is set if the commands were pasted for another mode or build, which printed the same.
	Shared bool   `json:"shared,omitempty"`
	Effect Effect `json:"effect"`
	// Deliberate is set for a fault that follows a deliberate change.
	Deliberate Survival `json:"deliberate,omitempty"`
	// Detail says why nothing was pasted, what still fails, or what the repair has harmed.
	Detail string `json:"detail,omitempty"`
	// Seconds is the time from the first command to the verdict.
	Seconds int `json:"seconds"`
}

// An attempt is one build in one mode.
type attempt struct {
	// build is an index of the subjects.
	build int
	mode  Mode
	// lines are from its latest report. It has none if there is nothing to paste.
	lines []trial.Line
	// result has an Effect once the attempt is over.
	result Repair
}

func (a *attempt) over() bool { return a.result.Effect != "" }

// countsFor reports whether pasting a's repair also shows what other's would do.
// ktriage fix revert depends on the record, and every command of ktriage on the build.
func (a *attempt) countsFor(other *attempt) bool {
	has := func(text string) bool {
		return slices.ContainsFunc(a.lines, func(l trial.Line) bool { return strings.Contains(l.Command, text) })
	}
	return slices.Equal(a.lines, other.lines) && !has("fix revert") && (a.build == other.build || !has("ktriage"))
}

// tryRepairs makes a change as often as the builds and modes have different repairs for it.
func (b *Bench) tryRepairs(ctx context.Context, c Change, j job) error {
	start := time.Now()
	var attempts []*attempt
	for i, build := range b.Plan.Builds {
		if j.Needs(build) {
			for _, mode := range repairModes {
				attempts = append(attempts, &attempt{build: i, mode: mode})
			}
		}
	}
	verdict, err := b.breakAndRepair(ctx, c, attempts)
	for err == nil && verdict.Breaking() {
		open := slices.DeleteFunc(slices.Clone(attempts), (*attempt).over)
		if len(open) == 0 {
			break
		}
		err = b.breakAgain(ctx, c.ID, open)
	}
	if err != nil {
		return err
	}
	seconds := trial.SecondsSince(start)
	for _, build := range j.Builds {
		result := Trial{Label: c.Label, Verdict: verdict, Repairs: map[Mode]Repair{}, Seconds: seconds}
		for _, a := range attempts {
			if b.subjects[a.build].ID == build.ID && a.over() {
				result.Repairs[a.mode] = a.result
				fmt.Fprintf(b.Log, "  %s, %s: %s %.200q\n", build.Name, a.mode, a.result.Effect, a.result.Detail)
			}
		}
		if err := j.Save(build, result); err != nil {
			return err
		}
	}
	fmt.Fprintf(b.Log, "  done in %d s\n", seconds)
	return nil
}

// breakAgain repeats a breaking change. If it now has no effect, an earlier repair has left something behind,
// and the change gets one more try on a new cluster.
func (b *Bench) breakAgain(ctx context.Context, id string, open []*attempt) error {
	for range 2 {
		c, err := b.readyFor(ctx, id)
		if err != nil {
			return err
		}
		if verdict, err := b.breakAndRepair(ctx, c, open); err != nil || verdict.Breaking() {
			return err
		}
		b.healthy = false
	}
	return errors.New("it broke the cluster once, and not when it was repeated")
}

// readyFor makes the cluster healthy, and returns a change as derived from it. A new cluster has its own keys and files.
func (b *Bench) readyFor(ctx context.Context, id string) (Change, error) {
	changes, err := b.Ready(ctx)
	if err != nil {
		return Change{}, fmt.Errorf("%w: %w", trial.ErrNoLab, err)
	}
	i := slices.IndexFunc(changes, func(c Change) bool { return c.ID == id })
	if i < 0 {
		return Change{}, errors.New("the new cluster does not have this change")
	}
	return changes[i], nil
}

// breakAndRepair makes the change, pastes at most one repair, and resets the cluster. It returns what the change broke.
// If that is anything, at least one of the attempts is over.
func (b *Bench) breakAndRepair(ctx context.Context, c Change, open []*attempt) (Verdict, error) {
	b.healthy = false
	w, err := b.prepare(ctx, open)
	if err != nil {
		return Verdict{}, err
	}
	fmt.Fprintln(b.Log, "  making the change")
	if err := b.apply(ctx, c); err != nil {
		return Verdict{}, err
	}
	changed := time.Now()
	confirmed, before, err := b.awaitFault(ctx, c, w, open)
	if err != nil {
		return Verdict{}, err
	}
	verdict, effect := confirmed.verdict(), Unchanged
	if verdict.Breaking() {
		wide := confirmed.clusterWide(len(b.lab.Nodes))
		fmt.Fprintf(b.Log, "  breaks %v, cluster-wide %v: %s\n", verdict.Broken, wide, verdict.failedSteps())
		for _, a := range open {
			if a.result.ClusterWide = wide; len(a.lines) == 0 {
				a.result.Effect = Unchanged
			}
		}
		if effect, err = b.repairOnce(ctx, w, before, open); err != nil {
			return Verdict{}, err
		}
	} else {
		fmt.Fprintln(b.Log, "  harmless")
	}
	if effect != Worse {
		b.resetOrDiscard(ctx, c, before)
		return verdict, nil
	}
	control, err := b.withoutRepair(ctx, c.ID, time.Since(changed))
	if err != nil {
		fmt.Fprintf(b.Log, "  cannot repeat the fault without a repair, so the verdict stands: %v\n", err)
		return verdict, nil
	}
	for _, a := range open {
		if a.result.Effect == Worse {
			a.result.Effect, a.result.Detail = judge(before.worstWith(control), w.last)
		}
	}
	return verdict, nil
}

// withoutRepair measures a change on a new cluster at the given age. Some faults spread by themselves:
// a node turns NotReady long after its kubelet has stopped, and its pods are evicted later still.
func (b *Bench) withoutRepair(ctx context.Context, id string, age time.Duration) (measurement, error) {
	fmt.Fprintf(b.Log, "  repeating the fault for %.0f s without a repair\n", age.Seconds())
	c, err := b.readyFor(ctx, id)
	if err != nil {
		return measurement{}, err
	}
	b.healthy = false
	w, err := b.prepare(ctx, nil)
	if err != nil {
		return measurement{}, err
	}
	if err := b.apply(ctx, c); err != nil {
		return measurement{}, err
	}
	changed := time.Now()
	if _, _, err := b.awaitFault(ctx, c, w, nil); err != nil {
		return measurement{}, err
	}
	if err := trial.Sleep(ctx, age-time.Since(changed)); err != nil {
		return measurement{}, err
	}
	control, err := w.measure(ctx)
	if err == nil {
		b.resetOrDiscard(ctx, c, control)
	}
	return control, err
}

func (b *Bench) resetOrDiscard(ctx context.Context, c Change, broken measurement) {
	err := b.reset(ctx, c, broken.found.verdict())
	if b.healthy = err == nil; !b.healthy {
		fmt.Fprintf(b.Log, "  the cluster will be replaced: %v\n", err)
	}
}

const (
	// The reading probes may fail for this long because an add-on or the control plane restarts, rather than because of the fault.
	addOnRestartLimit = 15 * time.Second
	restartLimit      = diagnoseAfter - attemptLimit
	// effectLimit is how long a scripted fault has to show. A node becomes NotReady after 50 s.
	effectLimit = 90 * time.Second
)

// awaitRestarts waits until the reading probes pass, or a restart can no longer explain their failure.
func (p *prober) awaitRestarts(ctx context.Context, c Change, changed time.Time) findings {
	found := p.settle(ctx, changed, addOnRestartLimit-time.Since(changed), c.Nodes, c.Restart)
	controlPlaneRuns := found[stepSomeInstance].passed && found[stepEveryInstance].err == nil
	if controlPlaneRuns && p.caughtUp(ctx, changed, c.Nodes, c.Restart) == nil {
		return found
	}
	return p.settle(ctx, changed, restartLimit-time.Since(changed), c.Nodes, c.Restart)
}

// awaitFault runs doctor between two rounds of the probes, until both fail alike or the change has proved harmless.
// It returns the findings that both rounds share, and the last measurement.
func (b *Bench) awaitFault(ctx context.Context, c Change, w *watch, open []*attempt) (findings, measurement, error) {
	changed := time.Now()
	for {
		found := b.prober.awaitRestarts(ctx, c, changed)
		if c.Kind == Scripted {
			b.prober.tryRedeploy(ctx)
		}
		last := measurement{found: found}
		var err error
		if !found.verdict().Breaking() {
			if last, err = w.measure(ctx); err != nil {
				return nil, last, err
			}
		}
		confirmed := last.found
		if confirmed.verdict().Breaking() {
			if err := b.diagnose(ctx, c, open); err != nil {
				return nil, last, err
			}
			if last, err = w.measure(ctx); err != nil {
				return nil, last, err
			}
			confirmed = confirmed.confirmedBy(last.found)
		}
		// A round that fails in another way than the one before it needs a further round to confirm it.
		mayYetShow := c.Kind == Scripted || last.found.verdict().Breaking()
		if confirmed.verdict().Breaking() || !mayYetShow || time.Since(changed) > effectLimit {
			return confirmed, last, ctx.Err()
		}
	}
}

// repairOnce pastes the repair of the first attempt that is not over, and ends all those for which that counts.
func (b *Bench) repairOnce(ctx context.Context, w *watch, before measurement, open []*attempt) (Effect, error) {
	i := slices.IndexFunc(open, func(a *attempt) bool { return !a.over() })
	if i < 0 {
		return Unchanged, nil
	}
	start, first := time.Now(), open[i]
	pasted, err := b.paste(ctx, first)
	if err != nil {
		return "", err
	}
	effect, detail, err := b.awaitEffect(ctx, w, before, pasted[len(pasted)-1].Succeeded())
	if err != nil {
		return "", err
	}
	for _, a := range open[i:] {
		if a == first || first.countsFor(a) {
			r := &a.result
			r.Pasted, r.Shared, r.Effect, r.Detail, r.Seconds = pasted, a != first, effect, detail, int(time.Since(start).Seconds())
		}
	}
	fmt.Fprintf(b.Log, "  %s after %d s\n", effect, first.result.Seconds)
	return effect, nil
}

const (
	// failedWait is how long a cluster has to heal after a command that failed.
	failedWait = 30 * time.Second
	// flappingLimit is how long after its time a cluster may go on changing between two effects.
	flappingLimit = time.Minute
)

// awaitEffect probes until two rounds in a row find the cluster healed, or its time is up. Harm also needs two rounds.
func (b *Bench) awaitEffect(ctx context.Context, w *watch, before measurement, succeeded bool) (Effect, string, error) {
	pasted, wait := time.Now(), b.Wait
	if !succeeded {
		wait = min(wait, failedWait)
	}
	for previous := Unchanged; ; {
		if left := wait - time.Since(pasted); left > 0 {
			b.prober.settle(ctx, pasted, left, nil, nil)
		}
		after, err := w.measure(ctx)
		if err != nil {
			return "", "", err
		}
		effect, detail := judge(before, after)
		repeated, elapsed := effect == previous, time.Since(pasted)
		switch {
		case effect == Healed && repeated, effect == Unchanged && elapsed > wait, effect == Worse && repeated && elapsed > b.Wait:
			return effect, detail, nil
		case elapsed > b.Wait+flappingLimit && previous != Unchanged:
			return Unchanged, "the probes pass and fail in turn", nil
		}
		previous = effect
	}
}
