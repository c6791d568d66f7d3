package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// maxExits ends the wait early. One or two exits can be bad luck, such as a port that is still in use.
const maxExits = 3

// errNotObserved is the result of a wait that had no time to look at the node.
var errNotObserved = errors.New("nothing could be observed")

// pollUntil calls a condition at once and then after each pause, until it is true or fails, or the context ends.
func (n *Node) pollUntil(ctx context.Context, condition wait.ConditionWithContextFunc) error {
	const immediate, sliding = true, true
	return n.poll.DelayFunc().Until(ctx, immediate, sliding, condition)
}

// A healthWatch follows the node after a write, from one view to the next.
type healthWatch struct {
	*Edit
	direction txn.Direction
	want      expectation

	began time.Time
	// hasTriedKubelet is set once the kubelet was found stuck, and kubeletFailure says why no restart has helped.
	hasTriedKubelet bool
	kubeletFailure  string
	// closedSince is since when the API server that ran before the edit has refused connections.
	closedSince time.Time

	exited    map[string]bool // the readers' containers that have exited since the write
	lastWords string          // of the latest of those

	problem   error     // why the wait is not over
	view      view      // the latest
	viewed    time.Time // when that was taken
	since     time.Time // since when all is healthy; zero if something is not
	processes []string  // of the needed parts, at that time
	early     *earlyRun // on those processes; may be nil
}

// A steadyState is a node on which the needed parts have stayed healthy.
type steadyState struct {
	view   view
	since  time.Time
	passed []exercise.Name // meanwhile
}

// awaitHealthy waits until the needed parts have restarted and stayed healthy. It returns unobserved if there is no
// time to look.
func (e *Edit) awaitHealthy(ctx context.Context, d txn.Direction, want expectation, unobserved error) (steadyState, error) {
	w := &healthWatch{Edit: e, direction: d, want: want, began: time.Now(), exited: map[string]bool{}, problem: unobserved}
	err := e.node.pollUntil(ctx, w.isSteady)
	if wait.Interrupted(err) {
		err = w.problem
	}
	if err != nil {
		w.early.abandon()
		w.early.wait() // for the deletion of its test objects
		return steadyState{}, err
	}
	return steadyState{view: w.view, since: w.since, passed: w.early.wait()}, nil
}

// isSteady looks at the node once. It returns an error if waiting longer cannot help.
func (w *healthWatch) isSteady(ctx context.Context) (bool, error) {
	isHolding := !w.since.IsZero() && !w.isHoldOver()
	if isHolding && time.Since(w.viewed) < w.node.steady/viewsPerHold {
		return false, nil
	}
	v := w.observe(ctx, w.direction)
	if ctx.Err() != nil { // the requests were cut short
		return false, nil
	}
	if w.isOverwritten(ctx, w.direction) {
		return false, txn.ErrChanged
	}
	w.view, w.viewed = v, time.Now()
	needed := w.needed(v, w.direction, w.want)
	readers := w.examineReaders(ctx, needed)
	if readers.notRestarted != "" {
		w.endShutdown(ctx, readers.notRestarted)
		w.helpKubelet(ctx, v[readers.notRestarted])
		w.startOver(fmt.Errorf("%s was not restarted with the content of the file%s", readers.notRestarted, prefixed("; ", w.kubeletFailure)))
		return false, nil
	}
	if w.readersAreHealthy(v) {
		w.hastenLeaseHolders(ctx, v)
	}
	if w.readersAreHealthy(v) && w.direction == txn.Forward {
		w.hastenDependents(ctx, v)
	}
	needed = without(needed, readers.blocked)
	for _, name := range needed {
		if !v[name].ok() {
			return false, w.noteUnhealthy(ctx, name, readers.exits)
		}
	}
	if processes := v.processes(needed); w.since.IsZero() || !slices.Equal(processes, w.processes) {
		w.startOver(fmt.Errorf("the node had not stayed healthy for %s", w.node.steady))
		w.since, w.processes = time.Now(), processes
		if readers.whyBlocked == "" {
			w.startExercises(ctx)
		}
		return false, nil
	}
	if !w.isHoldOver() {
		return false, nil
	}
	if readers.whyBlocked != "" {
		return false, notVerified(readers.whyBlocked)
	}
	return true, nil
}

