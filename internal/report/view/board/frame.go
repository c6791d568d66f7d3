package board

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/render/text"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A View is how the Board is looked at.
type View struct {
	Now           time.Time
	Columns, Rows int // no rows: as many as it takes
	Color         bool
	Paused        bool
	Every         time.Duration // between looks; zero if there will be none
	Next          time.Time     // when the next is due; zero while one is under way
	Asking        Asking
	Cost          string // what the watching itself asks of the cluster
	Note          string // instead of the ages: the end of what was recorded

	Open bool   // the chosen item is shown whole
	Help bool   // the keys are
	key  string // of the chosen item
	item int    // its place
	skip int    // lines that were scrolled past
}

// Asking is how far a look is that is under way.
type Asking struct {
	Since     time.Time // zero if there is none
	Done, All int
	Judging   bool
}

func (v View) screen() *layout.Screen { return &layout.Screen{Width: v.Columns, Color: v.Color} }

func (v View) faintLine(text string) string {
	return v.screen().Paint(layout.Faint, term.Fit(term.Clean(text), v.Columns))
}

var itemTones = map[string]layout.Tone{
	"CRITICAL": layout.Critical, "WARNING": layout.Warning, "UNKNOWN": layout.Unknown, unchecked: layout.Unknown, resolved: layout.Good,
}

// Frame draws the Board.
func (b *Board) Frame(v *View) []string {
	items := b.Items(v.Now)
	if len(items) > 0 {
		v.item = find(items, v.key, v.item)
		v.key = items[v.item].Key
	} else {
		v.Open = false
	}
	head := b.head(*v)
	if v.Rows > 0 {
		head = head[:min(len(head), v.Rows-1)]
	}
	foot := []string{v.faintLine(v.keys())}
	room := v.Rows - len(head) - len(foot)
	if v.Rows == 0 {
		return slices.Concat(head, b.numbers(*v, spacious), b.printedList(*v, items))
	}
	var body []string
	switch {
	case v.Help:
		body = v.scroll(help(), room)
	case v.Open:
		body = v.scroll(opened(items[v.item], *v), room)
	default:
		// Below the numbers there is room for some lines at least: of the numbers,
		// the less telling go first.
		below := max(1, min(len(items), 6)) + 1
		for most := spacious; most > 0; most-- {
			if body = b.numbers(*v, most); len(body)+below <= room {
				break
			}
		}
		body = body[:max(0, min(len(body), room-min(below, 3)))]
		body = append(body, b.list(*v, items, room-len(body)-1)...)
	}
	for len(body) < room {
		body = append(body, "")
	}
	return slices.Concat(head, body[:max(0, room)], foot)
}

// late is after how long without a new one a verdict says nothing about now. That
// all is well does so sooner: a cluster that falls ill takes long to judge, and
// looks well for as long.
func (v View) late(s checks.Status) time.Duration {
	if s.Bad() {
		return max(3*time.Minute, 6*v.Every)
	}
	return max(time.Minute, 4*v.Every)
}

// head gives the conclusion, the cluster, and the age of the numbers.
func (b *Board) head(v View) []string {
	s := v.screen()
	status, conclusion := b.conclusion(v)
	if v.Rows > 0 { // a second line would make the tables jump
		conclusion = term.Fit(term.Clean(conclusion), v.Columns-len(status.String())-2)
	}
	part.Headline(s, status, layout.Capitalize(conclusion))
	var cluster string
	if b.verdict != nil {
		cluster = vitalsview.ClusterName(b.verdict.Cluster)
		if v.Note == "" {
			cluster += ", checked " + checks.Span(v.Now.Sub(b.judged)) + " ago"
		}
	}
	return append(s.Lines(), v.faintLine(cluster), v.faintLine(b.looking(v)), "")
}

func (b *Board) conclusion(v View) (checks.Status, string) {
	r, age := b.verdict, v.Now.Sub(b.judged)
	switch {
	case r == nil:
		return checks.Unknown, "Waiting for the first results"
	case age > v.late(r.Status) && v.Note == "":
		return checks.Unknown, fmt.Sprintf("There has been no result for %s. The last was %s", checks.Span(age), part.State(r.Status))
	case r.Status == checks.OK && r.Totals.Suppressed > 0:
		return r.Status, "No problems found, apart from suppressed ones"
	}
	return b.answer.Status, b.answer.Headline
}

// looking says how old the numbers are, and what is done to have new ones.
func (b *Board) looking(v View) string {
	var out []string
	if v.Note != "" {
		return v.Note
	}
	if !b.looked.IsZero() {
		out = append(out, "metrics "+checks.Span(v.Now.Sub(b.looked))+" old")
	}
	switch a := v.Asking; {
	case !a.Since.IsZero():
		what := "scraping"
		if a.Judging {
			what = "checking"
		}
		out = append(out, fmt.Sprintf("%s for %s, %d of %d responses", what, checks.Span(v.Now.Sub(a.Since)), a.Done, a.All))
	case v.Paused:
		out = append(out, "PAUSED, space resumes")
	case !v.Next.IsZero():
		out = append(out, "next in "+checks.Span(max(0, v.Next.Sub(v.Now))))
	}
	if v.Every > 0 {
		out = append(out, "every "+checks.Span(v.Every))
	}
	if v.Cost != "" {
		out = append(out, v.Cost)
	}
	return strings.Join(out, ", ")
}

