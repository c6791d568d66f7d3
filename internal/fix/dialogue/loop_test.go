package dialogue

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A fault is reported until the command that cures it has run.
type fault struct {
	id     string
	steps  []report.Remedy
	cure   string
	status checks.Status // critical unless it is set
	// overSSH replaces the steps in a diagnosis that sees the nodes.
	overSSH  []report.Remedy
	symptoms []report.Symptom
	// isRate says that it is found in metrics.
	isRate bool
}

type cluster struct {
	faults []fault
	// applied has the commands that have run, and failing the one that fails.
	applied []string
	failing string
	refused string
	// isBlind makes the checks of cured faults unknown.
	isBlind bool
	store   sequence.Store
	now     time.Time
	// diagnosisTime passes with each diagnosis.
	diagnosisTime time.Duration
	functions     []function.Status
	// obstacle is that of the failing command.
	obstacle string
	// looks has the view of each diagnosis.
	looks []run.DoctorOptions
}

func newCluster(t *testing.T, faults ...fault) *cluster {
	return &cluster{faults: faults, store: sequence.StoreIn(t.TempDir()), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
}

func (c *cluster) clock() time.Time { return c.now }

func step(args string) report.Remedy {
	r := typed("ktriage fix " + args)
	r.Title = "apply " + args
	r.Role = checks.Repair
	r.Undo = effect.Journal
	return r
}

func typed(template string) report.Remedy {
	line, _ := command.Place{}.Render(template)
	if action := command.ActionOf(template); action != nil {
		line, _ = command.Place{}.Call(action)
	}
	return report.Remedy{Command: line.Text, Fixes: line.Fixes, Diagnosis: line.Diagnosis}
}

func then(args string) report.Remedy {
	r := step(args)
	r.Then = true
	return r
}

func (c *cluster) diagnose(_ context.Context, view run.DoctorOptions) (*report.Report, error) {
	c.now, c.looks = c.now.Add(c.diagnosisTime), append(c.looks, view)
	rep := &report.Report{StartedAt: c.now, Functions: c.functions, Status: checks.OK, Totals: report.Totals{OK: 1}}
	for _, f := range c.faults {
		finding := report.Finding{Check: checks.ID("check-" + f.id), Target: collectors.Target{Component: collectors.Webhooks, Name: f.id}}
		finding.Subject = condition.Ref{Kind: "Webhook", Name: f.id}
		if f.isRate {
			finding.ReadFrom.Data = []collectors.SourceName{collectors.SourceName(collectors.Scrape)}
		}
		if view.Checks != nil && !slices.ContainsFunc(view.Checks, func(c *checks.Check) bool { return c.ID == finding.Check }) {
			continue
		}
		steps := f.steps
		if view.Node.SSH.On && f.overSSH != nil {
			steps = f.overSSH
		}
		switch {
		case !slices.Contains(c.applied, "ktriage fix "+f.cure):
			finding.Status = cmp.Or(f.status, checks.Critical)
			rep.Status = checks.Critical
			rep.Problems = append(rep.Problems, report.Problem{
				ID: f.id, Check: finding.Check, Target: finding.Target, Status: finding.Status, Summary: "fault " + f.id, Chosen: steps,
				Symptoms: f.symptoms, Confidence: diagnose.Confirmed,
			})
		case c.isBlind:
			finding.Status = checks.Unknown
		default:
			finding.Status, finding.Summary = checks.OK, "it works"
		}
		rep.Findings = append(rep.Findings, finding)
	}
	rep.AddPlans(report.Site{ViewFlags: view.ViewFlags()})
	return rep, nil
}

func (c *cluster) engine(ctx context.Context, call sequence.Call) (sequence.Result, error) {
	line := call.Args().String()
	switch {
	case call.Args().Is("fix", "undo"):
		return sequence.Unneeded, errors.New("there is no edit")
	case call.DryRun:
		fmt.Fprintln(call.Stdout, "preview of", line)
		return sequence.Changed, nil
	case !call.Operator.Confirm(ctx):
		return sequence.Refused, errors.New("not confirmed")
	case line == "ktriage fix "+c.refused:
		return sequence.Refused, errors.New("a guard has failed")
	case line == "ktriage fix "+c.failing:
		if c.obstacle != "" {
			return sequence.Restored, txn.Failed(&txn.Blocked{Obstacle: c.obstacle})
		}
		return sequence.Restored, errors.New("it did not start")
	}
	c.applied = append(c.applied, line)
	return sequence.Changed, nil
}

// planID returns the ID of the first problem's first plan.
func (c *cluster) planID() string {
	rep, _ := c.diagnose(context.Background(), run.DoctorOptions{})
	return rep.Problems[0].Plans[0].ID
}

// A session is one run of ktriage fix.
type session struct {
	*Loop
	t      *testing.T
	output *strings.Builder
}

func (c *cluster) session(t *testing.T, isInteractive bool, answers ...string) session {
	output := new(strings.Builder)
	return session{t: t, output: output, Loop: &Loop{
		Console: &console.Console{
			Stdin: strings.NewReader(strings.Join(answers, "\n")), Stdout: output, Stderr: output,
			Now: c.clock,
		},
		Screen:      func() *layout.Screen { return &layout.Screen{Width: 200} },
		Diagnose:    c.diagnose,
		Engine:      c.engine,
		Store:       c.store,
		Cluster:     func() sequence.Cluster { return sequence.Cluster{Context: "prod"} },
		Interactive: isInteractive,
		Yes:         !isInteractive,
	}}
}

// expect returns a function that checks a result, and that the output and the error have some texts in this order.
func (s session) expect(want proof.Verdict, wantsError bool, texts ...string) func(proof.Verdict, error) {
	return func(got proof.Verdict, err error) {
		s.t.Helper()
		all := s.output.String()
		if err != nil {
			all += err.Error() + "\n" + usererr.HintOf(err)
		}
		if got != want || (err != nil) != wantsError {
			s.t.Fatalf("got %q, want %q:\n%s", got, want, all)
		}
		rest := all
		for _, text := range texts {
			var found bool
			if _, rest, found = strings.Cut(rest, text); !found {
				s.t.Fatalf("%q is missing, or out of order:\n%s", text, all)
			}
		}
	}
}

func (c *cluster) wantApplied(t *testing.T, args ...string) {
	t.Helper()
	var want []string
	for _, a := range args {
		want = append(want, "ktriage fix "+a)
	}
	if !slices.Equal(c.applied, want) {
		t.Fatalf("got %q, want %q", c.applied, want)
	}
}

func TestOneConfirmationCoversAPlanAndTheNextProblemIsOffered(t *testing.T) {
	final := then("etcd-compact")
	final.Undo = ""
	c := newCluster(t,
		fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete"), final}, cure: "etcd-compact"},
		fault{id: "bb", steps: []report.Remedy{step("object b/1 --delete")}, cure: "object b/1 --delete"})
	s := c.session(t, true, "y", "n")
	s.expect(proof.Fixed, false, "fault aa", "preview of ktriage fix object a/1", "preview of ktriage fix etcd-compact",
		"Step 2 cannot be undone", "Continue?", "1/2", "2/2", "FIXED", "ktriage fix undo", "fault bb", "Show the plan")(s.Guide(t.Context()))
	c.wantApplied(t, "object a/1 --delete", "etcd-compact")
}

func TestDecliningChangesNothing(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}})
	s := c.session(t, true, "")
	s.expect("", true, "Continue?", "not confirmed")(s.Guide(t.Context()))
	c.wantApplied(t)
}

