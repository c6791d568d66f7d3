package postmortem

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/trial"
)

func TestGrade(t *testing.T) {
	in := Incident{Names: trial.Names{{"pump"}, {"dry", "empty"}}}
	const (
		cause   = `{"target": "pump", "summary": "It runs dry.", "confidence": "confirmed"}`
		symptom = `{"target": "pump", "summary": "It is loud.", "confidence": "likely"}`
	)
	for _, c := range []struct {
		problems []string
		want     string
	}{
		{nil, "missed"},
		{[]string{cause}, "named first"},
		{[]string{`{"target": "pump", "origins": [{"summary": "The tank is empty."}]}`}, "named first"},
		{[]string{`{"target": "pump", "origins": [{"summary": "The tank is empty.", "possible": true}]}`}, "missed"},
		{[]string{symptom, symptom, cause}, "in top three"},
		{[]string{symptom, symptom, symptom, cause}, "missed"},
		{[]string{`{"target": "valve", "confidence": "confirmed"}`, cause}, `in top three, wrong "confirmed"`},
	} {
		a := parseAnswer([]byte(`{"problems": [`+strings.Join(c.problems, ",")+`]}`), 2)
		if got := outcome(in, Result{Answer: &a}); got != c.want || a.Error != "" {
			t.Errorf("%v: got %q and error %q, want %q", c.problems, got, a.Error, c.want)
		}
	}
	if a := parseAnswer([]byte("panic"), 2); a.Error == "" || outcome(in, Result{Answer: &a}) != "missed" {
		t.Errorf("got %+v for a run without a report, want a miss with an error", a)
	}
}
