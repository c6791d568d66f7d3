package healthy

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
)

func pending(age time.Duration, workloads ...string) checks.Finding {
	v := &checks.Verdict{Check: "pending", Status: checks.Warning}
	return checks.Finding(*v.Observes(c.PodsUnschedulable).With(Affected, workloads...).Measure(c.Age, age.Seconds()))
}

func TestAKnownProblemHasTheSameCauseAndWorkloads(t *testing.T) {
	current, older := record(0, ""), record(0, "")
	current.Problems = []Known{KnownOf(pending(day, "a (cpu)", "b (cpu)"), t0)}
	older.Problems = []Known{KnownOf(pending(day), t0)}
	older.Problems[0].Details = nil
	for name, tt := range map[string]struct {
		finding        checks.Finding
		current, older bool
	}{
		"fewer workloads":  {pending(day, "a (cpu)"), true, true},
		"another workload": {pending(day, "a (cpu)", "c (cpu)"), false, true},
		"another reason":   {pending(day, "a (taint)"), false, true},
		"begun since":      {pending(time.Minute, "a (cpu)"), false, false},
	} {
		for r, want := range map[*Record]bool{current: tt.current, older: tt.older} {
			if got := r.KnownSince([]checks.Finding{tt.finding}, t0.Add(time.Hour)); got.Equal(t0) != want {
				t.Errorf("%s, older record %t: got known since %v, want known: %t", name, r == older, got, want)
			}
		}
	}
}

func TestANewProblemDelaysAChangeButNotForEver(t *testing.T) {
	for name, tt := range map[string]struct {
		every            time.Duration
		changing, faulty bool
		want             int // runs that keep the old value
	}{
		"a warning":                 {every: time.Hour, want: 24},
		"a critical finding":        {every: day, faulty: true, want: 7},
		"other workloads each time": {every: time.Hour, changing: true, want: 7 * 24},
		"separate incidents":        {every: 5 * day, changing: true, want: 9},
	} {
		r, kept := record(0, "", flags("8")), 0
		for ; kept < 1000; kept++ {
			run, workload := record(time.Duration(kept+1)*tt.every, "", flags("9")), "web"
			if tt.changing {
				workload = fmt.Sprint("job-", kept)
			}
			run.Problems, run.Faulty = []Known{KnownOf(pending(0, workload), run.At)}, tt.faulty
			if r = r.Succeed(run); len(r.Compare(run.Setup)) == 0 {
				break
			}
		}
		if kept != tt.want {
			t.Errorf("%s: %d runs kept the old value, want %d", name, kept, tt.want)
		}
	}
}

func TestARunWithoutTheNodesDoesNotEndTheirProblems(t *testing.T) {
	busy := Known{Check: "host-cpu-busy", Status: checks.Warning, OnNode: true}
	r := record(0, "")
	for hour := 1; hour <= 26; hour++ {
		run := record(time.Duration(hour)*time.Hour, "")
		if busy.Since = run.At; hour%2 == 1 {
			run.OnNodes, run.Problems = true, []Known{busy}
		}
		r = r.Succeed(run)
	}
	if got, _ := r.Knows(busy); !got.Since.Equal(t0.Add(time.Hour)) {
		t.Errorf("got known since %v, want the first run on the node", got.Since)
	}
}

func TestASettingIsAdoptedOnceItsFunctionHasWorked(t *testing.T) {
	const flag = "--concurrent-deployment-syncs"
	syncs := func(value string, changed time.Duration) Part {
		return Part{Kind: string(c.Controllers), Name: "cp-1", Aspect: "flags", Values: map[string]string{flag: value}, Changed: t0.Add(changed)}
	}
	for reconciled, want := range map[time.Time]bool{{}: false, t0.Add(time.Minute): false, t0.Add(90 * time.Minute): true} {
		run := record(2*time.Hour, "", syncs("0", time.Hour))
		run.Worked[function.Reconcile] = reconciled
		adopted := len(record(0, "", syncs("5", -day)).Succeed(run).Compare(run.Setup)) == 0
		if vouched := run.Vouches(&run.Setup.Parts[0], flag); adopted != want || vouched != want {
			t.Errorf("reconciled at %v: got adopted %t, and vouched for by a first record %t, want %t", reconciled, adopted, vouched, want)
		}
	}
}

func TestOneSlowRunHardlyMovesTheTypicalLatency(t *testing.T) {
	r, slow := record(0, ""), record(day/100, "")
	r.Typical, slow.Typical = []Latency{{Seconds: 0.02, At: r.At}}, []Latency{{Seconds: 0.12, At: slow.At}}
	if got := r.Succeed(slow).Succeed(record(day, "")).Typical[0].Seconds; math.Abs(got-0.021) > 1e-9 {
		t.Errorf("got %v, want 0.021", got)
	}
}

func TestARecordWithoutAUIDOfAnotherCluster(t *testing.T) {
	createdAt := func(at time.Duration) *Record {
		p := class("system-node-critical", "2000001000", at)
		p.By = "kube-apiserver"
		return record(0, "", p)
	}
	for at, want := range map[time.Duration]bool{-day: false, -2 * day: true, day: true} {
		if got := createdAt(-day).IsOfAnotherCluster(createdAt(at).Setup); got != want {
			t.Errorf("created at %v: got %t, want %t", at, got, want)
		}
	}
}
