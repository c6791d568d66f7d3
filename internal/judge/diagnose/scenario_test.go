package diagnose

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/model/function"
)

// The scenarios in testdata write a finding as
//
//	CHECK[,CHECK…] [TARGET[@NODE]] [STATUS] [is=KIND] [blames=KIND] [says=LEVEL] [#QUANTITY=X] [KEY=VALUE] [FLAG]
//
// The target "/cp-1" belongs to the check's component. The default status is
// warning, and the default condition is the check's. An unknown finding has
// gap=REASON [kind=KIND] [url=URL] [~"MESSAGE"], with ' for "; a second gap is the
// cause of the first. The check log:KIND stands for any message with that condition.
// The checks seen:FUNCTION and probed:FUNCTION stand for two measurements of a function.
// since=15:04:05 is when a condition began, or the time of a message.

var checkByID = sync.OnceValue(func() map[checks.ID]*checks.Check {
	out := map[checks.ID]*checks.Check{}
	for _, c := range suite.All() {
		out[c.ID] = c
	}
	return out
})

func componentOf(t *testing.T, id checks.ID) collectors.Component {
	t.Helper()
	if checkByID()[id] == nil {
		t.Fatalf("there is no check %q", id)
	}
	return checkByID()[id].Component
}

// observed completes a finding as checks.Run does.
func observed(f checks.Finding) checks.Finding {
	f.Observation.Kind = condition.Kind(cmp.Or(f.Values("is")...))
	f.Observation.Blames = condition.Kind(cmp.Or(f.Values("blames")...))
	f.Observation.Says = condition.Precision(1 + slices.Index([]string{"failure", "reason", "suspect", "cause"}, cmp.Or(f.Values("says")...)))
	if since := f.Values("since"); since != nil {
		f.Observation.During.From, _ = time.Parse(time.DateTime, "2026-01-02 "+since[0])
		if f.Observation.Logged || cmp.Or(checkByID()[f.Check], &checks.Check{}).Logged {
			f.Observation.During.To = f.Observation.During.From
		}
	}
	return cmp.Or(checkByID()[f.Check], &checks.Check{}).Complete(f)
}

// words splits a line at spaces that are not in quotes.
func words(t *testing.T, s string) []string {
	t.Helper()
	var out []string
	for s = strings.TrimSpace(s); s != ""; s = strings.TrimSpace(s) {
		end := 0
		for quoted := false; end < len(s) && (quoted || s[end] != ' '); end++ {
			if s[end] == '"' {
				quoted = !quoted
			}
		}
		out = append(out, strings.ReplaceAll(s[:end], `"`, ""))
		s = s[end:]
	}
	return out
}

