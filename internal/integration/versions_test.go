package integration

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

// TestVersions judges what healthy clusters of many versions of Kubernetes (1.14 to
// 1.34) and etcd (3.3 to 3.6) served, by the whole program: metrics that one
// version lacks, has under another name or with other labels, are no trouble. In
// each of them one pod fits nowhere on purpose.
func TestVersions(t *testing.T) {
	t.Parallel()
	corpus := tier.Corpus(t, "corpus/metrics")
	versions, _ := filepath.Glob(filepath.Join(corpus, "1_*"))
	if len(versions) == 0 {
		t.Fatalf("%s is not there", corpus)
	}
	for _, dir := range versions {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			var out, errs bytes.Buffer
			cli.Main(cli.Invocation{
				Args: []string{"ktriage", "doctor", "--from", dir, "-o", "json"}, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
				Getenv: func(string) string { return "" }, Now: time.Now,
			})
			var got struct {
				Problems []verdict      `json:"problems"`
				Totals   map[string]int `json:"totals"`
			}
			if err := json.Unmarshal(out.Bytes(), &got); err != nil {
				t.Fatalf("%v\n%s", err, errs.String())
			}
			for _, p := range got.Problems {
				crashing := p.Target == "pods/scraper/e2e-container-creating" && strings.HasPrefix(p.Summary, "container alpine of pod e2e-container-creating is in CrashLoopBackOff") // as its status says
				if p.Check != "scheduler-unschedulable-pods" && !crashing {
					t.Errorf("%s of %s: %s", p.Check, p.Target, p.Summary)
				}
			}
			if got.Totals["ok"] < 40 {
				t.Errorf("only %d verdicts are ok: was anything read?", got.Totals["ok"])
			}
		})
	}
}
