package etcdview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate"
)

// Text writes the document for a terminal.
func (d *Perf) Text(bool) string {
	var b strings.Builder
	head := fmt.Sprintf("%s · watched for %s", strings.ToUpper(d.Status.String()), checks.Seconds(d.WindowSeconds))
	if d.Source != "live" {
		head += " · from " + d.Source + " of " + d.At.Format(time.RFC3339)
	}
	said(&b, "", "  ", "%s", head)
	if len(d.Members) > 0 {
		b.WriteString("\n")
		t := table{titles: []string{"member", "role", "own reads p50", "  p99", "  slowest", "agreed reads p50", "  p99", "  slowest", "fsync p50", "  p99", "commit p99", "apply p99", "peer rtt p99"}}
		for _, m := range d.Members {
			peer := p(m.Peer, .99)
			if m.Peer == nil && len(d.Members) == 1 {
				peer = untold
			}
			t.add(m.Name, cmp.Or(m.Role, unknown), p(m.Own, .5), p(m.Own, .99), p(m.Own, 1), p(m.Agreed, .5), p(m.Agreed, .99), p(m.Agreed, 1),
				p(m.Fsync, .5), p(m.Fsync, .99), p(m.Commit, .99), p(m.Apply, .99), peer)
		}
		t.columnwise(&b)
		legend := "own: serializable, from the member's own copy; agreed: linearizable, with the leader and a majority"
		if strings.Contains(b.String(), sinceStart) {
			legend += ";" + sinceStart + " since startup: no samples in the window"
		}
		said(&b, "", "  ", "%s", legend)
	}
	d.verdicts(&b)
	d.load(&b)
	gaps(&b, d.Gaps)
	return b.String()
}

// sinceStart marks a number that is not of the window.
const sinceStart = " *"

func p(t *Times, q float64) string {
	if t == nil {
		return unknown
	}
	v := map[float64]float64{.5: t.P50, .99: t.P99}[q]
	if q == 1 && t.Max != nil {
		v = *t.Max
	}
	s := checks.Seconds(v)
	if q == .99 && t.AtLeast {
		s = ">" + s
	} else if t.Below > 0 && v <= t.Below {
		s = "<" + checks.Seconds(t.Below)
	}
	if t.Basis == checks.OverLifetime {
		s += sinceStart
	}
	return s
}

func (d *Perf) verdicts(b *strings.Builder) {
	good := 0
	var of []string // the rules that are OK wherever they were judged
	var lines []PerfFinding
	for _, f := range d.Findings {
		if f.Status == checks.OK {
			good++
			if !slices.Contains(of, string(f.Check)) {
				of = append(of, string(f.Check))
			}
		} else {
			lines = append(lines, f)
		}
	}
	lines, folded := foldUnknown(lines)
	slices.SortStableFunc(lines, func(x, y PerfFinding) int { return y.Status.Severity() - x.Status.Severity() })
	if len(lines)+good > 0 {
		b.WriteString("\n")
	}
	for _, f := range lines {
		more := ""
		if n := folded[f.Target]; n > 0 && f.Status == checks.Unknown {
			more = fmt.Sprintf(" (and %s more)", checks.Count(n, "check"))
		}
		said(b, "", "  ", "%-8s  %s/%s: %s%s", strings.ToUpper(f.Status.String()), f.Check, cmp.Or(f.Target, "etcd"), f.Summary, more)
		for _, l := range f.Limits {
			said(b, "  - ", "    ", "%s", l)
		}
	}
	if good > 0 {
		said(b, "", "  ", "OK        %s of %s", checks.Count(good, "finding"), strings.Join(of, ", "))
	}
}

// foldUnknown tells once of a member what of it is not known: most often that
// is all, for one reason. It also returns how many findings it left out, by member.
func foldUnknown(all []PerfFinding) ([]PerfFinding, map[string]int) {
	var out []PerfFinding
	more := map[string]int{}
	for _, f := range all {
		if f.Status != checks.Unknown {
			out = append(out, f)
			continue
		}
		if _, ok := more[f.Target]; ok {
			more[f.Target]++
			continue
		}
		more[f.Target] = 0
		f.Limits = nil
		out = append(out, f)
	}
	return out, more
}

func (d *Perf) load(b *strings.Builder) {
	l := d.Load
	if l == nil {
		return
	}
	b.WriteString("\n")
	verdict := "FAIL"
	switch {
	case l.Pass:
		verdict = "PASS"
	case l.Stopped != "":
		verdict = "ENDED EARLY"
	}
	said(b, "", "  ", "%s load %s: %s of %d bytes in %s (%s); criteria of etcdctl check perf", verdict, l.Size, checks.Count(l.Writes, "write"), remediate.LoadValue, checks.Seconds(l.Seconds), checks.Bytes(l.Wrote))
	var t table
	t.titles = []string{"", "measured>", "limit>", ""}
	for _, v := range l.Verdicts {
		t.add(v.Name, v.Value, v.Limit, map[bool]string{true: "pass", false: "FAIL"}[v.Pass])
	}
	t.rowwise(b)
	if l.Took != nil {
		said(b, "", "  ", "write p50 %s · p90 %s · p99 %s · slowest %s", checks.Seconds(l.Took.P50), checks.Seconds(l.Took.P90), checks.Seconds(l.Took.P99), checks.Seconds(*l.Took.Max))
	}
	if l.Error != "" {
		said(b, "", "  ", "the first write that failed: %s", l.Error)
	}
	if l.Stopped != "" {
		said(b, "", "  ", "stopped early: %s", l.Stopped)
	}
	switch {
	case l.KeysLeft == nil:
		said(b, "", "  ", "keys may remain under %s; they expire automatically", l.Prefix)
	case *l.KeysLeft > 0:
		said(b, "", "  ", "%s remain under %s; they expire automatically", checks.Count(*l.KeysLeft, "key"), l.Prefix)
	default:
		said(b, "", "  ", "all test keys were deleted. Nothing was compacted: the API server's next compaction frees "+
			"their pages within 10 minutes")
	}
}