func TestDangerousPlanNeedsTheWholeWord(t *testing.T) {
	dangerous := step("etcd-member-remove")
	dangerous.Risk = checks.Dangerous
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{dangerous}})
	s := c.session(t, true, "y")
	s.expect("", true, "DANGER", "Type yes", "not confirmed")(s.Guide(t.Context()))
	c.wantApplied(t)
}

func twoChoices() fault {
	return fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete"), step("object a/2 --delete")}, cure: "object a/2 --delete"}
}

func TestFailedChoiceIsNotOfferedAgain(t *testing.T) {
	c := newCluster(t, twoChoices())
	s := c.session(t, true, "1", "y", "n", "y", "y")
	s.expect(proof.Fixed, false, "Choose", "Which? [1/2/N]", "NOT FIXED", "take the plan back?", "Show the next plan", "\nFIXED  ")(s.Guide(t.Context()))
	c.wantApplied(t, "object a/1 --delete", "object a/2 --delete")
	if asked := strings.Count(s.output.String(), "Which?"); asked != 1 {
		t.Errorf("the choice was offered %d times", asked)
	}
}

func TestYesNeverChooses(t *testing.T) {
	c := newCluster(t, twoChoices())
	s := c.session(t, false, "1", "y")
	s.expect("", true, "ktriage fix --problem aa-", "ktriage fix --problem aa-", "nothing was changed")(s.Problem(t.Context(), "aa"))
	c.wantApplied(t)
}

