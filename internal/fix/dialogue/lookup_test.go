package dialogue

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/storedplan"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

// withChecks gives a session the checks of its cluster's faults, and one that always passes.
func (s session) withChecks(c *cluster) session {
	s.View.Source.Window, s.View.Checks = 10*time.Second, []*checks.Check{{ID: "check-sound"}}
	for _, f := range c.faults {
		s.View.Checks = append(s.View.Checks, &checks.Check{ID: checks.ID("check-" + f.id)})
	}
	return s
}

// afterDoctor returns a session that has the stored report of the cluster as it is now, and the ID of its first plan.
func (c *cluster) afterDoctor(t *testing.T) (_ session, planID string) {
	s := c.session(t, false).withChecks(c)
	rep, _ := c.diagnose(t.Context(), run.DoctorOptions{})
	s.Stored, c.looks = storedplan.Diagnosis{Report: rep}, nil
	return s, rep.Problems[0].Plans[0].ID
}

// wantLooks takes the window and the checks of each. A star marks a check that may judge earlier facts.
func (c *cluster) wantLooks(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, view := range c.looks {
		text := fmt.Sprint(view.Source.Window)
		for _, check := range view.Checks {
			if text += " " + strings.TrimPrefix(string(check.ID), "check-"); slices.Contains(view.Reuse.For, check) {
				text += "*"
			}
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the looks %q, want %q", got, want)
	}
}

func deletion(id string) fault {
	edit := "object " + id + "/1 --delete"
	return fault{id: id, steps: []report.Remedy{step(edit)}, cure: edit}
}

func TestAStoredPlanNeedsNoDiagnosis(t *testing.T) {
	c := newCluster(t, deletion("aa"), deletion("bb"))
	s, id := c.afterDoctor(t)
	s.Wait = time.Minute
	s.expect(proof.Fixed, false, "fault aa", "FIXED", "fault bb", "ktriage fix --problem bb-")(s.Problem(t.Context(), id))
	c.wantLooks(t, "250ms aa", "1s aa", "1s sound* aa bb*")
	if !s.HasCriticalProblem() {
		t.Error("the other problem does not count")
	}
}

func TestTheDialogueDiagnosesOnceForSeveralRepairs(t *testing.T) {
	c := newCluster(t, deletion("aa"), deletion("bb"))
	s := c.session(t, true, "y", "y", "y").withChecks(c)
	s.Wait = time.Minute
	s.expect(proof.Fixed, false, "FIXED", "fault bb", "Show the plan", "FIXED")(s.Guide(t.Context()))
	c.wantLooks(t, "10s sound aa bb", "1s aa", "1s sound* aa bb*", "1s bb", "1s sound* aa* bb")
}

func TestAStaleStoredPlanIsRefused(t *testing.T) {
	for want, change := range map[string]func(*cluster){
		"the plan has changed since the report": func(c *cluster) { c.faults[0].steps = []report.Remedy{step("object aa/2 --delete")} },
		"has no plan that it can apply":         func(c *cluster) { c.faults[0].steps = nil },
		"no problem has the ID aa":              func(c *cluster) { c.faults = nil },
	} {
		for _, isByProblem := range []bool{false, true} {
			c := newCluster(t, deletion("aa"))
			s, id := c.afterDoctor(t)
			if change(c); isByProblem {
				id = "aa"
			}
			s.expect("", true, want)(s.Problem(t.Context(), id))
			c.wantApplied(t)
			c.wantLooks(t, "250ms aa", "1s sound* aa*", "10s sound* aa*")
		}
	}
}

func TestTheIDOfAProblemStandsForItsOnlyPlan(t *testing.T) {
	lossy := deletion("aa")
	lossy.steps[0].Decision = true
	c := newCluster(t, lossy)
	s := c.session(t, false)
	s.expect("", true, "--yes needs the command of one plan")(s.Problem(t.Context(), "aa"))
	s, id := c.afterDoctor(t)
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), "aa"))
	for _, name := range []string{"aa", id} {
		if record, err := c.store.Named(name); record == nil || record.Plan != id {
			t.Errorf("%s names the journal %v: %v", name, record, err)
		}
	}

	c = newCluster(t, deletion("aa"))
	s = c.session(t, false)
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), "aa"))

	lossy.steps[0].Undo = ""
	s, _ = newCluster(t, lossy).afterDoctor(t)
	s.expect("", true, "--yes needs the command of one plan")(s.Problem(t.Context(), "aa"))
}

func TestAStoredPlanIsConfirmedWithTheAccessOfItsReport(t *testing.T) {
	const edit = "manifest etcd --untab --ssh=cp-1"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(edit)}, cure: edit, overSSH: []report.Remedy{step("revert 123456")}})
	s, id := c.afterDoctor(t)
	s.View = s.View.WithRoute(command.OverSSH("cp-1"))
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), id))
	c.wantApplied(t, edit)
	if slices.ContainsFunc(c.looks, func(view run.DoctorOptions) bool { return !view.Route().IsZero() }) {
		t.Error("a look has logged in to the node")
	}
}

func TestAStoredPlanDoesNotGainARouteFromAShortLook(t *testing.T) {
	const local = "manifest etcd --untab"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(local)}, cure: local})
	s, id := c.afterDoctor(t)
	s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
		if c.faults[0].steps = []report.Remedy{step(local)}; view.Source.Window == glanceWindow { // it has not seen that this is the node
			c.faults[0].steps[0].Fixes[0].Route = command.OverSSH("cp-1")
		}
		return c.diagnose(ctx, view)
	}
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), id))
	c.wantApplied(t, local)
}

