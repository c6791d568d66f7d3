package run

import (
	"bytes"
	stdcmp "cmp"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// A stage plays a capture of the lab as a live cluster, with logs of its own.
type stage struct {
	*capture.Capture
	log string // of every pod; forbidden if empty
	// logged is for how long the pods have repeated that line. Zero is five minutes.
	logged time.Duration

	mu    sync.Mutex
	asked []string // the logs that were requested
}

func newStage(t testing.TB, name string) *stage {
	t.Helper()
	f, err := os.Open("../integration/testdata/recordings/" + name + ".tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rec, err := capture.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	return &stage{Capture: rec}
}

func (s *stage) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.URL == logs.BoundsURL {
		return nil, collectors.Gapf(collectors.NotAsked, "no logs were requested")
	}
	if !strings.Contains(r.URL, "/log?") || !strings.Contains(r.URL, "sinceSeconds") {
		return s.Capture.Fetch(ctx, r)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.asked = append(s.asked, r.URL)
	if s.log == "" {
		return nil, collectors.Gapf(collectors.Forbidden, "cannot get pods/log")
	}
	var body strings.Builder
	for ago := stdcmp.Or(s.logged, 5*time.Minute); ago >= 0; ago -= 3 * time.Second {
		at := s.Meta.StartedAt.Add(-ago)
		fmt.Fprintf(&body, "%s E%s       1 %s\n", at.Format(time.RFC3339Nano), at.Format("0102 15:04:05.000000"), s.log)
	}
	return &collectors.Reply{At: s.Meta.StartedAt, Status: 200, From: r.URL, Body: io.NopCloser(strings.NewReader(body.String()))}, nil
}

func (s *stage) spec() Spec {
	return Spec{
		Source: s, Node: s.Meta.Node, Started: s.Meta.StartedAt, Window: time.Duration(s.Meta.WindowSeconds) * time.Second,
		Timeout: 5 * time.Minute, Checks: suite.All(),
	}
}

func lines(r Result) (out []string) {
	for _, f := range r.Findings {
		out = append(out, fmt.Sprint(f.Status, " ", f.Check, " ", f.Target))
		out = append(out, users(f)...)
	}
	return out
}

// evaluateTwice runs the spec and requires its capture to replay alike.
func evaluateTwice(t *testing.T, s Spec) Result {
	t.Helper()
	var archive bytes.Buffer
	recorder := capture.NewRecorder(&archive)
	s.Recorder = recorder
	live := Evaluate(t.Context(), s)
	meta := capture.Meta{StartedAt: s.Started, WindowSeconds: live.Snapshot.Window.Seconds(), Companion: live.Companion}
	if err := recorder.Close(meta); err != nil {
		t.Fatal(err)
	}
	rec, err := capture.Open(&archive)
	if err != nil {
		t.Fatal(err)
	}
	replay := Evaluate(t.Context(), Spec{Source: rec, Replay: &rec.Meta, Node: s.Node, Timeout: s.Timeout, Checks: s.Checks})
	if diff := cmp.Diff(lines(live), lines(replay)); diff != "" {
		t.Errorf("(-live +replay):\n%s", diff)
	}
	return live
}

func first(t testing.TB, r Result) checks.Finding {
	t.Helper()
	d := r.Diagnosis
	if len(d.Problems) == 0 {
		t.Fatal("no problem was found")
	}
	return d.Problems[0].Root
}

const badGate = `run.go:72] "command failed" err="unrecognized feature gate: Teleport"`

func TestFollowUpFindsTheCauseInTheLog(t *testing.T) {
	s := newStage(t, "scheduler-down")
	s.log = badGate
	if got := first(t, evaluateTwice(t, s.spec())); !strings.Contains(got.Summary, "Teleport") {
		t.Errorf("got first %s: %s; want the feature gate", got.Check, got.Summary)
	}
	for _, url := range s.asked {
		if !strings.Contains(url, "/kube-scheduler-") {
			t.Errorf("read the log of a healthy component: %s", url)
		}
	}
}

func TestAnUnexplainedFailureQuotesTheErrorThatBeganWithIt(t *testing.T) {
	const unknown = "the sprocket is out of alignment"
	for logged, isQuoted := range map[time.Duration]bool{30 * time.Second: true, 30 * time.Minute: false} {
		s := newStage(t, "postmortems/pm1-kcm-stale-ca")
		s.log, s.logged = `gears.go:7] "Cannot go on" err="`+unknown+`"`, logged
		got := first(t, evaluateTwice(t, s.spec()))
		if strings.Contains(got.Summary, "out of alignment") != isQuoted {
			t.Errorf("after %s of that error, got %s: %s", logged, got.Check, got.Summary)
		}
	}
}

func TestFollowUpWithoutPermissionChangesNothing(t *testing.T) {
	s := newStage(t, "scheduler-down")
	off := s.spec()
	off.NoFollowUp = true
	want := lines(Evaluate(t.Context(), off))
	if len(s.asked) > 0 {
		t.Fatalf("read %q although follow-up is off", s.asked)
	}
	if diff := cmp.Diff(want, lines(Evaluate(t.Context(), s.spec()))); diff != "" || len(s.asked) == 0 {
		t.Errorf("requested %d logs (-want +got):\n%s", len(s.asked), diff)
	}
}

func TestRejectedWritesLeadToTheEvents(t *testing.T) {
	const list = "kube:/api/v1/events?fieldSelector=type%3DWarning"
	const event = `{metadata: {name: a, namespace: shop}, involvedObject: {kind: Service, name: web}, type: Warning,
count: 5, source: {component: endpoint-slice-controller}, message: "web is forbidden: no", lastTimestamp: %q}`
	// Without rejected writes in the metrics, the Events are read only if they are few.
	counted := regexp.MustCompile(`(objects\{[^}]*resource="events"[^}]*\}) \d+`)
	for _, tt := range []struct {
		name, events string
		want         bool
	}{{"quota-blocks-pods", "90000", true}, {"fresh", "90000", false}, {"fresh", "50", true}} {
		name, want := tt.name, tt.want
		stage := newStage(t, name)
		s := stage.spec()
		file := txtar.File{Name: "list " + list, Data: fmt.Appendf(nil, event, s.Started.Format(time.RFC3339))}
		events := capture.NewScript(s.Started, 0, &txtar.Archive{Files: []txtar.File{file}})
		s.Source = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			if r.URL == list {
				return events.Fetch(ctx, r)
			}
			reply, err := stage.Fetch(ctx, r)
			if err != nil || r.Verb != collectors.Scrape {
				return reply, err
			}
			body, err := io.ReadAll(reply.Body)
			reply.Body = io.NopCloser(bytes.NewReader(counted.ReplaceAll(body, []byte("$1 "+tt.events))))
			return reply, err
		})
		if got := slices.Contains(lines(evaluateTwice(t, s)), "warning kcm-writes-rejected controllers/shop/web"); got != want {
			t.Errorf("%s: reported: got %t, want %t", name, got, want)
		}
	}
}

