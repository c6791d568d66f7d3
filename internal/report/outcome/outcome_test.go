package outcome

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

var (
	webhook = collectors.Target{Component: collectors.Webhooks, Name: "policy"}
	cart    = collectors.Target{Component: collectors.Controllers, Name: "shop/cart"}
	other   = collectors.Target{Component: collectors.Pods, Name: "batch/big"}
)

func problem(id string, check checks.ID, target collectors.Target, status checks.Status) report.Problem {
	return report.Problem{ID: id, Check: check, Target: target, Status: status, Summary: string(check), Confidence: diagnose.Confirmed}
}

func admission(state function.State, signs ...function.Sign) []function.Status {
	return []function.Status{{Name: function.Admit, State: state, Evidence: signs}}
}

func TestJudge(t *testing.T) {
	staleCA := problem("ca", "webhook-ca", webhook, checks.Critical)
	staleCA.Symptoms = []report.Symptom{{Check: "failed-create", Target: cart, Status: checks.Warning}}
	chronic := problem("chronic", "pod-pending", other, checks.Warning)
	before := BaselineOf(&report.Report{
		Problems:  []report.Problem{staleCA, chronic},
		Functions: admission(function.Fails, function.Sign{Check: staleCA.Check, Target: webhook, State: function.Fails}),
	}, staleCA)

	result := func(target collectors.Target, status checks.Status) []report.Finding {
		return []report.Finding{{Check: staleCA.Check, Target: target, Status: status, Summary: "its summary"}}
	}
	passes := result(webhook, checks.OK)
	beside := func(p report.Problem, change func(*report.Problem)) report.Report {
		if change != nil {
			change(&p)
		}
		return report.Report{Findings: passes, Problems: []report.Problem{p}}
	}
	quota := problem("quota", "failed-create", cart, checks.Warning)
	policy := problem("policy", "policy-denies", other, checks.Critical)
	for name, c := range map[string]struct {
		after    report.Report
		want     Verdict
		evidence string
	}{
		"its check passes":      {report.Report{Findings: passes}, Fixed, "webhook-ca passes for webhooks/policy"},
		"its target is gone":    {report.Report{Findings: result(other, checks.OK)}, Fixed, "no longer reports webhooks/policy"},
		"its function works":    {report.Report{Functions: admission(function.Works)}, Fixed, "seen to work again"},
		"an older problem":      {beside(chronic, nil), Fixed, "passes"},
		"a problem that it hid": {beside(quota, nil), Fixed, "passes"},
		"restarts that it left": {beside(staleCA, func(p *report.Problem) { p.Status, p.Dormant, p.CauseEnded = checks.Warning, true, true }), Fixed, "passes"},
		"a known problem":       {beside(quota, func(p *report.Problem) { p.Status, p.KnownSince = checks.Critical, time.Unix(1, 0) }), Fixed, "passes"},

		"a lesser fault of its owner": {beside(problem("ca", "webhook-slow", webhook, checks.Warning), nil), Fixed, "passes"},

		"it is only less severe":      {beside(staleCA, func(p *report.Problem) { p.Status = checks.Warning }), NotFixed, "webhook-ca"},
		"it is still there":           {beside(staleCA, nil), NotFixed, "webhook-ca"},
		"it has another ID":           {beside(staleCA, func(p *report.Problem) { p.ID = "new" }), NotFixed, "webhook-ca"},
		"another fault of its target": {beside(problem("down", "webhook-down", webhook, checks.Critical), nil), NotFixed, "webhook-down"},
		"its symptom stays":           {beside(quota, func(p *report.Problem) { p.Confidence = diagnose.SymptomOnly }), NotFixed, "failed-create"},
		"its function has a new fault": {
			report.Report{
				Findings: passes, Problems: []report.Problem{policy},
				Functions: admission(function.Fails, function.Sign{Check: policy.Check, Target: other, State: function.Fails}),
			},
			NotFixed, "policy-denies",
		},

		"nothing was seen":         {report.Report{}, CannotTell, "nothing shows that it is over"},
		"its check lacks data":     {report.Report{Findings: result(webhook, checks.Unknown)}, CannotTell, "has no result"},
		"its check did not apply":  {report.Report{Findings: result(other, checks.OutOfScope)}, CannotTell, "nothing shows"},
		"it was suppressed":        {report.Report{Findings: result(webhook, checks.Suppressed)}, CannotTell, "has no result"},
		"it is between episodes":   {beside(staleCA, func(p *report.Problem) { p.Dormant = true }), CannotTell, "paused before"},
		"its victim is only young": {report.Report{Findings: passes, Young: []report.Young{{Check: staleCA.Check}}}, CannotTell, "too early"},
	} {
		got := before.Judge(&c.after)
		if got.Verdict != c.want || !strings.Contains(strings.Join(got.Evidence, "\n"), c.evidence) {
			t.Errorf("%s: got %q with %q, want %q with %q", name, got.Verdict, got.Evidence, c.want, c.evidence)
		}
	}
}

