package sequence

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// A world has named values, which the real transaction engine edits with "fix object NAME VALUE".
type world struct {
	t       *testing.T
	values  map[string]string
	edits   journal.Dir
	store   Store
	cluster Cluster
	// verified has the values that have passed their verification, and harmful those that cannot.
	verified, harmful map[string]bool
	// held has the values whose edit must not be rolled back without the operator.
	held map[string]bool
	// killAfter counts down at each point where a process can die. The world is killed when it reaches 0.
	killAfter int
	// asked has the questions after the plan's own, and agrees is the answer to each.
	asked  []string
	agrees bool
}

type killed struct{}

func newWorld(t *testing.T) *world {
	return &world{
		t: t, values: map[string]string{"a": "old", "b": "old", "c": "old"}, verified: map[string]bool{},
		edits: journal.Dir(t.TempDir()), store: StoreIn(t.TempDir()), cluster: Cluster{Context: "prod"},
	}
}

func (w *world) mayDie() {
	if w.killAfter--; w.killAfter == 0 {
		panic(killed{})
	}
}

// survives reports whether a function has returned without being killed.
func survives(f func()) (ok bool) {
	defer func() {
		if r := recover(); r != nil && r != (killed{}) {
			panic(r)
		}
	}()
	f()
	return true
}

type valueEdit struct {
	*world
	name, before, after string
}

func (e valueEdit) content(d txn.Direction) string {
	if d == txn.Forward {
		return e.after
	}
	return e.before
}

func (e valueEdit) State(context.Context) (txn.State, error) {
	return map[string]txn.State{e.before: txn.Before, e.after: txn.After}[e.values[e.name]], nil
}

func (e valueEdit) Preview(_ context.Context, d txn.Direction) (txn.Preview, error) {
	line := func(value string) []byte { return []byte(e.name + "=" + value + "\n") }
	return txn.Preview{Diff: txn.Diff(e.name, line(e.values[e.name]), e.name, line(e.content(d)))}, nil
}

func (e valueEdit) Write(_ context.Context, d txn.Direction) error {
	e.mayDie()
	e.values[e.name] = e.content(d)
	e.verified[e.name] = false
	e.mayDie()
	return nil
}

func (e valueEdit) Verify(_ context.Context, d txn.Direction) error {
	e.mayDie()
	if d == txn.Forward && e.harmful[e.name] {
		return errors.New("it does not start")
	}
	e.verified[e.name] = true
	return nil
}

func (e valueEdit) Hold(context.Context, txn.Direction) error {
	if e.held[e.name] {
		return errors.New("its data may be migrated")
	}
	return nil
}

func (w *world) engine(ctx context.Context, call Call) (Result, error) {
	w.mayDie()
	c := console.Console{Stdout: call.Stdout, Stderr: new(strings.Builder), Now: time.Now, Proxy: call.Proxy}
	runner := txn.Runner{Console: c, Journal: w.edits, Confirm: c.Confirm, DryRun: call.Args.Has("dry-run"), ID: call.EditID}
	var err error
	if call.Args.Is("fix", "undo") {
		err = w.undo(ctx, runner, call.Args)
	} else {
		name, value := call.Args[2], call.Args[3]
		item := journal.Item{Name: name, Before: []byte(w.values[name]), After: value}
		err = runner.Run(ctx, &journal.Entry{Target: name, Items: []journal.Item{item}}, valueEdit{w, name, w.values[name], value})
	}
	w.mayDie()
	switch failure, failed := errors.AsType[*txn.Failure](err); {
	case err == nil:
		return Changed, nil
	case errors.Is(err, txn.ErrNoChange):
		return Unneeded, err
	case failed && failure.Restored:
		return Restored, err
	case failed:
		return Stopped, err
	}
	return Refused, err
}

func (w *world) undo(ctx context.Context, runner txn.Runner, args command.Args) error {
	entries, _ := w.edits.Entries()
	for _, e := range entries {
		item := e.Items[0]
		switch {
		case e.ID != args[2], !e.Stage.Unfinished() && args[3] == "--"+ScopeFlag+"="+string(Unfinished):
		case !e.Stage.InEffect():
			return nil
		default:
			runner.ObeysHold = args[3] == "--"+ScopeFlag+"="+string(Unfinished)
			return runner.Undo(ctx, e, valueEdit{w, item.Name, string(item.Before), item.After})
		}
	}
	return txn.ErrNoChange
}

