package board

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/text"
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

// The colours, as codes of a terminal. None carries a meaning that is not also
// in the words.
const (
	bold    = "\x1b[1m"
	faint   = "\x1b[2m"
	red     = "\x1b[1;31m"
	green   = "\x1b[1;32m"
	yellow  = "\x1b[1;33m"
	magenta = "\x1b[1;35m"
	blue    = "\x1b[34m"
	inverse = "\x1b[7m"
)

func (v View) paint(code, s string) string {
	if !v.Color || s == "" {
		return s
	}
	return code + s + "\x1b[0m"
}

func paintOf(status string) string {
	switch status {
	case "CRITICAL":
		return red
	case "WARNING":
		return yellow
	case "UNKNOWN", "unseen":
		return magenta
	case "OK", "gone":
		return green
	}
	return blue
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
	foot := []string{v.paint(faint, term.Fit(v.keys(), v.Columns))}
	room := v.Rows - len(head) - len(foot)
	if v.Rows == 0 {
		return slices.Concat(head, b.numbers(*v, 3), b.list(*v, items, len(items)+1))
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
		for most := 3; most > 0; most-- {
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

// head says what is looked at, how it is, and how old that is.
func (b *Board) head(v View) []string {
	name, more := "cluster", ""
	if b.verdict != nil {
		c := b.verdict.Cluster
		if c.Name != "" {
			name = term.Clean(c.Name)
		}
		parts := []string{term.Clean(c.Version)}
		for _, c := range report.ControlPlane() {
			parts = append(parts, responding(b.verdict, c))
		}
		more = strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
	}
	first := v.paint(bold, term.Fit(name, v.Columns/3)) + "  " + more
	clock := v.Now.Format("15:04:05")
	if gap := v.Columns - term.Columns(first) - len(clock); gap > 0 {
		first += strings.Repeat(" ", gap) + clock
	}
	return []string{first, b.status(v), v.paint(faint, term.Fit(b.looking(v), v.Columns)), ""}
}

// responding says briefly whether a component responds, or returns "" if it was not asked.
func responding(r *report.Report, c collectors.Component) string {
	if x, ok := r.ReachedOf(c); ok {
		return fmt.Sprintf("%s %d/%d", c, x.Answered, x.Known)
	}
	for _, s := range r.Components {
		if state := r.Responding(s); s.Component == c && state != "" {
			return string(c) + " " + term.Clean(state)
		}
	}
	return ""
}

func (b *Board) status(v View) string {
	if b.verdict == nil {
		return v.paint(magenta, "UNKNOWN") + "   no result yet: waiting for the first window"
	}
	n, age := b.verdict.Totals, v.Now.Sub(b.judged)
	status := strings.ToUpper(b.verdict.Status.String())
	words := fmt.Sprintf("%s: %d critical, %d warning; %d unknown, %d ok", checks.Count(len(b.verdict.Problems), "problem"), n.Critical, n.Warning, n.Unknown, n.OK)
	if n.Suppressed > 0 {
		words += fmt.Sprintf(", %d suppressed", n.Suppressed)
	}
	if age > v.late(b.verdict.Status) && v.Note == "" {
		return v.paint(magenta, "UNKNOWN") + term.Fit(fmt.Sprintf("   no result for %s; the last was %s: %s", checks.Span(age), status, words), v.Columns-7)
	}
	if v.Note == "" {
		words += ", checked " + checks.Span(age) + " ago"
	}
	return v.paint(paintOf(status), status) + strings.Repeat(" ", max(1, 10-len(status))) + term.Fit(words, v.Columns-10)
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
	return strings.Join(out, " · ")
}

// list writes the items, as many as there is room for, around the chosen one.
func (b *Board) list(v View, items []Item, room int) []string {
	if b.verdict == nil || room < 1 {
		return []string{""}
	}
	if len(items) == 0 {
		return []string{v.paint(bold, "problems"), fmt.Sprintf("  none; %s ok", checks.Count(b.verdict.Totals.OK, "finding"))}
	}
	from := 0
	title := "problems"
	if len(items) > room {
		from = min(max(0, v.item-room/2), len(items)-room)
		title += fmt.Sprintf("  %d to %d of %d", from+1, from+room, len(items))
	}
	out := []string{v.paint(bold, title)}
	for i := from; i < min(len(items), from+room); i++ {
		x := items[i]
		mark := "  "
		if i == v.item && v.Rows > 0 {
			mark = "> "
		}
		words := term.Fit(term.Clean(x.Text), v.Columns-12-len(x.When)-1)
		line := mark + v.paint(paintOf(x.Status), x.Status) + strings.Repeat(" ", max(1, 10-len(x.Status))) + words
		if x.When != "" {
			line += strings.Repeat(" ", max(1, v.Columns-term.Columns(line)-len(x.When))) + v.paint(faint, x.When)
		}
		out = append(out, line)
	}
	return out
}

// opened writes all of one item, as ktriage doctor does.
func opened(x Item, v View) []string {
	o := text.Options{Color: v.Color, Width: v.Columns, Verbose: true}
	var out []string
	switch {
	case x.Problem != nil:
		switch x.Status {
		case "gone":
			out = append(out, "Resolved "+x.When+". It was:", "")
		case "unseen":
			out = append(out, "Unknown for "+strings.TrimSuffix(x.When, " ago")+"; it may persist. It was:", "")
		}
		for l := range strings.Lines(text.Problem(*x.Problem, o)) {
			out = append(out, term.Fold(strings.TrimSuffix(l, "\n"), v.Columns)...)
		}
	case x.Lack != nil:
		out = term.Wrap(term.Clean(x.Text), v.Columns)
		if x.Lack.Remedy != "" {
			out = append(out, "")
			out = append(out, term.Wrap("fix: "+term.Clean(x.Lack.Remedy), v.Columns)...)
		}
		out = append(out, "", "not evaluated:")
		for _, f := range x.Lack.Findings {
			out = append(out, "  "+term.Clean(fmt.Sprintf("%s on %s", f.Check, f.Target)))
		}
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
		return "↑↓ scroll · ? or esc back · q quit"
	case v.Open:
		return "↑↓ scroll · esc back · ←→ other problems · q quit"
	}
	return "↑↓ select · enter open · space pause · r refresh · +- rate · ? help · q quit"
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
the right. A full bar is at the warning threshold or above, and has the colour
of its check. A value without a threshold is blue and peaks at half height.
A dash means no observations. A stale value shows its age.

A lease counts down until its holder renews it.

>2m: the problem was already present at the start, 2 minutes ago.
gone: it was checked again and is resolved. unseen: it can no longer be checked.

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
