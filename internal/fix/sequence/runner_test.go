package sequence

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A world has named values, which the real transaction engine edits with the action of [set].
type world struct {
	t       *testing.T
	values  map[string]string
	uids    map[string]string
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
	asked  []Difference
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
	p := txn.Preview{Diff: txn.Diff(e.name, line(e.values[e.name]), e.name, line(e.content(d)))}
	p.Binding.Add(e.name, e.uids[e.name], line(e.values[e.name]), line(e.content(d)))
	return p, nil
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
	c := console.Console{Stdout: call.Stdout, Stderr: new(strings.Builder), Now: time.Now}
	runner := txn.Runner{Console: c, Journal: w.edits, Show: call.Operator.Show, Confirm: call.Operator.Confirm, DryRun: call.DryRun, ID: call.EditID}
	var err error
	switch action := call.Action.(type) {
	case *edit.Undo:
		err = w.undo(ctx, runner, action)
	case *edit.Object:
		name, value := action.Name, action.Changes[0].Value
		if action.Changes[0].Op == edit.RollBack {
			value = map[string]string{"old": "new", "new": "old"}[w.values[name]]
		}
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

func (w *world) undo(ctx context.Context, runner txn.Runner, undo *edit.Undo) error {
	entries, _ := w.edits.Entries()
	for _, e := range entries {
		item := e.Items[0]
		switch {
		case e.ID != undo.ID, !e.Stage.Unfinished() && undo.Scope == edit.Unfinished:
		case !e.Stage.InEffect():
			return nil
		default:
			runner.ObeysHold = undo.Scope == edit.Unfinished
			return runner.Undo(ctx, e, valueEdit{w, item.Name, string(item.Before), item.After})
		}
	}
	return txn.ErrNoChange
}

func (w *world) Show(string)              {}
func (w *world) Begin(*Record, int)       { w.mayDie() }
func (w *world) End(*Record, int, string) { w.mayDie() }

func (w *world) Reconfirm(_ context.Context, _ string, d Difference) bool {
	w.asked = append(w.asked, d)
	return w.agrees
}

func (w *world) Decide(context.Context, string) bool {
	w.asked = append(w.asked, Same)
	return w.agrees
}

func (w *world) runner() *Runner {
	return &Runner{Engine: w.engine, Store: w.store, Operator: w, Cluster: func() Cluster { return w.cluster }}
}

func decoded(args ...string) StoredFix {
	fix, err := command.DecodeFix(append(command.Args{"fix"}, args...))
	if err != nil {
		panic(err)
	}
	return StoredFix{fix}
}

func set(name, value string) StoredFix { return decoded("object", "value/"+name, "--set", "v="+value) }

// plan saves a new plan that sets each value to "new".
func (w *world) plan() *Record {
	record := &Record{ID: "abc123", Cluster: w.cluster, Stage: Applying}
	for _, name := range []string{"a", "b", "c"} {
		remedy := report.Remedy{Role: checks.Repair, Undo: effect.Journal}
		record.Steps = append(record.Steps, Step{Remedy: remedy, Fix: set(name, "new"), State: Pending})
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
		t.Fatalf("got %v after the questions %v", err, w.asked)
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
		t.Fatalf("got %v after the questions %v", err, w.asked)
	}
	w.want("old", "new", "old")
}

func TestInterruptedRecipeIsContinuedFromItsOwnPlan(t *testing.T) {
	w := newWorld(t)
	record := w.plan()
	record.Steps = record.Steps[:1]
	record.Steps[0].Fix = decoded("etcd-nospace", "--etcd-store", "events", "--allow-down")
	file := t.TempDir() + "/plan.json"
	var got []string
	runner := w.runner()
	runner.Engine = func(_ context.Context, call Call) (Result, error) {
		got = append(got, call.Args().String())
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
	record.Steps[1].Fix.Action = foreignAction{"serve"}
	w.must(w.store.Save(record))
	if _, err := w.store.Find(record.ID); err == nil || !strings.Contains(err.Error(), "ktriage serve is not a command of ktriage fix") {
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
		fix     StoredFix
		state   State
		wantErr bool
	}{
		{decoded("revert", "123456"), Pending, true},
		{decoded("revert", "123456"), Started, false},
		{decoded("object", "a/b", "--delete"), Pending, false},
	} {
		w := newWorld(t)
		record := w.plan()
		record.Steps = []Step{{Fix: c.fix, State: c.state}}
		runner := w.runner()
		runner.Engine = func(context.Context, Call) (Result, error) { return Inapplicable, errors.New("not found") }
		if err := runner.Apply(t.Context(), record); (err != nil) != c.wantErr {
			t.Errorf("%s when %s: got %v", c.fix.Args(), c.state, err)
		}
	}
}

func TestServerMayDifferOnlyAfterAnEditOfThisMachine(t *testing.T) {
	step := Step{Remedy: report.Remedy{Place: effect.Node}, Fix: decoded("revert", "123456"), State: Pending}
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
	restart := Step{Fix: decoded("restart", "kubelet"), State: Done, HasChanged: true, EditIDs: []string{"abc123-1"}}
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
		if _, isUndo := call.Action.(*edit.Undo); isUndo {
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
		record.Steps = []Step{{Fix: decoded("etcd-defrag"), State: Pending}}
		runner := w.runner()
		runner.Engine = func(ctx context.Context, call Call) (Result, error) {
			preview := txn.Shown{Text: "defragment\n", Binding: txn.Binding{"cp-0": {}}}
			for i := 1; i < members && !call.DryRun; i++ {
				preview.Binding[fmt.Sprint("cp-", i)] = txn.Delta{}
			}
			w.must(call.Operator.Show(preview))
			call.Operator.Confirm(ctx)
			return Changed, nil
		}
		_, err := runner.Preview(t.Context(), record)
		w.must(errors.Join(err, runner.Apply(t.Context(), record)))
		if len(w.asked) != wantQuestions {
			t.Errorf("%d members: got the questions %v", members, w.asked)
		}
	}
}

func TestStepIsBoundToItsPreview(t *testing.T) {
	rollBack := decoded("object", "value/a", "--roll-back")
	for _, c := range []struct {
		name      string
		steps     []StoredFix
		meanwhile func(*world)
		want      []Difference
		wantA     string
	}{
		{"nothing changes", []StoredFix{rollBack}, func(*world) {}, nil, "new"},
		{"a colleague has rolled back", []StoredFix{rollBack}, func(w *world) { w.values["a"] = "new" }, []Difference{Overtaken}, "new"},
		{"the object was created again", []StoredFix{rollBack}, func(w *world) { w.uids = map[string]string{"a": "2"} }, []Difference{Overtaken}, "old"},
		{"another object has changed", []StoredFix{rollBack}, func(w *world) { w.values["b"] = "other" }, nil, "new"},
		{"an earlier step has changed the line", []StoredFix{set("a", "first"), set("a", "second")}, func(*world) {}, []Difference{Unshown}, "first"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t)
			runner, record := w.runner(), w.plan()
			record.Steps = nil
			for _, fix := range c.steps {
				record.Steps = append(record.Steps, Step{Fix: fix, State: Pending})
			}
			_, err := runner.Preview(t.Context(), record)
			w.must(err)
			c.meanwhile(w)
			err = runner.Apply(t.Context(), record)
			if !slices.Equal(w.asked, c.want) || w.values["a"] != c.wantA || errors.Is(err, txn.ErrNotConfirmed) != (c.want != nil) {
				t.Errorf("got the questions %v, the value %q and the error %v", w.asked, w.values["a"], err)
			}
		})
	}
}

func TestStepWithUnknownFlagsCanStillBeUndone(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.must(w.apply())
	record := w.saved()
	record.Steps[0].Fix.Action = foreignAction{"fix", "object", "value/a", "--set", "v=new", "--timeout=5m"}
	w.must(w.store.Save(record))
	w.must(w.takeBack())
	w.want("old", "old", "old")
}

func TestResumeAsksOnlyOnce(t *testing.T) {
	w := newWorld(t)
	w.failAndHold()
	w.held = nil
	w.must(w.apply())
	w.want("new", "new", "new")
	if len(w.asked) > 0 {
		t.Errorf("got the questions %v", w.asked)
	}
}

func TestAFailedEndOfABackOffHoldsUpNeitherTheProofNorTheUndo(t *testing.T) {
	w := newWorld(t)
	w.plan()
	w.must(w.apply())
	record := w.saved()
	record.Stage = Failed
	record.Steps = append(record.Steps, Step{Fix: decoded("restart", "--exited", "--ssh=cp-3"), State: Started, EditIDs: []string{"abc123-4"}})
	if !record.HasOnlyTidyingLeft() || record.Steps[3].needsUndo() {
		t.Error("the step counts as a part of the repair")
	}
	record.Steps[2].State = Pending
	if record.HasOnlyTidyingLeft() {
		t.Error("an edit that is left counts as tidying")
	}
}

func TestAnEvictionLeavesNothingToUndo(t *testing.T) {
	record := Record{Steps: []Step{{Fix: decoded("evict", "db-0", "-n", "team"), State: Done, EditIDs: []string{"abc123-1"}}}}
	if record.CanUndo() {
		t.Error("the result would offer an undo")
	}
}
