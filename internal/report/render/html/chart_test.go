package html

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/report"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
)

func symptom(check checks.ID, target, summary string, periods ...report.Period) report.Symptom {
	return report.Symptom{Check: check, Target: rt.Target(target), Status: checks.Warning, Summary: summary, Periods: periods}
}

// histories have one episode, twelve hourly ones, and many components.
func histories() map[string]*report.Report {
	var hours []report.Period
	for h := -12; h < 0; h++ {
		hours = append(hours, rt.Period(fmt.Sprint(h*60, "m"), fmt.Sprint(h*60+2, "m")))
	}
	hourly := rt.Stall(hours...)
	hourly.Leads = []report.Lead{{Summary: "CronJob ops/backup (0 * * * *) ran at 12 of 12 episodes"}}
	hourly.Symptoms = []report.Symptom{symptom("apiserver-etcd-latency", "apiserver/cp-1", "etcd requests took over 1s", hours[3:]...)}

	stall := rt.Stall(rt.Period("-50m", "-49m57s"), rt.Period("-31m", "-28m"), rt.Period("-9m", "-8m"))
	for _, n := range []string{"1", "2", "3"} {
		stall.Symptoms = append(stall.Symptoms, symptom("apiserver-5xx", "apiserver/cp-"+n, "212 requests failed with 500", rt.Sometime("-45m", "-27m"), rt.Period("-9m", "-7m")))
	}
	stall.Symptoms = append(stall.Symptoms, symptom("lease-flapping", "scheduler/cp-1", "lost its lease and restarted", rt.Period("-29m", "-29m")))
	for n := range 30 {
		stall.Symptoms = append(stall.Symptoms, symptom("node-flapping", fmt.Sprint("nodes/worker-", n), "was NotReady", rt.Period("-30m", fmt.Sprint(n*4-1700, "s"))))
	}
	webhook := report.Problem{Check: "webhook-unreachable", Target: rt.Target("webhooks/validate.policy.example.com/all-resources"), Status: checks.Critical, State: condition.PhaseOngoing,
		Summary:   "admission webhook has no ready endpoints and fails closed, so it rejects the creation of every pod in all 14 namespaces that it selects",
		FirstSeen: rt.Noon.Add(-90 * 24 * time.Hour), LastSeen: rt.Noon.Add(10 * time.Second)}
	return map[string]*report.Report{
		"one": rt.RunAt("0s", rt.Stall(rt.Period("-15m", "-14m57s"))), "hourly": rt.RunAt("0s", hourly), "many": rt.RunAt("0s", webhook, stall),
	}
}

// drawn lists a page's lanes, each with the class, position and width of its marks.
func drawn(page markup) (out []string) {
	for line := range strings.Lines(string(page)) {
		name := regexp.MustCompile(`^<div class="lane"><span class="target">([^<]*)`).FindStringSubmatch(line)
		if name == nil {
			continue
		}
		s := name[1]
		for _, m := range regexp.MustCompile(`<rect class="mark ([^"]*)" x="([^"]*)%" width="([^"]*)%"`).FindAllStringSubmatch(line, -1) {
			s += fmt.Sprintf(", %s %s+%s", m[1], m[2], m[3])
		}
		out = append(out, s)
	}
	return out
}

