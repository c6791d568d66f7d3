package answer

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// Confidence says how sure the cause is, and what else is possible. Of a risk, it says what is known to fail.
// It is empty for an ended problem, and for an older report.
func Confidence(p report.Problem) string {
	var clauses []string
	switch p.Confidence {
	case "":
		return ""
	case diagnose.Risk:
		clauses = append(clauses, riskImpact(p.Impact))
	case diagnose.SymptomOnly:
		clauses = append(clauses, "the root cause is not known")
	default:
		clauses = append(clauses, "confidence: "+string(p.Confidence))
	}
	return strings.Join(sentences(append(clauses, possibilities(p)...)), " ")
}

func riskImpact(level impact.Level) string {
	switch level {
	case impact.Unmeasured:
		return "the input does not show whether anything fails"
	case impact.Imminent:
		return "nothing fails yet, but the control plane will fail soon"
	}
	return "no effect on users has been seen so far"
}

// certainty is Confidence below a headline that has the cause.
func certainty(p report.Problem) string {
	clause := map[diagnose.Confidence]string{
		diagnose.Confirmed: "the diagnosis is confirmed", diagnose.Likely: "the diagnosis is likely, but not confirmed",
	}[p.Confidence]
	return strings.Join(sentences(append([]string{clause}, possibilities(p)...)), " ")
}

// possibilities names what the run could not rule out. That may lie behind the cause, or be true in its place.
func possibilities(p report.Problem) []string {
	if p.LeftTo != "" {
		return []string{"the evidence points to etcd, which only " + p.LeftTo + " can inspect"}
	}
	var faults, differences []string
	for _, x := range p.OpenCandidates() {
		if x.Condition == condition.ConfigChanged {
			differences = append(differences, x.Description)
		} else {
			faults = append(faults, x.Description)
		}
	}
	lead := "also check for "
	if p.Confidence == diagnose.SymptomOnly {
		lead = "check for "
	}
	return []string{phrase.Prefixed(lead, phrase.Or(faults)), phrase.Prefixed("the cause could also be that ", strings.Join(differences, ", or that "))}
}
