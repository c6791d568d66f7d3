package delivery

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/run"
)

var (
	prod    = report.Cluster{ID: "aaaaaa111111", Server: server, Name: "kubernetes"}
	staging = report.Cluster{ID: "bbbbbb222222", Server: "https://staging.example:6443", Name: "kubernetes"}
	rebuilt = report.Cluster{ID: "cccccc333333", Server: server, Name: "kubernetes"}
)

// reportOf is a run some minutes after noon, with a critical problem for each cause. With a problem, it could not read the UID.
func reportOf(cluster report.Cluster, minute int, causes ...identity.Cause) *report.Report {
	var problems []report.Problem
	for _, cause := range causes {
		id := report.Identity{Cause: cause, Owner: condition.Ref{Kind: condition.RefCluster}}
		problems = append(problems, report.Problem{
			Check: "etcd-wal-fsync-slow", Target: rt.Target("etcd/" + string(cause)), Status: checks.Critical, Summary: string(cause),
			State: condition.PhaseOngoing, Confidence: diagnose.Confirmed, Identity: id, ID: id.ID(),
		})
		cluster.ID = cluster.ID[:6]
	}
	r := rt.RunAt(fmt.Sprint(minute, "m"), problems...)
	r.Cluster = cluster
	return r
}

// A site is a report directory and the receiver of its webhook.
type site struct {
	t        *testing.T
	dir, url string
	now      time.Time

	mu       sync.Mutex
	messages []deliver.Payload
	refuses  bool
	errs     bool   // after it has accepted a message
	copyTo   string // where it copies the directory when a message arrives
}

func newSite(t *testing.T) *site {
	s := &site{t: t, dir: t.TempDir(), now: rt.Noon.Add(24 * time.Hour)}
	hook := httptest.NewServer(s)
	t.Cleanup(hook.Close)
	s.url = hook.URL
	return s
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var p deliver.Payload
	if err := json.NewDecoder(r.Body).Decode(&p); err != nil || p.Key == "" || p.Key != r.Header.Get("Idempotency-Key") {
		s.t.Errorf("got the keys %q and %q: %v", p.Key, r.Header.Get("Idempotency-Key"), err)
	}
	if !s.refuses {
		s.messages = append(s.messages, p)
	}
	if s.copyTo != "" {
		s.must(os.CopyFS(s.copyTo, os.DirFS(s.dir)))
	}
	if s.refuses || s.errs {
		w.WriteHeader(http.StatusBadRequest) // which is not retried, so no test waits
	}
}

func (s *site) must(err error) {
	if err != nil {
		s.t.Error(err)
	}
}

func (s *site) open() *Delivery {
	env, to := &run.Env{}, &Options{Dir: s.dir, Keep: 3, Webhook: s.url}
	env.Stderr, env.Now, env.Getenv = io.Discard, func() time.Time { return s.now }, func(string) string { return "" }
	s.must(to.Complete(env))
	d, err := Open(s.t.Context(), env, nil, to)
	if err != nil {
		s.t.Fatal(err)
	}
	return d
}

// A way delivers a report, perhaps with a failure.
type way func(*site, *report.Report)

func plainly(s *site, r *report.Report) {
	d := s.open()
	defer d.Close()
	d.Deliver(s.t.Context(), r)
}

// concluded also takes the step between the checks and the delivery.
func concluded(s *site, r *report.Report) {
	d := s.open()
	defer d.Close()
	r, err := d.diagnose(s.t.Context(), &run.Origin{Meta: &capture.Meta{}}, run.Job{}, func(run.Job) (*report.Report, error) { return r, nil })
	s.must(err)
	d.Deliver(s.t.Context(), r)
}

func refused(s *site, r *report.Report) {
	s.refuses = true
	plainly(s, r)
	s.refuses = false
}

func unacknowledged(s *site, r *report.Report) {
	s.errs = true
	plainly(s, r)
	s.errs = false
}

// killed leaves the directory as it was when the message arrived.
func killed(s *site, r *report.Report) {
	before := len(s.messages)
	s.copyTo = s.t.TempDir()
	if plainly(s, r); len(s.messages) > before {
		s.dir = s.copyTo
	}
	s.copyTo = ""
}

func fileOf(s *site, r *report.Report, form string) string {
	return filepath.Join(s.dir, r.StartedAt.UTC().Format("runs/20060102T150405.000Z.")+form)
}

// unstored makes the first new file of a run fail, as a full disk does.
func unstored(s *site, r *report.Report) {
	obstacle := fileOf(s, r, "html")
	s.must(os.MkdirAll(filepath.Join(obstacle, "x"), 0o700))
	plainly(s, r)
	s.must(os.RemoveAll(obstacle))
}

func truncated(s *site, r *report.Report) {
	plainly(s, r)
	s.must(os.Truncate(fileOf(s, r, "json"), 100))
}