func TestOnlyAPersonConfirmsAnUnprovenRevert(t *testing.T) {
	revert := step("revert 4f2a9c")
	revert.Unproven = true
	changed := fault{id: "aa", steps: []report.Remedy{revert}, cure: "revert 4f2a9c"}

	c := newCluster(t, changed)
	s := c.session(t, true, "y")
	s.expect(proof.Fixed, false, "may be deliberate", "Continue?")(s.Problem(t.Context(), "aa"))

	c = newCluster(t, changed)
	rep, _ := c.diagnose(t.Context(), run.DoctorOptions{})
	plan := rep.Problems[0].Plans[0].ID
	s = c.session(t, false)
	s.expect("", true, "nothing was changed", "--allow-unproven")(s.Problem(t.Context(), plan))
	c.wantApplied(t)

	s = c.session(t, false)
	s.AllowUnproven = true
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), plan))
	c.wantApplied(t, "revert 4f2a9c")
}

func TestFailedPlanIsRefusedInTheSameState(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "nothing"})
	s := c.session(t, false)
	s.expect(proof.NotFixed, false, "NOT FIXED", "The changes are kept")(s.Problem(t.Context(), c.planID()))
	c.faults[0].symptoms = []report.Symptom{{Check: "seen-in-a-longer-sample", Status: checks.Warning}}
	s = c.session(t, false)
	s.expect("", true, "did not end the problem", "--again")(s.Problem(t.Context(), c.planID()))
	c.wantApplied(t, "object a/1 --delete")

	c.now = c.now.Add(failureCountsFor)
	s = c.session(t, true, "y", "y", "y")
	s.expect(proof.NotFixed, false)(s.Guide(t.Context()))
	c.wantApplied(t, "object a/1 --delete", "object a/1 --delete")
}

func TestAPlanWithAPermanentErrorIsNotOfferedAgain(t *testing.T) {
	const scaleUp, bypass = "object deployment/policy --set spec.replicas=1", "object validatingwebhookconfiguration/policy --delete"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(scaleUp), step(bypass)}, cure: scaleUp})
	c.failing, c.obstacle = scaleUp, "pod policy-1 cannot get its image (ErrImageNeverPull)"
	s := c.session(t, true, "1", "y", "y", "y", "n", "y", "y")
	s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
		if len(c.applied) > 0 { // the bypass gives the problem another state
			c.faults[0].status = checks.Warning
		}
		return c.diagnose(ctx, view)
	}
	s.expect(proof.NotFixed, false, "NOT FIXED", "cannot work, because pod policy-1 cannot get its image", "next plan")(s.Problem(t.Context(), "aa"))
	if offers := strings.Count(s.output.String(), "Show the next plan"); offers != 1 {
		t.Errorf("got %d further plans, want only the bypass:\n%s", offers, s.output)
	}
	s = c.session(t, false)
	s.expect("", true, "this plan failed", "ErrImageNeverPull", "--again")(s.Problem(t.Context(), c.planID()))
}

func TestUnseenResultIsNoSuccess(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "object a/1 --delete"})
	c.isBlind = true
	s := c.session(t, false)
	s.expect(proof.CannotTell, false, "CANNOT TELL", "has no result", "ktriage doctor")(s.Problem(t.Context(), c.planID()))
}

