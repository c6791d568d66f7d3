package logs

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// join carries what each log says over to the one that continues it: the next file of
// a rotated or split log, or the log of the container that replaced it.
func (t *Tally) join() {
	t.Logs = slices.Clone(t.Logs)
	t.compareVersions()
	chains := map[string][]*Log{}
	for i := range t.Logs {
		if l := &t.Logs[i]; !slices.Contains(l.Emitters, string(interpret.Events)) {
			l.Hits = slices.Clone(l.Hits)
			origin := l.origin()
			chains[origin] = append(chains[origin], l)
		}
	}
	for _, all := range chains {
		chain := slices.DeleteFunc(slices.Clone(all), func(l *Log) bool { return l.Last.IsZero() })
		slices.SortStableFunc(chain, func(a, b *Log) int { return cmp.Or(a.First.Compare(b.First), a.Last.Compare(b.Last)) })
		supersede(all, chain)
		continues, runs := make([]bool, len(chain)), make([]time.Time, len(chain))
		for i, l := range chain {
			if runs[i] = l.First; i > 0 {
				continues[i] = l.continues(chain[i-1])
			}
		}
		for i := 1; i < len(chain); i++ {
			if continues[i] {
				chain[i].inherit(chain[i-1])
			}
		}
		for i := len(chain) - 1; i > 0; i-- {
			if continues[i] {
				chain[i-1].outlive(chain[i], runs[i])
			}
		}
	}
}

// origin is the same for the logs that one process and its successors may have written.
func (l *Log) origin() string {
	program, named := string(l.Role), interpret.EmitterNamed(path.Base(l.Path()))
	if program == "" && named.Daemon() {
		program = string(named)
	}
	if of := cmp.Or(l.Of, l.Node); of != "" {
		return cmp.Or(program, l.Name) + " " + of
	}
	if c := l.Container; c.Known() {
		return strings.Join([]string{l.Host, path.Dir(l.Path()), c.Namespace, c.Pod, c.Name}, " ")
	}
	if !named.Daemon() {
		program = strings.TrimRightFunc(l.stem(), func(r rune) bool { return !unicode.IsLetter(r) })
	}
	return path.Dir(l.Path()) + " " + program
}

// rotation matches what tells apart the files of one log, and the runs of one container.
var rotation = lazyregexp.New(`[-_.]?(previous|current|exited)| \[[0-9a-f]+\]$|^\d+\.log.*|\.(log|txt)([-.].*)?$`)

func (l *Log) stem() string { return rotation().ReplaceAllString(path.Base(l.Path()), "") }

// continues reports whether a log goes on from an earlier one of its origin. Names that differ in more than
// rotation may be those of two instances, so they count only as a file that was cut in two, with little at stake.
func (l *Log) continues(earlier *Log) bool {
	const cut = 30 * time.Second
	switch gap := l.First.Sub(earlier.Last); {
	case gap < 0 || l.Path() == earlier.Path():
		return false
	case l.Of != "" || l.Node != "" || l.Container.Known() || l.stem() == earlier.stem():
		return true
	default:
		return gap <= cut && !earlier.Exited && !slices.ContainsFunc(earlier.Hits, Hit.Grave)
	}
}

// inherit takes over the hits that go on from an earlier log. After a restart, only an exit repeats itself.
func (l *Log) inherit(earlier *Log) {
	restarted := earlier.Exited || earlier.Previous || earlier.Stopped || l.Started
	earlier.Hits = slices.DeleteFunc(earlier.Hits, func(h Hit) bool {
		i := slices.IndexFunc(l.Hits, h.same)
		if i < 0 || h.Last.IsZero() || restarted && !h.Fatal {
			return false
		}
		l.Hits[i].prepend(h)
		return true
	})
	if restarted {
		return
	}
	l.First, l.Started, l.Start = earlier.First, earlier.Started, earlier.Start
	for i, h := range l.Hits {
		l.Hits[i].AtStart = !l.Start.IsZero() && h.Last.Sub(l.Start) < StartupGrace
	}
}

