package diagnose

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
)

// rankingCases have, for each ranking key, what puts a problem behind another that is otherwise the same.
var rankingCases = map[string]struct {
	setBack func(p, other *Problem)
	want    Precedence
}{
	"concern": {func(p, _ *Problem) { p.Impact.IsOfWorkloads = true }, IsOfApplication},
	"background": {func(p, other *Problem) {
		p.Impact.IsOfWorkloads, p.Preexisting, other.Impact.Level = true, true, impact.Risk
	}, IsKnown},
	"age":        {func(p, other *Problem) { p.Impact.Lasted, other.Impact.Lasted = 90*time.Second, time.Minute }, IsOlder},
	"novelty":    {func(p, _ *Problem) { p.Preexisting = true }, IsKnown},
	"level":      {func(p, _ *Problem) { p.Impact.Level = impact.Limited }, LessImpact},
	"function":   {func(p, _ *Problem) { p.Impact.Function = function.Unknown }, LessImpact},
	"urgency":    {func(p, _ *Problem) { p.Impact.Dormant = true }, IsOlder},
	"severity":   {func(_, other *Problem) { other.Root.Status = checks.Critical }, LessSevere},
	"confidence": {func(p, _ *Problem) { p.Confidence = SymptomOnly }, LessCertain},
	"directness": {func(p, _ *Problem) { p.root.Logged = true }, IsEqual},
	"size":       {func(p, _ *Problem) { p.Impact.Pods = 1 }, IsEqual},
	"identity":   {func(p, _ *Problem) { p.Root.Check = "z" }, IsEqual},
}

// rankPair ranks a problem that is set back, and one that is not. The former would win a tie. It returns whether that one comes second, and why.
func rankPair(setBack func(p, other *Problem)) (isSecond bool, why Precedence) {
	problem := func(id checks.ID) Problem {
		root := checks.Finding{Check: id, Summary: string(id), Status: checks.Warning, Observation: c.Observation{Kind: c.WebhookFailing}}
		x := impact.Impact{Level: impact.Degraded, Function: function.Impaired, Affected: impact.Affected{Pods: 2}}
		return Problem{Root: root, Confidence: Likely, Impact: x, root: &observation{Finding: &root, Observation: root.Observation}}
	}
	problems := []Problem{problem("a"), problem("b")}
	setBack(&problems[0], &problems[1])
	Run{}.rank(problems)
	return problems[1].Root.Summary == "a", problems[1].Behind
}

// TestEveryRankingKeyIsNeeded expects the case of each key to pass, and to fail without that key.
func TestEveryRankingKeyIsNeeded(t *testing.T) {
	all := rankingKeys
	for i, key := range all {
		tt, isListed := rankingCases[key.name]
		if !isListed {
			t.Errorf("give the key %q a case, or delete it", key.name)
			continue
		}
		if isSecond, why := rankPair(tt.setBack); !isSecond || why != tt.want {
			t.Errorf("%s: got second place %t and the reason %q, want true and %q", key.name, isSecond, why, tt.want)
		}
		rankingKeys = slices.Delete(slices.Clone(all), i, i+1)
		if isSecond, _ := rankPair(tt.setBack); isSecond {
			t.Errorf("%s: the order is the same without this key", key.name)
		}
		rankingKeys = all
	}
}
