package timeline

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
)

var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// series returns n episodes of a length, each up to jitter late.
func series(n int, first, period, length, jitter time.Duration) (out []Episode) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range n {
		at := monday.Add(first + time.Duration(i)*period + time.Duration(r.Float64()*float64(jitter)))
		out = append(out, Episode{First: at, Last: at.Add(length)})
	}
	return out
}

func joined(all ...[]Episode) []Episode {
	return slices.SortedFunc(slices.Values(slices.Concat(all...)), func(a, b Episode) int { return a.First.Compare(b.First) })
}

func startingAt(offsets ...time.Duration) (out []Episode) {
	for _, d := range offsets {
		out = append(out, series(1, d, 0, 0, 0)...)
	}
	return out
}

// sampled returns what counters that are read at an interval show of episodes.
func sampled(episodes []Episode, interval time.Duration) (out []Episode) {
	for _, e := range episodes {
		from := e.First.Truncate(interval)
		out = append(out, Episode{First: from, Last: from.Add(interval), Approximate: true})
	}
	return slices.Compact(out)
}

func TestPatternDescribesEpisodes(t *testing.T) {
	const s, m, h = time.Second, time.Minute, time.Hour
	hourly := series(12, 0, h, 2*m, 20*s)
	for _, x := range []struct {
		name     string
		episodes []Episode
		want     string
	}{
		{"hourly", hourly, "12 episodes, hourly at :00, about 2 minutes each"},
		{"three suffice if they are punctual", series(3, 0, h, 0, 5*s), "3 episodes, hourly at :00"},
		{"a clock that is a little ahead", series(6, h-3*s, h, 0, 2*s), "6 episodes, hourly at :00"},
		{"missed occurrences", slices.Concat(hourly[:3], hourly[5:8], hourly[9:]), "9 episodes, hourly at :00, about 2 minutes each"},
		{"a stray episode", joined(hourly, startingAt(4*h+23*m)), "13 episodes, hourly at :00, about 2 minutes each"},
		{"each run stalls twice", joined(series(6, 0, h, 0, 5*s), series(6, 3*m, h, 0, m)), "12 episodes, hourly at :00"},
		{"a randomised delay", series(12, 0, h, 0, 8*m), "12 episodes, hourly around :0"},
		{"daily", series(4, 2*h, day, 10*m, 30*s), "4 episodes, daily at 02:00 UTC, about 10 minutes each"},
		{"weekly", series(3, 6*day+3*h+30*m, week, 0, 40*s), "3 episodes, weekly on Sunday at 03:30 UTC"},
		{"several hours", series(5, 14*h, 6*h, 0, 10*s), "5 episodes, every 6 hours at 02:00 UTC"},
		{"quarters", series(8, 35*m, 15*m, 20*s, 10*s), "8 episodes, every 15 minutes at :05, about 20 seconds each"},
		{"a loop with a sleep", series(9, 100*s, 7*m+4*s, 0, 10*s), "9 episodes, about every 7 minutes"},
		{"the same, after a stray episode", joined(startingAt(0), series(9, 160*s, 7*m+4*s, 0, 10*s)), "10 episodes, about every 7 minutes"},
		{"seconds", series(8, 0, 45*s, 3*s, s), "8 episodes, about every 45 seconds, about 3 seconds each"},
		{"more than are fitted", series(288, 0, 5*m, 0, 5*s), "288 episodes, every 5 minutes at :00"},
		{"irregular", startingAt(0, 15*s, 70*s), "3 episodes in 70s, irregular"},
		{"even, but too few to tell", startingAt(0, 34*s, 70*s), "3 episodes in 70s"},
		{"known to a quarter of an hour", sampled(series(12, 5*m, h, 0, 0), 15*m), "12 episodes, hourly around :07"},
		{"some known exactly", slices.Concat(sampled(hourly[:5], 15*m), hourly[5:7]), "7 episodes, hourly at :00"},
		{"the rhythm of the samples is not the fault's", sampled(series(100, 0, 4*m, 0, 0), 15*m), "27 episodes in 6h 45m"},
	} {
		got := PatternOf(x.episodes, 0).String()
		if strings.HasSuffix(x.want, "around :0") { // the minute is random
			got = got[:len(got)-1]
		}
		if got != x.want {
			t.Errorf("%s: got %q, want %q", x.name, got, x.want)
		}
	}
}

