package run

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

// An afterwards is a healthy cluster whose etcd member cp-1 had slow fsyncs before the run.
type afterwards struct {
	*stage
	uptime time.Duration
	older  int             // slow fsyncs that no log shows
	stalls []time.Duration // how long before the run each began; it has three fsyncs of 3s
	noLogs bool
}

var (
	startLine = regexp.MustCompile(`(?m)^process_start_time_seconds .*$`)
	fsyncLine = regexp.MustCompile(`(?m)^(etcd_disk_wal_fsync_duration_seconds_(?:count|bucket\{le="(?:4\.096|8\.192|\+Inf)"\})) (.*)$`)
)

func (a afterwards) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	now, own := a.Meta.StartedAt, strings.Contains(r.Key(), "etcd-cp-1") || strings.Contains(r.Key(), "10.77.0.11:2379")
	if strings.Contains(r.URL, "/log?") && strings.Contains(r.URL, "sinceSeconds") {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.asked = append(a.asked, r.URL); a.noLogs {
			return nil, collectors.Gapf(collectors.Forbidden, "cannot get pods/log")
		}
		seconds, _ := strconv.Atoi(regexp.MustCompile(`sinceSeconds=(\d+)`).FindStringSubmatch(r.URL)[1])
		var body strings.Builder
		for _, ago := range a.stalls {
			for i := 1; i <= 3 && own && ago.Seconds() < float64(seconds); i++ {
				at := now.Add(time.Duration(i)*3*time.Second - ago).Format(time.RFC3339Nano)
				fmt.Fprintf(&body, `%s {"level":"warn","ts":%q,"caller":"wal/wal.go:845","msg":"slow fdatasync","took":"3s","expected-duration":"1s"}`+"\n", at, at)
			}
		}
		return &collectors.Reply{At: now, Status: 200, From: r.URL, Body: io.NopCloser(strings.NewReader(body.String()))}, nil
	}
	reply, err := a.stage.Fetch(ctx, r)
	if err != nil || r.Verb != collectors.Scrape {
		return reply, err
	}
	body, _ := io.ReadAll(reply.Body)
	text := startLine.ReplaceAllString(string(body), fmt.Sprint("process_start_time_seconds ", now.Add(-a.uptime).Unix()))
	if own {
		text = fsyncLine.ReplaceAllStringFunc(text, func(line string) string {
			m := fsyncLine.FindStringSubmatch(line)
			n, _ := strconv.ParseFloat(m[2], 64)
			return fmt.Sprint(m[1], " ", n+float64(a.older+3*len(a.stalls)))
		})
	}
	reply.Body = io.NopCloser(strings.NewReader(text))
	return reply, nil
}

// spec leaves out the check that would find no compaction in the uptime that the test made up.
func (a afterwards) spec() Spec {
	s := a.stage.spec()
	s.Source, s.Checks = a, slices.DeleteFunc(s.Checks, func(c *checks.Check) bool { return c.ID == "etcd-compaction-stalled" })
	return s
}

// past lists the problems of a run, and what it could not date.
func past(r Result) (out []string) {
	for _, p := range append(r.Diagnosis.Problems, r.Diagnosis.Ended...) {
		summary, _, _ := strings.Cut(p.Root.Summary, "; ended: ")
		x, last := p.Course(), p.Root.Observation.During
		ago := func(t time.Time) time.Duration { return r.Snapshot.At.Sub(t).Round(5 * time.Second) }
		out = append(out, fmt.Sprintf("%s %s x%d, last from %s ago: %s: %s", p.Status(), x.Phase, x.Episodes, ago(last.From), p.Root.Target, summary))
	}
	for _, u := range r.LookBack.Undated {
		out = append(out, fmt.Sprintf("undated: %s: %s", u.Target, u.Summary))
	}
	return out
}

