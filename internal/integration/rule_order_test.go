package integration

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/report"
)

// TestPropertiesOfRuleOrder replays captures with the planner's rules in another order. The steps must be those that
// TestGoldenSteps freezes. It changes the planner's tables, so it must not run beside other tests.
func TestPropertiesOfRuleOrder(t *testing.T) {
	const sampled = 20
	random := rand.New(rand.NewPCG(*propertySeed, 0))
	names := everyCapture(t)
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	if *propertySample > 0 {
		names = names[:min(len(names), sampled**propertySample)]
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			var want, got report.Report
			judgeRecording(t, captureFile(name), &want)
			shuffle(t, random, &advise.Rules)
			shuffle(t, random, &advise.FindingRules)
			_, out, errs := invoke("doctor", "--from", captureFile(name), "-o", "json")
			if err := json.Unmarshal([]byte(out), &got); err != nil {
				t.Fatalf("%v\n%s", err, errs)
			}
			if diff := cmp.Diff(stepsText(want)+proposalsText(want), stepsText(got)+proposalsText(got)); diff != "" {
				t.Errorf("steps (-in order +shuffled):\n%s", diff)
			}
		})
	}
}

// shuffle reorders a table until the test ends.
func shuffle[T any](t *testing.T, random *rand.Rand, table *[]T) {
	original, shuffled := *table, slices.Clone(*table)
	random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	*table = shuffled
	t.Cleanup(func() { *table = original })
}

func proposalsText(r report.Report) (text string) {
	for _, p := range r.Problems {
		for _, proposal := range p.Proposals {
			text += fmt.Sprintf("%+v\n", proposal)
		}
	}
	return text
}
