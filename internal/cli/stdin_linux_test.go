package cli

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestPipedInput(t *testing.T) {
	const events = "jobs   3m   Warning   FailedScheduling   pod/row   0/2 nodes are available: 2 Insufficient cpu.\n"
	t.Chdir(t.TempDir())
	if err := os.WriteFile("events.txt", []byte(events), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		args, piped string
		noted       bool
	}{
		{"doctor events.txt", events, true},
		{"doctor events.txt", "", false},
		{"doctor -", events, false},
		{"pending events.txt", events, true},
		{"pending jobs/row -", events, false},
	} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.WriteString(tt.piped); err != nil {
			t.Fatal(err)
		}
		w.Close()
		var stdout, stderr strings.Builder
		execute(t.Context(), Invocation{
			Args: strings.Fields("ktriage " + tt.args), Stdin: r, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }, Now: time.Now,
		})
		r.Close()
		if strings.Contains(stderr.String(), "standard input was not read") != tt.noted || !strings.Contains(strings.ToLower(stdout.String()), "insufficient cpu") {
			t.Errorf("%s, with %d bytes piped:\n%s%s", tt.args, len(tt.piped), &stderr, &stdout)
		}
	}
}
