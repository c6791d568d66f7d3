package watch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

var t0 = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(s int) time.Time { return t0.Add(time.Duration(s) * time.Second) }

var member = collectors.Target{Component: collectors.Etcd, Name: "cp-1"}

// A part adds something to a report.
type part func(*report.Report)

func finding(check checks.ID, s checks.Status) part {
	return func(r *report.Report) {
		r.Findings = append(r.Findings, report.Finding{Check: check, Target: member, Status: s})
	}
}

func ok(check checks.ID) part { return finding(check, checks.OK) }

func problem(check checks.ID, c diagnose.Confidence, impact impact.Level, symptoms ...checks.ID) part {
	return func(r *report.Report) {
		p := report.Problem{Check: check, Target: member, Status: checks.Warning, State: condition.PhaseOngoing, Confidence: c, Impact: impact}
		finding(check, checks.Warning)(r)
		for _, s := range symptoms {
			p.Symptoms = append(p.Symptoms, report.Symptom{Check: s, Target: member})
			finding(s, checks.Warning)(r)
		}
		r.Problems = append(r.Problems, p)
	}
}

func cause(check checks.ID, symptoms ...checks.ID) part {
	return problem(check, diagnose.Likely, impact.Degraded, symptoms...)
}

// stalls of 5 s that began at these times, as the look-back reports them.
func stalls(starts ...int) part {
	return func(r *report.Report) {
		p := report.Problem{Check: "fsync", Target: member, Condition: condition.WALFsyncSlow, State: condition.PhaseEnded}
		for _, s := range starts {
			p.Periods = append(p.Periods, report.Period{From: at(s), To: at(s + 5)})
		}
		if len(starts) < 3 {
			r.Ended = append(r.Ended, p)
			finding("fsync", checks.Info)(r)
			return
		}
		p.State, p.Dormant, p.Status, p.Confidence = condition.PhaseRecurring, true, checks.Warning, diagnose.Likely
		r.Problems = append(r.Problems, p)
		finding("fsync", checks.Warning)(r)
	}
}

func diagnosisAt(s int, parts ...part) *diagnosis {
	d := &diagnosis{report: &report.Report{}, capture: fmt.Append(nil, s), from: at(s), to: at(s + 10), noticed: at(s)}
	for _, p := range parts {
		p(d.report)
	}
	return d
}