func (w *world) Show(string)              {}
func (w *world) Begin(*Record, int)       { w.mayDie() }
func (w *world) End(*Record, int, string) { w.mayDie() }

func (w *world) Reconfirm(_ context.Context, preview string) bool {
	w.asked = append(w.asked, preview)
	return w.agrees
}

func (w *world) Decide(_ context.Context, question string) bool {
	w.asked = append(w.asked, question)
	return w.agrees
}

func (w *world) runner() *Runner {
	return &Runner{Engine: w.engine, Store: w.store, Operator: w, Cluster: func() Cluster { return w.cluster }}
}

// plan saves a new plan that sets each value to "new".
func (w *world) plan() *Record {
	record := &Record{ID: "abc123", Cluster: w.cluster, Stage: Applying}
	for _, name := range []string{"a", "b", "c"} {
		remedy := report.Remedy{Role: checks.Repair, Undo: effect.Journal}
		record.Steps = append(record.Steps, Step{Remedy: remedy, Args: command.Args{"fix", "object", name, "new"}, State: Pending})
	}
	unlock, err := w.store.Lock(record.ID)
	w.must(err)
	defer unlock()
	w.must(w.store.Save(record))
	return record
}

// apply and takeBack start from the saved record, as a new process does.
func (w *world) apply() error {
	runner, record := w.runner(), w.saved()
	if _, err := runner.Preview(w.t.Context(), record); err != nil {
		return err
	}
	return runner.Apply(w.t.Context(), record)
}

func (w *world) takeBack() error {
	runner, record := w.runner(), w.saved()
	if _, err := runner.PreviewUndo(w.t.Context(), record); err != nil {
		return err
	}
	return runner.Undo(w.t.Context(), record)
}

func (w *world) saved() *Record {
	record, err := w.store.Find("abc123")
	w.must(err)
	return record
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) want(a, b, c string) {
	w.t.Helper()
	if want := map[string]string{"a": a, "b": b, "c": c}; !maps.Equal(w.values, want) {
		w.t.Fatalf("got %v, want %v", w.values, want)
	}
	entries, _ := w.edits.Entries()
	for _, e := range entries {
		if e.Stage.Unfinished() || (e.Stage.InEffect() && !w.verified[e.Target]) {
			w.t.Fatalf("edit %s of %s is %s, and verified: %t", e.ID, e.Target, e.Stage, w.verified[e.Target])
		}
	}
}

// atEveryPoint kills a function at each point in turn, in a new world, and then lets recovery check the rest.
func atEveryPoint(t *testing.T, prepare, kill func(*world) error, recovery func(*world)) {
	for point := 1; ; point++ {
		w := newWorld(t)
		w.plan()
		w.must(prepare(w))
		w.killAfter = point
		if survives(func() { w.must(kill(w)) }) {
			if point < 20 {
				t.Fatalf("there are only %d points", point)
			}
			return
		}
		t.Run(fmt.Sprint(point), func(t *testing.T) {
			w.t = t
			w.agrees = true // a step that was killed before its write has no preview until it is repeated
			recovery(w)
		})
	}
}

func nothing(*world) error { return nil }

func TestKilledPlanIsResumedAndThenUndone(t *testing.T) {
	t.Parallel()
	atEveryPoint(t, nothing, (*world).apply, func(w *world) {
		w.must(w.apply())
		w.want("new", "new", "new")
		w.must(w.takeBack())
		w.want("old", "old", "old")
	})
}

func TestKilledPlanIsUndone(t *testing.T) {
	t.Parallel()
	atEveryPoint(t, nothing, (*world).apply, func(w *world) {
		w.must(w.takeBack())
		w.want("old", "old", "old")
	})
}

func TestKilledUndoIsRepeated(t *testing.T) {
	t.Parallel()
	atEveryPoint(t, (*world).apply, (*world).takeBack, func(w *world) {
		w.must(w.takeBack())
		w.want("old", "old", "old")
	})
}

