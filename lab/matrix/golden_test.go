package matrix

import (
	"cmp"
	"errors"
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

// TestGradesOfRecordings requires the exact cause of each fault and no other problem, with the exceptions listed here.
func TestGradesOfRecordings(t *testing.T) {
	inexact := map[string]Grade{
		"scheduler-wrong-lock":   SymptomOnly,
		"apiserver-overload":     SymptomOnly,
		"slow-fsync-20ms":        Missed,
		"etcd-peer-latency-60ms": SymptomOnly,
	}
	extra := map[string]int{"node-quorum-lost": 1}
	for _, set := range []struct {
		dir          string
		faults       []faults.Fault
		extraAllowed bool
		page, before string // where the score is published
	}{
		{"", slices.Concat(faults.Shapes(), faults.All(), faults.Pairs()), false, accuracyPage, "whose cause is the first problem | "},
		{"node/", faults.Node(), false, accuracyPage, "whose API server is down | "},
		{"postmortems/", faults.Postmortems(), true, incidentsPage, "names the cause for "},
	} {
		exact, broken := 0, 0
		for _, r := range goldenResults(t, golden+set.dir, set.faults) {
			name, score := r.Fault.Name, r.Score()
			if r.Fault.Healthy() {
				if len(r.Report.Problems) > 0 {
					t.Errorf("%s: got %s on a healthy cluster", name, r.first())
				}
				continue
			}
			if want := cmp.Or(inexact[name], Exact); score.Grade != want {
				t.Errorf("%s: got grade %q, want %q: %s", name, score.Grade, want, r.first())
			}
			if !set.extraAllowed && len(score.Extra) > extra[name] {
				t.Errorf("%s: got extra problems: %s", name, list(score.Extra))
			}
			broken++
			if score.Grade == Exact {
				exact++
			}
		}
		if broken == 0 {
			t.Fatalf("no golden files of faults in %s", golden+set.dir)
		}
		publishScore(t, set.page, set.before, exact, broken)
	}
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
