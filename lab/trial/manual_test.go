package trial

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// WithUndo gives every fake fault the same manual repair.
func (f fakeFault) WithUndo() fakeFault {
	f.Digest += "+undo"
	return f
}

func TestTimeManualRepair(t *testing.T) {
	// The repair takes effect 9 s after its start. A round of probes takes 3 s, so rounds end after 3, 7 and 11 s.
	for _, c := range []struct {
		name, fault, repair string
		// lingers is how long the repair's commands go on after their effect.
		lingers time.Duration
		want    float64
		reason  string
	}{
		{name: "the repair works", repair: "heal:a", want: 11},
		{name: "the cluster works before the commands end", repair: "heal:a", lingers: 5 * time.Minute, want: 11},
		{name: "the fault shows late", fault: "break-later:a", repair: "heal:a", want: 11},
		{name: "the fault is harmless", fault: "true", reason: ErrNoEffect.Error()},
		{name: "the repair is useless", repair: "true", reason: "these probes fail: a"},
		{name: "a command fails", repair: "heal:a fail", reason: "the manual repair: exit status 1"},
		{name: "a later command breaks the cluster", repair: "heal:a break-later:b", lingers: time.Minute, reason: "these probes fail: b"},
		{name: "an innocent change is taken back", repair: "heal:a remove:flag", reason: "took back flag"},
	} {
		t.Run(c.name, func(t *testing.T) {
			scene := &fakeScene{fault: cmp.Or(c.fault, "break:a"), doctor: silent}
			var mu sync.Mutex
			repair := func(context.Context) error {
				time.Sleep(9 * time.Second)
				mu.Lock()
				result := scene.do(c.repair)
				mu.Unlock()
				time.Sleep(c.lingers)
				if result.Exit != 0 {
					return errors.New("exit status 1")
				}
				return nil
			}
			works := func(context.Context) bool {
				time.Sleep(3 * time.Second)
				mu.Lock()
				defer mu.Unlock()
				return !scene.fails("a") && !scene.fails("b")
			}
			incident := Incident{Scene: scene, Limits: Limits{Wait: time.Minute}, Log: io.Discard}
			synctest.Test(t, func(t *testing.T) {
				got, err := incident.TimeManualRepair(t.Context(), repair, works)
				if got.ManualSeconds != c.want || !strings.Contains(got.Reason, c.reason) {
					t.Errorf("got %v s (%s), want %v s (%s)", got.ManualSeconds, got.Reason, c.want, c.reason)
				}
				if fails := c.reason != ""; (err != nil) != fails || got.LacksResult() != fails {
					t.Errorf("got %+v and the error %v", got, err)
				}
				if len(got.Rounds) > 0 {
					t.Errorf("doctor has run: %+v", got.Rounds)
				}
			})
		})
	}
}

func TestThePageComparesWithManualRepairs(t *testing.T) {
	store, err := Open[Outcome](t.TempDir(), EachBuild)
	must(t, err)
	plan := func(result, worked float64) Round {
		return Round{Pasted: []Pasted{{Timing: &Timing{Asked: 100, Result: result, Worked: worked}}}}
	}
	command := Round{Pasted: []Pasted{{Seconds: 3}}}
	var faults []fakeFault
	for _, c := range []struct {
		id              string
		manual, ktriage Outcome
	}{
		{"quick", Outcome{ManualSeconds: 12}, Outcome{Grade: Ended, Rounds: []Round{plan(14, 10)}}},
		{"slow", Outcome{ManualSeconds: 4}, Outcome{Grade: Ended, Rounds: []Round{plan(95, 90)}}},
		{"steps", Outcome{ManualSeconds: 20}, Outcome{Grade: Ended, Rounds: []Round{command, plan(21, 0), plan(15, 12), plan(7, 6)}}},
		{"no-plan", Outcome{ManualSeconds: 8}, Outcome{Grade: Ended, Rounds: []Round{command}}},
		{"wrong", Outcome{ManualSeconds: 8}, Outcome{Grade: Wrong, Rounds: []Round{plan(2, 1)}}},
		{"failed", Outcome{Reason: "no such file"}, Outcome{Grade: Ended, Rounds: []Round{plan(2, 1)}}},
	} {
		f := fakeFault{ID: c.id}
		faults = append(faults, f)
		must(t, store.Save(f.Identity(), "x", c.ktriage))
		must(t, store.Save(f.WithUndo().Identity(), Manual().ID, c.manual))
	}
	must(t, store.Save(Identity{ID: "edited", Digest: "+earlier undo"}, Manual().ID, Outcome{ManualSeconds: 77}))
	faults = append(faults, fakeFault{ID: "edited"})

	page := IncidentPage(store, 1, []Build{{ID: "x", Name: "new"}}, faults)
	for _, want := range []string{
		"| new | 1.20 | 3 of 7 |", "| quick | 12.0 s | 10.0 s | 0.50 |", "| slow | 4.0 s | 90.0 s | 9.00 |",
		"| steps | 20.0 s | 36.0 s | 1.20 |", "| no-plan | 8.0 s | no time |", "| wrong | 8.0 s | no time |", "| failed | no such file |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if strings.Contains(page, "77.0 s") {
		t.Errorf("the page has the time of a repair that was edited since:\n%s", page)
	}
}