func TestEpisodes(t *testing.T) {
	d := diagnosisAt
	logged := func(r *report.Report) { r.Findings[0].Logged = true }
	onNode := func(r *report.Report) { r.Cluster.Mode = "node" }
	with := func(p part, change func(*report.Problem)) part {
		return func(r *report.Report) {
			p(r)
			change(&r.Problems[len(r.Problems)-1])
		}
	}
	restarts := with(problem("restarts", diagnose.SymptomOnly, impact.Limited), func(p *report.Problem) { p.Condition = condition.ProcessRestarting })
	symptom := func(check checks.ID, k condition.Kind) part {
		return with(problem(check, diagnose.SymptomOnly, impact.Degraded), func(p *report.Problem) { p.Condition = k })
	}
	notReady := symptom("readyz", condition.APINotReady)
	disk := with(cause("fsync-log"), func(p *report.Problem) { p.Condition, p.Component = condition.WALFsyncSlow, collectors.Etcd })
	scheduler := with(cause("scheduler"), func(p *report.Problem) { p.Component = collectors.Scheduler })
	onlyEffects := with(cause("fsync", "restarts"), func(p *report.Problem) {
		p.Condition, p.CauseEnded, p.Periods = condition.WALFsyncSlow, true, []report.Period{{From: at(95), To: at(140)}}
	})
	for _, c := range []struct {
		name string
		runs []*diagnosis
		want []string // the diagnosis or the exit, the event, its span, and the diagnosis that it keeps
	}{{
		"trouble that ended before the start is no news",
		[]*diagnosis{d(0, stalls(-600)), d(130, stalls(-600))},
		nil,
	}, {
		"a chronic problem is printed once",
		[]*diagnosis{d(0, problem("cert", diagnose.Risk, impact.Risk)), d(130, problem("cert", diagnose.Risk, impact.Risk))},
		[]string{"0 present cert 0-10 [0]"},
	}, {
		"a problem that returns within a minute is one episode",
		[]*diagnosis{d(0), d(100, cause("down")), d(120, ok("down")), d(150, cause("down")), d(170, ok("down")), d(230, ok("down"))},
		[]string{"100 started down 100-110 [100]", "230 ended down 100-170 [150]"},
	}, {
		"a problem that cannot be observed has not ended",
		[]*diagnosis{d(0), d(100, cause("alarm")), d(200, finding("alarm", checks.Unknown)), d(300), d(400, finding("alarm", checks.Unknown))},
		[]string{"100 started alarm 100-110 [100]", "exit open alarm 100-410 [100]"},
	}, {
		"a cause in a log that is not read again lasts as long as its symptom",
		[]*diagnosis{
			d(0), d(100, cause("log", "5xx"), logged),
			d(200, finding("log", checks.OutOfScope), finding("5xx", checks.Unknown)), d(300, finding("log", checks.OutOfScope), ok("5xx")),
		},
		[]string{"100 started log 100-110 [100]", "exit ended log 100-300 [100]"},
	}, {
		"a finding of the node ends when the API is back",
		[]*diagnosis{d(0), d(100, cause("host"), onNode), d(200, onNode), d(300, ok("api"))},
		[]string{"100 started host 100-110 [100]", "exit ended host 100-300 [100]"},
	}, {
		"three stalls in 70 seconds are one episode, and a later one is another",
		[]*diagnosis{
			d(0), d(105, stalls(100)), d(135, stalls(100, 130)), d(170, stalls(100, 130, 165)), d(230, stalls(100, 130, 165)),
			d(360, stalls(100, 130, 165)), d(905, stalls(100, 130, 165, 900)),
		},
		[]string{"105 started fsync 100-105 [105]", "230 ended fsync 100-170 [230]", "905 started fsync 900-905 [905]", "exit ended fsync 900-905 [905]"},
	}, {
		"a dormant problem at the start does not hide its next episode",
		[]*diagnosis{d(0, stalls(-900, -600, -300)), d(130, stalls(-900, -600, -300)), d(205, stalls(-900, -600, -300, 200))},
		[]string{"0 present fsync 0-10 [0]", "205 started fsync 200-205 [205]", "exit ended fsync 200-205 [205]"},
	}, {
		"the end names a cause that was found later",
		[]*diagnosis{d(0), d(100, problem("5xx", diagnose.SymptomOnly, impact.Degraded)), d(130, cause("disk", "5xx")), d(160, ok("disk"), ok("5xx"))},
		[]string{"100 started 5xx 100-110 [100]", "exit ended disk 100-160 [130]"},
	}, {
		"a stall that shows only after its outage is that outage's cause",
		[]*diagnosis{d(0), d(100, notReady), d(130, ok("readyz"), stalls(104)), d(190, ok("readyz"), stalls(104))},
		[]string{"100 started readyz 100-110 [100]", "190 ended fsync 100-109 [190]"},
	}, {
		"a stall during a failure that it cannot cause is another episode",
		[]*diagnosis{d(0), d(100, symptom("tls", condition.TLSFailing)), d(130, ok("tls"), stalls(104))},
		[]string{"100 started tls 100-110 [100]", "130 started fsync 104-109 [130]", "exit ended tls 100-130 [100]", "exit ended fsync 104-109 [130]"},
	}, {
		"a stall explains the writes that failed during it",
		[]*diagnosis{d(0), d(100, symptom("write", function.Write.Failure())), d(130, ok("write"), stalls(104)), d(190, ok("write"), stalls(104))},
		[]string{"100 started write 100-110 [100]", "190 ended fsync 100-109 [190]"},
	}, {
		"a stall after an unexplained outage is another episode",
		[]*diagnosis{d(0), d(100, notReady), d(130, ok("readyz"), stalls(120))},
		[]string{"100 started readyz 100-110 [100]", "130 started fsync 120-125 [130]", "exit ended readyz 100-130 [100]", "exit ended fsync 120-125 [130]"},
	}, {
		"restarts after an outage get no lines, and a new cause does",
		[]*diagnosis{
			d(0), d(100, cause("down")), d(130, ok("down"), restarts), d(150, ok("down"), restarts, cause("webhook")),
			d(190, ok("down"), restarts, ok("webhook")), d(400, restarts, ok("webhook")), d(900, ok("restarts")),
		},
		[]string{"100 started down 100-110 [100]", "150 started webhook 150-160 [150]", "190 ended down 100-130 [100]", "400 ended webhook 150-190 [150]"},
	}, {
		"a side effect that keeps doing harm is announced",
		[]*diagnosis{
			d(0), d(100, cause("down")), d(130, ok("down"), problem("no-leader", diagnose.SymptomOnly, impact.Unavailable)),
			d(190, ok("down"), problem("no-leader", diagnose.SymptomOnly, impact.Unavailable)),
			d(320, problem("no-leader", diagnose.SymptomOnly, impact.Unavailable)),
		},
		[]string{"100 started down 100-110 [100]", "190 ended down 100-130 [100]", "320 started no-leader 130-330 [320]", "exit open no-leader 130-330 [320]"},
	}, {
		"a stall in a log and in a counter, with the exits that it caused, is one episode that ends with the stall",
		[]*diagnosis{
			d(0), d(100, scheduler, disk, stalls(95)), d(150, onlyEffects, ok("fsync-log"), ok("scheduler")),
			d(200, onlyEffects, ok("fsync-log"), ok("scheduler")), d(330, onlyEffects),
		},
		[]string{"100 started fsync-log 95-110 [100]", "200 ended fsync-log 95-140 [100]"},
	}, {
		"a stall that the diagnosis dates as over has ended, although a symptom goes on",
		[]*diagnosis{
			d(0), d(100, with(cause("fsync-log", "apply"), func(p *report.Problem) { p.Condition = condition.WALFsyncSlow }), logged),
			d(130, stalls(100), finding("fsync-log", checks.OutOfScope), finding("apply", checks.Warning)),
			d(170, stalls(100), finding("fsync-log", checks.OutOfScope), finding("apply", checks.Warning)),
		},
		[]string{"100 started fsync-log 100-110 [100]", "170 ended fsync-log 100-105 [100]"},
	}, {
		"load that took the blame for a stall does not keep it open",
		[]*diagnosis{
			d(0), d(100, with(cause("fsync"), func(p *report.Problem) { p.Status = checks.Critical })), d(120, cause("load", "fsync")),
			d(150, cause("load"), ok("fsync")), d(210, cause("load"), ok("fsync")), d(230, cause("load"), ok("fsync")),
		},
		[]string{"100 started fsync 100-110 [100]", "210 ended fsync 100-150 [100]", "230 started load 230-240 [230]", "exit open load 230-240 [230]"},
	}, {
		"trouble that returns after a quiet minute is another episode",
		[]*diagnosis{d(0), d(105, stalls(100)), d(165, with(cause("fsync"), func(p *report.Problem) { p.FirstSeen, p.LastSeen = at(165), at(175) }))},
		[]string{"105 started fsync 100-105 [105]", "165 ended fsync 100-105 [105]", "165 started fsync 165-175 [165]", "exit open fsync 165-175 [165]"},
	}, {
		"an outage is announced although a warning from the start is just ending",
		[]*diagnosis{
			d(0, cause("heartbeats")),
			d(60, ok("heartbeats"), with(problem("5xx", diagnose.SymptomOnly, impact.Unavailable), func(p *report.Problem) { p.Status = checks.Critical })),
		},
		[]string{"0 present heartbeats 0-10 [0]", "60 started 5xx 60-70 [60]", "exit ended heartbeats 0-60 [0]", "exit open 5xx 60-70 [60]"},
	}, {
		"members that stall together are one episode",
		[]*diagnosis{d(0), d(105, stalls(100), func(r *report.Report) {
			stalls(101)(r)
			r.Ended[1].Target.Name = "cp-2"
		})},
		[]string{"105 started fsync 100-105 [105]", "exit ended fsync 100-105 [105]"},
	}, {
		"a new cause is announced although it explains an old problem",
		[]*diagnosis{d(0, restarts), d(100, cause("disk", "restarts"))},
		[]string{"0 present restarts 0-10 [0]", "100 started disk 100-110 [100]", "exit open disk 100-110 [100]"},
	}} {
		t.Run(c.name, func(t *testing.T) {
			var tr tracker
			var got []string
			add := func(when string, events []event) {
				for _, e := range events {
					got = append(got, fmt.Sprintf("%s %s %s %.0f-%.0f [%s]",
						when, e.kind, e.best.Check, e.span.From.Sub(t0).Seconds(), e.span.To.Sub(t0).Seconds(), e.during))
				}
			}
			for _, d := range c.runs {
				add(string(d.capture), tr.observe(d))
			}
			add("exit", tr.stop())
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestTheBufferKeepsTheNewestEpisodes(t *testing.T) {
	var tr tracker
	var parts []part
	for i := range 5 {
		d := diagnosisAt(100*i, parts...)
		d.capture = make([]byte, maxBuffer/2)
		tr.observe(d)
		parts = []part{cause(checks.ID(fmt.Sprint("check-", i)))} // the earlier ones are no longer observed
	}
	var got []string
	for _, e := range tr.open {
		got = append(got, fmt.Sprint(e.before != nil, e.during != nil))
	}
	// The last episode's earlier capture is that of the episode before it.
	if want := []string{"false false", "false false", "false true", "true true"}; !cmp.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASignThatKeepsChangingDoesNotDelayOthers(t *testing.T) {
	tr := trigger{}
	var got []int
	for s := 0; s <= 300; s += 5 {
		tr.note(at(s), signs{"noisy": fmt.Sprint(s), "member": fmt.Sprint(s >= 250)})
		if tr.due(at(s)) {
			tr.fire(at(s), at(s))
			got = append(got, s)
		}
	}
	if want := []int{5, 10, 20, 40, 80, 160, 250}; !cmp.Equal(got, want) {
		t.Errorf("diagnosed at %v, want %v", got, want)
	}
}

func TestATargetThatFailsBeforeItsFirstSampleIsDiagnosedOnce(t *testing.T) {
	tr := trigger{}
	var got []int
	for s := 0; s <= 60; s += 5 {
		if tr.note(at(s), signs{"readyz": noResponse}); tr.due(at(s)) {
			tr.fire(at(s), at(s))
			got = append(got, s)
		}
	}
	if want := []int{0}; !cmp.Equal(got, want) {
		t.Errorf("diagnosed at %v, want %v", got, want)
	}
}

func TestClusterTextStaysOnItsLine(t *testing.T) {
	e := event{kind: started}
	e.span.From = t0
	e.best.Problem = report.Problem{Target: member, Status: checks.Critical, Summary: "a\x1b[2J\nb\u009b"}
	e.best.Cause = e.best.Summary
	l := newLine(e, at(15))
	for _, s := range []string{l.text(), l.json()} {
		for _, r := range s {
			if r < ' ' || r >= 0x7f && r < 0xa0 {
				t.Errorf("%q has the control character %U", s, r)
			}
		}
	}
}

func TestALineHasNoMatchOfTheUsersPatterns(t *testing.T) {
	pattern, err := redact.CompilePattern(`ACME-\d+`)
	if err != nil {
		t.Fatal(err)
	}
	defer redact.Register([]redact.Pattern{pattern})()
	e := event{kind: started}
	e.span.From = t0
	e.best.Problem = report.Problem{Target: member, Status: checks.Critical, Summary: "the disk ACME-1234 is slow"}
	e.best.Cause = e.best.Summary
	l := newLine(e, at(15))
	for _, s := range []string{l.text(), l.json()} {
		if !strings.Contains(s, "redacted-token") || strings.Contains(s, "ACME") {
			t.Errorf("got %s, want the match masked", s)
		}
	}
}

func TestTheLineOfAnEndedEpisode(t *testing.T) {
	e := event{kind: ended}
	e.span = report.Period{From: t0, To: at(67)}
	e.best.Problem = report.Problem{Target: member, Status: checks.Info, Summary: "the disk is slow", Evidence: []checks.Evidence{
		{Fact: "etcd.fsync", Field: "p99", Value: "3s"},
		{Fact: host.Histories.ID, Field: "disk users", Value: "on cp-1 over 1m: dd wrote 1 GiB"},
	}}
	e.best.Also = []report.Also{{Target: member}, {Target: collectors.Target{Component: collectors.Etcd, Name: "cp-2"}}}
	l := newLine(e, at(140))
	l.Capture = "a.tar.gz"
	want := "2026-03-01T12:01:07Z ended   warning  at the time: etcd on cp-1: the disk is slow; also etcd/cp-2; disk users on cp-1 over 1m: dd wrote 1 GiB (1m7s, capture a.tar.gz)"
	if got := l.text(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