func TestEpisodesAreDrawnToScale(t *testing.T) {
	const at = "-10s" // the axis is the hour before noon
	older := rt.Stall(rt.Period("-30m", "-15m"))
	older.Periods = nil
	two := rt.Stall(rt.Period("-45m", "-42m"), rt.Period("-15m", "-12m"))
	two.Also = []report.Also{{Check: two.Check, Target: rt.Target("etcd/cp-3"), Status: checks.Info}}
	members := rt.RunAt(at, two)
	members.Findings = []report.Finding{{Check: two.Check, Target: two.Target, Periods: two.Periods[:1]}, {Check: two.Check, Target: two.Also[0].Target, Periods: two.Periods[1:]}}
	logged := rt.RunAt(at, rt.Stall(rt.Period("-30m", "-27m")))
	logged.Timeline = []report.Episode{
		{Check: two.Check, Component: "etcd", Logs: []string{"etcd/cp-2"}, First: two.FirstSeen.Add(15 * time.Minute), Last: two.FirstSeen.Add(17 * time.Minute), Ended: true},
		{Check: "other", Component: "apiserver", Logs: []string{"apiserver/cp-1", "a.log"}, First: two.FirstSeen, Last: two.LastSeen, Ended: true},
	}
	changed := rt.RunAt(at, rt.Stall(rt.Period("-30m", "-27m")))
	changed.LastHealthy = &report.LastHealthy{Changes: []healthy.Change{
		{Summary: "dated", At: rt.Noon.Add(-45 * time.Minute)}, {Summary: "a deletion", After: rt.Noon.Add(-30*time.Minute - 10*time.Second)},
		{Summary: "last week", At: rt.Noon.Add(-7 * 24 * time.Hour)},
	}}
	for name, tc := range map[string]struct {
		report *report.Report
		want   []string
	}{
		"three seconds keep a width":  {rt.RunAt(at, rt.Stall(rt.Period("-15m", "-14m57s"))), []string{"etcd on cp-2, info 75.00+0.10"}},
		"recent ones fill the axis":   {rt.RunAt(at, rt.Stall(rt.Period("-4m", "-3m"))), []string{"etcd on cp-2, info 20.00+20.00"}},
		"approximate":                 {rt.RunAt(at, rt.Stall(rt.Sometime("-30m", "-15m"))), []string{"etcd on cp-2, info approximate 50.00+25.00"}},
		"a report without periods":    {rt.RunAt(at, older), []string{"etcd on cp-2, info 50.00+25.00"}},
		"each member has its own":     {members, []string{"etcd on cp-2, info 25.00+5.00", "etcd on cp-3, info 75.00+5.00"}},
		"logs add what problems lack": {logged, []string{"etcd on cp-2, info 50.00+5.00", "kube-apiserver, info 25.00+55.00", "kube-apiserver on cp-1, info 25.00+55.00"}},
		"changes have a lane":         {changed, []string{"etcd on cp-2, info 50.00+5.00", "changes, info 25.00+0.10, info approximate 49.72+50.00"}},
		"nothing happened":            {rt.RunAt(at), nil},
	} {
		tc.report.LookBack.Since = rt.Noon.Add(-time.Hour)
		if got := drawn(history(tc.report)); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestManyNodesShareALaneAndAnOldProblemIsCutOff(t *testing.T) {
	got := drawn(history(histories()["many"]))
	if len(got) != 7 || !strings.HasPrefix(got[0], "etcd on cp-2, warning 16.62+0.10") || !strings.HasPrefix(got[5], "nodes (30), ") || !strings.HasSuffix(got[6], "critical ongoing 0.00+100.00") {
		t.Errorf("got %q", got)
	}
}

func TestThePageOverTimeDrawsEachEpisodeOnce(t *testing.T) {
	first, second := rt.Period("6m", "9m"), rt.Period("30m", "33m")
	var runs []Run
	for _, r := range []*report.Report{rt.RunAt("0s"), rt.RunAt("15m", rt.Stall(first)), rt.RunAt("45m", rt.Stall(first, second)), rt.RunAt("100m")} {
		runs = append(runs, Run{At: r.StartedAt, Marks: Marks(r)})
	}
	if got, want := drawn(betweenRuns(runs)), []string{"etcd on cp-2, info 6.00+3.00, info 30.00+3.00"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTicks(t *testing.T) {
	for span, want := range map[time.Duration]string{
		time.Minute:    "11:59:00 11:59:10 11:59:20 11:59:30 11:59:40 11:59:50 12:00:00",
		time.Hour:      "11:00 11:10 11:20 11:30 11:40 11:50 12:00",
		20 * time.Hour: "18:00 21:00 Jan 02 03:00 06:00 09:00 12:00",
		21 * day:       "Dec 16 Dec 20 Dec 24 Dec 28 Jan 01",
	} {
		var got []string
		for _, tick := range (axis{rt.Noon.Add(-span), rt.Noon}).ticks() {
			got = append(got, tick.label)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", span, got, want)
		}
	}
	for span := time.Minute; span < 100*365*day; span += span / 10 {
		if n := len(axis{rt.Noon.Add(-span), rt.Noon}.ticks()); n < 3 || n > maxTicks {
			t.Errorf("%s has %d ticks", span, n)
		}
	}
}
