package lookback

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
)

var noon = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

const longAgo = -90 * 24 * time.Hour

// reading is of a process that started, and was read, so long after noon.
func reading(instance string, started, at time.Duration, totals map[Key]float64) Reading {
	component, name, _ := strings.Cut(instance, "/")
	return Reading{collectors.Target{Component: collectors.Component(component), Name: name}, noon.Add(started), noon.Add(at), totals}
}

func episodesOf(all []Series) (out []string) {
	for _, x := range all {
		for _, g := range x.Episodes {
			out = append(out, fmt.Sprint(x.Instance, " ", x.Key, " ", g.From.Sub(noon), " ", g.To.Sub(noon), " ", g.Count))
		}
	}
	return out
}

func TestGrowthSinceThePreviousReading(t *testing.T) {
	const m, s = time.Minute, time.Second
	type totals = map[Key]float64
	fsyncs := func(at time.Duration, n float64) Reading {
		return reading("etcd/a", longAgo, at, totals{"wal-fsync-1s": n})
	}
	rejected := func(instance string, started, at time.Duration, n float64) Reading {
		return reading(instance, started, at, totals{"apf-rejections=low": n})
	}
	errorsOf := func(at time.Duration, n, all float64) Reading {
		return reading("apiserver/a", longAgo, at, totals{"server-errors": n, apiRequests: all})
	}
	for _, c := range []struct {
		name     string
		readings []Reading
		want     []string
	}{
		{"old samples are no growth", []Reading{fsyncs(0, 40), fsyncs(15*m, 40)}, nil},
		{"three slow fsyncs are not averaged away", []Reading{fsyncs(0, 40), fsyncs(15*m, 43)}, []string{"etcd/a wal-fsync-1s 0s 15m0s 3"}},
		{"close readings tell stalls apart", []Reading{fsyncs(0, 0), fsyncs(4*s, 1), fsyncs(8*s, 1), fsyncs(12*s, 3), fsyncs(30*s, 3), fsyncs(34*s, 4)},
			[]string{"etcd/a wal-fsync-1s 0s 12s 3", "etcd/a wal-fsync-1s 30s 34s 1"}},
		{"a restarted process counts from zero", []Reading{fsyncs(0, 40), reading("etcd/a", 5*m, 15*m, totals{"wal-fsync-1s": 2})},
			[]string{"etcd/a wal-fsync-1s 5m0s 15m0s 2"}},
		{"a start time that moves with the clock is no restart", []Reading{fsyncs(0, 40), reading("etcd/a", longAgo+s, 15*m, totals{"wal-fsync-1s": 40})}, nil},
		{"a counter that one reading lacks does not grow again", []Reading{fsyncs(0, 40), reading("etcd/a", longAgo, m, nil), fsyncs(2*m, 40)}, nil},
		{"instances behind a load balancer are compared with themselves", []Reading{
			rejected("apiserver", longAgo, -m, 10), rejected("apiserver", longAgo+time.Hour, 0, 9000),
			rejected("apiserver", longAgo, 15*m, 10), rejected("apiserver", longAgo+time.Hour, 30*m, 9050),
		}, []string{"apiserver apf-rejections=low 0s 30m0s 50"}},
		{"an instance that is later reached directly is the same", []Reading{rejected("apiserver", longAgo, 0, 9000), rejected("apiserver/a", longAgo, 15*m, 9000)}, nil},
		{"an election beside a restart is expected", []Reading{
			reading("etcd/a", longAgo, 0, totals{"leader-changes": 1}), reading("etcd/a", longAgo, 15*m, totals{"leader-changes": 4}), reading("etcd/b", 7*m, 15*m, nil),
		}, nil},
		{"elections without one are not", []Reading{
			reading("etcd/a", longAgo, 0, totals{"leader-changes": 1}), reading("etcd/a", longAgo, 15*m, totals{"leader-changes": 4}),
		}, []string{"etcd/a leader-changes 0s 15m0s 3"}},
		{"one error in a thousand requests is background", []Reading{errorsOf(0, 0, 0), errorsOf(15*m, 900, 900_000)}, nil},
		{"so is a share that the process has always had", []Reading{errorsOf(0, 4000, 1e6), errorsOf(15*m, 4036, 1e6+9000)}, nil},
		{"a restart accounts for a few errors", []Reading{errorsOf(0, 0, 1e6), errorsOf(15*m, 300, 1e6+9000), reading("etcd/b", 7*m, 15*m, nil)}, nil},
		{"but not for half of all requests", []Reading{errorsOf(0, 0, 1e6), errorsOf(15*m, 4500, 1e6+9000), reading("etcd/b", 7*m, 15*m, nil)},
			[]string{"apiserver/a server-errors 0s 15m0s 4500"}},
		{"processes that start together excuse no more than one does", []Reading{
			reading("etcd/a", 0, 5*m, nil), reading("etcd/b", 0, 5*m, nil), reading("etcd/c", 0, 5*m, nil), rejected("apiserver/a", 0, 5*m, 100),
		}, []string{"apiserver/a apf-rejections=low 0s 5m0s 100"}},
		{"replicas that started a second apart are two", []Reading{rejected("apiserver", longAgo, -m, 10), rejected("apiserver", longAgo+s, 0, 500),
			rejected("apiserver", longAgo, m, 10), rejected("apiserver", longAgo+s, 2*m, 500)}, nil},
		{"ten seconds of errors are an episode", []Reading{errorsOf(0, 0, 0), errorsOf(15*m, 10_000, 900_000)}, []string{"apiserver/a server-errors 0s 15m0s 10000"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var state *State
			for _, r := range c.readings { // as separate runs, each of which stores its state
				b, err := json.Marshal(state.Advance(r))
				if state = nil; err != nil || json.Unmarshal(b, &state) != nil || state.Err(r.At) != nil {
					t.Fatalf("the state does not open again: %v, %v", err, state.Err(r.At))
				}
			}
			if diff := cmp.Diff(c.want, episodesOf(state.Since(noon))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestUnusableStatesSayWhy(t *testing.T) {
	for stored, want := range map[string]string{
		`{"version":2,"processes":"new"}`: "it has version 2",
		`{"version":1,"processes":7}`:     "it is damaged",
		`[]`:                              "it is damaged",
		`{}`:                              "it has no version",
		`{"version":1,"processes":[{"instance":"etcd/a","started":"2026-01-01T00:00:00Z","at":"2027-01-01T00:00:00Z"}]}`: "in the future",
		`{"version":1,"series":[{"instance":"etcd/a","key":"wal-fsync-1s","episodes":[{"count":3}]}]}`:                   "an episode of etcd/a is invalid",
	} {
		var s State
		if err := json.Unmarshal([]byte(stored), &s); err != nil {
			t.Errorf("%s keeps its report from opening: %v", stored, err)
		}
		if err := s.Err(noon); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", stored, err, want)
		}
	}
}

func TestTheStateStaysSmall(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var state *State
	totals := map[Key]float64{}
	for run := range 400 {
		at := time.Duration(run) * 15 * time.Minute
		for _, s := range Signals {
			totals[s.Key("")] += float64(random.IntN(100))
		}
		totals[Key(fmt.Sprint("webhook-errors=", run))] = 50
		r := reading(fmt.Sprint("etcd/", run%5), time.Duration(run/10)*150*time.Minute-time.Hour, at, map[Key]float64{})
		for k, n := range totals {
			r.Totals[k] = n
		}
		state = state.Advance(r)
	}
	b, err := json.Marshal(state.Series)
	if err != nil || len(state.Processes) > maxProcesses || len(b) > 150<<10 {
		t.Errorf("%d processes and %d bytes of episodes (%v)", len(state.Processes), len(b), err)
	}
}

func TestEverySignalBelongsToACheck(t *testing.T) {
	known := map[string]bool{}
	for _, c := range suite.All() {
		known[string(c.ID)] = true
	}
	for _, s := range allSignals {
		if !known[string(s.check)] || strings.Contains(s.describe(2, "x"), "%!") {
			t.Errorf("%s: check %q, summary %q", s.ID, s.check, s.describe(2, "x"))
		}
	}
}

func TestALogDatesALongPause(t *testing.T) {
	r := logs.NewReader("etcd etcd-a")
	r.Add([]byte(`{"level":"warn","ts":"2026-03-02T11:58:30Z","caller":"etcdserver/raft.go:416","msg":"leader failed to send out heartbeat on time; ` +
		`took too long, leader is overloaded likely from slow disk","to":"1","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"30s"}`))
	l := r.Log()
	l.Role, l.Of = "etcd", "a"
	state := new(State).Advance(reading("etcd/a", longAgo, 0, map[Key]float64{"late-heartbeats": 7})).Date(logs.Tally{Logs: []logs.Log{l}}, Default)
	if diff := cmp.Diff([]string{"etcd/a late-heartbeats -2m0s -1m30s 1"}, episodesOf(state.Since(noon.Add(-Default)))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
