package integration

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/report"
)

// TestPropertiesWithoutTheSpecificRule makes a known fault a new one. It switches off the catalogue's entries for the error
// that a capture's confirmed cause quotes, or else the check that has found that cause. For four fifths of the captures, the first
// problem must still quote the same error, and be about the same actor or the one that the cause stops directly.
// The test changes the catalogue, so it must not run beside other tests.
func TestPropertiesWithoutTheSpecificRule(t *testing.T) {
	tier.Need(t, tier.Slow)
	const sampled = 30
	names := everyCapture(t)
	seeded(t.Name()).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	var tested int
	var misses []string
	for _, name := range names {
		if *propertySample > 0 && tested == sampled**propertySample {
			break
		}
		var was report.Report
		judgeRecording(t, captureFile(name), &was)
		if len(was.Problems) == 0 || was.Problems[0].Confidence != diagnose.Confirmed {
			continue
		}
		known := was.Problems[0]
		isOtherFailure := func(s report.Symptom) bool { return s.Status.Bad() && s.Check != known.Check }
		if len(entriesOf(known.Quotes)) == 0 && !slices.ContainsFunc(known.Symptoms, isOtherFailure) {
			continue // its check is what sees the failure, and not a rule that explains it
		}
		tested++
		if err := namesActorAndError(known, problemsWithoutRuleOf(t, name, known)); err != nil {
			misses = append(misses, name+": "+err.Error())
		}
	}
	slices.Sort(misses)
	result := fmt.Sprintf("%d of %d captures miss:\n%s", len(misses), tested, strings.Join(misses, "\n"))
	if t.Log(result); tested == 0 || 5*len(misses) > tested {
		t.Error("more than a fifth miss")
	}
}

// problemsWithoutRuleOf replays a capture without what has recognised its problem.
func problemsWithoutRuleOf(t *testing.T, capture string, p report.Problem) []report.Problem {
	args := []string{"doctor", "--from", captureFile(capture), "-o", "json"}
	entries := entriesOf(p.Quotes)
	for _, e := range entries {
		e.IsOff = true
		defer func() { e.IsOff = false }()
	}
	if len(entries) == 0 {
		var others []string
		for _, c := range suite.All() {
			if c.ID != p.Check {
				others = append(others, string(c.ID))
			}
		}
		args = append(args, "--only", strings.Join(others, ","))
	}
	_, out, errs := invoke(args...)
	var got report.Report
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatalf("%s: %v\n%s", capture, err, errs)
	}
	return got.Problems
}

// entriesOf returns the entries that explain some quotations.
func entriesOf(quotes []checks.Quote) (entries []*interpret.Entry) {
	for _, q := range quotes {
		if r, isKnown := interpret.Message("", q.Text); isKnown {
			entries = append(entries, cmp.Or(r.Error, r.Entry))
		}
	}
	return entries
}

func namesActorAndError(known report.Problem, problems []report.Problem) error {
	if len(problems) == 0 {
		return fmt.Errorf("no problem in place of %s", known.Check)
	}
	first := problems[0]
	isNextInLine := func(s report.Symptom) bool { return s.Of == 0 && s.Check == first.Check && s.Target.Is(first.Target) }
	if want, got := actorOf(known), actorOf(first); got != want && !slices.ContainsFunc(known.Symptoms, isNextInLine) {
		return fmt.Errorf("%s names %s, and %s named %s", first.Check, got, known.Check, want)
	}
	if len(known.Quotes) == 0 {
		return nil
	}
	// The cause of an error is at its end. Quotations of one line can begin at different places.
	const compared = 30
	text := known.Quotes[0].Text
	quotes := slices.Clone(first.Quotes)
	for _, s := range first.Symptoms {
		quotes = append(quotes, s.Quotes...)
	}
	if !slices.ContainsFunc(quotes, func(q checks.Quote) bool { return strings.Contains(q.Text, text[max(0, len(text)-compared):]) }) {
		return fmt.Errorf("%s does not quote %q, but %v", first.Check, text, first.Quotes)
	}
	return nil
}

// actorOf returns the program or the object that a problem is about.
func actorOf(p report.Problem) string {
	_, instance, _ := strings.Cut(p.Target.String(), "/")
	return cmp.Or(string(p.Subject.Program), p.Subject.Name, instance, string(p.Component))
}

// TestPropertiesOfOlderTrouble adds an everyday trouble to a capture in which work has just begun to wait.
// However little older than that wait it is, it must not come first.
func TestPropertiesOfOlderTrouble(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	var all []incident
	for _, name := range everyCapture(t) {
		all = append(all, incident{name: strings.ReplaceAll(name, "/", "-"), captures: []string{captureFile(name)}})
	}
	var troubles []property
	for _, name := range []string{"pending-pod", "wrong-image", "crashing-application", "unused-claim", "full-quota", "dead-webhook"} {
		troubles = append(troubles, property{name, addingOlderTrouble(t, name), sameFirst})
	}
	testProperties(t, troubles, all, 3, requireInputs(t))
}

func addingOlderTrouble(t *testing.T, name string) func(*rand.Rand, incident, baseline) (incident, precondition) {
	return func(r *rand.Rand, in incident, was baseline) (incident, precondition) {
		first := was().first()
		waited := was().StartedAt.Sub(first.FirstSeen)
		if len(first.Victims) == 0 || waited > 15*time.Minute {
			return in, "its first problem has held up pods for at most 15 minutes"
		}
		leads := []time.Duration{10 * time.Minute, time.Hour, 5 * time.Hour}
		return withTrouble(t, in, name, was().StartedAt, waited+leads[r.IntN(len(leads))])
	}
}
