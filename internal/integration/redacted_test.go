package integration

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

// TestARecordingJudgesTheSameWhenItIsRedacted writes some of the recordings anew,
// with all that can be replaced replaced, and judges them both ways.
func TestARecordingJudgesTheSameWhenItIsRedacted(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	files, err := filepath.Glob("testdata/recordings/*.tar.gz")
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for n, file := range files {
		// Looking through all of them takes minutes under the race detector, and
		// they are much alike.
		if n%21 != 0 && (testing.Short() || !strings.Contains(file, "pending")) {
			continue
		}
		t.Run(strings.TrimSuffix(filepath.Base(file), ".tar.gz"), func(t *testing.T) {
			t.Parallel()
			out := filepath.Join(t.TempDir(), "r.tar.gz")
			if code, _, errs := invoke("capture", "--from", file, "-o", out, "--redact-ips"); code != cli.ExitOK && code != cli.ExitUnknown {
				t.Fatalf("capture: %d %s", code, errs)
			}
			for _, command := range []string{"doctor", "pending", "certs"} {
				_, before, _ := invoke(command, "--from", file, "-o", "json")
				_, after, _ := invoke(command, "--from", out, "-o", "json")
				if d := cmp.Diff(before, strings.ReplaceAll(after, out, file)); d != "" {
					t.Error(command, d)
				}
			}
			if code, shown, errs := invoke("capture", "--inspect", out); code != cli.ExitOK || !strings.Contains(shown, "Secrets: never requested") {
				t.Errorf("%d %s %s", code, shown, errs)
			}
		})
	}
}

func invoke(args ...string) (int, string, string) {
	var out, errs bytes.Buffer
	code := cli.Main(cli.Invocation{
		Args: append([]string{"ktriage"}, args...), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" },
		Now: func() time.Time { return time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC) },
	})
	return code, out.String(), errs.String()
}
