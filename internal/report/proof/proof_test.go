package proof

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

var (
	repaired = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	target   = collectors.Target{Component: collectors.Scheduler, Name: "pods"}
)

// A state builds a report.
type state struct{ report.Report }

func at(sinceRepair time.Duration) *state {
	return &state{report.Report{StartedAt: repaired.Add(sinceRepair), Victims: pending.Victims{IsComplete: true}}}
}

// problem adds a critical problem, whose ID is also the cause in its identity.
func (s *state) problem(id string, check checks.ID, victims ...pending.Victim) *state {
	s.Problems = append(s.Problems, report.Problem{
		ID: id, Check: check, Target: target, Status: checks.Critical, Summary: id, Confidence: diagnose.Confirmed, Victims: victims,
	})
	parts := []report.Identity{{Cause: identity.Cause(id)}}
	s.Findings = append(s.Findings, report.Finding{Check: check, Target: target, Status: checks.Critical, Summary: id, Parts: parts})
	return s.waiting(victims...)
}

func (s *state) waiting(victims ...pending.Victim) *state {
	s.Victims.List = append(s.Victims.List, victims...)
	return s
}

func (s *state) finding(check checks.ID, status checks.Status) *state {
	s.Findings = append(s.Findings, report.Finding{Check: check, Target: target, Status: status, Summary: "its summary"})
	return s
}

// function sets the state of a function, with the last problem as its evidence.
func (s *state) function(name function.Function, is function.State) *state {
	f := function.Status{Name: name, State: is, Summary: name.Noun() + " " + string(is)}
	if is.Bad() {
		f.Evidence = []function.Sign{{Check: s.Problems[len(s.Problems)-1].Check, Target: target, State: is}}
	}
	s.Functions = append(s.Functions, f)
	return s
}

func (s *state) with(change func(*report.Report)) *state {
	change(&s.Report)
	return s
}

