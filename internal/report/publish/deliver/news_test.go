package deliver

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	waiting "github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
)

func problemOf(check checks.ID, target string, status checks.Status, cause identity.Cause, owners ...condition.Ref) report.Problem {
	p := report.Problem{Check: check, Target: rt.Target(target), Status: status, Summary: string(cause), State: condition.PhaseOngoing, Confidence: diagnose.Confirmed}
	for _, owner := range owners {
		p.Parts = append(p.Parts, report.Identity{Cause: cause, Owner: owner})
	}
	if p.Identity = p.Parts[0]; len(owners) > 1 {
		p.Identity.Owner = condition.Ref{Kind: owners[0].Kind, Program: owners[0].Program}
	}
	p.ID = p.Identity.ID()
	return p
}

// pending is the one finding of all workloads that lack resources.
func pending(names ...string) report.Problem {
	var owners []condition.Ref
	for _, name := range names {
		owners = append(owners, condition.Ref{Kind: identity.KindWorkload, Namespace: "dev", Name: name})
	}
	p := problemOf("scheduler-unschedulable-pods", "pods", checks.Warning, "pods-unschedulable/resources", owners...)
	for _, name := range names {
		p.Victims = append(p.Victims, victim(name, "resources"))
	}
	return p
}

func victim(name, obstacle string) waiting.Victim {
	workload := waiting.Workload{Kind: "Deployment", Namespace: "dev", Name: name, Pods: 1}
	return waiting.Victim{Workload: workload, Turn: waiting.Unschedulable, Obstacle: obstacle}
}

func slowDisk(status checks.Status, nodes ...string) report.Problem {
	var owners []condition.Ref
	for _, node := range nodes {
		owners = append(owners, condition.Ref{Kind: condition.RefProcess, Program: condition.Etcd, Node: node})
	}
	return problemOf("etcd-wal-fsync-slow", "etcd/"+nodes[0], status, "disk-slow", owners...)
}

// A series posts each run to a receiver, and stores its report as a ConfigMap does.
type series struct {
	t      *testing.T
	stored *report.Report
	runs   int
	bytes  int
}

type scheduledRun struct {
	problems, accepted []report.Problem
	receiverIsDown     bool
	seesNothing        bool
}

func seeing(problems ...report.Problem) scheduledRun { return scheduledRun{problems: problems} }

