package generate

import (
	"strings"
	"testing"
)

func TestOnlyAVerifiedAndBrokenEditFailsTheRun(t *testing.T) {
	broken := Verdict{Broken: []Function{DNS}, Failures: map[string]string{"DNS from cp-1": "timeout"}}
	for _, c := range []struct {
		exit    int
		output  string
		verdict Verdict
		row     string
		fails   bool
	}{
		{0, "done: edit 1 of f is verified\n", broken, "| verified | 1 | 0 |", true},
		{0, "done: edit 1 of f is verified\n", Verdict{}, "| verified | 0 | 1 |", false},
		{0, "done: edit 1 of f is applied, but not verified: why\n", broken, "| not verified | 1 | 0 |", false},
		{5, "the previous content was restored", broken, "| breaks dns | rolled back, but the probes still failed |", false},
		{5, "the previous content was NOT restored", broken, "| failed, not rolled back | 1 | 0 |", false},
	} {
		outcome, err := outcomeOf(c.exit, c.output)
		if err != nil {
			t.Fatal(err)
		}
		r := Results{Trials: []Trial{{Verdict: c.verdict, Edit: &EditResult{Outcome: outcome}}}}
		if err := r.CheckEdits(); (err != nil) != c.fails || !strings.Contains(r.EditTable(), c.row) {
			t.Errorf("%q: got %v and\n%s\nwant the row %q", c.output, err, r.EditTable(), c.row)
		}
	}
	if outcome, err := outcomeOf(0, "done in other words"); err == nil {
		t.Errorf("an unknown message counts as %q", outcome)
	}
}

func TestEditTableListsOnlyExceptions(t *testing.T) {
	broken := Verdict{Broken: []Function{DNS}, Failures: map[string]string{"DNS from cp-1": "timeout"}}
	for _, c := range []struct {
		verdict Verdict
		edit    EditResult
		listed  bool
	}{
		{broken, EditResult{Outcome: Refused}, false},
		{broken, EditResult{Outcome: RolledBack, Recovered: true}, false},
		{broken, EditResult{Outcome: Verified}, true},
		{Verdict{}, EditResult{Outcome: Verified}, false},
		{Verdict{}, EditResult{Outcome: NotVerified}, true},
		{Verdict{}, EditResult{Outcome: Refused}, true},
	} {
		r := Results{Trials: []Trial{{Verdict: c.verdict, Edit: &c.edit}}}
		if got := r.EditTable(); strings.Contains(got, "| change |") != c.listed {
			t.Errorf("%+v: want listed to be %v in:\n%s", c.edit, c.listed, got)
		}
	}
}