func TestStoppedPlanIsResumed(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete"), then("object a/2 --delete")}, cure: "object a/2 --delete"})
	c.failing = "object a/2 --delete"
	s := c.session(t, false)
	s.expect(proof.NotFixed, false, "step 2: it did not start", "NOT FIXED", "ktriage fix --resume ")(s.Problem(t.Context(), c.planID()))
	records, _ := c.store.Records()
	c.failing = ""

	c.now = c.now.Add(2 * resumeWithin)
	s = c.session(t, false)
	s.expect("", true, "may have changed since")(s.Resume(t.Context(), records[0].ID))
	c.now = records[0].Created
	s = c.session(t, false)
	s.expect(proof.Fixed, false, "has done 1 of 2 steps", "2/2", "FIXED")(s.Resume(t.Context(), records[0].ID))
	c.wantApplied(t, "object a/1 --delete", "object a/2 --delete")
}

func TestRouteIsTakenOnlyIfAllowed(t *testing.T) {
	const edit = "manifest etcd --untab --ssh=cp-1"
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(edit)}, cure: edit, overSSH: []report.Remedy{step("revert 123456")}})
	s := c.session(t, false)
	s.expect("", true, "log in to cp-1", "ktriage fix --problem "+c.planID()+" --ssh=cp-1")(s.Problem(t.Context(), c.planID()))
	if strings.Contains(s.output.String(), "preview of") {
		t.Error("the preview has logged in")
	}

	// The printed command applies the report's plan, although a diagnosis over SSH would have another.
	s = c.session(t, false)
	s.View.Node.SSH = run.SSHOptions{On: true, Hosts: []string{"cp-1"}}
	s.expect(proof.Fixed, false)(s.Problem(t.Context(), c.planID()))
	c.wantApplied(t, edit)
}

func TestDiagnosisOverSSHIsOffered(t *testing.T) {
	const edit = "revert 123456 --ssh=cp-1"
	look := typed("ktriage doctor --ssh=cp-1")
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{look}, cure: edit, overSSH: []report.Remedy{step(edit)}})
	s := c.session(t, true, "y", "y")
	s.expect(proof.Fixed, false, "log in to cp-1", "Allow that?", "Continue?", "FIXED")(s.Guide(t.Context()))
	c.wantApplied(t, edit)
}

func TestDiagnosisOverSSHComesBeforeAStopgapThatFollowsIt(t *testing.T) {
	const edit, stopgap = "revert 123456 --ssh=cp-1", "object a/1 --delete"
	look := typed("ktriage doctor --ssh=cp-1")
	for answer, want := range map[string]string{"y": edit, "n": stopgap} {
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{look, step(stopgap)}, cure: want, overSSH: []report.Remedy{step(edit)}})
		s := c.session(t, true, answer, "y")
		s.expect(proof.Fixed, false, "Allow that?", "Continue?", "FIXED")(s.Guide(t.Context()))
		c.wantApplied(t, want)
	}
}

func TestSwitchOfContextStopsThePlan(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}})
	s := c.session(t, false)
	s.Cluster = func() sequence.Cluster {
		if strings.Contains(s.output.String(), "preview of") {
			return sequence.Cluster{Context: "staging"}
		}
		return sequence.Cluster{Context: "prod"}
	}
	s.expect("", true, `the plan is for context "prod"`, `but context "staging"`)(s.Problem(t.Context(), c.planID()))
	c.wantApplied(t)
}

func TestFaultThatReturnsDuringTheDiagnosisIsNotFixed(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "object a/1 --delete"})
	s := c.session(t, false)
	s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
		defer func() { c.applied = nil }()
		return c.diagnose(ctx, view)
	}
	s.expect(proof.NotFixed, false, "NOT FIXED")(s.Problem(t.Context(), c.planID()))
}

func TestPlanIsFoundAfterItsProblemHasGotAnotherID(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "object a/1 --delete"})
	printed := c.planID()
	c.faults[0].id = "bb"
	for _, stale := range []string{"aa", "aa-123456"} {
		s := c.session(t, false)
		s.expect("", true, "no problem has the ID aa")(s.Problem(t.Context(), stale))
	}
	s := c.session(t, false)
	s.expect(proof.Fixed, false, "FIXED")(s.Problem(t.Context(), printed))
	c.wantApplied(t, "object a/1 --delete")
}

