package matrix

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/faults"
)

// golden holds what ktriage reports for each capture, which internal/integration verifies.
const golden = "../../internal/integration/testdata/golden/"

// TestPublishedScores grades the golden files, and requires the documentation to give the same figures.
func TestPublishedScores(t *testing.T) {
	regression := goldenResults(t, golden, slices.Concat(faults.Shapes(), faults.All(), faults.Pairs()))
	postmortems := countGrades(goldenResults(t, golden+"postmortems/", faults.Postmortems()))
	grades := countGrades(regression)
	for _, tt := range []struct{ page, want string }{
		{"docs/validation/README.md", fmt.Sprintf("(fault-matrix.md)? | %d of %d |", grades[Exact], grades[Exact]+grades[SymptomOnly]+grades[Missed])},
		{"docs/validation/fault-matrix.md", Summary(regression)},
		{"docs/validation/fault-matrix-node.md", Summary(goldenResults(t, golden+"node/", faults.Node()))},
		{"docs/validation/postmortems.md", fmt.Sprintf("All %d are exact", postmortems[Exact])},
	} {
		text, err := os.ReadFile("../../" + tt.page)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(oneLine(string(text)), oneLine(tt.want)) {
			t.Errorf("%s does not give the score of the captures: %s", tt.page, tt.want)
		}
	}
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

func countGrades(results []Result) map[Grade]int {
	grades := map[Grade]int{}
	for _, r := range results {
		if !r.Fault.Healthy() {
			grades[r.Score().Grade]++
		}
	}
	return grades
}

var problemLine = regexp.MustCompile(`^problem (\S+) (\S+) (.+?): (.*)`)

// goldenResults reads the problems of each fault that has a capture.
func goldenResults(t *testing.T, dir string, list []faults.Fault) []Result {
	t.Helper()
	var results []Result
	for _, f := range list {
		text, err := os.ReadFile(dir + f.Name + ".txt")
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		var problems []Problem
		for line := range strings.SplitSeq(string(text), "\n") {
			if m := problemLine.FindStringSubmatch(line); m != nil {
				problems = append(problems, Problem{Finding: Finding{Status: m[1], Check: m[2], Target: m[3], Summary: m[4]}})
			} else if confidence, ok := strings.CutPrefix(line, "  confidence: "); ok {
				problems[len(problems)-1].Confidence = confidence
			} else if origin, ok := strings.CutPrefix(line, "  origin: "); ok {
				last := &problems[len(problems)-1]
				last.Origins = append(last.Origins, struct{ Summary string }{origin})
			}
		}
		results = append(results, Result{Fault: f, Report: Report{Problems: problems}})
	}
	return results
}
