package integration

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

// decisions are the parts of a report that no wording or name may change.
type decisions struct {
	Status          string
	Problems, Ended []struct {
		Check, Target, Status, Condition, Confidence, State, Impact string

		Also, Symptoms, AlsoPossible []struct {
			Check, Target, Status string
			Of                    int
		}
		Candidates []struct{ Condition string }
		Origins    []struct{ Kind, Namespace, Name string }
		Steps      []struct{ Title, Command string }
	}
}

// loadedSuffix has words that ktriage looks for in errors. As a suffix, it keeps the names in their order.
const loadedSuffix = "-etcd-timeout-refused"

// userObject matches the names of the namespaces, workloads and webhooks that the labs create, also in the query of a URL.
var userObject = regexp.MustCompile(`(\b|%[0-9A-F]{2})(shop|web|checkout|storefront|ingester|postgres|cart|guard)\b`)

// decide runs doctor, and returns its decisions with the original names.
func (in incident) decide(t *testing.T, reword func(*checks.Finding)) (d decisions) {
	t.Helper()
	var out, errs bytes.Buffer
	args, remove := in.write(t)
	defer remove()
	cli.Main(cli.Invocation{
		Args:  append([]string{"ktriage", "doctor", "-o", "json", "--timeout", "10m"}, args...),
		Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
		Getenv: func(string) string { return "" }, Now: time.Now, Reword: reword,
	})
	text := strings.ReplaceAll(out.String(), loadedSuffix, "")
	if in.rewritten != nil { // steps can name the capture
		text = strings.ReplaceAll(text, args[0], in.captures[0])
	}
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatalf("no report: %v\n%s", err, errs.String())
	}
	return d
}

// scramble replaces all of ktriage's own words in a finding with misleading ones.
func scramble(f *checks.Finding) {
	replace := func(text string) string {
		if text == "" {
			return ""
		}
		sum := sha256.Sum256([]byte(text))
		return fmt.Sprintf(`%x timed out: "connection refused" by --etcd-servers`, sum[:4])
	}
	d := f.Described()
	d.Cause, d.Effect, d.Notes = replace(d.Cause), replace(d.Effect), slices.Clone(d.Notes)
	for i, n := range d.Notes {
		d.Notes[i].Text = replace(n.Text)
	}
	f.Revise().WithDescription(d)
}

// testDecisions compares the decisions on a sample of the captures with those after a change, which may not apply to all.
func testDecisions(t *testing.T, changed func(*testing.T, incident) (decisions, precondition)) {
	tier.Need(t, tier.Replay)
	const few = 6
	all, tested := captureIncidents(t), 0
	seeded(t.Name()).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, in := range all {
		if *propertySample > 0 && tested == few**propertySample {
			break
		}
		t.Run(in.name, func(t *testing.T) {
			got, unmet := changed(t, in)
			if unmet != "" {
				t.Logf("does not meet the precondition: %s", unmet)
				return
			}
			tested++
			var want decisions
			judgeRecording(t, in.captures[0], &want)
			if d := cmp.Diff(want, got); d != "" {
				t.Errorf("(-was +now); repeat with -sample 0 -run '%s':\n%s", t.Name(), d)
			}
		})
	}
	if t.Logf("tested on %d inputs", tested); tested == 0 {
		t.Error("no input meets the preconditions")
	}
}

func TestPropertiesOfScrambledWording(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	testDecisions(t, func(t *testing.T, in incident) (decisions, precondition) {
		var scrambled atomic.Bool
		got := in.decide(t, func(f *checks.Finding) {
			scramble(f)
			scrambled.Store(true)
		})
		if !scrambled.Load() {
			t.Error("no finding was scrambled")
		}
		return got, ""
	})
}

func TestPropertiesOfRenamedObjects(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	testDecisions(t, func(t *testing.T, in incident) (decisions, precondition) {
		var was struct{ Problems []verdict }
		judgeRecording(t, in.captures[0], &was)
		if slices.ContainsFunc(was.Problems, func(p verdict) bool { return p.Check == "apiserver-watch-leak" }) {
			return decisions{}, "no client is recognised by its APF queues, which follow from a hash of its old name"
		}
		renamed := false
		for _, m := range membersOf(in.captures[0]) {
			text := userObject.ReplaceAllString(m.text, "${0}"+loadedSuffix)
			if text != m.text && !utf8.ValidString(text) {
				return decisions{}, "no binary reply has a user object's name"
			}
			renamed = renamed || text != m.text
			in.rewritten = append(in.rewritten, inputFile{m.name, text})
		}
		if !renamed {
			return decisions{}, "it has a user object"
		}
		return in.decide(t, nil), ""
	})
}

func TestAWebhooksErrorDecidesTheStepsAndItsNameDoesNot(t *testing.T) {
	t.Parallel()
	steps := func(webhook, failure string) string {
		line := `Error from server (InternalError): Internal error occurred: failed calling webhook "` + webhook +
			`": failed to call webhook: Post "https://hook.tools.svc:443/v?timeout=10s": ` + failure
		d := incident{files: []inputFile{fileOf("output.txt", line)}}.decide(t, nil)
		if len(d.Problems) != 1 {
			t.Fatalf("%s: got %d problems, want 1", line, len(d.Problems))
		}
		return strings.ReplaceAll(fmt.Sprint(d.Problems[0].Steps), webhook, "NAME")
	}
	for failure, wantFirewall := range map[string]bool{
		`no endpoints available for service "hook"`:          false,
		`service "hook" not found`:                           false,
		"dial tcp 10.0.0.9:443: connect: connection refused": false,
		"x509: certificate signed by unknown authority":      false,
		"context deadline exceeded":                          true,
	} {
		want := steps("policy.example.com", failure)
		if got := strings.Contains(want, "check that the firewall"); got != wantFirewall {
			t.Errorf("%s: a step checks the firewall: got %t, want %t: %s", failure, got, wantFirewall, want)
		}
		if got := steps("request-timeout.example.com", failure); got != want {
			t.Errorf("%s: after renaming\ngot  %s\nwant %s", failure, got, want)
		}
	}
}
