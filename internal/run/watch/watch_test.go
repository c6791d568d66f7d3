package watch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// A stage plays captures of the lab as a live cluster: a healthy one, and a fault between two times.
type stage struct {
	healthy, fault *capture.Capture
	from, to       time.Duration
	began          time.Time
	only           *regexp.Regexp // the URLs that the fault changes; nil for all

	// elsewhere makes the healthy capture, after the fault, that of another API server.
	elsewhere bool

	mu    sync.Mutex
	asked []string

	dir            string
	stdout, stderr bytes.Buffer
}

func newStage(t *testing.T, fault string, from, to time.Duration) *stage {
	open := func(name string) *capture.Capture {
		b, err := os.ReadFile("../../integration/testdata/recordings/" + name + ".tar.gz")
		if err != nil {
			t.Fatal(err)
		}
		rec, err := capture.Open(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		return rec
	}
	s := &stage{healthy: open("mid-rollout"), fault: open(fault), from: from, to: to, dir: t.TempDir()}
	<-time.After(time.Until(chrono.Later(s.healthy.Meta.StartedAt, s.fault.Meta.StartedAt).Add(time.Hour).Truncate(time.Minute))) // the fake clock starts in 2000
	s.began = time.Now()
	return s
}

func (s *stage) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.Last {
		if err := run.Sleep(ctx, r.After); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	s.asked = append(s.asked, r.URL)
	s.mu.Unlock()
	rec := s.healthy
	if d := time.Since(s.began); d >= s.from && d < s.to && (s.only == nil || s.only.MatchString(r.URL)) {
		rec = s.fault
	}
	if r.Verb == collectors.Scrape || strings.Contains(r.URL, "/leases?fieldSelector=metadata.namespace") {
		r.Sample = collectors.Last
	}
	reply, err := rec.Fetch(ctx, r)
	if err == nil {
		reply.At = time.Now()
	}
	if err == nil && s.elsewhere && time.Since(s.began) >= s.to && strings.HasPrefix(r.URL, "config:") {
		body, _ := io.ReadAll(reply.Body)
		reply.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, []byte(`"server":"https://`), []byte(`"server":"https://other.`))))
	}
	return reply, err
}

// count returns the number of requests whose URL contains part.
func (s *stage) count(part string) int {
	return len(slices.DeleteFunc(slices.Clone(s.asked), func(u string) bool { return !strings.Contains(u, part) }))
}

func (s *stage) env() *run.Env {
	return &run.Env{Console: console.Console{Stdout: &s.stdout, Stderr: &s.stderr, Now: time.Now, Getenv: func(string) string { return "" }}}
}

// stagedChecks do not depend on the age of the captures.
func stagedChecks() []*checks.Check {
	ids := []checks.ID{"etcd-member-unreachable", "apiserver-unreachable", "webhook-backend-missing", "etcd-wal-fsync-slow"}
	return slices.DeleteFunc(suite.All(), func(c *checks.Check) bool { return !slices.Contains(ids, c.ID) })
}

// watch returns the lines of a run, and each in short.
func (s *stage) watch(t *testing.T, length time.Duration) (lines []line, short []string) {
	t.Helper()
	w := newWatcher(s.env(), Options{Checks: stagedChecks(), Interval: 5 * time.Second, For: length, Dir: s.dir, Keep: 5, JSON: true})
	err := w.run(t.Context(), nil, func(context.Context) (*run.Origin, error) {
		return &run.Origin{
			Source: s, Window: 10 * time.Second, Timeout: time.Minute, Close: func() {}, Cost: func() collectors.Cost { return collectors.Cost{} },
		}, nil
	})
	isOpen := regexp.MustCompile(`"event":"open".*"status":"critical"`).MatchString(s.stdout.String())
	if isOpen != errors.Is(err, run.ErrCritical) || (!isOpen && err != nil) {
		t.Fatalf("got %v after:\n%s", err, &s.stdout)
	}
	for text := range strings.Lines(s.stdout.String()) {
		var l line
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		lines, short = append(lines, l), append(short, fmt.Sprintf("%s %s %s", l.Time.Sub(s.began), l.Event, l.Check))
	}
	return lines, short
}