// helpKubelet restarts the kubelet once, if it keeps the pod of a manifest that the edit has replaced.
func (w *healthWatch) helpKubelet(ctx context.Context, in part) {
	keepsOldPod := w.want.pod != nil && w.stale[in.sandbox]
	if keepsOldPod && w.mayRestartKubelet && !w.hasTriedKubelet && w.node.needsKubeletRestart(ctx, in, w.began) {
		w.hasTriedKubelet = true
		if err := w.node.restartStuckKubelet(ctx, w.want.pod, in.sandbox); err != nil {
			w.kubeletFailure = err.Error()
		}
	}
}

// A readerStatus describes the readers of the edited files in one view.
type readerStatus struct {
	notRestarted string   // one that still runs with the previous content
	exits        int      // since the write
	blocked      []string // those that cannot be healthy because of an earlier fault
	whyBlocked   string
}

func (w *healthWatch) examineReaders(ctx context.Context, needed []string) (status readerStatus) {
	for _, name := range w.kind.readers(w.view) {
		in := w.view[name]
		if w.isStale(in) || (slices.Contains(needed, name) && w.hasOtherArgs(in)) {
			status.notRestarted = name
			continue
		}
		w.noteExits(ctx, name)
		status.exits = max(status.exits, len(w.exited), in.exits)
		if w.direction == txn.Back {
			continue
		}
		if in.ok() {
			w.hasServed = true
			continue
		}
		status.whyBlocked = w.explainBlocked(ctx, in)
		if status.whyBlocked != "" {
			status.blocked = append(status.blocked, name)
		}
	}
	return status
}

func (w *healthWatch) isStale(in part) bool {
	return (in.sandbox != "" && w.stale[in.sandbox]) || (in.process != "" && w.stale[in.process])
}

func (w *healthWatch) hasOtherArgs(in part) bool {
	return w.want.pod != nil && in.running && !startedWith(in.args, w.want.pod)
}

// noteExits remembers the containers of a reader that have exited since the write.
func (w *healthWatch) noteExits(ctx context.Context, name string) {
	for _, c := range slices.Backward(w.view[name].runs) {
		if c.Exited && !w.before[name].ran(c.ID) && !w.exited[c.ID] {
			w.exited[c.ID] = true
			w.lastWords = w.node.lastError(ctx, c)
		}
	}
}

// explainBlocked says which earlier fault keeps a reader from being healthy, or returns "".
func (w *healthWatch) explainBlocked(ctx context.Context, in part) string {
	if w.want.waitsFor != nil {
		return w.want.waitsFor(ctx, w.view)
	}
	return w.explainDependency(ctx, in)
}

// noteUnhealthy makes an unhealthy part the reason to wait. It returns an error if the part will not recover.
func (w *healthWatch) noteUnhealthy(ctx context.Context, name string, exits int) error {
	isReader := slices.Contains(w.kind.readers(w.view), name)
	lastError := w.lastErrorOf(ctx, name, isReader)
	if isReader && w.direction == txn.Forward {
		if w.want.isOtherFault != nil && w.want.isOtherFault(lastError) {
			const text = "%s no longer fails on the edited flag, but on another: %s; run ktriage doctor again"
			return notVerified(fmt.Sprintf(text, name, lastError))
		}
		if exits >= maxExits {
			return fmt.Errorf("%s exited %d times%s", name, exits, prefixed(": ", lastError))
		}
	}
	w.startOver(fmt.Errorf("%w%s", w.view.unhealthy(name), prefixed("; last error: ", lastError)))
	return nil
}

// lastErrorOf returns why a part fails, in its own words or the kubelet's.
func (w *healthWatch) lastErrorOf(ctx context.Context, name string, isReader bool) string {
	in := w.view[name]
	switch {
	case name == kubelet:
		return errorIn(w.node.kubeletLog(ctx))
	case name == runtime && isReader:
		return errorIn(w.node.unitLog(ctx, in.unit))
	case isReader && w.lastWords != "":
		return w.lastWords
	case len(in.runs) > 0:
		return w.node.lastError(ctx, in.runs[0])
	case isReader:
		return w.node.kubeletLog(ctx).About(name)
	}
	return ""
}

func (w *healthWatch) startOver(problem error) {
	w.problem = problem
	w.since = time.Time{}
	w.early.abandon()
}

func (v view) processes(names []string) (processes []string) {
	for _, name := range names {
		processes = append(processes, v[name].process)
	}
	return processes
}

// unhealthy returns the error for a part that does not work.
func (v view) unhealthy(name string) error {
	return fmt.Errorf("%s is not healthy: %s", name, cmp.Or(v[name].problem, "it is gone"))
}

// without returns the names that are not among the excluded ones.
func without(names, excluded []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(excluded, name) })
}