// proof returns that of the first problem, as a journal stores it.
func (s *state) proof(t *testing.T) (stored Proof) {
	t.Helper()
	text, err := json.Marshal(Of(&s.Report, s.Problems[0]))
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

func victim(name string, turn pending.Turn, obstacle string) pending.Victim {
	return pending.Victim{Workload: pending.Workload{Kind: "Deployment", Namespace: "shop", Name: name, Pods: 2}, Turn: turn, Obstacle: obstacle}
}

// canaryUpTo returns a canary whose stages are done, up to one that has an outcome.
func canaryUpTo(last canary.Stage, outcome canary.Outcome) canary.Result {
	var r canary.Result
	for _, stage := range []canary.Stage{canary.Written, canary.Deployed, canary.Created, canary.Scheduled, canary.Ready} {
		if stage == last {
			r.Steps = append(r.Steps, canary.Step{Stage: stage, Outcome: outcome, Detail: "its detail"})
			break
		}
		r.Steps = append(r.Steps, canary.Step{Stage: stage, Outcome: canary.Done})
	}
	return r
}

func expect(t *testing.T, name string, x Proof, after *state, want Verdict, evidence string, canaries ...canary.Result) Result {
	t.Helper()
	got := x.Judge(Observation{Report: &after.Report, Repaired: repaired, Canaries: canaries})
	if got.Verdict != want || !strings.Contains(got.Evidence[0], evidence) {
		t.Errorf("%s: got %q with %q, want %q with %q", name, got.Verdict, got.Evidence, want, evidence)
	}
	return got
}

func TestAFindingMustEnd(t *testing.T) {
	x := at(-time.Minute).problem("stale-ca", "webhook").proof(t)
	expect(t, "its check passes", x, at(0).finding("webhook", checks.OK), Fixed, "its summary")
	expect(t, "another cause has its target", x, at(0).problem("slow", "webhook"), Fixed, "the cause is gone")
	expect(t, "another problem", x, at(0).finding("webhook", checks.OK).problem("quota", "failed-create"), Fixed, "its summary")
	expect(t, "it is still there", x, at(0).problem("stale-ca", "webhook"), NotFixed, "stale-ca")
	expect(t, "its check did not run", x, at(0), CannotTell, "was not run")
	expect(t, "its check lacks data", x, at(0).finding("webhook", checks.Unknown), CannotTell, "has no result")

	suppressed := at(0).finding("webhook", checks.Suppressed)
	suppressed.Findings[0].Suppressed = &report.SuppressedBy{}
	expect(t, "it was suppressed", x, suppressed, CannotTell, "suppresses")

	young := at(0).finding("webhook", checks.OK)
	young.Young = []report.Young{{Check: "webhook", Target: target}}
	expect(t, "it has begun again", x, young, CannotTell, "")
}

func TestAnUncordonIsFixedAlthoughAPodWantsAGPU(t *testing.T) {
	web, train := victim("web", pending.Unschedulable, "cordon"), victim("train", pending.Unschedulable, "cordon")
	x := at(-time.Minute).problem("cordon", "unschedulable", web, train).function(function.Schedule, function.Fails).proof(t)
	after := at(0).problem("gpu", "unschedulable", victim("train", pending.Unschedulable, "gpu"))
	expect(t, "the test pod is scheduled", x, after, Fixed, "2 of the 4 pods that waited have moved on", canaryUpTo(canary.Scheduled, canary.Done))
	expect(t, "it is not", x, after, NotFixed, "the test of scheduling failed", canaryUpTo(canary.Scheduled, canary.Failed))
}

func TestADeletedAPIServiceIsFixedOnceTheNamespaceIsGone(t *testing.T) {
	before := at(-time.Minute).problem("no-backend", "apiservice").finding("namespace", checks.Warning)
	before.Findings[1].Subject = condition.Ref{Kind: "Namespace", Name: "old"}
	before.Problems[0].Symptoms = []report.Symptom{{Check: "namespace", Target: target, Status: checks.Warning, Condition: condition.DeletionStuck}}
	x := before.proof(t)
	nothingToCheck := func() *state { return at(0).finding("apiservice", checks.OutOfScope) }
	expect(t, "gone", x, nothingToCheck().finding("namespace", checks.OutOfScope), Fixed, "Namespace old is deleted")
	expect(t, "still there", x, nothingToCheck().finding("namespace", checks.Warning), NotFixed, "its summary")
}

func TestASecondFaultIsNotFixed(t *testing.T) {
	before := at(-time.Minute).problem("flag", "start").function(function.Reconcile, function.Fails)
	before.Findings[0].Logged = true
	x := before.proof(t)
	after := at(0).finding("start", checks.OK).problem("rbac", "denied").function(function.Reconcile, function.Fails)
	expect(t, "only the test pod is created", x, after, NotFixed, "controllers fails", canaryUpTo(canary.Created, canary.Done))
	after.Findings[1].Logged = true
	got := expect(t, "no pod is created", x, after, NotFixed, "the test of controllers failed", canaryUpTo(canary.Created, canary.Failed))
	if !got.IsCauseGone || got.Remaining == nil || got.Remaining.ID != "rbac" {
		t.Errorf("got %+v, want the second fault", got)
	}
	expect(t, "a silent log", x, at(0).finding("start", checks.OK), CannotTell, "controllers could not be tested")
	expect(t, "a log with old errors", x, at(0).problem("flag", "start"), Fixed, "controllers act", canaryUpTo(canary.Created, canary.Done))
}

func TestAnOutageOfTheAPIEndsOncePodsStart(t *testing.T) {
	before := at(-time.Minute).problem("flag", "start").function(function.Write, function.Fails).
		function(function.Admit, function.Unknown).function(function.Schedule, function.Unknown).function(function.StartPods, function.Unknown)
	x := before.proof(t)
	after := at(0).finding("start", checks.OK)
	expect(t, "all work", x, after, Fixed, "new pods start", canaryUpTo(canary.Ready, canary.Done))
	expect(t, "the scheduler stays down", x, after, NotFixed, "scheduling failed", canaryUpTo(canary.Scheduled, canary.Failed))
	expect(t, "a webhook stays down", x, after, NotFixed, "admission failed", canaryUpTo(canary.Deployed, canary.Failed))
	expect(t, "a policy refuses the pod", x, after, Fixed, "the cluster accepts changes", canaryUpTo(canary.Deployed, canary.Refused))
	if got := x.Judge(Observation{Report: &after.Report, AwaitsCanary: true}); got.Verdict != CannotTell || got.IsFinal() {
		t.Errorf("before the canary has finished: got %+v", got)
	}
}

func TestVictimsMustMoveOn(t *testing.T) {
	web, cart := victim("web", pending.NotCreated, "quota"), victim("cart", pending.NotCreated, "quota")
	x := at(-time.Minute).problem("quota", "failed-create", web, cart).proof(t)
	after := func(elapsed time.Duration, victims ...pending.Victim) *state {
		return at(elapsed).finding("failed-create", checks.OK).waiting(victims...)
	}
	noNode := func(name string) pending.Victim { return victim(name, pending.Unschedulable, "cpu") }
	pulling := victim("web", pending.Starting, "")
	expect(t, "all run", x, after(0), Fixed, "4 pods of 2 workloads no longer wait")
	expect(t, "one is still refused", x, after(0, web), NotFixed, "2 pods of Deployment shop/web still wait")
	expect(t, "one awaits the scheduler", x, after(0, victim("web", pending.Scheduler, "")), NotFixed, "still wait")
	expect(t, "one has a fault of its own", x, after(0, noNode("web")), Fixed, "2 of the 4 pods")
	expect(t, "none runs", x, after(0, noNode("web"), noNode("cart")), NotFixed, "for another reason")
	expect(t, "one is starting", x, after(0, pulling), CannotTell, "are starting")
	expect(t, "one pulls a large image", x, after(startPatience, pulling), Fixed, "have a node")
}

func TestAnOutageOfAdmissionEndsOnlyOnceItsVictimsHaveLeftTheirBackOff(t *testing.T) {
	cart := victim("cart", pending.NotCreated, "webhook")
	x := at(-time.Minute).problem("webhook", "backend", cart).function(function.Admit, function.Fails).proof(t)
	admitted := canaryUpTo(canary.Created, canary.Done)
	after := func(victims ...pending.Victim) *state { return at(0).finding("backend", checks.OK).waiting(victims...) }
	expect(t, "it has the same error", x, after(cart), NotFixed, "2 pods of Deployment shop/cart still wait", admitted)
	expect(t, "it has its pods", x, after(), Fixed, "no longer wait", admitted)
	expect(t, "it has a fault of its own", x, after(victim("cart", pending.NotCreated, "quota")), Fixed, "new pods are admitted", admitted)
}

func TestALatencyMustBeNearItsUsualValue(t *testing.T) {
	writes := func(seconds float64) budget.Budget {
		return budget.Budget{Work: budget.Write, Target: target, Seconds: seconds, UsualSeconds: 0.012}
	}
	before := at(-time.Minute).problem("lists", "load")
	before.Problems[0].Budget = new(writes(0.486))
	x := before.proof(t)
	for seconds, want := range map[float64]Verdict{0.02: Fixed, 0.07: Improved, 0.4: NotFixed} {
		after := at(0).finding("load", checks.OK)
		after.Budgets = []budget.Budget{writes(seconds)}
		expect(t, checks.Seconds(seconds), x, after, want, "API writes take "+checks.Seconds(seconds))
	}
	expect(t, "no measurement", x, at(0).finding("load", checks.OK), CannotTell, "could not be measured")
}

func TestMeasuredSymptomsStandInForALog(t *testing.T) {
	before := at(-time.Minute).problem("audit", "log").finding("errors", checks.Warning)
	before.Findings[0].Logged = true
	alone := before.proof(t)
	expect(t, "a new log", alone, at(0).finding("log", checks.OK), CannotTell, "so far")
	expect(t, "a quiet log", alone, at(quietLog).finding("log", checks.OK), Fixed, "not been logged again for 30s")

	impaired := at(-time.Minute).problem("denied", "log").function(function.Reconcile, function.Impaired)
	impaired.Findings[0].Logged = true
	stillLogged := at(quietLog).problem("denied", "log")
	expect(t, "a test pod that never failed", impaired.proof(t), stillLogged, NotFixed, "denied", canaryUpTo(canary.Created, canary.Done))

	before.Problems[0].Symptoms = []report.Symptom{{Check: "errors", Target: target, Status: checks.Warning}}
	x := before.proof(t)
	expect(t, "the symptom has ended", x, at(0).problem("audit", "log").finding("errors", checks.OK), Fixed, "its summary")
	expect(t, "it is unknown", x, at(quietLog).finding("log", checks.OK).finding("errors", checks.Unknown), CannotTell, "has no result")
}

func TestACauseBelowItsThresholdEndsWithItsSymptoms(t *testing.T) {
	stalled := func(sinceRepair time.Duration) *state {
		s := at(sinceRepair).problem("stalled", "pauses")
		s.Findings[0].Status = checks.Info
		return s
	}
	before := stalled(-time.Minute).finding("apply", checks.Warning)
	before.Problems[0].Symptoms = []report.Symptom{{Check: "apply", Target: target, Status: checks.Warning}}
	x := before.proof(t)
	expect(t, "nothing has changed", x, stalled(0).finding("apply", checks.Warning), NotFixed, "its summary")
	expect(t, "it has another symptom", x, stalled(0).finding("apply", checks.OK), NotFixed, "stalled")
	expect(t, "its symptom is unknown", x, at(0).finding("pauses", checks.Info).finding("apply", checks.Unknown), CannotTell, "has no result")
	expect(t, "its symptom has ended", x, at(0).finding("pauses", checks.Info).finding("apply", checks.OK), Fixed, "its summary")
}

func TestACauseBelowItsThresholdMustEndOnEveryMember(t *testing.T) {
	stalledOn := func(sinceRepair time.Duration, names ...string) *state {
		s := at(sinceRepair)
		for i, name := range names {
			member := collectors.Target{Component: collectors.Etcd, Name: name}
			s.Findings = append(s.Findings, report.Finding{Check: "pauses", Target: member, Status: checks.Info, Summary: name + " stalls"})
			if i == 0 {
				s.Problems = []report.Problem{{ID: "stalled", Check: "pauses", Target: member, Status: checks.Warning}}
			} else {
				s.Problems[0].Also = append(s.Problems[0].Also, report.Also{Check: "pauses", Target: member})
			}
		}
		return s
	}
	x := stalledOn(-time.Minute, "cp-2").proof(t)
	expect(t, "another member now leads the problem", x, stalledOn(0, "cp-1", "cp-2"), NotFixed, "cp-2 stalls")
}

func TestANodeThatIsNoLongerSeenIsNotFixed(t *testing.T) {
	before := at(-time.Minute).problem("swap", "host-swap")
	before.Findings[0].Viewpoint = "cp-2"
	x := before.proof(t)
	seenOn := func(nodes ...string) *state {
		return at(0).finding("host-swap", checks.OK).with(func(r *report.Report) { r.Viewpoints = nodes })
	}
	expect(t, "without cp-2", x, seenOn("cp-1"), CannotTell, "seen on cp-2")
	expect(t, "with it", x, seenOn("cp-1", "cp-2"), Fixed, "its summary")
}

func TestRecurringTroubleIsFixedOnceItHasMissedItsTurns(t *testing.T) {
	x := at(-time.Minute).problem("stalls", "slow-disk").proof(t)
	var periods []report.Period
	for n := -3; n < 0; n++ {
		from := repaired.Add(time.Duration(n) * time.Minute)
		periods = append(periods, report.Period{From: from, To: from.Add(50 * time.Second)})
	}
	for elapsed, want := range map[time.Duration]Verdict{30 * time.Second: CannotTell, 2 * time.Minute: Fixed} {
		after := at(elapsed).problem("stalls", "slow-disk")
		after.Problems[0].Dormant, after.Findings[0].Periods = true, periods
		expect(t, elapsed.String(), x, after, want, "it came about every 1m")
	}
}

func TestAWatchRunsOnlyTheChecksOfTheProof(t *testing.T) {
	all := []*checks.Check{{ID: "start"}, {ID: "works", Observes: condition.ReconcileFails}, {ID: "dns", Observes: condition.ClusterDNSFails}, {ID: "other"}}
	x := at(-time.Minute).problem("flag", "start").function(function.Reconcile, function.Fails).proof(t)
	if got := x.Checks(all); !slices.Equal(got, all[:2]) {
		t.Errorf("got %d checks, want the first two", len(got))
	}
}

func TestOnlyAChangeWithoutAMeasuredSymptomIsALeftover(t *testing.T) {
	for isLogged, want := range map[bool]bool{true: true, false: false} {
		s := at(0).problem("edited", "file-changed").finding("errors", checks.Warning)
		s.Findings[1].Logged, s.Findings[1].Periods = isLogged, []report.Period{{To: repaired.Add(-time.Second)}}
		p := &s.Problems[0]
		p.Status, p.Condition = checks.Warning, condition.ConfigChanged
		p.Symptoms = []report.Symptom{{Check: "errors", Target: target, Status: checks.Warning}}
		if got := (Proof{}).IsLeftover(new(report.Report), &s.Report, *p, repaired); got != want {
			t.Errorf("with a symptom that is logged (%t): got %t", isLogged, got)
		}
	}
}

func TestALoggedProblemIsALeftoverOnlyIfItsErrorsPrecedeTheRepair(t *testing.T) {
	for lastLogged, want := range map[time.Duration]bool{-time.Second: true, time.Second: false} {
		s := at(time.Minute).problem("swap", "kubelet-log")
		s.Findings[0].Logged, s.Findings[0].Periods = true, []report.Period{{To: repaired.Add(lastLogged)}}
		if got := (Proof{ID: "swap"}).IsLeftover(new(report.Report), &s.Report, s.Problems[0], repaired); got != want {
			t.Errorf("last logged %s after the repair: got %t", lastLogged, got)
		}
	}
}

func TestOnlyAFindingThatMayRestOnARateNeedsAWindow(t *testing.T) {
	for component, want := range map[collectors.Component]bool{collectors.Scheduler: true, collectors.Pods: false} {
		before := at(-time.Minute).problem("stuck", "some-check").with(func(r *report.Report) {
			r.Problems[0].Target.Component, r.Findings[0].Target.Component = component, component
			r.Findings[0].ReadFrom.Data = []collectors.SourceName{collectors.SourceName(collectors.Scrape)}
		})
		if got := before.proof(t).NeedsWindow; got != want {
			t.Errorf("a finding about %s needs a window: %t", component, got)
		}
	}
}

func TestAProofHasTestedOnlyTheOutageOfItsOwnFunctions(t *testing.T) {
	x := at(-time.Minute).problem("file", "credential-invalid").function(function.StartPods, function.Fails).proof(t)
	for name, c := range map[string]struct {
		after *state
		want  bool
	}{
		"the same function": {at(time.Second).problem("log", "log-start").function(function.StartPods, function.Fails), true},
		"another function":  {at(time.Second).problem("log", "log-start").function(function.DNS, function.Fails), false},
		"no outage":         {at(time.Second).problem("log", "log-start"), false},
	} {
		if got := x.hasTestedAllOf(&c.after.Report, c.after.Problems[0]); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestRestartsAreALeftoverOnlyIfTheRepairedProblemHadStoppedTheProcess(t *testing.T) {
	type exit struct {
		node        string
		sinceRepair time.Duration
	}
	for last, want := range map[exit]bool{{"cp-1", -time.Second}: true, {"cp-2", -time.Second}: false, {"cp-1", time.Second}: false} {
		before, after := at(-time.Minute).problem("disk", "slow-fsync"), at(time.Minute).problem("restarts", "kcm-restarts")
		p := &after.Problems[0]
		p.Status, p.Condition, p.Subject.Node = checks.Warning, condition.ProcessRestarting, "cp-1"
		lost := report.Symptom{Status: checks.Warning}
		lost.Subject.Node = last.node
		after.Findings[0].Periods = []report.Period{{To: repaired.Add(last.sinceRepair)}}
		before.Problems[0].Symptoms = []report.Symptom{lost}
		if got := (Proof{ID: "disk"}).IsLeftover(&before.Report, &after.Report, *p, repaired); got != want {
			t.Errorf("%+v: got %t", last, got)
		}
	}
}

func TestRoomInEtcdMustLast(t *testing.T) {
	x := at(-time.Minute).problem("full", "alarm").with(func(r *report.Report) { r.Problems[0].Condition = condition.NoSpaceAlarm }).proof(t)
	growing := func(m checks.Measurement) *state {
		after := at(0).finding("alarm", checks.OK).finding("etcd-db-growth", checks.Warning)
		after.Findings[1].Measurements = []checks.Measurement{m}
		return after
	}
	history := checks.Measurement{Field: "written", Value: checks.BytesOf(1000), Limit: checks.BytesOf(200)}
	expect(t, "ten minutes of history are five times the room", x, growing(history), Improved, "full again in about 2m")
	expect(t, "new keys fill it soon", x, growing(checks.Measurement{Field: "full in", Value: checks.SpanOf(5 * time.Minute)}), Improved, "about 5m")
	expect(t, "there is time", x, growing(checks.Measurement{Field: "full in", Value: checks.SpanOf(40 * time.Minute)}), Fixed, "its summary")
}

func TestANodeThatAnOutageHasCutOffMustComeBack(t *testing.T) {
	x := at(-time.Minute).problem("expired", "certificate").function(function.Read, function.Fails).function(function.StartPods, function.Fails).proof(t)
	for since, want := range map[time.Duration]Verdict{time.Second: NotFixed, -time.Hour: Fixed} {
		after := at(time.Minute).finding("certificate", checks.OK).problem("not-ready", "node").function(function.StartPods, function.Impaired)
		after.Problems[0].Condition = condition.NodeNotReady
		after.Problems[0].Subject.Node, after.Problems[0].FirstSeen = "cp-3", repaired.Add(since)
		after.Functions[0].Nodes = []function.NodeStatus{{Node: "cp-3", State: function.Fails}}
		after.function(function.Read, function.Works)
		expect(t, "NotReady since "+since.String(), x, after, want, "new pods", canaryUpTo(canary.Ready, canary.Done))
	}
}

func TestTheResultOfRefusedWritesIsThatTheyAreAccepted(t *testing.T) {
	x := at(-time.Minute).problem("full", "alarm").function(function.Write, function.Fails).function(function.StartPods, function.Works).proof(t)
	x.WatchesGrowth = true
	expect(t, "all works", x, at(0).finding("alarm", checks.OK), Fixed, "the cluster accepts changes", canaryUpTo(canary.Ready, canary.Done))
}

func TestABypassedWebhookIsAnImprovement(t *testing.T) {
	ofWebhook := func(status checks.Status) func(*report.Report) {
		return func(r *report.Report) {
			r.Findings[0].Target.Component, r.Findings[0].Status = collectors.Webhooks, status
		}
	}
	x := at(-time.Minute).problem("no-backend", "webhook").function(function.Admit, function.Fails).proof(t)
	admitted := canaryUpTo(canary.Created, canary.Done)
	expect(t, "it fails open", x, at(0).problem("no-backend", "webhook").with(ofWebhook(checks.Warning)), Improved, "no-backend", admitted)
	expect(t, "it still rejects", x, at(0).problem("no-backend", "webhook").with(ofWebhook(checks.Critical)), NotFixed, "no-backend", admitted)
}

func TestARepairOfOneInstanceLeavesTheStandbysThatDidNotTakeOver(t *testing.T) {
	instance := func(node string) collectors.Target {
		return collectors.Target{Component: collectors.Controllers, Name: node}
	}
	outage := func(viewpoints ...string) Proof {
		return at(-time.Minute).problem("wrong-server", "drift").function(function.Reconcile, function.Fails).with(func(r *report.Report) {
			r.Viewpoints = viewpoints
			r.Problems[0].Subject = condition.Ref{Kind: condition.RefProcess, Program: condition.Controllers, Node: "cp-1"}
			r.Problems[0].Symptoms = []report.Symptom{{Check: "no-leader", Status: checks.Critical, Condition: condition.LeaseNotRenewed}}
			r.Components = []report.ComponentStatus{{Component: collectors.Controllers, Instances: []report.Instance{
				{Target: instance("cp-1"), Node: "cp-1", State: report.Responding},
				{Target: instance("cp-2"), Node: "cp-2", State: report.Responding},
				{Target: instance("cp-3"), Node: "cp-3", State: report.Down},
			}}}
		}).proof(t)
	}
	for name, tt := range map[string]struct {
		proof   Proof
		standby checks.Status
		want    Verdict
	}{
		"it is still unknown":        {outage("cp-1"), checks.Unknown, Improved},
		"it sends no request":        {outage("cp-1"), checks.OutOfScope, Improved},
		"somebody has repaired it":   {outage("cp-1"), checks.OK, Fixed},
		"the run has seen its files": {outage("cp-1", "cp-2"), checks.Unknown, Fixed},
	} {
		after := at(time.Minute).finding("drift", checks.OK).finding("no-leader", checks.OK).with(func(r *report.Report) {
			r.Findings = append(r.Findings, report.Finding{Check: "kcm-down", Target: instance("cp-2"), Status: checks.OK})
			r.Findings = append(r.Findings, report.Finding{Check: "kcm-client-errors", Target: instance("cp-2"), Status: tt.standby})
		})
		got := tt.proof.Judge(Observation{Report: &after.Report, Repaired: repaired, Canaries: []canary.Result{canaryUpTo(canary.Created, canary.Done)}})
		if got.Verdict != tt.want {
			t.Errorf("%s: got %s with %q, want %s", name, got.Verdict, got.Evidence, tt.want)
		}
		const left = "kube-controller-manager did not take over on cp-2 during the outage, and nothing shows that it works there now"
		if tt.want == Improved && (got.Evidence[0] != left || got.OtherNode() != "cp-2" || got.Restored != "controllers act on changes") {
			t.Errorf("%s: got %q, the node %q and %q", name, got.Evidence, got.OtherNode(), got.Restored)
		}
	}
}
