package run

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/markdown"
	"github.com/ktriage/ktriage/internal/report/render/text"
)

var midnight = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// timed joins what line returns for every fifth second, from midnight to 11:40.
func timed(line func(at time.Time, sinceHour time.Duration) string) string {
	var b strings.Builder
	for d := time.Duration(0); d <= 700*time.Minute; d += 5 * time.Second {
		if s := line(midnight.Add(d), d%time.Hour); s != "" {
			b.WriteString(s + "\n")
		}
	}
	return b.String()
}

// hourlyStalls is an etcd log with two minutes of slow fsyncs every hour, and a compaction every five minutes.
func hourlyStalls(onTheHour string) string {
	return timed(func(at time.Time, d time.Duration) string {
		const format = `{"level":"%s","ts":"%s","caller":"wal/wal.go:805","msg":"%s","took":"2.1s"}`
		switch stamp := at.Format(time.RFC3339); {
		case d == 0 && onTheHour != "":
			return fmt.Sprintf(format, "info", stamp, onTheHour)
		case d%(5*time.Minute) == 0:
			return fmt.Sprintf(format, "info", stamp, "finished scheduled compaction")
		case d <= 125*time.Second:
			return fmt.Sprintf(format, "warn", stamp, "slow fdatasync")
		}
		return ""
	})
}

