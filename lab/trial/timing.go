package trial

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"regexp"
	"strings"
	"time"
)

// A Timing says how long a plan of ktriage fix took, and whether its result was true.
type Timing struct {
	// Asked is the time from the start of the command to its question. Result is from there to its result.
	Asked  float64 `json:"askedSeconds"`
	Result float64 `json:"resultSeconds"`
	// Worked is the time from the question to the end of the first round of probes that passed. It is omitted if none did.
	Worked float64 `json:"workedSeconds,omitempty"`
	// Said is the result, such as "NOT FIXED".
	Said string `json:"said"`
	// Agrees says that the result was FIXED if, and only if, the probes passed right after it and at the end of the hold.
	Agrees bool `json:"agrees"`
}

var (
	question   = regexp.MustCompile(`Continue\? \[y/N\]|Type yes to continue`)
	resultLine = regexp.MustCompile(`(?m)^(FIXED|IMPROVED|NOT FIXED|CANNOT TELL)\b`)
)

// A transcript collects the output of a command, and notes when it asked and when it gave its result.
type transcript struct {
	text                     bytes.Buffer
	started, asked, answered time.Time
	said                     string
	// stamped is the text for the log. Each line starts with the seconds since the start of the command.
	stamped bytes.Buffer
	// onQuestion, if set, is called at the first question.
	onQuestion func()
}

func (t *transcript) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		if t.text.Len() == 0 || bytes.HasSuffix(t.text.Bytes(), []byte("\n")) {
			fmt.Fprintf(&t.stamped, "%5.1f ", time.Since(t.started).Seconds())
		}
		t.text.Write(line)
		t.stamped.Write(line)
	}
	if t.asked.IsZero() && question.Match(t.text.Bytes()) {
		t.asked = time.Now()
		if t.onQuestion != nil {
			t.onQuestion()
		}
	}
	if t.said == "" {
		t.said, t.answered = resultLine.FindString(t.text.String()), time.Now()
	}
	return len(p), nil
}

// PasteTimed is [Paste] for a command that may be a plan. From its question on, it runs the probes over and over.
func PasteTimed(ctx context.Context, terminal Terminal, text string, works func(context.Context) bool, log io.Writer) (Pasted, error) {
	if !fixOfProblem.MatchString(text) {
		return Paste(ctx, terminal, text, ManyAnswers, log)
	}
	var worked time.Time
	ended, probed := make(chan struct{}), make(chan struct{})
	probe := func() {
		defer close(probed)
		worked = firstPass(ctx, works, ended)
	}
	out := &transcript{onQuestion: func() { go probe() }}
	pasted, err := paste(ctx, terminal, text, ManyAnswers, out, log)
	close(ended)
	if out.asked.IsZero() {
		return pasted, err
	}
	<-probed
	if out.said == "" {
		return pasted, err
	}
	worksNow := works(ctx)
	if worksNow && worked.IsZero() {
		worked = time.Now()
	}
	pasted.Timing = &Timing{
		Asked: between(out.started, out.asked), Result: between(out.asked, out.answered),
		Said: out.said, Agrees: worksNow == (out.said == "FIXED"),
	}
	if !worked.IsZero() {
		pasted.Timing.Worked = between(out.asked, worked)
	}
	fmt.Fprintln(log, pasted.Timing)
	return pasted, err
}

// firstPass repeats the probes, and returns the end of the first round that passes. It starts no further round once
// stop is closed, and then returns the zero time.
func firstPass(ctx context.Context, works func(context.Context) bool, stop <-chan struct{}) time.Time {
	for !works(ctx) {
		select {
		case <-stop:
			return time.Time{}
		case <-time.After(probePause):
		}
	}
	return time.Now()
}

// noteRelapse judges the latest plan again, because the cluster has stopped working during the hold.
func (o *Outcome) noteRelapse() {
	var latest *Timing
	for _, round := range o.Rounds {
		for _, p := range round.Pasted {
			latest = cmp.Or(p.Timing, latest)
		}
	}
	if latest != nil {
		latest.Agrees = latest.Said != "FIXED"
	}
}

func between(from, to time.Time) float64 { return math.Round(to.Sub(from).Seconds()*10) / 10 }

func (t Timing) String() string {
	text := fmt.Sprintf("asked after %.0f s, said %s %.0f s later", t.Asked, t.Said, t.Result)
	if t.Worked > 0 {
		text += fmt.Sprintf(", worked after %.0f s", t.Worked)
	}
	if !t.Agrees {
		text += ", against the probes"
	}
	return text
}

// writeTimings sums up the plans of some outcomes.
func writeTimings(page *strings.Builder, graded []Outcome) {
	var all, fixed []Timing
	var agreement Share
	for _, o := range graded {
		for _, round := range o.Rounds {
			for _, p := range round.Pasted {
				if p.Timing != nil {
					all = append(all, *p.Timing)
				}
			}
		}
	}
	for _, t := range all {
		agreement.Add(t.Agrees)
		if t.Worked > 0 {
			fixed = append(fixed, t)
		}
	}
	if len(fixed) == 0 {
		return
	}
	median := func(seconds func(Timing) float64) string {
		return fmt.Sprintf("%d s", Median(fixed, func(t Timing) int { return int(math.Round(seconds(t))) }))
	}
	rows := []string{
		Row("the result agrees with the probes", agreement.String()),
		Row("median time to the question", median(func(t Timing) float64 { return t.Asked })),
		Row("from there to a working cluster", median(func(t Timing) float64 { return t.Worked })),
		Row("from the question to the result", median(func(t Timing) float64 { return t.Result })),
	}
	WriteTable(page, "The times are those of the plans after which the cluster worked:", rows, "plans", "")
}
