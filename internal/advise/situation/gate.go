package situation

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/recovery"
)

// keepSettings is added where the run cannot see which flags a regenerated manifest would lose.
const keepSettings = "; first add to that configuration any encryption, service account and etcd flags that were set by hand"

// review returns the veto against a step, or completes the step.
func (x Situation) review(s *advise.Step, e recovery.RunEvidence) (recovery.Veto, bool) {
	a := recovery.Advice{
		Effect: s.Line.Effect, Guarded: len(s.Line.Calls) > 0,
		Continues: x.Finding.Observation.Kind == condition.RecoveryUnfinished,
	}
	if v, vetoed := recovery.ReviewAdvice(a, e); vetoed {
		return v, true
	}
	id, f := x.forecast(s.Line)
	if f.Obstacle != "" {
		return recovery.Veto{What: "ktriage fix " + id, Why: f.Obstacle}, true
	}
	s.Recipe = cmp.Or(s.Recipe, id)
	if a.Effect == effect.RegenerateManifest {
		s.What += keepSettings
	}
	return recovery.Veto{}, false
}

// Withheld explains vetoes, naming each reason once.
func Withheld(vetoes []recovery.Veto) string {
	var reasons []string
	what := map[string][]string{}
	for _, v := range vetoes {
		if what[v.Why] == nil {
			reasons = append(reasons, v.Why)
		}
		what[v.Why] = append(what[v.Why], v.What)
	}
	var b strings.Builder
	for _, why := range reasons {
		b.WriteString("; not suggested: " + strings.Join(what[why], " or ") + ", because " + why)
	}
	return b.String()
}
