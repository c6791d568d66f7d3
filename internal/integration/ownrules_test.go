package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/cli"
)

// TestTheExamplesOfRulesAreTrue judges the demonstration by each example of
// docs/configuration.md, and holds what stands below it to the outcome.
func TestTheExamplesOfRulesAreTrue(t *testing.T) {
	t.Parallel()
	const page = "../../docs/configuration.md"
	b, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, section, ok := strings.Cut(string(b), "\n## Rules of your own\n")
	if !ok {
		t.Fatal("the section is gone")
	}
	parts := strings.Split(section, "```yaml\n")
	out := []string{parts[0]}
	for _, part := range parts[1:] {
		rules, rest, _ := strings.Cut(part, "```\n")
		_, after, ok := strings.Cut(rest, "```\n") // the end of the text
		if !ok || !strings.HasPrefix(rest, "```text\n") {
			t.Fatalf("an example without its outcome:\n%s", rules)
		}
		out = append(out, rules+"```\n```text\n"+judgedBy(t, rules)+"```\n"+after)
	}
	if len(parts) < 4 {
		t.Errorf("there are %d examples", len(parts)-1)
	}
	want := before + "\n## Rules of your own\n" + strings.Join(out, "```yaml\n")
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if d := cmp.Diff(string(b), want); d != "" {
		t.Errorf("the examples say otherwise (-page +now); go test ./internal/integration -run Examples -update:\n%s", d)
	}
}

// judgedBy are the verdicts of the rules on the demonstration.
func judgedBy(t *testing.T, rules string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "ktriage.yaml")
	if err := os.WriteFile(file, []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	code := cli.Main(cli.Invocation{
		Args:  []string{"ktriage", "doctor", "--from", "demo", "--only", "own-*", "-o", "json", "--config", file},
		Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }, Now: time.Now,
	})
	var doc struct {
		Findings []verdict
		OwnRules []struct{ ID, Page string }
	}
	if err := json.Unmarshal(stdout.Bytes(), &doc); err != nil || code > 3 {
		t.Fatalf("exit code %d, %v: %s", code, err, stderr.String())
	}
	if len(doc.OwnRules) != strings.Count(rules, "- id:") {
		t.Errorf("the report has the pages of %d rules", len(doc.OwnRules))
	}
	var b strings.Builder
	for _, f := range doc.Findings {
		fmt.Fprintf(&b, "%s  %s: %s\n", f.Status, f.Target, f.Summary)
	}
	return b.String()
}