func (s *stage) replay(t *testing.T, file string) *report.Report {
	t.Helper()
	out, err := s.env().Doctor(t.Context(), run.DoctorOptions{
		Source: run.Options{From: []string{file}, Window: time.Second, Timeout: time.Minute, QPS: 1, MaxInFlight: 1},
		Checks: stagedChecks(), Passes: func(run.Outcome) bool { return true },
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.Report
}

func TestAnEpisodeIsReportedAndReplayed(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name, fault string
		from, to    time.Duration
		want        []string
	}{
		{"a member is down", "etcd-member-down", 42 * s, 88 * s, []string{"45s started etcd-member-unreachable", "1m30s ended etcd-member-unreachable"}},
		{"the API server is down", "apiserver-down", 42 * s, 88 * s, []string{"45s started apiserver-unreachable", "1m30s ended apiserver-unreachable"}},
		{"it is down at the start", "apiserver-down", 0, 88 * s, []string{"10s present apiserver-unreachable", "1m30s ended apiserver-unreachable"}},
		{"a webhook has no endpoints", "webhook-no-endpoints", 32 * s, 88 * s, []string{"40s started webhook-backend-missing", "1m40s ended webhook-backend-missing"}},
		{"it outlasts the run", "etcd-member-down", 42 * s, time.Hour, []string{"45s started etcd-member-unreachable", "4m0s open etcd-member-unreachable"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				st := newStage(t, c.fault, c.from, c.to)
				if strings.HasPrefix(c.fault, "webhook") { // so that no lease or pod of the other capture gives it away
					st.only = regexp.MustCompile(`webhook|/services|service-name\+in`)
				}
				lines, got := st.watch(t, 4*time.Minute)
				if diff := cmp.Diff(c.want, got); diff != "" {
					t.Fatalf("(-want +got):\n%s\n%s", diff, &st.stderr)
				}
				last := lines[1]
				rep := st.replay(t, last.Capture)
				p := rep.Problems[0]
				if p.Check != last.Check || !p.FirstSeen.Equal(last.From) || !p.LastSeen.Equal(last.Time) ||
					(p.State == condition.PhaseEnded) != (last.Event == ended) || len(p.Remedies) == 0 || !rep.Status.Bad() {
					t.Errorf("the replay of %+v is %s and starts with %+v", last, rep.Status, p)
				}
				if c.from > 0 && (rep.Changes == nil || !rep.Changes.From.StartedAt.Equal(st.began)) {
					t.Errorf("the replay is not compared with the time before the episode: %+v", rep.Changes)
				}
			})
		})
	}
}

func TestAnotherClusterEndsNoEpisode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := newStage(t, "apiserver-down", 0, 88*time.Second)
		st.elsewhere = true
		_, got := st.watch(t, 4*time.Minute)
		if want := []string{"10s present apiserver-unreachable", "4m0s open apiserver-unreachable"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q:\n%s", got, want, &st.stderr)
		}
	})
}

func TestAHealthyClusterIsQuietAndCheap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := newStage(t, "mid-rollout", 0, 0)
		if _, got := st.watch(t, 10*time.Minute); got != nil || len(names(t, st.dir)) > 0 {
			t.Errorf("got %q and the files %q", got, names(t, st.dir))
		}
		// Five diagnoses with two scrapes each, and the samples between them.
		for what, c := range map[string]struct{ got, least, most int }{
			"node lists":         {st.count("/api/v1/nodes"), 5, 5},
			"API server scrapes": {st.count("kube:/metrics"), 25, 32},
			"etcd scrapes":       {st.count("etcd-cp-1:2381/metrics"), 110, 130},
		} {
			if c.got < c.least || c.got > c.most {
				t.Errorf("%s: got %d, want %d to %d", what, c.got, c.least, c.most)
			}
		}
	})
}

func TestWatchingGoesOnWithoutItsDirectory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := newStage(t, "etcd-member-down", 42*time.Second, 88*time.Second)
		st.dir += "/file"
		if err := os.WriteFile(st.dir, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		lines, got := st.watch(t, 4*time.Minute)
		if len(lines) != 2 || lines[1].Capture != "" || !strings.Contains(st.stderr.String(), "cannot save the capture of etcd/cp-3: mkdir") {
			t.Errorf("got %q and the notes:\n%s", got, &st.stderr)
		}
		if watched := time.Since(st.began); watched != 4*time.Minute {
			t.Errorf("it stopped after %s", watched)
		}
	})
}

func TestEtcdIsSampledWhileTheAPIIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := newStage(t, "apiserver-down", 20*time.Second, time.Hour)
		time.AfterFunc(time.Minute, func() { // the outage has been diagnosed
			st.mu.Lock()
			defer st.mu.Unlock()
			st.asked = nil
		})
		st.watch(t, 3*time.Minute)
		// Only the pods, which cannot be listed now, tell of this port.
		if n := st.count("etcd-cp-1:2381/metrics"); n < 15 {
			t.Errorf("got %d scrapes in two minutes, want one every 5s between the diagnoses", n)
		}
	})
}