func TestLookBack(t *testing.T) {
	const s, m, h, months = time.Second, time.Minute, time.Hour, 90 * 24 * time.Hour
	hourly := []time.Duration{5*h + 20*m, 4*h + 20*m, 3*h + 20*m, 2*h + 20*m, 80 * m, 20 * m}
	for _, c := range []struct {
		name  string
		a     afterwards
		since time.Duration
		want  []string
	}{
		{"three stalls within 70 seconds recur", afterwards{uptime: months, older: 4, stalls: []time.Duration{115 * s, 85 * s, 55 * s}}, 0,
			[]string{"warning recurring x3, last from 55s ago: etcd/cp-1: slow disk: 9 WAL fsyncs took over 1s (up to 3s)"}},
		{"and have ended half an hour later", afterwards{uptime: months, stalls: []time.Duration{31 * m, 30*m + 30*s, 30 * m}}, 0,
			[]string{"info ended x3, last from 30m0s ago: etcd/cp-1: slow disk: 9 WAL fsyncs took over 1s (up to 3s)"}},
		{"one stall has ended", afterwards{uptime: months, stalls: []time.Duration{2 * m}}, 0,
			[]string{"info ended x1, last from 2m0s ago: etcd/cp-1: slow disk: 3 WAL fsyncs took over 1s (up to 3s)"}},
		{"a few slow samples in months are undated", afterwards{uptime: months, older: 4}, 0,
			[]string{"undated: etcd/cp-1: 4 WAL fsyncs took over 1s in the last 90d"}},
		{"so is a stall whose log cannot be read", afterwards{uptime: months, stalls: []time.Duration{2 * m}, noLogs: true}, 0,
			[]string{"undated: etcd/cp-1: 3 WAL fsyncs took over 1s in the last 90d"}},
		{"unless the process is young", afterwards{uptime: 20 * m, stalls: []time.Duration{2 * m}, noLogs: true}, 0,
			[]string{"info ended x1, last from 20m0s ago: etcd/cp-1: slow disk: 3 WAL fsyncs took over 1s"}},
		{"an hour shows one of the hourly stalls", afterwards{uptime: months, stalls: hourly}, 0,
			[]string{"info ended x1, last from 20m0s ago: etcd/cp-1: slow disk: 3 WAL fsyncs took over 1s (up to 3s)"}},
		{"six hours show all", afterwards{uptime: months, stalls: hourly}, 6 * h,
			[]string{"warning recurring x6, last from 20m0s ago: etcd/cp-1: slow disk: 18 WAL fsyncs took over 1s (up to 3s)"}},
		{"a first start is nothing", afterwards{uptime: 3 * m}, 0, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.a.stage = newStage(t, "fresh")
			spec := c.a.spec()
			spec.LookBack = c.since
			r := evaluateTwice(t, spec)
			if diff := cmp.Diff(c.want, past(r)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if c.want == nil && len(c.a.asked) > 0 {
				t.Errorf("logs were read although no counter grew: %q", c.a.asked)
			}
			rep := report.New(report.Run{Snapshot: r.Snapshot, Checks: r.Checks, Findings: r.Findings, Diagnosis: r.Diagnosis})
			seen := map[diagnose.Hop]bool{}
			for _, f := range rep.Findings {
				k := diagnose.Hop{Check: f.Check, Target: f.Target}
				if seen[k] {
					t.Errorf("two findings of %s on %s", f.Check, f.Target)
				}
				seen[k] = true
			}
			if got := (Outcome{Report: rep, Status: rep.Status}).despite(DoctorOptions{}.skips).Status; got.Bad() {
				t.Errorf("--wait would wait, for %s", got)
			}
		})
	}
}

func TestThePreviousRunDatesWhatNoLogDoes(t *testing.T) {
	a := afterwards{stage: newStage(t, "fresh"), uptime: 90 * 24 * time.Hour, older: 4, stalls: []time.Duration{5 * time.Minute}, noLogs: true}
	for _, before := range []time.Duration{15 * time.Minute, 24 * time.Hour} {
		spec := a.spec()
		spec.Previous, _ = new(lookback.State).Advance(lookback.Reading{
			Instance: collectors.Target{Component: collectors.Etcd, Name: "cp-1"}, Started: spec.Started.Add(-a.uptime).Truncate(time.Second),
			At: spec.Started.Add(-before), Totals: map[lookback.Key]float64{"wal-fsync-1s": 4, "wal-fsync-256ms": 4},
		}).SplitUndated(time.Hour)
		want := []string{fmt.Sprintf("info ended x1, last from %s ago: etcd/cp-1: slow disk: 3 WAL fsyncs took over 1s", before)}
		if diff := cmp.Diff(want, past(evaluateTwice(t, spec))); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}

func TestWaitWaitsForAProblemThatIsHappening(t *testing.T) {
	rep := &report.Report{Problems: []report.Problem{{Dormant: true, Summary: "earlier"}, {Summary: "now"}}}
	if got := (Outcome{Report: rep, Status: checks.Warning}).despite(DoctorOptions{}.skips).Status; got != checks.Warning || !strings.HasSuffix((DoctorOptions{}).obstacle(rep), "now") {
		t.Errorf("got %s, waiting for %q", got, (DoctorOptions{}).obstacle(rep))
	}
}

func TestRebootsAndRepairedCrashLoopsAreNoProblem(t *testing.T) {
	const m, day = time.Minute, 24 * time.Hour
	weekly := []time.Duration{17 * day, 10 * day, 3 * day}
	for name, c := range map[string]struct {
		component collectors.Component
		instance  string
		key       lookback.Key
		ago       []time.Duration
	}{
		"a node that reboots weekly":   {collectors.Nodes, "cp-1", "node-recoveries", weekly},
		"its etcd":                     {collectors.Etcd, "cp-1", "exits=etcd", weekly},
		"a node that is gone":          {collectors.Nodes, "gone", "node-recoveries", []time.Duration{50 * m, 35 * m, 20 * m}},
		"a pod that has been replaced": {collectors.Scheduler, "cp-1", "exits=kube-scheduler", []time.Duration{59 * m, 47 * m, 31 * m}},
	} {
		spec := afterwards{stage: newStage(t, "fresh"), uptime: 90 * day}.spec()
		x := lookback.Series{Instance: collectors.Target{Component: c.component, Name: c.instance}, Key: c.key}
		for _, ago := range c.ago {
			x.Episodes = append(x.Episodes, lookback.Growth{From: spec.Started.Add(-ago), To: spec.Started.Add(-ago), Count: 1})
		}
		spec.Previous = &lookback.State{Version: lookback.Version, Series: []lookback.Series{x}}
		if r := Evaluate(t.Context(), spec); len(r.Diagnosis.Problems) > 0 {
			t.Errorf("%s: %q", name, past(r))
		}
	}
}
