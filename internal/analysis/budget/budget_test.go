package budget

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func timed(count, mean float64) metrics.Latency {
	return metrics.Latency{Window: metrics.Histogram{Count: count, Sum: count * mean}, Elapsed: 10 * time.Second}
}

// three has the leader a, and the RTTs a-b, a-c and b-c.
func three(fsyncs, rtts [3]float64) (e Etcd) {
	for i, name := range []string{"a", "b", "c"} {
		e.Members = append(e.Members, Member{Name: name, Node: name, IsLeader: i == 0, Fsync: timed(10, fsyncs[i])})
	}
	for i, ends := range [][2]string{{"a", "b"}, {"a", "c"}, {"b", "c"}} {
		e.addLink(Link{ends, rtts[i], Kernel})
	}
	return e
}

func TestSplitFollowsTheQuorum(t *testing.T) {
	fast := [3]float64{0.001, 0.001, 0.001}
	for name, tt := range map[string]struct {
		etcd       Etcd
		node, want string
	}{
		"a slow leader delays everyone":       {three([3]float64{0.5, 0.001, 0.001}, fast), "b", "WAL fsync on a 750ms, unexplained 249ms, other 1ms"},
		"one slow follower delays no others":  {three([3]float64{0.001, 0.5, 0.001}, fast), "c", "unexplained 997ms, other 3ms"},
		"but it delays its own clients":       {three([3]float64{0.001, 0.5, 0.001}, fast), "b", "WAL fsync on b 750ms, unexplained 249ms, other 1ms"},
		"and a third of an external client's": {three([3]float64{0.001, 0.5, 0.001}, fast), "api", "unexplained 748ms, WAL fsync on b 251ms, other 1.3ms"},
		"the faster of two slow followers":    {three([3]float64{0.001, 0.5, 0.4}, fast), "a", "WAL fsync on c 560ms, unexplained 439ms, other 1ms"},
		"a distant leader costs two trips":    {three(fast, [3]float64{0.3, 0.3, 0.001}), "b", "network 600ms, unexplained 399ms, other 1ms"},
	} {
		if got := describe(rounded(tt.etcd.split(1, Write, entries(&collectors.Snapshot{}, tt.etcd, tt.node))), 0.05); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestNoSplitWithoutEveryVoter(t *testing.T) {
	e := three([3]float64{0.001, 0.4, 0}, [3]float64{})
	e.Members[2].Fsync = metrics.Latency{}
	if got := e.split(1, Write, e.Members); got != nil {
		t.Errorf("got %+v", got)
	}
}

func TestOfRequests(t *testing.T) {
	s := apiserver.Stages{
		Writes:   apiserver.Class{Whole: timed(10, 1), Own: timed(10, 0.2), Store: timed(30, 0.15)},
		Queues:   map[string]metrics.Latency{"tenants": timed(100, 0.5), "system": timed(5, 0)},
		Webhooks: map[apiserver.Hook]metrics.Latency{{Name: "x", Type: "validating"}: timed(10, 0.5), {Name: "y", Type: "validating"}: timed(10, 0.4)},
	}
	b := OfRequests(collectors.Target{Component: collectors.APIServer}, s, Write)
	b.Parts = rounded(b.Parts)
	const want = "a write takes 1s: webhook x 500ms, APF queue of level tenants 300ms, etcd 150ms, the API server itself 50ms"
	if got := b.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOfAllRequests(t *testing.T) {
	store := timed(20, 0.3)
	store.Lifetime = store.Window
	s := apiserver.Stages{All: apiserver.Class{Whole: timed(10, 1), Store: store}, Queues: map[string]metrics.Latency{"tenants": timed(10, 0.1)}}
	const want = "etcd 600ms, the API server itself 300ms, APF queue of level tenants 100ms"
	if got := describe(rounded(OfAllRequests(collectors.Target{}, s).Parts), 0.01); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.All.Store = metrics.Latency{}
	if got := OfAllRequests(collectors.Target{}, s).Parts; got != nil {
		t.Errorf("without the latency of etcd: got %+v, want no parts", got)
	}
}

func TestPartsAddUp(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	some := func() metrics.Latency { return timed(float64(1+r.IntN(50)), r.Float64()) }
	draw := func() [3]float64 { return [3]float64{r.Float64(), r.Float64(), r.Float64()} }
	for range 500 {
		b := OfRequests(collectors.Target{}, apiserver.Stages{
			Writes: apiserver.Class{Whole: some(), Own: some(), Store: some()},
			Queues: map[string]metrics.Latency{"a": some()}, Webhooks: map[apiserver.Hook]metrics.Latency{{}: some()},
		}, Write)
		e := three(draw(), draw())
		b.Parts[2].Parts = e.split(b.Find(Storage).Seconds, Write, e.Members[r.IntN(3):])
		sum := 0.0
		for _, p := range b.Leaves() {
			sum += math.Abs(p.Seconds)
		}
		if math.Abs(sum-b.Seconds) > 1e-9 {
			t.Fatalf("the parts add up to %v: %+v", sum, b)
		}
	}
}

func TestSlowEnds(t *testing.T) {
	for name, tt := range map[string]struct {
		rtts [3]float64
		want string
	}{
		"one member":                     {[3]float64{0.2, 0.3, 0.001}, "a"},
		"two members":                    {[3]float64{0.1, 0.1, 0.21}, "b c"},
		"the last member":                {[3]float64{0.001, 0.2, 0.2}, "c"},
		"one link, and one not measured": {[3]float64{0.2, 0.001, 0}, "b"},
		"one link":                       {[3]float64{0.2, 0.001, 0.001}, "a b"},
		"all members":                    {[3]float64{0.2, 0.2, 0.2}, "a b c"},
		"the third link is not measured": {[3]float64{0.2, 0.2, 0}, "a"},
		"no link is measured":            {},
	} {
		if got := strings.Join(three([3]float64{}, tt.rtts).SlowEnds(), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestSlowEndsAmongFive(t *testing.T) {
	for want, isSlow := range map[string]func(Link) bool{
		"b d": func(l Link) bool { return l.Has("b") && l.Has("d") },
		"c":   func(l Link) bool { return l.Has("c") },
	} {
		var e Etcd
		for i, name := range []string{"a", "b", "c", "d", "e"} {
			for j, other := range e.Members {
				l := Link{[2]string{other.Name, name}, 0.001 * float64(1+(i+j)%2), Kernel}
				if isSlow(l) {
					l.RTT = 0.2
				}
				e.addLink(l)
			}
			e.Members = append(e.Members, Member{Name: name})
		}
		if got := strings.Join(e.SlowEnds(), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPauses(t *testing.T) {
	prompt := apiserver.ResponseTimes{0.002, 0.003, 0.002, 0.009, 0.002, 0.004}
	jittery := apiserver.ResponseTimes{0.002, 0.2, 0.15, 0.002, 0.1, 0.2}
	for name, tt := range map[string]struct {
		a, b apiserver.ResponseTimes
		want string
	}{
		"one server pauses":          {jittery, prompt, "a 107ms beside b"},
		"ktriage's network jitters":  {jittery, jittery, ""},
		"one retransmission":         {apiserver.ResponseTimes{0.002, 1, 0.002, 0.003, 0.002, 0.002}, prompt, ""},
		"a distant server":           {apiserver.ResponseTimes{0.2, 0.3, 0.25, 0.35, 0.2, 0.3}, prompt, ""},
		"the only server stalls":     {apiserver.ResponseTimes{0.002, 0.9, 0.002, 0.9}, nil, "a 449ms beside "},
		"too few pings of a sibling": {jittery, prompt[:2], ""},
	} {
		var got []string
		for _, p := range Pauses([]collectors.Answer[apiserver.ResponseTimes]{
			{Target: collectors.Target{Name: "a"}, Value: tt.a}, {Target: collectors.Target{Name: "b"}, Value: tt.b},
		}, nil) {
			got = append(got, fmt.Sprintf("%s %.0fms beside %s", p.Target.Name, 1000*p.Seconds, p.Sibling))
		}
		if strings.Join(got, ", ") != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAShortPauseCountsIfGoroutinesWaitForACPU(t *testing.T) {
	throughProxy := []collectors.Answer[apiserver.ResponseTimes]{{Value: apiserver.ResponseTimes{0.15, 0.25, 0.2, 0.15, 0.22, 0.25}}}
	for waited, want := range map[float64]int{9: 0, 120: 1} {
		window := metrics.Histogram{Count: 3000, Buckets: []metrics.Bucket{{LE: 0.0105, Count: 3000 - waited}, {LE: math.Inf(1), Count: 3000}}}
		if got := Pauses(throughProxy, []collectors.Answer[metrics.Latency]{{Value: metrics.Latency{Window: window}}}); len(got) != want {
			t.Errorf("%.0f of 3000 goroutines waited: got %v, want %d pauses", waited, got, want)
		}
	}
}

func TestOfScheduling(t *testing.T) {
	b := ofScheduling(collectors.Target{Component: collectors.Scheduler}, timed(10, 1).Window, timed(10, 0.4).Window, timed(20, 0.15).Window)
	b.Parts = rounded(b.Parts)
	const want = "scheduling a pod takes 1s: waiting in the queue 600ms, client rate limiter 300ms, working 100ms"
	if got := b.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALinkToTheSlowLeaderDoesNotRuleOutASuccessor(t *testing.T) {
	fast := [3]float64{0.001, 0.001, 0.001}
	for name, tt := range map[string]struct {
		etcd Etcd
		want bool
	}{
		"the leader loses packets": {three(fast, [3]float64{0.08, 0.22, 0.001}), true},
		"the successor is remote":  {three(fast, [3]float64{0.001, 0.2, 0.2}), false},
		"its disk is slow too":     {three([3]float64{1, 0.001, 0.8}, fast), false},
	} {
		if got := tt.etcd.Relieves("c", "a"); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