// parse reads one finding for each of the checks that it names.
func parse(t *testing.T, s string) []checks.Finding {
	t.Helper()
	ws := words(t, s)
	if len(ws) == 0 {
		t.Fatalf("no finding in %q", s)
	}
	var out []checks.Finding
	for name := range strings.SplitSeq(ws[0], ",") {
		id := checks.ID(name)
		f := checks.Finding{Check: id, Status: checks.Warning, Numbers: map[string]float64{}}
		if kind, ok := strings.CutPrefix(name, "log:"); ok {
			f.Target.Component, f.Marks, f.Observation.Logged = collectors.Cluster, []string{"is=" + kind}, true
		} else if how, name, _ := strings.Cut(name, ":"); how == "seen" || how == "probed" {
			f.Target.Component, f.Marks = collectors.Cluster, []string{"is=" + string(function.Function(name).Failure())}
		} else {
			f.Target.Component = componentOf(t, id)
		}
		for i, w := range ws[1:] {
			name, node, _ := strings.Cut(w, "@")
			component, rest, sub := strings.Cut(name, "/")
			switch {
			case i == 0 && sub && component == "":
				f.Target.Name, f.Target.Node = rest, node
			case i == 0 && slices.Contains(collectors.Components, collectors.Component(component)):
				f.Target = collectors.Target{Component: collectors.Component(component), Name: rest, Node: node}
			case strings.HasPrefix(w, "#"):
				name, x, _ := strings.Cut(w[1:], "=")
				n, err := strconv.ParseFloat(x, 64)
				if err != nil {
					t.Fatalf("%q: %v", w, err)
				}
				f.Numbers[name] = n
			case strings.HasPrefix(w, "gap=") && f.Gap != nil:
				f.Gap.Cause = &collectors.Gap{Reason: collectors.Reason(w[4:])}
			case strings.HasPrefix(w, "kind="):
				cmp.Or(f.Gap.Cause, f.Gap).Kind = collectors.Kind(w[5:])
			case strings.HasPrefix(w, "url="):
				f.Gap = f.Gap.At(w[4:])
			case strings.HasPrefix(w, "gap="):
				f.Status, f.Gap = checks.Unknown, &collectors.Gap{Reason: collectors.Reason(w[4:])}
			case strings.HasPrefix(w, "~") && f.Gap != nil:
				f.Gap.Message = strings.ReplaceAll(w[1:], "'", `"`)
			case slices.Contains([]string{"ok", "info", "warning", "critical"}, w):
				if err := f.Status.UnmarshalJSON([]byte(`"` + w + `"`)); err != nil {
					t.Fatal(err)
				}
			default:
				f.Marks = append(f.Marks, w)
			}
		}
		if from, ok := f.Numbers["from"]; ok {
			at := func(s float64) time.Time { return time.Unix(1e9+int64(s), 0) }
			f.Observation.During = condition.Interval{From: at(from), To: at(max(from, f.Numbers["to"]))}
			f.Observation.Course.First = at(from)
		}
		if f.Marked("ended") {
			f.Status, f.Observation.Course.Phase = checks.Info, condition.PhaseEnded
		}
		f.Change = changeOf(f)
		out = append(out, observed(f))
	}
	return out
}

