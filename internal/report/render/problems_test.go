package render

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

func TestProblemsStayShort(t *testing.T) {
	r := reporttest.Sample()
	first := r.Problems[0]
	r.Problems = slices.Repeat([]report.Problem{first}, 40)
	out := rendered(t, "problems", r)
	var got digest
	if err := json.Unmarshal(out, &got); err != nil {
		t.Fatal(err)
	}
	if len(got.Problems) != 5 || got.Left != 35 || got.Status != r.Status || len(out) > 8500 {
		t.Fatalf("%d problems, %d left, status %s, %d bytes", len(got.Problems), got.Left, got.Status, len(out))
	}
	step := first.Steps()[0]
	step.Parts = nil
	if p := got.Problems[0]; p.Summary != first.Summary || !reflect.DeepEqual(p.Steps[0].Remedy, step) {
		t.Errorf("the first problem is %+v", p)
	}
}
