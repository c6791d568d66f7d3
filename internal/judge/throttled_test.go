package judge

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestAThrottledFloodIsAProblemOnlyIfOthersSuffer(t *testing.T) {
	finding := func(kind c.Kind, level string) checks.Finding {
		f := checks.Finding{Check: checks.ID(kind), Status: checks.Warning}
		f.Revise().Observes(kind).With(c.Level, level)
		return f
	}
	terminated := finding(c.APITimeouts, "")
	terminated.Revise().With(c.Code, "429")
	for _, tt := range []struct {
		name    string
		level   string
		symptom checks.Finding
		want    checks.Status
	}{
		{"only the throttle is full", "throttle-1", finding(c.SeatsExhausted, "throttle-1"), checks.Info},
		{"its requests are terminated with 429", "throttle-1", terminated, checks.Info},
		{"another level is full", "throttle-1", finding(c.SeatsExhausted, "workload-low"), checks.Warning},
		{"the API is slow", "throttle-1", finding(c.APISlow, ""), checks.Warning},
		{"it is not throttled", "workload-low", finding(c.APIThrottling, ""), checks.Warning},
	} {
		flood := finding(c.ListStorm, tt.level)
		var r Result
		r.Findings = []checks.Finding{flood, tt.symptom}
		r.Diagnosis.Problems = []diagnose.Problem{{Root: flood, Symptoms: []diagnose.Symptom{{Finding: tt.symptom}}}}
		for _, f := range (Judge{}).acceptThrottled(r).Findings {
			if f.Status != tt.want {
				t.Errorf("%s: %s is %s, want %s", tt.name, f.Check, f.Status, tt.want)
			}
		}
	}
}