// next returns the payload, if one has arrived.
func (s *series) next(run scheduledRun) *Payload {
	s.runs++
	r := rt.RunAt((time.Duration(s.runs) * 15 * time.Minute).String(), run.problems...)
	r.Accepted = run.accepted
	r.Victims.IsComplete = !run.seesNothing
	for _, p := range slices.Concat(run.problems, run.accepted) {
		r.Victims.List = append(r.Victims.List, p.Victims...)
	}
	for _, check := range []checks.ID{"scheduler-unschedulable-pods", "lease-expired", "host-flag"} {
		r.Findings = append(r.Findings, report.Finding{Check: check, Target: rt.Target("other"), Status: checks.OK})
	}
	if len(run.problems) > 0 && run.problems[0].Identity.Cause == "pods-unschedulable/cordoned" {
		sign := function.Sign{Check: run.problems[0].Check, Target: run.problems[0].Target, State: function.Fails}
		r.Functions = []function.Status{{Name: function.Schedule, State: function.Fails, Evidence: []function.Sign{sign}}}
	}
	if run.seesNothing {
		r.Findings = []report.Finding{}
	}
	Track(r, s.stored, report.ToWebhook)
	p := ForWebhook(r, s.stored, Owed(r, s.stored, report.ToWebhook))
	if !run.receiverIsDown {
		Settle(r, report.ToWebhook)
	}
	var doc bytes.Buffer
	err := render.JSON(&doc, r)
	if s.bytes = doc.Len(); err == nil {
		s.stored, err = report.Read(&doc)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	if run.receiverIsDown || !p.Changed() {
		return nil
	}
	return &p
}

var announcement = regexp.MustCompile("(?m)^(NEW|WORSE|ENDED|UNKNOWN|BEGAN AND ENDED)|^This concerns: `workload dev/(.*)`")

func TestAnIncidentIsAnnouncedOnce(t *testing.T) {
	cordoned := problemOf("scheduler-unschedulable-pods", "pods", checks.Critical, "pods-unschedulable/cordoned", condition.Ref{Kind: condition.RefNode})
	cordoned.Victims = []waiting.Victim{victim("trainer", "cordon")}
	scheduler := condition.Ref{Kind: condition.RefProcess, Program: condition.Scheduler, Node: "cp-1"}
	lease := problemOf("lease-expired", "leases/scheduler", checks.Critical, "process-down", scheduler)
	lease.Confidence = diagnose.SymptomOnly
	flag := problemOf("host-flag", "host/scheduler", checks.Critical, "config-invalid", scheduler)
	flag.Effects = lease.Parts
	old := pending("trainer")
	old.ID, old.Identity, old.Parts, old.Victims = "", report.Identity{}, nil, nil
	released := pending("trainer")
	released.Victims = nil
	warning, critical := checks.Warning, checks.Critical
	explaining := slowDisk(warning, "cp-1")
	explaining.Effects = pending("trainer").Parts
	unseenCause := problemOf("etcd-db-large", "etcd", warning, "db-large", condition.Ref{Kind: condition.RefProcess, Program: condition.Etcd})
	unseenCause.Effects = lease.Parts
	noVolume := func(owner string) report.Problem {
		return problemOf("scheduler-unschedulable-pods", "pods/provisioner/disks", warning, "csi-driver-missing", condition.Ref{Kind: identity.KindWorkload, Name: owner})
	}
	provisionerDown := noVolume("provisioner")
	provisionerDown.Effects = noVolume("db").AllParts()
	for name, tt := range map[string]struct {
		stored []report.Problem
		runs   []scheduledRun
		want   []string
	}{
		"an outage behind a known Pending pod": {
			[]report.Problem{pending("trainer")},
			[]scheduledRun{seeing(cordoned), seeing(cordoned), seeing(pending("trainer")), seeing()},
			[]string{"NEW", "", "ENDED", "ENDED"},
		},
		"a pod still waits after its provisioner is back": {
			nil,
			[]scheduledRun{seeing(provisionerDown), seeing(noVolume("db")), seeing()},
			[]string{"NEW", "", "ENDED"},
		},
		"a waiting pod leads to its provisioner": {
			nil,
			[]scheduledRun{seeing(noVolume("db")), seeing(provisionerDown), seeing()},
			[]string{"NEW", "", "ENDED"},
		},
		"a second workload": {
			[]report.Problem{pending("trainer")},
			[]scheduledRun{seeing(pending("cart", "trainer")), seeing(pending("cart", "trainer")), seeing(pending("trainer"))},
			[]string{"NEW cart", "", "ENDED cart"},
		},
		"it spreads, shrinks, spreads and becomes critical": {
			nil,
			[]scheduledRun{
				seeing(slowDisk(warning, "cp-1")), seeing(slowDisk(warning, "cp-3", "cp-1")), seeing(slowDisk(warning, "cp-3")),
				seeing(slowDisk(warning, "cp-3", "cp-1")), seeing(slowDisk(critical, "cp-1")), seeing(slowDisk(warning, "cp-1")), seeing(slowDisk(critical, "cp-1")), seeing(),
			},
			[]string{"NEW", "WORSE", "", "", "WORSE", "", "", "ENDED"},
		},
		"its cause is found later, and its symptom outlasts it": {
			nil, []scheduledRun{seeing(lease), seeing(flag), seeing(lease), seeing()}, []string{"NEW", "", "", "ENDED"},
		},
		"the receiver misses the start": {
			nil,
			[]scheduledRun{{problems: []report.Problem{cordoned}, receiverIsDown: true}, seeing(cordoned), seeing(cordoned), {receiverIsDown: true}, seeing(), seeing()},
			[]string{"", "NEW", "", "", "ENDED", ""},
		},
		"the receiver misses all of it": {
			nil,
			[]scheduledRun{{problems: []report.Problem{cordoned}, receiverIsDown: true}, {receiverIsDown: true}, seeing(), seeing()},
			[]string{"", "", "BEGAN AND ENDED", ""},
		},
		"runs in between see nothing": {
			[]report.Problem{pending("trainer")},
			[]scheduledRun{{seesNothing: true}, {seesNothing: true}, seeing(pending("trainer"))},
			[]string{"UNKNOWN", "", ""},
		},
		"the stored report is from a release without identities": {
			[]report.Problem{old}, []scheduledRun{seeing(pending("trainer")), seeing(cordoned)}, []string{"", "NEW"},
		},
		"it is from a release without victims": {[]report.Problem{released}, []scheduledRun{seeing(cordoned)}, []string{"NEW"}},
		"an accepted warning is critical for a while": {
			nil,
			[]scheduledRun{
				{accepted: []report.Problem{slowDisk(warning, "cp-1")}}, seeing(slowDisk(critical, "cp-1")), {accepted: []report.Problem{slowDisk(warning, "cp-1")}},
				{problems: []report.Problem{slowDisk(critical, "cp-1")}, receiverIsDown: true}, {accepted: []report.Problem{slowDisk(warning, "cp-1")}},
			},
			[]string{"", "NEW", "ENDED", "", "BEGAN AND ENDED"},
		},
		"it becomes a symptom of an older problem": {
			[]report.Problem{slowDisk(warning, "cp-1"), pending("trainer")},
			[]scheduledRun{seeing(explaining), seeing(slowDisk(warning, "cp-1"), pending("trainer"))}, []string{"", ""},
		},
		"an outage has the identity of an unseen warning's symptom": {
			[]report.Problem{unseenCause}, []scheduledRun{seeing(lease)}, []string{"WORSE"},
		},
		"it is critical again after a day": {
			[]report.Problem{slowDisk(critical, "cp-1")},
			append(slices.Repeat([]scheduledRun{seeing(slowDisk(warning, "cp-1"))}, 100), seeing(slowDisk(critical, "cp-1"))),
			append(make([]string, 100), "WORSE"),
		},
		"an accepted problem spreads, shrinks and expires": {
			[]report.Problem{pending("trainer")},
			[]scheduledRun{
				{accepted: []report.Problem{pending("trainer")}}, seeing(pending("cart", "trainer")),
				{accepted: []report.Problem{pending("trainer")}}, seeing(pending("trainer")),
			},
			[]string{"", "NEW cart", "ENDED cart", "NEW"},
		},
	} {
		s := series{t: t, stored: rt.RunAt("0s", tt.stored...)}
		var got []string
		for _, run := range tt.runs {
			var words []string
			if p := s.next(run); p != nil {
				for _, m := range announcement.FindAllStringSubmatch(p.Text, -1) {
					words = append(words, m[1]+m[2])
				}
			}
			got = append(got, strings.Join(words, " "))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// Each workload has one incident. The receiver is down now and then, and once for 200 runs.
func TestAThousandRunsAnnounceEachIncidentOnceInBoundedState(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	s := series{t: t, stored: rt.RunAt("0s")}
	started, ended := map[string]int{}, map[string]int{}
	var open []string
	incidents, largest := 0, 0
	for n := range 1000 {
		open = slices.DeleteFunc(open, func(string) bool { return n >= 990 || random.IntN(4) == 0 })
		if n < 990 && random.IntN(3) == 0 {
			open, incidents = append(open, fmt.Sprint("web", n)), incidents+1
		}
		run := scheduledRun{receiverIsDown: (n > 400 && n < 600) || (n < 990 && random.IntN(10) == 0)}
		for _, name := range open {
			run.problems = append(run.problems, pending(name))
		}
		p := s.next(run)
		if largest = max(largest, s.bytes); p == nil {
			continue
		}
		for _, x := range p.Problems {
			if x.New == report.NewTrouble {
				started[x.Incident]++
			}
		}
		for _, x := range p.Gone {
			ended[x.Incident]++
		}
		for _, x := range p.Episodes {
			started[x.Incident]++
			ended[x.Incident]++
		}
		if p.Left > 0 {
			t.Fatalf("run %d leaves out %d entries", n, p.Left)
		}
	}
	for id := range started {
		if started[id] != 1 || ended[id] != 1 {
			t.Errorf("incident %s: announced %d times and resolved %d times", id, started[id], ended[id])
		}
	}
	if len(started) != incidents || len(ended) != incidents {
		t.Errorf("of %d incidents, %d were announced and %d resolved", incidents, len(started), len(ended))
	}
	if left := len(s.stored.Tracking.Incidents); largest > 300<<10 || left > 10 {
		t.Errorf("the largest report has %d bytes, and the last one %d incidents", largest, left)
	}
}