func diagnoseFiles(t *testing.T, files map[string]string) *report.Report {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	env := (&stage{Capture: &capture.Capture{}}).env()
	env.Stderr = io.Discard
	o, err := env.openFiles(t.Context(), Options{From: []string{dir}, Timeout: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	rep, _ := env.Diagnose(t.Context(), o, Job{Checks: suite.All()})
	return rep
}

const cronJob = `{"apiVersion":"batch/v1","kind":"CronJob","metadata":{"name":"backup","namespace":"ops"%s},"spec":{"schedule":"0 * * * *"}%s}`

var storedCronJob = fmt.Sprintf(cronJob, `,"creationTimestamp":"2026-01-01T00:00:00Z"`, `,"status":{"lastScheduleTime":"2026-03-02T11:00:00Z"}`)

func TestHourlyStallsAreOneWarningWithLeads(t *testing.T) {
	const pattern, always = "12 episodes, hourly at :00, about 2 minutes each", " ran at the start of 12 of 12 episodes, and never in between"
	onTheHour := func(line func(time.Time) string) string {
		return timed(func(at time.Time, d time.Duration) string {
			return map[time.Duration]string{0: line(at)}[d]
		})
	}
	request := func(at time.Time, user string) string {
		return fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"1","stage":"ResponseComplete","requestURI":"/api/v1/pods",`+
			`"verb":"list","user":{"username":%q},"objectRef":{"resource":"pods"},"responseStatus":{"code":200},"requestReceivedTimestamp":%[2]q,"stageTimestamp":%[2]q}`,
			user, at.Format("2006-01-02T15:04:05.000000Z"))
	}
	for _, x := range []struct{ name, etcd, other, want string }{
		{name: "compaction is no lead"},
		{"a CronJob", "", storedCronJob, "CronJob ops/backup (0 * * * *)"},
		{"its manifest", "", fmt.Sprintf(cronJob, "", ""), "CronJob ops/backup (0 * * * *)"},
		{"a table", "", "NAME     SCHEDULE    SUSPEND   ACTIVE   LAST SCHEDULE   AGE\n" +
			"backup   0 * * * *   False     0        40m             9d\n" +
			"paused   0 * * * *   True      0        3d              9d\n" +
			"ping     * * * * *   False     0        4s              9d\n", "CronJob backup (0 * * * *)"},
		{"Events", "", "LAST SEEN   TYPE   REASON   OBJECT   MESSAGE\n" + onTheHour(func(at time.Time) string {
			return fmt.Sprintf("%dm   Normal   SuccessfulCreate   cronjob/backup   Created job backup-%d", 700-60*at.Hour(), at.Unix()/60)
		}), "CronJob backup"},
		{"a timer", "", onTheHour(func(at time.Time) string {
			return at.Format(time.Stamp) + " cp-1 systemd[1]: Starting fstrim.service - Discard unused blocks..."
		}), `systemd unit "fstrim.service"`},
		{"a snapshot", "sending database snapshot to client", "", "a client's download of an etcd snapshot"},
		{"a client", "", timed(func(at time.Time, d time.Duration) string {
			switch {
			case d < time.Minute:
				return request(at, "inventory") + "\n" + request(at, "steady")
			case d%(10*time.Second) == 0:
				return request(at, "steady")
			}
			return ""
		}), "a burst of requests from inventory"},
	} {
		t.Run(x.name, func(t *testing.T) {
			files := map[string]string{"etcd.log": hourlyStalls(x.etcd)}
			var got, want []string
			if x.other != "" {
				files["other"] = x.other
			}
			if x.want != "" {
				want = []string{x.want + always}
			}
			rep := diagnoseFiles(t, files)
			if len(rep.Problems) != 1 || len(rep.Ended) != 0 {
				t.Fatalf("problems: %+v\nended: %+v", rep.Problems, rep.Ended)
			}
			p := rep.Problems[0]
			if p.Status != checks.Warning || p.Confidence != diagnose.Confirmed || len(p.Periods) != 12 || !strings.HasSuffix(p.Summary, pattern) {
				t.Errorf("got a %s, %s, with %d periods: %s", p.Status, p.Confidence, len(p.Periods), p.Summary)
			}
			for _, l := range p.Leads {
				got = append(got, l.Summary)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("leads (-want +got):\n%s", diff)
			}
			var page strings.Builder
			if err := markdown.Write(&page, rep); err != nil {
				t.Fatal(err)
			}
			for _, out := range []string{text.Problem(p, text.Options{Width: 400}), page.String()} {
				if strings.Count(out, "about 2 minutes each") != 1 || strings.Count(out, "may be a coincidence") != len(want) || !strings.Contains(out, "due at about 12") {
					t.Errorf("got:\n%s", out)
				}
			}
		})
	}
}

func TestCronJobsAreListedOnlyForTroubleThatCameAndWent(t *testing.T) {
	asked, forbidden := 0, false
	s := Spec{Started: midnight, Source: sourceFunc(func(context.Context, collectors.Request) (*collectors.Reply, error) {
		if asked++; forbidden {
			return nil, collectors.Gapf(collectors.Forbidden, "cannot list cronjobs")
		}
		list := `{"apiVersion":"batch/v1","kind":"CronJobList","items":[` + storedCronJob + `]}`
		return &collectors.Reply{Status: 200, Media: objects.JSON, Body: io.NopCloser(strings.NewReader(list))}, nil
	})}
	r := Result{Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{{}}}}
	if s.activities(t.Context(), r); asked != 0 {
		t.Errorf("%d requests for a problem of the present", asked)
	}

	past := checks.Finding{Episodes: []condition.Interval{{From: midnight, To: midnight}}}
	past.Observation.Course = condition.Course{Phase: condition.PhaseEnded, Episodes: 1}
	r.Diagnosis.Ended = []diagnose.Problem{{Root: past}}
	var archive bytes.Buffer
	recorder := capture.NewRecorder(&archive)
	s.Recorder = recorder
	live := s.activities(t.Context(), r).Activities
	if err := recorder.Close(capture.Meta{StartedAt: midnight}); err != nil {
		t.Fatal(err)
	}
	rec, err := capture.Open(&archive)
	if err != nil {
		t.Fatal(err)
	}
	replay := Spec{Source: rec, Replay: &rec.Meta}.activities(t.Context(), r).Activities
	if diff := cmp.Diff(live, replay); diff != "" || len(live) != 1 || live[0].Name != "ops/backup" {
		t.Errorf("got %v; (-live +replay):\n%s", live, diff)
	}

	forbidden, s.Recorder = true, nil
	if got := s.activities(t.Context(), r); len(got.Activities)+len(got.Findings) > 0 {
		t.Errorf("without the permission: %v, %v", got.Activities, got.Findings)
	}
}