func TestRefusedPlanIsFollowedByTheNextOneAndNotByALesserProblem(t *testing.T) {
	lesser := fault{id: "bb", status: checks.Warning, steps: []report.Remedy{step("object b/1 --delete")}}
	c := newCluster(t, twoChoices(), lesser)
	c.refused = "object a/1 --delete"
	s := c.session(t, true, "1", "y", "y", "y", "n")
	s.expect(proof.Fixed, false, "a guard has failed", "Show the next plan", "\nFIXED", "fault bb")(s.Guide(t.Context()))
	c.wantApplied(t, "object a/2 --delete")

	c = newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}}, lesser)
	c.refused = "object a/1 --delete"
	s = c.session(t, true, "y", "n")
	s.expect("", true, "a guard has failed", "fault bb", "A worse problem is not fixed")(s.Guide(t.Context()))
	c.wantApplied(t)
}

func TestNodesAreOfferedAfterARefusal(t *testing.T) {
	const edit = "revert 123456 --ssh=cp-1"
	steps := []report.Remedy{step("object a/1 --delete"), typed("ktriage doctor --ssh=cp-1")}
	c := newCluster(t, fault{id: "aa", steps: steps, cure: edit, overSSH: []report.Remedy{step(edit)}})
	c.refused = "object a/1 --delete"
	s := c.session(t, true, "y", "y", "y")
	s.expect(proof.Fixed, false, "a guard has failed", "To look for another repair", "log in to cp-1", "\nFIXED")(s.Guide(t.Context()))
	c.wantApplied(t, edit)
}

func TestWaitEndsOnceTheProofCannotPass(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "nothing"})
	id := c.planID()
	c.diagnosisTime = settleTime / 2
	s := c.session(t, false)
	s.Wait = time.Hour
	began := c.now
	s.expect(proof.NotFixed, false, "NOT FIXED")(s.Problem(t.Context(), id))
	if waited := c.now.Sub(began); waited > 3*settleTime {
		t.Errorf("it has diagnosed for %s", waited)
	}
}

func TestTheTestPodDecides(t *testing.T) {
	for outcome, want := range map[canary.Outcome]proof.Verdict{canary.Done: proof.Fixed, canary.Failed: proof.NotFixed} {
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}, cure: "object a/1 --delete"})
		sign := function.Sign{Check: "check-aa", Target: collectors.Target{Component: collectors.Webhooks, Name: "aa"}, State: function.Impaired}
		c.functions = []function.Status{{Name: function.Reconcile, State: function.Impaired, Evidence: []function.Sign{sign}}}
		s := c.session(t, false)
		s.Wait = time.Minute
		s.View.Source.Probe.Namespace = "default"
		var hasRun atomic.Bool
		s.RunCanary = func(context.Context, []canary.Stage, string) canary.Result {
			hasRun.Store(true)
			steps := []canary.Step{{Stage: canary.Deployed, Outcome: canary.Done}, {Stage: canary.Created, Outcome: outcome, Detail: "no pod"}}
			return canary.Result{Steps: steps}
		}
		s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
			if hasRun.Load() {
				c.diagnosisTime = s.Wait / 2
			}
			return c.diagnose(ctx, view)
		}
		text := map[proof.Verdict]string{proof.Fixed: "FIXED  Controllers act on changes", proof.NotFixed: "NOT FIXED  The test of controllers failed: no pod"}
		s.expect(want, false, "a one-pod Deployment in namespace default", text[want])(s.Problem(t.Context(), c.planID()))
	}
}