func TestSymptomsDecideIfTheCauseHasNoResult(t *testing.T) {
	p := problem("audit", "log-error", webhook, checks.Critical)
	p.Symptoms = []report.Symptom{{Check: "down", Target: cart, Status: checks.Critical}, {Check: "restarts", Target: cart, Status: checks.Warning}}
	before := BaselineOf(&report.Report{Findings: []report.Finding{{Check: p.Check, Target: p.Target, Logged: true}}}, p)
	for restarts, want := range map[checks.Status]Verdict{checks.OK: Fixed, checks.Unknown: CannotTell, checks.OutOfScope: CannotTell} {
		after := report.Report{Findings: []report.Finding{{Check: "down", Target: cart, Status: checks.OK}, {Check: "restarts", Target: cart, Status: restarts}}}
		if got := before.Judge(&after); got.Verdict != want {
			t.Errorf("with a symptom that is %s: got %+v, want %q", restarts, got, want)
		}
	}
}

func TestNodeThatIsNoLongerSeenIsNotFixed(t *testing.T) {
	on := func(node string) collectors.Target { return collectors.Target{Component: collectors.Host, Name: node} }
	p := problem("swap", "host-swap", on("cp-1"), checks.Critical)
	p.Also = []report.Also{{Check: p.Check, Target: on("cp-2")}}
	seenOn := func(nodes ...string) *report.Report {
		rep := &report.Report{Viewpoints: nodes}
		for _, node := range nodes {
			rep.Findings = append(rep.Findings, report.Finding{Check: p.Check, Target: on(node), Viewpoint: node, Status: checks.OK})
		}
		return rep
	}
	before := BaselineOf(seenOn("cp-1", "cp-2"), p)
	if got := before.Judge(seenOn("cp-1")); got.Verdict != CannotTell {
		t.Errorf("without cp-2: got %+v", got)
	}
	if got := before.Judge(seenOn("cp-1", "cp-2")); got.Verdict != Fixed {
		t.Errorf("with both: got %+v", got)
	}
}

func TestBlamedDifferenceThatIsStillThereIsNotFixed(t *testing.T) {
	p := problem("role", "setup-changed", other, checks.Critical)
	with := func(summary string) *report.Report {
		return &report.Report{Findings: []report.Finding{{Check: p.Check, Target: other, Status: checks.Info, Summary: summary}}}
	}
	before := BaselineOf(with("lost a rule 40s ago"), p)
	for summary, want := range map[string]Verdict{"lost a rule 1m 5s ago": CannotTell, "got a label 5s ago": Fixed} {
		if got := before.Judge(with(summary)); got.Verdict != want {
			t.Errorf("%s: got %+v, want %s", summary, got, want)
		}
	}
}