func TestAnInformerThatCannotListIsFoundInTheLog(t *testing.T) {
	s := newStage(t, "scheduler-frozen")
	s.log = `reflector.go:200] "Failed to watch" err="failed to list *v1beta1.CSIStorageCapacity: ` +
		`the server could not find the requested resource"`
	if got := first(t, Evaluate(t.Context(), s.spec())); !strings.Contains(got.Summary, "CSIStorageCapacity") {
		t.Errorf("got first %s: %s; want the missing API", got.Check, got.Summary)
	}
}

func TestAHealthyClusterGetsNoFollowUp(t *testing.T) {
	s := newStage(t, "fresh")
	if Evaluate(t.Context(), s.spec()); len(s.asked) > 0 {
		t.Errorf("read %q", s.asked)
	}
}

func TestTheNodeExplainsTheCluster(t *testing.T) {
	s := newStage(t, "apiserver-down").spec()
	s.Companion = newStage(t, "node/node-bad-flag")
	if got := first(t, evaluateTwice(t, s)); got.Target.Component != collectors.Host {
		t.Errorf("got first %s: %s; want the flag on the node", got.Check, got.Summary)
	}
}

func TestTheReasonForAFallbackStaysCritical(t *testing.T) {
	s := newStage(t, "node/node-healthy").spec()
	s.Companion = newStage(t, "apiserver-down")
	if got := first(t, evaluateTwice(t, s)); got.Check != "apiserver-unreachable" || got.Status != checks.Critical {
		t.Errorf("got first %s %s, want critical apiserver-unreachable", got.Status, got.Check)
	}
}

type earlyFunc func(checks.Finding)

func (earlyFunc) Progress(int, int)           {}
func (earlyFunc) Functions([]function.Status) {}
func (earlyFunc) Extended()                   {}
func (f earlyFunc) Early(x checks.Finding)    { f(x) }

func TestStatesAreReportedBeforeTheWindowEnds(t *testing.T) {
	for name, want := range map[string]checks.ID{
		"scheduler-down": "scheduler-down", "etcd-nospace": "etcd-nospace-alarm", "etcd-member-down": "etcd-member-unreachable",
		"kcm-down": "lease-expired", "pending-taint": "scheduler-unschedulable-pods",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newStage(t, name)
			window, end := context.WithTimeout(t.Context(), 30*time.Second)
			defer end()
			s := cluster.spec()
			s.Source = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
				if r.Sample == collectors.Last {
					<-window.Done()
				}
				return cluster.Fetch(ctx, r)
			})
			var got []checks.ID
			s.Observer = earlyFunc(func(f checks.Finding) {
				if got = append(got, f.Check); f.Check == want {
					end()
				}
			})
			r := Evaluate(t.Context(), s)
			if window.Err() != context.Canceled {
				t.Errorf("got %v during the window, want %s", got, want)
			}
			for _, id := range got {
				if !slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Check == id && f.Status.Bad() }) {
					t.Errorf("%s was reported early and is not in the result", id)
				}
			}
		})
	}
}

func TestTheLosersOfABottleneckAreListedBesideIt(t *testing.T) {
	p := mustDoctor(t, "", "../integration/testdata/recordings/slow/leader-defragments.tar.gz").Problems[0]
	isRival := slices.ContainsFunc(p.Rivals, func(r report.Rival) bool { return r.Check == "etcd-wal-fsync-slow" && r.Lost == diagnose.TooSmall })
	isRevised := slices.ContainsFunc(p.Revisions, func(r report.Revision) bool {
		return r.Check == "etcd-wal-fsync-slow" && r.Action == checks.RevisionOutweighed && r.From == checks.Warning && r.To == checks.Info
	})
	if !isRival || !isRevised {
		t.Errorf("the slow fsync of another member is not among the rivals %v and the revisions %v", p.Rivals, p.Revisions)
	}
}
