package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

// A verdict is a finding of a report.
type verdict struct {
	Check   string    `json:"check"`
	Target  string    `json:"target"`
	Status  string    `json:"status"`
	Summary string    `json:"summary"`
	Origins []verdict `json:"origins"`
}

// An expectedProblem holds regular expressions for the whole check ID, the whole target and a part of the summary.
type expectedProblem struct{ Check, Target, Says, Origin string }

func (v verdict) matches(want expectedProblem) bool {
	isOrigin := func(o verdict) bool { return o.matches(expectedProblem{Says: want.Origin}) }
	if want.Origin != "" && !slices.ContainsFunc(v.Origins, isOrigin) {
		return false
	}
	whole := func(pattern, s string) bool {
		return pattern == "" || regexp.MustCompile("^("+pattern+")$").MatchString(s)
	}
	return whole(want.Check, v.Check) && whole(want.Target, v.Target) && regexp.MustCompile(want.Says).MatchString(v.Summary)
}

// TestRecordings judges real clusters again, well and broken, that lab matrix
// has recorded: the first problem is the cause, and nothing stands beside it.
func TestRecordings(t *testing.T) {
	t.Parallel()
	if *publish {
		writeCheckTable(t)
	}
	var expectations []string
	// Those of other lines of Kubernetes are in folders of their own.
	for _, pattern := range []string{"testdata/recordings/*.json", "testdata/recordings/*/*.json"} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		expectations = append(expectations, files...)
	}
	if len(expectations) == 0 {
		t.Error("there are no recordings")
	}
	sampled := recordings(t)
	for _, file := range expectations {
		name := strings.TrimSuffix(file, ".json")
		if !tier.Has(tier.Slow) && !slices.Contains(sampled, strings.TrimPrefix(filepath.ToSlash(name), recordingsDir)) {
			continue
		}
		t.Run(strings.TrimPrefix(name, "testdata/recordings/"), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var want struct {
				First []expectedProblem `json:"first"`
				// Each has an entry for each fault of a pair.
				Each [][]expectedProblem `json:"each"`
				Also []string            `json:"also"`
				Doc  string              `json:"doc"`
				// KnownMiss says why nothing may be found.
				KnownMiss string `json:"knownMiss"`
				// Distribution is of recordings that lab/cmd/kinds has made.
				Distribution string `json:"distribution"`
			}
			if err := json.Unmarshal(text, &want); err != nil {
				t.Fatal(err)
			}
			var got struct {
				Cluster struct {
					Distribution string `json:"distribution"`
					Evidence     string `json:"evidence"`
				} `json:"cluster"`
				Problems []verdict `json:"problems"`
			}
			judgeRecording(t, name+".tar.gz", &got)
			if want.Distribution != "" && (got.Cluster.Distribution != want.Distribution || got.Cluster.Evidence == "") {
				t.Errorf("taken for %s by %s, want %s", got.Cluster.Distribution, got.Cluster.Evidence, want.Distribution)
			}
			if len(got.Problems) == 0 {
				if len(want.First) > 0 && want.KnownMiss == "" {
					t.Errorf("nothing found: %s", want.Doc)
				}
				return
			}
			is := func(p verdict) bool { return slices.ContainsFunc(want.First, p.matches) }
			if first := got.Problems[0]; len(want.First) > 0 && !is(first) {
				t.Errorf("got first %s of %s, want one of %v: %s", first.Check, first.Target, want.First, want.Doc)
			}
			for _, part := range want.Each {
				if !slices.ContainsFunc(got.Problems, func(p verdict) bool { return slices.ContainsFunc(part, p.matches) }) {
					t.Errorf("no problem is one of %v", part)
				}
			}
			for _, p := range got.Problems {
				if !is(p) && !slices.Contains(want.Also, p.Check) {
					t.Errorf("%s of %s stands alone: %s", p.Check, p.Target, p.Summary)
				}
			}
		})
	}
}

func judgeRecording(t *testing.T, file string, into any) {
	t.Helper()
	needCapture(t, file)
	if err := judged(file, into); err != nil {
		t.Fatal(err)
	}
}

// A replay is the result of doctor on a capture.
type replay struct {
	report []byte // JSON
	exit   int
	// decoded returns the report, which all tests share and none may change.
	decoded func() (report.Report, error)
	plans   string // see plansText
}

// replays holds one replay per file, which all tests share.
var replays sync.Map // of func() (replay, error)

var reportSchema = sync.OnceValues(func() (reporttest.Schema, error) {
	text, err := os.ReadFile("../../docs/report.schema.json")
	if err != nil {
		return reporttest.Schema{}, err
	}
	return reporttest.CompileSchema(text)
})

// judged decodes the report of doctor on a capture.
func judged(file string, into any) error {
	r, err := replayed(file)
	if err != nil {
		return err
	}
	if whole, isReport := into.(*report.Report); isReport {
		*whole, err = r.decoded()
		return err
	}
	return json.Unmarshal(r.report, into)
}

func replayed(file string) (replay, error) {
	once, _ := replays.LoadOrStore(file, sync.OnceValues(func() (replay, error) {
		var out, errs bytes.Buffer
		var plans string
		exit := cli.Main(cli.Invocation{
			OnReport: func(r *report.Report) { plans = plansText(*r) },
			Args:     []string{"ktriage", "doctor", "--from", file, "-o", "json"},
			Stdin:    strings.NewReader(""),
			Stdout:   &out, Stderr: &errs,
			Getenv: func(string) string { return "" },
			Now:    time.Now,
		})
		if !json.Valid(out.Bytes()) {
			return replay{}, fmt.Errorf("%s: exit code %d, no report:\n%s", file, exit, errs.String())
		}
		schema, err := reportSchema()
		if err != nil {
			return replay{}, err
		}
		if err := schema.Validate(out.Bytes()); err != nil {
			return replay{}, fmt.Errorf("%s: the report is not as its schema says: %w", file, err)
		}
		decoded := sync.OnceValues(func() (r report.Report, err error) {
			err = json.Unmarshal(out.Bytes(), &r)
			return r, err
		})
		return replay{out.Bytes(), exit, decoded, plans}, nil
	}))
	return once.(func() (replay, error))()
}

// TestCommandsNameWhatTheFindingIsAbout holds that nobody has to look up, at night, the
// ID of the member to remove or the address of the peer to try.
func TestCommandsNameWhatTheFindingIsAbout(t *testing.T) {
	t.Parallel()
	for recording, want := range map[string]string{
		"etcd-unstarted-member": " etcd-member-remove --members e7615d806335b0e7",
		"etcd-peer-latency":     "ping -c 50 -i 0.2 10.79.0.13 ",
	} {
		var got struct {
			Problems []struct{ Remedies []struct{ Command string } }
		}
		judgeRecording(t, filepath.Join("testdata", "recordings", recording+".tar.gz"), &got)
		var all []string
		for _, p := range got.Problems {
			for _, r := range p.Remedies {
				all = append(all, r.Command)
			}
		}
		if !strings.Contains(strings.Join(all, "\n"), want) {
			t.Errorf("%s: no command has %q: %q", recording, want, all)
		}
	}
}