func TestNewPodsMustStartOnThreeNodes(t *testing.T) {
	for _, c := range []struct {
		repaired []string // none after an outage of the API server
		lateNode string
		want     proof.Verdict
	}{
		{nil, "", proof.Fixed},
		{nil, "cp-3", proof.NotFixed},
		{[]string{"cp-2"}, "", proof.Fixed},
		{[]string{"cp-2"}, "cp-3", proof.Improved},
	} {
		lateNode, want := c.lateNode, c.want
		var mu sync.Mutex
		var tried []string
		l := &Loop{Cluster: func() (none sequence.Cluster) { return none }}
		x := proof.Proof{Functions: []function.Function{function.StartPods}, KubeletsReconnect: c.repaired == nil, Nodes: c.repaired, IsOfNodes: c.repaired != nil}
		l.RunCanary = func(_ context.Context, stages []canary.Stage, node string) canary.Result {
			result := canary.Result{Node: cmp.Or(node, "cp-2"), Candidates: []string{"cp-1", "cp-2", "cp-3", "cp-4"}}
			for _, stage := range stages {
				result.Steps = append(result.Steps, canary.Step{Stage: stage, Outcome: canary.Done})
			}
			switch result.Node {
			case "cp-1": // it is full
				result.Steps[len(stages)-1].Outcome = canary.Skipped
			case lateNode:
				result.Steps[len(stages)-1].Outcome = canary.Failed
			}
			mu.Lock()
			defer mu.Unlock()
			tried = append(tried, result.Node)
			return result
		}
		trial := l.startTrial(t.Context(), x)
		<-trial.finished()
		trial.stop()
		seen := proof.Observation{Report: new(report.Report)}
		seen.Canaries, _ = trial.results()
		slices.Sort(tried)
		if got := x.Judge(seen).Verdict; got != want || !slices.Equal(slices.Compact(tried), []string{"cp-1", "cp-2", "cp-3"}) {
			t.Errorf("with the late node %q: got %s after pods on %v, want %s after three", lateNode, got, tried, want)
		}
		if got := x.Judge(seen).OtherNode(); (got == "cp-3") != (want == proof.Improved) {
			t.Errorf("%s points to the node %q", want, got)
		}
	}
}

func TestAFailedTestPodIsTriedAgainOnItsNodeOnlyAfterAFaultOfNodes(t *testing.T) {
	for isOfNodes, want := range map[bool]proof.Verdict{true: proof.NotFixed, false: proof.Fixed} {
		l := &Loop{Cluster: func() (none sequence.Cluster) { return none }}
		x := proof.Proof{Functions: []function.Function{function.StartPods}, IsOfNodes: isOfNodes}
		chosen := "broken" // by the scheduler, which then chooses another
		l.RunCanary = func(_ context.Context, stages []canary.Stage, node string) canary.Result {
			result := canary.Result{Node: cmp.Or(node, chosen), Candidates: []string{"sound"}}
			chosen = "sound"
			for _, stage := range stages {
				result.Steps = append(result.Steps, canary.Step{Stage: stage, Outcome: canary.Done})
			}
			if result.Node == "broken" {
				result.Steps[len(stages)-1].Outcome = canary.Failed
			}
			return result
		}
		trial := l.startTrial(t.Context(), x)
		<-trial.finished()
		<-trial.finished()
		trial.stop()
		seen := proof.Observation{Report: new(report.Report)}
		seen.Canaries, _ = trial.results()
		if got := x.Judge(seen).Verdict; got != want {
			t.Errorf("after a fault of nodes (%t): got %s, want %s", isOfNodes, got, want)
		}
	}
}

func TestDryRunWritesItsPlanAsJSON(t *testing.T) {
	c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete")}})
	s := c.session(t, false)
	var stdout strings.Builder
	s.Console.Stdout, s.DryRun, s.JSON = &stdout, true, true
	s.expect("", false, "fault aa")(s.Problem(t.Context(), c.planID()))
	var got planDocument
	if err := json.Unmarshal([]byte(stdout.String()), &got); err != nil {
		t.Fatal(err)
	}
	const line = "ktriage fix object a/1 --delete"
	want := []stepDocument{{Title: "Apply object a/1 --delete.", Command: line, Preview: "preview of " + line + "\n", CanBeUndone: true}}
	if got.ID != c.planID() || !reflect.DeepEqual(got.Steps, want) {
		t.Errorf("got %+v, want the steps %+v", got, want)
	}
	c.wantApplied(t)
}

func TestARefusedCompactionAfterTheAlarmLeavesTheResultToTheProof(t *testing.T) {
	for first, want := range map[string]proof.Verdict{"etcd-nospace": proof.Fixed, "object a/1 --delete": proof.CannotTell} {
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step(first), then("etcd-compact")}, cure: first})
		c.refused = "etcd-compact"
		s := c.session(t, false)
		s.expect(want, false, "a guard has failed", "--resume")(s.Problem(t.Context(), c.planID()))
	}
}