// withoutState goes on to damage the state file, so that the next run has only the reports.
func withoutState(first way) way {
	return func(s *site, r *report.Report) {
		first(s, r)
		s.must(os.Truncate(filepath.Join(s.dir, "runs", "state"), 40))
	}
}

func twice(s *site, r *report.Report) {
	second := *r
	second.StartedAt = r.StartedAt.Add(time.Millisecond)
	var both sync.WaitGroup
	for d, r := range map[*Delivery]*report.Report{s.open(): r, s.open(): &second} {
		both.Go(func() {
			defer d.Close()
			d.Deliver(s.t.Context(), r)
		})
	}
	both.Wait()
}

func withWrongClock(s *site, r *report.Report) {
	const year = 365 * 24 * time.Hour
	s.now, r.StartedAt = s.now.Add(year), r.StartedAt.Add(year)
	plainly(s, r)
	s.now = s.now.Add(-year)
}

var (
	label        = regexp.MustCompile(`(?m)^(NEW|ENDED|UNKNOWN|BEGAN AND ENDED|FOUND BY AN OLDER RUN|ANOTHER CLUSTER)`)
	statusMetric = regexp.MustCompile(`ktriage_status\{status="(\w+)"\} 1`)
)

func TestEachChangeIsAnnouncedOnce(t *testing.T) {
	type step struct {
		way    way
		report *report.Report
		want   string // the labels, with "again" if the key is a known one; then the status in latest.prom
	}
	const down = "quorum-lost"
	for name, steps := range map[string][]step{
		"another cluster ends nothing": {
			{plainly, reportOf(prod, 0, down), "NEW: critical"}, {plainly, reportOf(staging, 15), "ANOTHER CLUSTER: critical"},
			{plainly, reportOf(prod, 30, down), ": critical"}, {plainly, reportOf(staging, 35), ": critical"}, {plainly, reportOf(prod, 45), "ENDED: ok"},
		},
		"another cluster has the same problem": {
			{plainly, reportOf(prod, 0, down), "NEW: critical"}, {plainly, reportOf(staging, 15, down), "ANOTHER CLUSTER, NEW: critical"},
			{plainly, reportOf(prod, 30), "ENDED: ok"}, {plainly, reportOf(staging, 45), "ENDED: ok"},
		},
		"a rebuilt cluster takes the directory over": {
			{plainly, reportOf(prod, 0), ": ok"}, {plainly, reportOf(prod, 15, down), "NEW: critical"},
			{plainly, reportOf(rebuilt, 30), "ANOTHER CLUSTER: critical"}, {plainly, reportOf(rebuilt, 45), ": ok"},
			{plainly, reportOf(rebuilt, 60, down), "NEW: critical"}, {plainly, reportOf(rebuilt, 75), "ENDED: ok"},
		},
		"a run that names no cluster ends nothing": {
			{plainly, reportOf(prod, 0, down), "NEW: critical"}, {concluded, reportOf(report.Cluster{}, 15), "UNKNOWN: unknown"}, {plainly, reportOf(prod, 30), "ENDED: ok"},
		},
		"an older run ends nothing": {
			{plainly, reportOf(prod, 0), ": ok"}, {plainly, reportOf(prod, 30, down), "NEW: critical"}, {plainly, reportOf(prod, 15), ": critical"},
			{plainly, reportOf(prod, 20, down), ": critical"}, {plainly, reportOf(prod, 45, down), ": critical"}, {plainly, reportOf(prod, 60), "ENDED: ok"},
		},
		"only an older run has a problem": {
			{plainly, reportOf(prod, 30), ": ok"}, {plainly, reportOf(prod, 15, down), "FOUND BY AN OLDER RUN: ok"}, {plainly, reportOf(prod, 45), ": ok"},
		},
		"the clock was wrong once": {
			{withWrongClock, reportOf(prod, 0, down), "NEW: critical"}, {plainly, reportOf(prod, 15), "ENDED: ok"}, {plainly, reportOf(prod, 30, down), "NEW: critical"},
		},
		"no report can be stored": {
			{plainly, reportOf(prod, 0), ": ok"}, {unstored, reportOf(prod, 15, down), "NEW: critical"},
			{unstored, reportOf(prod, 30, down), ": critical"}, {unstored, reportOf(prod, 45), "ENDED: ok"},
		},
		"two runs at a time": {{plainly, reportOf(prod, 0), ": ok"}, {twice, reportOf(prod, 15, down), "NEW: critical"}},
		"only latest.json is intact": {
			{plainly, reportOf(prod, 0), ": ok"}, {withoutState(truncated), reportOf(prod, 15, down), "NEW: critical"}, {plainly, reportOf(prod, 30), "ENDED: ok"},
		},
		"the answer is lost, and the problem comes back": {
			{withoutState(unacknowledged), reportOf(prod, 0, down), "NEW: critical"}, {plainly, reportOf(prod, 15, down), "NEW, again: critical"},
			{plainly, reportOf(prod, 30), "ENDED: ok"}, {plainly, reportOf(prod, 45, down), "NEW: critical"},
		},
		"runs are killed after sending": {
			{plainly, reportOf(prod, 0), ": ok"}, {killed, reportOf(prod, 15, down), "NEW: ok"}, {killed, reportOf(prod, 30, down), "NEW, again: ok"},
			{plainly, reportOf(prod, 45), "BEGAN AND ENDED: ok"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, known := newSite(t), map[string]bool{}
			for i, step := range steps {
				s.messages = nil
				step.way(s, step.report)
				var labels []string
				for _, m := range s.messages {
					if labels = append(labels, label.FindAllString(m.Text, -1)...); known[m.Key] {
						labels = append(labels, "again")
					}
					known[m.Key] = true
				}
				metrics, _ := os.ReadFile(filepath.Join(s.dir, "latest.prom"))
				if got := strings.Join(labels, ", ") + ": " + string(statusMetric.ExpandString(nil, "$1", string(metrics), statusMetric.FindSubmatchIndex(metrics))); got != step.want {
					t.Errorf("run %d: got %q, want %q", i+1, got, step.want)
				}
			}
		})
	}
}