// outlive extends a log's silence by the later one, which began at a time.
func (l *Log) outlive(later *Log, began time.Time) {
	ran := later.End().Sub(began)
	l.Latest = cmp.Or(later.Latest, later.Name)
	if l.Until = later.End(); l.Exited || l.Previous {
		l.Until = l.Last.Add(ran) // the back-off shows nothing
	}
	l.Exited = l.Exited && later.Exited && ran < StartupGrace
	l.Recoveries = slices.Concat(l.Recoveries, later.Recoveries)
	for i := range l.Hits {
		h := &l.Hits[i]
		h.Run, h.Rerun = nil, nil
		h.Cleared = h.Cleared || slices.ContainsFunc(later.Recoveries, func(r Recovery) bool { return r.ends(h) })
	}
}

// supersede ends the exits and symptoms of the containers that a running one has replaced, unless that one logs
// them too. A component of the control plane must also have outlived them, as it runs for a while in a crash loop.
func supersede(all, dated []*Log) {
	const shortest = 10 * time.Second
	i := slices.IndexFunc(all, func(l *Log) bool { return !l.Stopped && !l.Exited && l.Container.Known() && l.Node == "" })
	if i < 0 || len(dated) > 0 && dated[len(dated)-1] != all[i] && !all[i].Last.IsZero() {
		return
	}
	running := all[i]
	ran := running.End().Sub(running.First)
	for _, l := range all {
		outlived := !running.Last.IsZero() && ran >= shortest && (l.Role == "" || !l.Exited || l.Started && ran > shortest+l.Last.Sub(l.First))
		stoppedBesideUndated := l.Stopped && l.Role == "" && running.Last.IsZero()
		if ended := l.Stopped || l.Exited; l == running || !ended || !outlived && !stoppedBesideUndated {
			continue
		}
		for j, h := range l.Hits {
			e := interpret.Lookup(h.Entry)
			repeated := slices.ContainsFunc(running.Hits, func(o Hit) bool { return o.Entry == h.Entry })
			// Damage shows again only when the damaged key is read, and a split only while the stray member runs.
			if e != nil && !repeated && (h.Fatal || e.Kind != interpret.Cause) && !e.Has(interpret.Split) && e.Condition != condition.DataCorrupt {
				l.Hits[j].Repair = "the container has been replaced by one that does not log this error"
			}
		}
	}
}

func (h Hit) same(o Hit) bool {
	return h.Entry == o.Entry && h.Operation == o.Operation && h.Error == o.Error && h.Follows == o.Follows &&
		h.Fatal == o.Fatal && h.OnStop == o.OnStop && h.Mild() == o.Mild() && h.Host == o.Host && h.gist() == o.gist() && len(o.Episodes) > 0 && len(h.Episodes) > 0
}

// gist is the diagnosis without the request that is only an example of those denied.
func (h Hit) gist() string { return strings.Replace(h.Diagnosis, h.Entities["denied"], "", 1) }

func (h *Hit) prepend(earlier Hit) {
	before, after := slices.Clone(earlier.Episodes), h.Episodes
	if last, gap := &before[len(before)-1], h.First.Sub(earlier.Last); gap <= EpisodeGap {
		if last.Last, last.Count, after = after[0].Last, last.Count+after[0].Count, after[1:]; len(after) == 0 {
			h.Pause, h.Relapses = max(h.Pause, gap), h.Relapses+earlier.Relapses
		}
	}
	h.First, h.Count, h.Episodes = earlier.First, h.Count+earlier.Count, append(before, after...)
	h.Abandoned += earlier.Abandoned
	h.Lists = SumLists(earlier.Lists, h.Lists)
	h.Worst, h.Bursts = max(h.Worst, earlier.Worst), slices.Concat(earlier.Bursts, h.Bursts)
}
