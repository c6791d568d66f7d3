package compat

import (
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
)

// Since the third, each release stores a look-back state and has ktriage watch. While it watched, the etcd
// leader was moved five times, unless it was the only member. It wrote the ConfigMap before and after that.
func TestLookBackStateInAConfigMap(t *testing.T) {
	for _, r := range onClusters[2:] {
		t.Run(r.commit, func(t *testing.T) { testLookBackState(t, r) })
	}
}

func testLookBackState(t *testing.T, r release) {
	m := decode[corev1.ConfigMap](t, read(t, r.file("configmap.json")))
	kept, err := deliver.Kept(&m)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(m.BinaryData["report.json.gz"]))
	if err != nil {
		t.Fatal(err)
	}
	old, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	wantWhole(t, string(old), encode(t, kept))
	if p := sentAfter(*kept, kept); p.Changed() {
		t.Errorf("its problem or episode is sent again:\n%s", p.Text)
	}

	state := kept.LookBack.State
	later := state.Processes[0]
	later.At, later.Totals = later.At.Add(10*time.Minute), map[lookback.Key]float64{"leader-changes": 8}
	if err := state.Err(later.At); err != nil {
		t.Fatalf("a later run cannot continue from it: %v", err)
	}
	var got []float64
	for _, s := range state.Advance(later).Series {
		if s.Instance.Is(later.Instance) && s.Key == "leader-changes" {
			for _, e := range s.Episodes {
				got = append(got, e.Count)
			}
		}
	}
	want := []float64{1, 5, 2}
	if r.oneNode {
		want = []float64{1, 7}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got episodes of %v leader changes, want %v: the first election, the stored moves and the new ones", got, want)
	}
}

func TestCaptureOfWatch(t *testing.T) {
	type problem struct{ Check, Target, Status, State, FirstSeen, LastSeen string }
	type report struct {
		Problems []problem
		Totals   struct{ Unknown int }
	}
	// As each release replayed it. The first two clusters had no nodes or pods, hence the unknowns.
	for commit, want := range map[string]struct {
		problems       []problem
		unknowns, exit int
	}{
		"8e99a37a": {[]problem{{"etcd-leader-flapping", "etcd", "warning", "ended", "2026-12-26T19:06:16Z", "2026-12-26T19:06:22Z"}}, 40, 3},
		"05691949": {[]problem{
			{"etcd-leader-flapping", "etcd", "warning", "ended", "2026-12-29T06:11:45Z", "2026-12-29T06:12:13Z"},
			{"apiserver-watch-cache-lag", "apiserver/10.0.0.1", "warning", "ongoing", "2026-12-29T06:12:02Z", "2026-12-29T06:12:12Z"},
		}, 38, 3},
		"3e43b2d5": {[]problem{
			{"webhook-backend-missing", "webhooks/validatingwebhookconfiguration/gate", "critical", "ongoing", "2027-01-01T03:31:26Z", "2027-01-01T03:32:00Z"},
		}, 0, 2},
	} {
		got := decode[report](t, ktriage(t, want.exit, "doctor", "--from", release{commit: commit}.file("watch.tar.gz"), "-o", "json"))
		if !slices.Equal(got.Problems, want.problems) || got.Totals.Unknown > want.unknowns {
			t.Errorf("%s: got %+v, want %+v and at most %d unknowns", commit, got, want.problems, want.unknowns)
		}
	}
}
