package matrix

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/faults"
)

// An answer is the first problem of one report.
type answer struct {
	name, confidence string
	right            bool // it names the labelled cause
}

// TestConfirmedCausesAreRight requires that a confirmed first problem names the labelled cause.
func TestConfirmedCausesAreRight(t *testing.T) {
	captures := captureAnswers(t)
	t.Run("captures", func(t *testing.T) {
		wantConfirmedRight(t, captures)
		publishCalibration(t, "Captures", captures)
	})
	t.Run("cases", func(t *testing.T) {
		cases := caseAnswers(t)
		wantConfirmedRight(t, cases)
		all := slices.Concat(captures, cases)
		publishCalibration(t, "Cases", cases)
		publishCalibration(t, "All", all)
		right, total := countRight(all, confirmed)
		publishScore(t, accuracyPage, "that are right | ", right, total)
	})
}

const confirmed = "confirmed"

func wantConfirmedRight(t *testing.T, answers []answer) {
	t.Helper()
	if _, total := countRight(answers, confirmed); total == 0 {
		t.Error("no cause is confirmed")
	}
	for _, a := range answers {
		switch {
		case a.right:
		case a.confidence == confirmed:
			t.Errorf("%s: the confirmed cause is not the labelled one", a.name)
		default:
			t.Logf("%s: the first problem (%s) is not the labelled cause", a.name, a.confidence)
		}
	}
}

// countRight counts the answers with one confidence, and the right ones among them.
func countRight(answers []answer, confidence string) (right, total int) {
	for _, a := range answers {
		if a.confidence == confidence {
			total++
			if a.right {
				right++
			}
		}
	}
	return right, total
}

// captureAnswers grades the golden files. Where the lab has the fault, only its cause is right, not a symptom.
func captureAnswers(t *testing.T) (answers []answer) {
	known := map[string]faults.Fault{}
	for _, f := range slices.Concat(faults.Shapes(), faults.All(), faults.Pairs(), faults.Postmortems(), faults.Node()) {
		known[f.Name] = f
	}
	recordings := os.DirFS(golden + "../recordings")
	top, _ := fs.Glob(recordings, "*.json")
	nested, _ := fs.Glob(recordings, "*/*.json")
	for _, file := range slices.Concat(top, nested) {
		var want Expectation
		text, err := fs.ReadFile(recordings, file)
		if err = errors.Join(err, json.Unmarshal(text, &want)); err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(file, ".json")
		results := goldenResults(t, golden, []faults.Fault{{Name: name}})
		if len(results) == 0 {
			t.Fatalf("%s has no golden file", name)
		}
		problems := results[0].Report.Problems
		if len(problems) == 0 {
			continue
		}
		if f, ok := known[filepath.Base(name)]; ok && !f.Healthy() && !strings.HasPrefix(name, "kubeadm/") {
			want.First = causes(f)
			for _, part := range f.Parts {
				want.First = append(want.First, causes(part)...)
			}
		}
		answers = append(answers, answer{name, problems[0].Confidence, slices.ContainsFunc(want.First, problems[0].is)})
	}
	return answers
}

// caseAnswers runs ktriage on the cases below KTRIAGE_TEST_DATA.
func caseAnswers(t *testing.T) (answers []answer) {
	root := os.Getenv("KTRIAGE_TEST_DATA")
	if root == "" {
		t.Skip("KTRIAGE_TEST_DATA is not set")
	}
	ktriage := filepath.Join(t.TempDir(), "ktriage")
	if out, err := exec.Command("go", "-C", "../..", "build", "-o", ktriage, "./cmd/ktriage").CombinedOutput(); err != nil {
		t.Fatalf("build ktriage: %v\n%s", err, out)
	}
	for _, set := range []string{"cases", "whole", "ha"} {
		labels, _ := filepath.Glob(filepath.Join(root, set, "*", "expect.json"))
		if len(labels) == 0 {
			t.Fatalf("no cases in %s", filepath.Join(root, set))
		}
		for _, file := range labels {
			var want struct {
				First  string
				Benign bool
			}
			text, err := os.ReadFile(file)
			if err = errors.Join(err, json.Unmarshal(text, &want)); err != nil {
				t.Fatal(err)
			}
			dir, from := filepath.Dir(file), "input" // relative, which keeps the case's name out of the report
			if captures, _ := fs.Glob(os.DirFS(dir), "input/*.tgz"); len(captures) > 0 {
				from = captures[0]
			}
			cmd := exec.Command(ktriage, "doctor", "--from", from, "-o", "json")
			cmd.Dir = dir
			stdout, _ := cmd.Output() // the exit code is the verdict
			r, err := ParseReport(stdout, "", cmd.ProcessState.ExitCode())
			if err != nil {
				t.Fatalf("%s: %v", dir, err)
			}
			if len(r.Problems) > 0 {
				p := r.Problems[0]
				right := !want.Benign && search(want.First, p.Check+" "+p.Target+" "+p.Summary)
				answers = append(answers, answer{set + "/" + filepath.Base(dir), p.Confidence, right})
			}
		}
	}
	return answers
}

var (
	tempered  = regexp.MustCompile(`^\^\(\?:\(\?!([^()]*)\)\.\)\*(.*)`)
	lookahead = regexp.MustCompile(`^(.*?)\(\?([=!])([^()]*)\)(.*)`)
)

// search matches a label, ignoring case. Labels may have one lookahead, which RE2 lacks.
func search(pattern, s string) bool {
	find := func(pattern, s string) []int { return regexp.MustCompile("(?i)" + pattern).FindStringIndex(s) }
	if m := tempered.FindStringSubmatch(pattern); m != nil {
		stop, at := find(m[1], s), find(m[2], s)
		return at != nil && (stop == nil || at[0] <= stop[0])
	}
	m := lookahead.FindStringSubmatch(pattern)
	if m == nil {
		return find(pattern, s) != nil
	}
	for i := range s {
		if find(m[1]+"$", s[:i]) != nil && (find("^(?:"+m[3]+")", s[i:]) != nil) == (m[2] == "=") && find("^(?:"+m[4]+")", s[i:]) != nil {
			return true
		}
	}
	return false
}

func TestSearch(t *testing.T) {
	for _, tt := range []struct{ pattern, yes, no string }{
		{`^(?:(?!full).)*taint`, "a Taint, full", "full, a taint"},
		{`^\S+ (?!api).*panic`, "log kcm panic", "log api panic"},
		{`^(?=.*etcd).*limit`, "limit of etcd", "limit of kcm"},
	} {
		if !search(tt.pattern, tt.yes) || search(tt.pattern, tt.no) {
			t.Errorf("%s must match %q and not %q", tt.pattern, tt.yes, tt.no)
		}
	}
}
