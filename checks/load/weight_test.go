package load

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func (c cluster) warnings(t *testing.T) (out []checks.Finding) {
	findings, _ := c.diagnose(t.Context())
	for _, f := range findings {
		if f.Status.Bad() {
			out = append(out, f)
		}
	}
	return out
}

func TestAFewSmallWritesAreNoLoad(t *testing.T) {
	for writes, isLight := range map[int]bool{15: true, 150: false} {
		w := watch(sample.Object{Updates: writes, Managers: counts{"op": writes}})
		got := cluster{
			rates: series{requests("PUT", "widgets", 200): float64(writes) / w.Seconds}, watches: map[string]sample.Changes{"widgets": w},
			size: 400, seen: seen(operator, "update", "widgets", 300),
		}.warnings(t)
		if len(got) != 1 || got[0].Has(condition.Light) != isLight || got[0].Has(condition.Dominant) == isLight {
			t.Errorf("%d writes in 5s: got %+v, want one warning that is light (%t) or else dominant", writes, got, isLight)
		}
	}
}

func TestWritesThatTimeOutOrAreThrottledAreLoad(t *testing.T) {
	w := watch(sample.Object{Updates: 15, Managers: counts{"op": 15}})
	for _, code := range []int{429, 504} {
		got := cluster{
			rates:   series{requests("PUT", "widgets", 200): 15 / w.Seconds, requests("PUT", "widgets", code): 40},
			watches: map[string]sample.Changes{"widgets": w}, size: 400, seen: seen(operator, "update", "widgets", 300),
		}.warnings(t)
		if len(got) != 1 || got[0].Has(condition.Light) {
			t.Errorf("%d: got %+v, want one warning that is not light", code, got)
		}
	}
}

func TestRetriesOfAClientThatIsShutOutAreNoStorm(t *testing.T) {
	seats := func(level string) string {
		return `apiserver_flowcontrol_nominal_limit_seats{priority_level="` + level + `"}`
	}
	for name, tt := range map[string]struct {
		seats, rate float64
		want        int
	}{
		"its level has no seats": {0, 30, 0},
		"its level is full":      {5, 30, 1},
		"it floods a closed one": {0, 200, 1},
	} {
		got := cluster{
			rates: series{requests("LIST", "pods", 429): tt.rate}, seen: seen(operator, "list", "pods", 30),
			gauges: series{
				stored("pods"): 10, stored("nodes"): 3, seats("system"): 74, seats("workload-low"): tt.seats,
				`apiserver_current_inflight_requests{request_kind="readOnly"}`: 1,
			},
		}.warnings(t)
		if len(got) != tt.want {
			t.Errorf("%s: got %d warnings, want %d", name, len(got), tt.want)
		}
	}
}
