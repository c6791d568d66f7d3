package matrix

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"testing"
)

var publish = flag.Bool("publish", false, "write the scores to docs/accuracy.md and lab/results")

// The pages that have replayed scores.
const (
	accuracyPage   = "../../docs/accuracy.md"
	confidencePage = "../results/confidence.md"
	incidentsPage  = "../results/public-incidents.md"
)

// publishText replaces the match of pattern that follows the text before.
// Without -publish it only checks that the page still has that place.
func publishText(t *testing.T, page, before, pattern, text string) {
	t.Helper()
	old, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	place := regexp.MustCompile(regexp.QuoteMeta(before) + pattern)
	if n := len(place.FindAll(old, -1)); n != 1 {
		t.Fatalf("%s: got %d matches of %s, want 1", page, n, place)
	}
	if !*publish {
		return
	}
	if err := os.WriteFile(page, place.ReplaceAllLiteral(old, []byte(before+text)), 0o644); err != nil {
		t.Fatal(err)
	}
}

func publishScore(t *testing.T, page, before string, right, total int) {
	t.Helper()
	publishText(t, page, before, `\d+ of \d+`, fmt.Sprintf("%d of %d", right, total))
}

// publishCalibration writes the row that says how often each confidence is right in a set.
func publishCalibration(t *testing.T, set string, answers []answer) {
	t.Helper()
	row, allRight := "", 0
	for _, confidence := range []string{confirmed, "likely", "symptom", "risk"} {
		right, total := countRight(answers, confidence)
		row += share(right, total) + " | "
		allRight += right
	}
	confirmedRight, _ := countRight(answers, confirmed)
	publishText(t, confidencePage, "| "+set+" | ", ".*", row+share(confirmedRight, allRight)+" |")
}

func share(part, of int) string {
	if of == 0 {
		return "none"
	}
	return fmt.Sprintf("%d of %d (%.1f%%)", part, of, 100*float64(part)/float64(of))
}