func TestGroupingKeepsTheRhythm(t *testing.T) {
	const m = time.Minute
	all := series(30, 0, 5*m, 0, 3*time.Second)
	for want, episodes := range map[string][]Episode{
		"26 episodes, every 5 minutes at :00":             slices.Concat(all[:4], all[6:19], all[21:]),
		"6 episodes, hourly at :00, about 4 minutes each": joined(series(6, 0, time.Hour, 0, 0), series(6, 2*m, time.Hour, 0, 0), series(6, 4*m, time.Hour, 0, 0)),
	} {
		if got := PatternOf(Group(episodes), 0).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRandomTimesHaveNoRhythm(t *testing.T) {
	r := rand.New(rand.NewPCG(33, 2))
	for range 20000 {
		// Exponential gaps; a source keeps episodes apart by a pause, which makes them more even.
		mean := time.Duration(1+r.IntN(1<<r.IntN(14))) * 20 * time.Second
		pause := []time.Duration{0, mean / 4}[r.IntN(2)]
		var episodes []Episode
		at := monday
		for range 3 + r.IntN(1<<r.IntN(6)) {
			at = at.Add(pause + time.Duration(r.ExpFloat64()*float64(mean)))
			episodes = append(episodes, Episode{First: at, Last: at})
		}
		if r.IntN(4) == 0 {
			episodes = sampled(episodes, 15*time.Minute)
		}
		if p := PatternOf(episodes, 0); p.Regular {
			t.Errorf("%s: %v", p, gaps(episodes))
		}
	}
}

func TestRecurringTroubleIsHeldUntilItIsOverdue(t *testing.T) {
	const h = time.Hour
	hourly, weekly, irregular := series(12, 0, h, 2*time.Minute, 0), series(4, 2*h, week, 0, 0), startingAt(0, 5*h, 70*h, 81*h)
	for _, x := range []struct {
		name     string
		episodes []Episode
		silence  time.Duration
		want     string // the reason of a recurring course; empty if it has ended
	}{
		{"hourly", hourly, 38 * time.Minute, "12 episodes, hourly at :00, about 2 minutes each; the next is due at about 12:00 UTC"},
		{"hourly, one missed", hourly, 70 * time.Minute, "12 episodes, hourly at :00, about 2 minutes each; the next is due at about 13:00 UTC"},
		{"hourly, three missed", hourly, 4 * h, ""},
		{"weekly", weekly, 6 * day, "4 episodes, weekly on Monday at 02:00 UTC; the next is due at about Mar 30 02:00 UTC"},
		{"weekly, overdue", weekly, 9 * day, ""},
		{"irregular, overnight", irregular, 9 * h, "4 episodes in 3d 9h, irregular; no sign of a repair"},
		{"irregular, yesterday", irregular, 20 * h, ""},
	} {
		got := History{Episodes: x.episodes, Until: x.episodes[len(x.episodes)-1].Last.Add(x.silence)}.Course()
		if x.want == "" && got.Phase != c.PhaseEnded || x.want != "" && (got.Phase != c.PhaseRecurring || got.Reason != x.want) {
			t.Errorf("%s: got %s, %q; want %q", x.name, got.Phase, got.Reason, x.want)
		}
	}
}

func BenchmarkPatternOf(b *testing.B) {
	episodes := series(100, 0, 7*time.Minute, time.Minute, 20*time.Second)
	for b.Loop() {
		PatternOf(episodes, 0)
	}
}

func TestRegularStallsEndAfterThreeMissedTurnsDespiteTheHold(t *testing.T) {
	regular := series(8, 0, 40*time.Second, 13*time.Second, 0)
	irregular := startingAt(0, 35*time.Second, 2*time.Minute, 170*time.Second)
	for name, tt := range map[string]struct {
		episodes []Episode
		silence  time.Duration
		want     c.Phase
	}{
		"regular, one turn missed":    {regular, time.Minute, c.PhaseRecurring},
		"regular, three turns missed": {regular, 3 * time.Minute, c.PhaseEnded},
		"irregular, within the hold":  {irregular, 8 * time.Minute, c.PhaseRecurring},
		"irregular, after the hold":   {irregular, 11 * time.Minute, c.PhaseEnded},
	} {
		last := tt.episodes[len(tt.episodes)-1].Last
		history := History{Episodes: tt.episodes, Until: last.Add(tt.silence), Paused: true, Hold: StallHold}
		if got := history.Course().Phase; got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
