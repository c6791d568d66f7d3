package pending

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/internal/model/fit"
)

// A Tally counts what came of holding the model against the scheduler.
type Tally struct {
	Worlds, Judged, Fits, Again int
	Wrong, Miscounted           int
	Changes, Unhelpful          int
	Hopeless, Held              int
	// Reasons counts on how many pods each reason of the scheduler was seen, Kinds how
	// often each kind of edit was tried.
	Reasons map[string]int
	Kinds   map[fit.ChangeKind]int
	// Differences are all there were; NotTaken what the API server did not admit.
	Differences []string
	NotTaken    map[string]int
}

// NewTally is an empty one.
func NewTally() *Tally {
	return &Tally{Reasons: map[string]int{}, Kinds: map[fit.ChangeKind]int{}, NotTaken: map[string]int{}}
}

// Agreed notes a pod of which both said the same.
func (t *Tally) Agreed(v fit.Verdict, attempt int) {
	if attempt > 0 {
		t.Again++
	}
	if v.State == fit.Fits {
		t.Fits++
		return
	}
	if len(v.Blocked) > 0 {
		t.Reasons[plain(v.Blocked[0].Reason)]++
		return
	}
	for _, c := range v.Reasons {
		t.Reasons[plain(c.Reason)]++
	}
}

// plain leaves out names of a world.
func plain(reason string) string {
	words := strings.Fields(reason)
	for i, w := range words {
		trimmed := strings.Trim(w, `"`)
		if len(trimmed) > 1 && trimmed[0] == 'w' && trimmed[1] >= '0' && trimmed[1] <= '9' {
			words[i] = "NAME"
		}
	}
	return strings.Join(words, " ")
}

// Differ notes a pod of which they said other things.
func (t *Tally) Differ(what string, sameVerdict bool, want, got Ruling) {
	if sameVerdict {
		t.Miscounted++
	} else {
		t.Wrong++
	}
	t.Differences = append(t.Differences, fmt.Sprintf("%s. The scheduler: fits %v, error %v, %q. ktriage: fits %v, error %v, %q.", what, want.Fits, want.Error, want.Message, got.Fits, got.Error, got.Message))
}

// Refused notes what the API server did not admit.
func (t *Tally) Refused(err error) {
	s := err.Error()
	if i := strings.Index(s, "is invalid:"); i > 0 {
		s = s[i:]
	}
	t.NotTaken[plain(s)]++
}

// Tried notes a change that was made.
func (t *Tally) Tried(c fit.Change, placed bool) {
	t.Changes++
	for _, e := range c.Edits {
		t.Kinds[e.Kind]++
	}
	if !placed {
		t.Unhelpful++
		t.Differences = append(t.Differences, "did not help: "+c.Summary)
	}
}

func (t *Tally) String() string {
	return fmt.Sprintf("%d pods in %d worlds judged, %d fit; %d verdicts and %d counts differ; %d changes tried, %d did not help, %d pods had none; %d asked again; %d not admitted",
		t.Judged, t.Worlds, t.Fits, t.Wrong, t.Miscounted, t.Changes, t.Unhelpful, t.Hopeless, t.Again, len(t.NotTaken))
}

// Markdown is the report.
func (t *Tally) Markdown(seed uint64, library []string) string {
	var b strings.Builder
	p := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	p("# ktriage pending against the real scheduler")
	p("")
	p("Random clusters of up to 20 nodes and 50 pods, and random pods with every kind of constraint, were given to ktriage and to")
	p("the real kube-scheduler of Kubernetes 1.38.0 behind a real API server. For each pod, the two must agree on whether it can be")
	p("scheduled, and on the count of each reason in the scheduler's message. For a third of the unschedulable pods, the test made")
	p("the smallest change that ktriage proposes, and asked the scheduler to place the pod.")
	p("Made by `make differential CASES=%d` (first seed %d); the same numbers make the same clusters.", t.Judged, seed)
	p("")
	p("| | |")
	p("|---|---|")
	p("| pods compared | %d, in %d clusters |", t.Judged, t.Worlds)
	p("| of them fit | %d |", t.Fits)
	p("| of them never attempted by the scheduler, as predicted | %d |", t.Held)
	p("| results that differ | %d |", t.Wrong)
	p("| same result, other counts of reasons | %d |", t.Miscounted)
	p("| changes made | %d |", t.Changes)
	p("| after which the scheduler did not place the pod | %d |", t.Unhelpful)
	p("| pods for which no change was found | %d |", t.Hopeless)
	p("| pods retried because the scheduler had a stale cache | %d |", t.Again)
	if len(library) > 0 {
		p("")
		p("The same scheduler as a library, which is faster and binds no pods:")
		p("")
		for _, s := range library {
			p("- %s", s)
		}
	}
	p("")
	p("The messages on which both agree have %d distinct reasons, and the changes have %d kinds of edit.", len(t.Reasons), len(t.Kinds))
	p("")
	p("## Differences")
	p("")
	if len(t.Differences) == 0 {
		p("None.")
	}
	for _, d := range t.Differences {
		p("- %s", d)
	}
	if len(t.NotTaken) > 0 {
		p("")
		p("Random objects that the API server rejected as invalid were not compared.")
	}
	return b.String()
}