// lines reads a file of testdata without its comments.
func lines(t *testing.T, file string) []string {
	t.Helper()
	b, err := os.ReadFile("testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(b)), "\n")
}

func parseAll(t *testing.T, s string) (out []checks.Finding) {
	t.Helper()
	for f := range strings.SplitSeq(s, "; ") {
		if f != "" {
			out = append(out, parse(t, f)...)
		}
	}
	return out
}

// A pair is one cause and one effect of a line of pairs.txt, followed by the other findings.
type pair struct {
	line     int
	findings []checks.Finding
	explains bool
}

func pairs(t *testing.T) (out []pair) {
	for n, line := range lines(t, "pairs.txt") {
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		line, independent := strings.CutPrefix(line, "! ")
		cause, rest, _ := strings.Cut(line, " => ")
		effect, others, _ := strings.Cut(rest, " | ")
		for _, c := range parse(t, cause) {
			for _, e := range parse(t, effect) {
				out = append(out, pair{n + 1, append([]checks.Finding{c, e}, parseAll(t, others)...), !independent})
			}
		}
	}
	return out
}

func TestPairs(t *testing.T) {
	for _, p := range pairs(t) {
		if got := together(modelGraph(), p.findings); got != p.explains {
			t.Errorf("line %d: %s explains %s: got %t", p.line, p.findings[0].Check, p.findings[1].Check, got)
		}
	}
}

// TestEveryRowIsNeeded removes each row in turn and expects a pair to fail.
func TestEveryRowIsNeeded(t *testing.T) {
	tier.Need(t, tier.Slow)
	all := slices.DeleteFunc(pairs(t), func(p pair) bool { return !p.explains })
	for i, s := range model() {
		for j, r := range s.rules {
			rest := model()
			rest[i].rules = slices.Delete(rest[i].rules, j, j+1)
			g, named := newGraph(rest), slices.Concat(r.stages...)
			fails := func(p pair) bool {
				touches := func(f checks.Finding) bool { return slices.Contains(named, f.Observation.Kind) }
				return slices.ContainsFunc(p.findings[:2], touches) && !together(g, p.findings)
			}
			if !slices.ContainsFunc(all, fails) {
				t.Errorf("no line of pairs.txt needs the row %q: %v", r.because, r.stages)
			}
		}
	}
}

// TestEveryClauseIsNeeded removes each clause of each row in turn and expects a pair to fail.
func TestEveryClauseIsNeeded(t *testing.T) {
	tier.Need(t, tier.Slow)
	all := pairs(t)
	for i, s := range model() {
		for j, r := range s.rules {
			named := slices.Concat(r.stages...)
			distance := func(p pair) (n int) { // the pairs about the row's own conditions come first
				for _, f := range p.findings[:2] {
					if !slices.Contains(named, f.Observation.Kind) {
						n++
					}
				}
				return n
			}
			slices.SortFunc(all, func(a, b pair) int { return distance(a) - distance(b) })
			for k := range r.clauses {
				rest := model()
				rest[i].rules[j].clauses = slices.Delete(rest[i].rules[j].clauses, k, k+1)
				g := newGraph(rest)
				if !slices.ContainsFunc(all, func(p pair) bool { return together(g, p.findings) != p.explains }) {
					t.Errorf("no line of pairs.txt needs clause %d of the row %q", k+1, r.because)
				}
			}
		}
	}
}

// together reports whether the first of the findings explains the second, be it
// through others.
func together(g graph, all []checks.Finding) bool {
	t := newTopology(all)
	t.graph = g
	is := func(f checks.Finding, n int) bool { return f.Check == all[n].Check && f.Target.Is(all[n].Target) }
	for _, p := range t.group().Problems {
		for _, s := range p.Symptoms {
			if !is(s.Finding, 1) {
				continue
			}
			for s.Of > 0 {
				if s = p.Symptoms[s.Of-1]; is(s.Finding, 0) {
					return true
				}
			}
			return is(p.Root, 0) || slices.ContainsFunc(p.Siblings, func(f checks.Finding) bool { return is(f, 0) })
		}
	}
	return false
}

// TestFaults holds what comes of whole clusters in trouble: one fault, or two at
// once that must stay two.
func TestFaults(t *testing.T) {
	name := ""
	for n, line := range lines(t, "faults.txt") {
		if strings.HasPrefix(line, "#") || line == "" {
			name = strings.TrimSpace(strings.TrimLeft(line, "#"))
			continue
		}
		t.Run(name, func(t *testing.T) {
			given, want, ok := strings.Cut(line, " => ")
			if !ok {
				t.Fatalf("line %d: what is to come of it is missing", n+1)
			}
			d := Diagnose(parseAll(t, given))
			if got := brief(d); got != want {
				t.Errorf("line %d:\ngot  %s\nwant %s\n%s", n+1, got, want, show(d))
			}
		})
	}
}

// brief writes a diagnosis in one line: the effects of each check in brackets
// behind it, siblings behind a plus, what is unknown behind a question mark.
func brief(d Diagnosis) string {
	var out []string
	for _, p := range d.Problems {
		s := string(p.Root.Check)
		for range p.Siblings {
			s += "+"
		}
		var below func(of int) string
		below = func(of int) string {
			var parts []string
			for i, x := range p.Symptoms {
				if x.Of == of {
					mark := ""
					if x.Status == checks.Unknown {
						mark = "?"
					}
					parts = append(parts, mark+string(x.Check)+below(i+1))
				}
			}
			if len(parts) == 0 {
				return ""
			}
			return "(" + strings.Join(parts, " ") + ")"
		}
		out = append(out, s+below(0))
	}
	for _, f := range d.Unknown {
		out = append(out, "?"+string(f.Check))
	}
	return strings.Join(out, " ")
}

// changeOf builds the change that the words of a scenario describe, if they name a setting.
func changeOf(f checks.Finding) *condition.Change {
	value := func(k condition.Key) string { return cmp.Or(f.Values(k)...) }
	if value("setting") == "" {
		return nil
	}
	change := &condition.Change{
		Setting: value("setting"), Object: value("setting-of"), File: value("file"), At: f.Observation.During.From,
		Edit: condition.Edit(value("setting-edit")), Limit: condition.Limit(value("setting-limit")), Raised: f.Marked("setting-raised"),
		Needed: f.Marked("setting-needed"), Original: f.Marked("setting-original"), Peripheral: f.Marked("setting-peripheral"),
	}
	change.Healthy, _ = time.Parse(time.RFC3339, value("healthy-at")) // most have none
	for _, kind := range f.Values("serves") {
		change.Serves = append(change.Serves, condition.Kind(kind))
	}
	for _, word := range f.Values("mentioned-as") {
		change.Words = append(change.Words, []string{word})
	}
	return change
}