func TestFailedStepStopsThePlanAndKeepsEarlierOnes(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.harmful = map[string]bool{"b": true}
	stopped, _ := errors.AsType[*StepError](w.apply())
	if stopped == nil || stopped.Step != 1 || w.saved().Stage != Failed {
		t.Fatalf("got %v in the stage %s", stopped, w.saved().Stage)
	}
	w.want("new", "old", "old")
	w.harmful = nil
	w.must(w.apply())
	w.want("new", "new", "new")
}

func TestChangeAfterThePreviewIsNotOverwritten(t *testing.T) {
	w := newWorld(t)
	runner, record := w.runner(), w.plan()
	_, err := runner.Preview(t.Context(), record)
	w.must(err)
	w.values["b"] = "somebody else's"
	if err := runner.Apply(t.Context(), record); !errors.Is(err, txn.ErrNotConfirmed) || len(w.asked) != 1 {
		t.Fatalf("got %v after the questions %q", err, w.asked)
	}
	w.want("new", "somebody else's", "old")
}

func TestUndoKeepsALaterChange(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.must(w.apply())
	w.values["b"] = "later"
	if err := w.takeBack(); err == nil || !strings.Contains(err.Error(), "b has changed") {
		t.Fatalf("got %v", err)
	}
	w.want("new", "later", "old")
}

func TestPlanStaysWithItsCluster(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.cluster.Context = "staging"
	if err := w.apply(); err == nil || !strings.Contains(err.Error(), `the plan is for context "prod"`) {
		t.Fatalf("got %v", err)
	}
	w.want("old", "old", "old")
}

func TestUnverifiedEditDoesNotReachAnotherNode(t *testing.T) {
	w := newWorld(t)
	record := w.plan()
	record.Steps[0].State = Done
	record.Steps[0].Unverified = true
	for i, node := range []string{"cp-1", "cp-1", "cp-2"} {
		record.Steps[i].Remedy.Nodes = []string{node}
	}
	w.must(w.store.Save(record))
	if err := w.apply(); err == nil || len(w.asked) != 1 {
		t.Fatalf("got %v after the questions %q", err, w.asked)
	}
	w.want("old", "new", "old")
}

func TestInterruptedRecipeIsContinuedFromItsOwnPlan(t *testing.T) {
	w := newWorld(t)
	record := w.plan()
	record.Steps = record.Steps[:1]
	record.Steps[0].Args = command.Args{"fix", "etcd-nospace", "--etcd-store", "events", "--allow-down"}
	file := t.TempDir() + "/plan.json"
	var got []string
	runner := w.runner()
	runner.Engine = func(_ context.Context, call Call) (Result, error) {
		got = append(got, call.Args.String())
		w.must(call.OnRecipePlan(file))
		w.must(os.WriteFile(file, nil, 0o600))
		return Stopped, errors.New("a member is down")
	}
	_ = runner.Apply(t.Context(), record)
	_ = runner.Apply(t.Context(), w.saved())
	if len(got) != 2 || got[1] != "ktriage apply "+command.Quote(file)+" --resume --etcd-store events" || w.saved().CanUndo() {
		t.Errorf("got %q", got)
	}
}

func TestDamagedJournalIsRefused(t *testing.T) {
	w := newWorld(t)
	record := w.plan()
	record.Steps[1].Args = command.Args{"serve"}
	w.must(w.store.Save(record))
	if _, err := w.store.Find(record.ID); err == nil || !strings.Contains(err.Error(), "step 2 is not a command of ktriage fix") {
		t.Errorf("got %v", err)
	}
}

func TestUndoFailsIfTheEditIsInNoJournal(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.must(w.apply())
	journaled := w.edits
	w.edits = journal.Dir(t.TempDir())
	if err := w.takeBack(); !errors.Is(err, errEditMissing) {
		t.Fatalf("got %v", err)
	}
	w.edits = journaled
	w.must(w.takeBack())
	w.want("old", "old", "old")
}