// printedList is the list of a frame that takes no keys. It does not repeat a headline that says it all.
func (b *Board) printedList(v View, items []Item) []string {
	lines := b.list(v, items, len(items))
	if _, headline := b.conclusion(v); len(items) == 1 && layout.Capitalize(items[0].Text) == headline {
		lines = nil
	}
	if b.verdict != nil && len(b.verdict.Problems) > 0 {
		lines = append(lines, v.faintLine("For the evidence and the fix, run: ktriage doctor"))
	}
	return lines
}

// list writes the items, as many as there is room for, around the chosen one.
func (b *Board) list(v View, items []Item, room int) []string {
	if len(items) == 0 || room < 1 {
		return nil
	}
	from := 0
	title := "problems"
	if len(items) > room {
		from = min(max(0, v.item-room/2), len(items)-room)
		title += fmt.Sprintf("  %d to %d of %d", from+1, from+room, len(items))
	}
	s := v.screen()
	s.Text(layout.Strong, term.Fit(title, v.Columns))
	for i := from; i < min(len(items), from+room); i++ {
		x := items[i]
		mark, age := "  ", ""
		if i == v.item && v.Rows > 0 {
			mark = "> "
		}
		if x.When != "" {
			age = " (" + x.When + ")"
		}
		lead := mark + term.Pad(s.Paint(itemTones[x.Status], x.Status)+" ", layout.Margin)
		if v.Rows == 0 {
			s.Hang(lead, layout.Plain, x.Text+age)
		} else {
			s.Raw(lead + term.Fit(term.Clean(x.Text), v.Columns-term.Columns(lead+age)) + s.Paint(layout.Faint, age))
		}
	}
	return s.Lines()
}

// opened writes all of one item, as ktriage doctor does.
func opened(x Item, v View) []string {
	o := text.Options{Color: v.Color, Width: v.Columns, Verbose: true}
	var out []string
	switch {
	case x.Problem != nil:
		switch x.Status {
		case resolved:
			out = append(out, "Resolved "+x.When+". It was:", "")
		case unchecked:
			out = append(out, "Unknown for "+strings.TrimSuffix(x.When, " ago")+"; it may persist. It was:", "")
		}
		for l := range strings.Lines(text.Problem(*x.Problem, o)) {
			out = append(out, term.Fold(strings.TrimSuffix(l, "\n"), v.Columns)...)
		}
	case x.Lack != nil:
		s := v.screen()
		part.Headline(s, checks.Unknown, layout.Capitalize(x.Text))
		s.Gap()
		s.Row("Try", layout.Capitalize(x.Lack.Remedy))
		t := layout.Table{Title: "check", Headings: []string{"not run on"}}
		for _, f := range x.Lack.Findings {
			t.Add(string(f.Check), f.Target.String())
		}
		s.Gap()
		s.Table(t)
		out = s.Lines()
	}
	return out
}

// scroll shows the part of the lines that was scrolled to.
func (v *View) scroll(lines []string, room int) []string {
	v.skip = max(0, min(v.skip, len(lines)-room))
	return slices.Clone(lines[v.skip:min(len(lines), v.skip+max(0, room))])
}

func (v View) keys() string {
	switch {
	case v.Help:
		return "↑↓ scroll   ? or esc back   q quit"
	case v.Open:
		return "↑↓ scroll   esc back   ←→ other problems   q quit"
	}
	return "↑↓ select   enter open   space pause   r refresh   +- rate   ? help   q quit"
}

func help() []string {
	return strings.Split(`↑ ↓ j k      select a problem, or scroll
enter        open it: evidence, symptoms, next steps
esc          back
← →          previous or next problem, while one is open
space        pause: no requests are sent
r            refresh now
+ -          longer or shorter interval
q ctrl-c     quit

Values cover about the last ten seconds. The bars are earlier samples, newest on
the right. A full bar is at or above the threshold for a warning. The bars of a
value without a threshold peak at half height. A ! marks a value that is higher
than recommended. A dash means no samples. A stale value shows its age.

A lease counts down until its holder renews it.

>2m: the problem was already present at the start, 2 minutes ago.
unchecked: the problem can no longer be checked, and may persist.

Checks run about every 15 seconds, and less often when responses are slow.`, "\n")
}

// A Key is what a user can press.
type Key int

// The keys that change only what is shown.
const (
	Up Key = iota + 1
	Down
	Left
	Right
	Enter
	Back
	Help
)

// Press changes the view.
func (b *Board) Press(v *View, k Key) {
	items := b.Items(v.Now)
	move := func(by int) {
		if len(items) > 0 {
			v.item = max(0, min(find(items, v.key, v.item)+by, len(items)-1))
			v.key, v.skip = items[v.item].Key, 0
		}
	}
	scrolls := v.Help || v.Open
	switch {
	case k == Help:
		v.Help, v.skip = !v.Help, 0
	case k == Back:
		v.Help, v.Open, v.skip = false, v.Open && v.Help, 0
	case k == Up && scrolls:
		v.skip = max(0, v.skip-1)
	case k == Down && scrolls:
		v.skip++
	case k == Up, k == Left && v.Open:
		move(-1)
	case k == Down, k == Right && v.Open:
		move(1)
	case k == Enter && len(items) > 0:
		v.Open, v.Help, v.skip = true, false, 0
	}
}