func TestTheStoredPlanOfARateHoldsWhileItsProofFails(t *testing.T) {
	const move = "etcd-move-leader --to cp-1 --etcd-via exec"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(move)}, cure: move, isRate: true})
	s, id := c.afterDoctor(t)
	s.View = s.View.WithRoute(command.Route{Exec: true})
	c.faults[0].steps = nil // a short window does not show which link is slow
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), id))
	c.wantApplied(t, move)

	s.output.Reset()
	s.expect("", true, "no problem has the ID aa")(s.Problem(t.Context(), id))
}

func TestTheStoredPlanOfARateOverwritesNoSetting(t *testing.T) {
	for _, now := range [][]report.Remedy{nil, {step("manifest kube-controller-manager --set-flag kube-api-qps=200")}} {
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("manifest kube-controller-manager --set-flag kube-api-qps=40")}, isRate: true})
		s, id := c.afterDoctor(t)
		c.faults[0].steps = now // a colleague has set 100
		s.expect("", true, "nothing was changed")(s.Problem(t.Context(), id))
		c.wantApplied(t)
	}
}

func TestTheStoredPlanOfARateUncordonsNoNodes(t *testing.T) {
	uncordon := step("nodes w-1 w-2")
	line, _ := command.Place{}.Call(&edit.Nodes{
		Names: []string{"w-1", "w-2"}, Changes: []edit.Change{{Op: edit.Set, Name: "spec.unschedulable", Value: "false"}},
	})
	uncordon.Command, uncordon.Fixes = line.Text, line.Fixes
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{uncordon}, isRate: true})
	s, id := c.afterDoctor(t)
	c.faults[0].steps = nil // a drain has begun
	s.expect("", true, "nothing was changed")(s.Problem(t.Context(), id))
	c.wantApplied(t)
}

func TestTheIDOfAStoredProblemIsNotThatOfAnotherCluster(t *testing.T) {
	c := newCluster(t, deletion("aa"))
	s, _ := c.afterDoctor(t)
	s.Stored.Report.Cluster.ID = "aaaaaaaaaaaa"
	s.expect("", true, "the command is for cluster aaaaaa")(s.Problem(t.Context(), "aa"))
	c.wantApplied(t)
}

func TestTheNodesAreSampledOnlyIfNoCriticalCauseIsCertain(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*fault)
		want   []string
	}{
		"a critical state": {func(*fault) {}, []string{"1s sound aa"}},
		"a warning":        {func(f *fault) { f.status = checks.Warning }, []string{"1s sound aa", "10s sound* aa*"}},
		"a rate":           {func(f *fault) { f.isRate = true }, []string{"1s sound aa", "10s sound* aa*"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, deletion("aa"))
			tt.change(&c.faults[0])
			s := c.session(t, true, "n").withChecks(c)
			s.View = s.View.WithRoute(command.OverSSH("cp-1"))
			s.expect("", true, "fault aa", "Continue?")(s.Guide(t.Context()))
			c.wantLooks(t, tt.want...)
		})
	}
}

func TestTheRatesThatAreLeftAreThoseOfTheDiagnosis(t *testing.T) {
	for _, tt := range []struct {
		name           string
		status         checks.Status
		wasSeen, isNow bool
		wantNamed      bool
		wantLast       time.Duration
	}{
		{name: "an old warning that one second does not show", status: checks.Warning, wasSeen: true, wantNamed: true, wantLast: stateWindow},
		{name: "a burst after the repair", status: checks.Warning, isNow: true, wantLast: stateWindow},
		{name: "a critical rate", status: checks.Critical, isNow: true, wantNamed: true, wantLast: 10 * time.Second},
	} {
		rate := fault{id: "bb", status: tt.status, isRate: true}
		c := newCluster(t, deletion("aa"))
		if tt.wasSeen {
			c.faults = append(c.faults, rate)
		}
		s, id := c.afterDoctor(t)
		s.View.Checks = nil // all run
		s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
			if c.faults = c.faults[:1]; tt.isNow && len(c.applied) > 0 {
				c.faults = append(c.faults, rate)
			}
			return c.diagnose(ctx, view)
		}
		s.expect(proof.Fixed, false)(s.Problem(t.Context(), id))
		isNamed, last := strings.Contains(s.output.String(), "fault bb"), c.looks[len(c.looks)-1].Source.Window
		if isNamed != tt.wantNamed || last != tt.wantLast {
			t.Errorf("%s: the last window is %s, want %s; want it named: %t\n%s", tt.name, last, tt.wantLast, tt.wantNamed, s.output)
		}
	}
}

func TestOldProblemsAreOfferedOnlyOnRequest(t *testing.T) {
	warning := func(id string) fault {
		f := deletion(id)
		f.status = checks.Warning
		return f
	}
	knownFor := func(c *cluster, age time.Duration, answers ...string) session {
		s := c.session(t, true, answers...)
		s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
			rep, err := c.diagnose(ctx, view)
			for i := range rep.Problems {
				rep.Problems[i].KnownSince = c.now.Add(-age)
			}
			return rep, err
		}
		return s
	}
	c := newCluster(t, warning("aa"), warning("bb"))
	s := knownFor(c, time.Hour, "")
	s.expect("", true, "No new problem", "fault aa", "1h ago", "fault bb", "Which?")(s.Guide(t.Context()))
	c.wantApplied(t)

	s = knownFor(c, time.Hour, "2", "y", "n")
	s.expect(proof.Fixed, false, "Which?", "FIXED")(s.Guide(t.Context()))
	c.wantApplied(t, "object bb/1 --delete")

	c = newCluster(t, warning("aa"))
	s = knownFor(c, time.Minute, "y")
	s.expect(proof.Fixed, false, "fault aa", "FIXED")(s.Guide(t.Context()))
}