func TestStepThatFindsNothingIsSkippedOnlyIfThatIsExpected(t *testing.T) {
	for _, c := range []struct {
		args    command.Args
		state   State
		wantErr bool
	}{
		{command.Args{"fix", "revert", "123456"}, Pending, true},
		{command.Args{"fix", "revert", "123456"}, Started, false},
		{command.Args{"fix", "object", "a/b", "--delete"}, Pending, false},
	} {
		w := newWorld(t)
		record := w.plan()
		record.Steps = []Step{{Args: c.args, State: c.state}}
		runner := w.runner()
		runner.Engine = func(context.Context, Call) (Result, error) { return Inapplicable, errors.New("not found") }
		if err := runner.Apply(t.Context(), record); (err != nil) != c.wantErr {
			t.Errorf("%s when %s: got %v", c.args, c.state, err)
		}
	}
}

func TestServerMayDifferOnlyAfterAnEditOfThisMachine(t *testing.T) {
	step := Step{Remedy: report.Remedy{Place: effect.Node}, Args: command.Args{"fix", "revert", "123456"}, State: Pending}
	record := Record{Cluster: Cluster{Context: "prod", Server: "old"}, Steps: []Step{step}}
	if record.IsFor(Cluster{Context: "prod", Server: "new"}) {
		t.Error("another server is accepted before any edit")
	}
	record.Steps[0].State = Started
	if !record.IsFor(Cluster{Context: "prod", Server: "new"}) || record.IsFor(Cluster{Context: "prod", Flags: " --etcd-store=events"}) {
		t.Error("after the edit, only the server may differ")
	}
}

func TestFinishedRestartIsNotUndone(t *testing.T) {
	restart := Step{Args: command.Args{"fix", "restart", "kubelet"}, State: Done, HasChanged: true, EditIDs: []string{"abc123-1"}}
	if record := (Record{Steps: []Step{restart}}); record.CanUndo() {
		t.Error("an undo would look for the restart's journal entry")
	}
}

// failAndHold leaves the edit of b unfinished and in effect.
func (w *world) failAndHold() {
	w.plan()
	w.harmful = map[string]bool{"b": true}
	w.held = map[string]bool{"b": true}
	if err := w.apply(); err == nil || w.values["b"] != "new" {
		w.t.Fatalf("got %v with the values %v", err, w.values)
	}
	w.harmful = nil
}

func TestResumeDoesNotRollBackAHeldEdit(t *testing.T) {
	w := newWorld(t)
	w.failAndHold()
	if err := w.apply(); err == nil || !strings.Contains(err.Error(), "not restored automatically") || w.values["b"] != "new" {
		t.Fatalf("got %v with the values %v", err, w.values)
	}
	w.must(w.takeBack())
	w.want("old", "old", "old")
}

func TestRestoredStepThatNoLongerFitsEndsThePlan(t *testing.T) {
	w := newWorld(t)
	w.failAndHold()
	w.held = nil
	w.agrees = true
	runner := w.runner()
	runner.Engine = func(ctx context.Context, call Call) (Result, error) {
		if call.Args.Is("fix", "undo") {
			return w.engine(ctx, call)
		}
		return Inapplicable, errors.New("no change has that ID")
	}
	if err := runner.Apply(t.Context(), w.saved()); !errors.Is(err, errOutdated) || w.saved().Stage != Kept {
		t.Fatalf("got %v in the stage %s", err, w.saved().Stage)
	}
	w.want("new", "old", "old")
}

func TestRecipeThatHasGrownIsConfirmedAgain(t *testing.T) {
	for members, wantQuestions := range map[int]int{1: 0, 3: 1} {
		w := newWorld(t)
		record := w.plan()
		record.Steps = []Step{{Args: command.Args{"fix", "etcd-defrag"}, State: Pending}}
		runner := w.runner()
		runner.Engine = func(ctx context.Context, call Call) (Result, error) {
			fmt.Fprintln(call.Stdout, "defragment")
			if call.Args.Has("dry-run") {
				call.OnRecipeSteps(1)
			} else {
				call.OnRecipeSteps(members)
				call.Proxy.Confirm(ctx)
			}
			return Changed, nil
		}
		_, err := runner.Preview(t.Context(), record)
		w.must(errors.Join(err, runner.Apply(t.Context(), record)))
		if len(w.asked) != wantQuestions {
			t.Errorf("%d members: got the questions %q", members, w.asked)
		}
	}
}