// A tally counts how often a problem of a cluster has begun and ended.
type tally struct{ begun, ended int }

func (c *tally) set(isOpen bool) {
	if wasOpen := c.begun > c.ended; isOpen && !wasOpen {
		c.begun++
	} else if wasOpen && !isOpen {
		c.ended++
	}
}

// An audience reads messages as a receiver does that drops what has a known key.
type audience struct {
	known   map[string]bool
	changes map[string]string // the keys of a message's changes, by its own
	heard   map[string]*tally
}

func (a *audience) hear(t *testing.T, m deliver.Payload) {
	var keys []string
	each := func(entries []deliver.PayloadProblem, count func(*tally)) {
		for _, x := range entries {
			if keys = append(keys, x.Key); x.Key != "" && !a.known[x.Key] {
				a.known[x.Key] = true
				count(a.heard[m.Server+" "+x.Target.Name])
			}
		}
	}
	each(m.Gone, func(c *tally) { c.ended++ })
	if !strings.Contains(m.Text, "FOUND BY AN OLDER RUN") {
		each(m.Episodes, func(c *tally) { c.set(true); c.ended++ })
	}
	each(m.Problems, func(c *tally) { c.begun++ })
	slices.Sort(keys)
	changes := strings.Join(keys, "")
	for key, other := range a.changes {
		if changes != "" && (key == m.Key) != (other == changes) {
			t.Errorf("the keys %s and %s stand for the changes %s and %s", key, m.Key, other, changes)
		}
	}
	a.changes[m.Key] = changes
}

func TestRandomRunsAnnounceEachChangeOnceAndNoFalseEnd(t *testing.T) {
	ways := []way{plainly, plainly, refused, unacknowledged, killed, unstored, truncated, twice}
	clusters, causes := []report.Cluster{prod, staging}, []identity.Cause{"quorum-lost", "disk-slow"}
	for seed := range uint64(5) {
		random, s := rand.New(rand.NewPCG(seed, 0)), newSite(t)
		a, truth := audience{map[string]bool{}, map[string]string{}, map[string]*tally{}}, map[string]*tally{}
		for _, cluster := range clusters {
			for _, cause := range causes {
				name := cluster.Server + " " + string(cause)
				a.heard[name], truth[name] = &tally{}, &tally{}
			}
		}
		const runs = 40
		last := map[string]int{} // the minute of each cluster's last run
		for n := 1; n <= runs+len(clusters); n++ {
			cluster, minute, deliverIt := clusters[random.IntN(3)/2], 15*n, ways[random.IntN(len(ways))]
			present := slices.DeleteFunc(slices.Clone(causes), func(identity.Cause) bool { return random.IntN(2) == 0 })
			isOlder := n <= runs && last[cluster.Server] > 0 && random.IntN(5) == 0
			switch {
			case n > runs: // all is well, and all that is owed arrives
				cluster, present, deliverIt = clusters[n-runs-1], nil, plainly
			case isOlder:
				minute, deliverIt = last[cluster.Server]-1-random.IntN(14), plainly
			}
			if !isOlder {
				last[cluster.Server] = minute
				for _, cause := range causes {
					truth[cluster.Server+" "+string(cause)].set(slices.Contains(present, cause))
				}
			}
			s.messages = nil
			deliverIt(s, reportOf(cluster, minute, present...))
			for _, m := range s.messages {
				a.hear(t, m)
			}
			for name, want := range truth {
				got, isOver := a.heard[name], n == runs+len(clusters)
				if got.begun > want.begun || got.ended > want.ended || (isOver && *got != *want) {
					t.Fatalf("seed %d, run %d: %s: announced %+v, want %+v", seed, n, name, *got, *want)
				}
			}
		}
	}
}