func TestRestartsFromBeforeTheRepairDoNotCount(t *testing.T) {
	repaired := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	earlier := repaired.Add(-time.Minute)
	later := repaired.Add(time.Minute)
	outage := problem("cert", "cert-refused", webhook, checks.Critical)
	outage.Symptoms = []report.Symptom{{Check: "restarting", Target: other, Status: checks.Warning}}
	before := BaselineOf(&report.Report{}, outage)
	before.Repaired = repaired
	for name, c := range map[string]struct {
		restarted, logged time.Time
		want              Verdict
	}{
		"nothing since":      {earlier, earlier, Fixed},
		"another restart":    {later, earlier, NotFixed},
		"an effect goes on":  {earlier, later, NotFixed},
		"an undated symptom": {earlier, time.Time{}, NotFixed},
	} {
		restarts := problem("restarts", "restarting", other, checks.Warning)
		restarts.Confidence = diagnose.SymptomOnly
		restarts.State = condition.PhaseRecurring
		restarts.LastSeen = c.restarted
		restarts.Symptoms = []report.Symptom{{Check: "client-error", Target: cart, Status: checks.Warning}}
		after := report.Report{Problems: []report.Problem{restarts}, Findings: []report.Finding{
			{Check: outage.Check, Target: webhook, Status: checks.OK},
			{Check: "client-error", Target: cart, Status: checks.Warning, Periods: []report.Period{{To: c.logged}}},
		}}
		if got := before.Judge(&after); got.Verdict != c.want {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestRecurringTroubleIsFixedOnceItHasMissedItsTurns(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	stalls := problem("disk", "slow-disk", other, checks.Critical)
	before := BaselineOf(&report.Report{Problems: []report.Problem{stalls}}, stalls)
	stalls.Status, stalls.State, stalls.Dormant = checks.Warning, condition.PhaseRecurring, true
	for n := range 3 {
		from := start.Add(time.Duration(n) * time.Minute)
		stalls.LastSeen = from.Add(10 * time.Second)
		stalls.Periods = append(stalls.Periods, report.Period{From: from, To: stalls.LastSeen})
	}
	before.Repaired = stalls.LastSeen.Add(time.Second)
	for silence, want := range map[time.Duration]Verdict{40 * time.Second: CannotTell, 150 * time.Second: Fixed} {
		after := &report.Report{
			StartedAt: stalls.LastSeen.Add(silence),
			Problems:  []report.Problem{stalls},
			Findings:  []report.Finding{{Check: stalls.Check, Target: other, Status: checks.Warning}},
		}
		if got := before.Judge(after); got.Verdict != want {
			t.Errorf("after %s: got %+v, want %s", silence, got, want)
		}
	}
}

func TestAWaitingRolloutHoldsUpOnlyTheVerdictOnItsNamespace(t *testing.T) {
	rollout := report.Young{Check: "rollout", Target: collectors.Target{Component: collectors.Controllers, Name: "training/trainer"}}
	after := &report.Report{Young: []report.Young{rollout}}
	for status, waits := range map[checks.Status]bool{checks.Warning: true, checks.Critical: false} {
		b := Baseline{Status: status, Namespace: "training", Causes: []Finding{{Check: "cause"}}}
		if got := b.waitingWork(after) != nil; got != waits {
			t.Errorf("after a %s problem: got %v, want %v", status, got, waits)
		}
	}
	changed := Finding{Check: "cause", Target: rollout.Target}
	if b := (Baseline{Status: checks.Critical, Namespace: "training", Causes: []Finding{changed}}); b.waitingWork(after) == nil {
		t.Error("the verdict on a critical problem does not wait for the rollout of its own cause")
	}
}

func TestAPodThatFitsNoNodeDoesNotContinueAnOutageOfTheScheduler(t *testing.T) {
	pod := problem("pod", "unschedulable", other, checks.Warning)
	pod.Condition, pod.Confidence = condition.PodsUnschedulable, diagnose.Likely
	for impaired, want := range map[function.Function]bool{function.Schedule: false, function.Admit: true} {
		b := Baseline{
			Status: checks.Critical, Functions: []function.Function{impaired},
			Causes: []Finding{{Check: "cause"}}, Symptoms: []Finding{{pod.Check, pod.Target}},
		}
		if got := b.isContinuedBy(pod, nil); got != want {
			t.Errorf("after an outage of %s: got %t, want %t", impaired, got, want)
		}
	}
}
