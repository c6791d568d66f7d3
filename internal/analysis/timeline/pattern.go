package timeline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
)

const (
	day  = 24 * time.Hour
	week = 7 * day

	// fitted is how many of the latest episodes are searched for a period.
	fitted = 32
	// coincidence is the highest probability, of random times fitting a period as well, at which it is claimed.
	coincidence = 5e-5
	// lapse is the factor by which each missed beat and each stray episode weakens that evidence.
	lapse = 3
	// precision is that of an episode's start: some sources have whole seconds.
	precision = 2 * time.Second
)

// calendar lists the periods that cron schedules and timers commonly have. Each divides the next larger unit of time.
var calendar = []time.Duration{
	time.Minute, 2 * time.Minute, 3 * time.Minute, 4 * time.Minute, 5 * time.Minute, 6 * time.Minute, 10 * time.Minute,
	12 * time.Minute, 15 * time.Minute, 20 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 3 * time.Hour, 4 * time.Hour, 6 * time.Hour, 8 * time.Hour, 12 * time.Hour, day, week,
}

// A Pattern describes when episodes occur.
type Pattern struct {
	// Period is the time from one episode to the next, if they are evenly spaced. That alone may be chance.
	Period time.Duration
	// Regular is set if chance does not explain it.
	Regular bool

	episodes []Episode
	earlier  int
	beat     time.Time     // a time at which a recent episode was due
	blur     time.Duration // how far apart their starts lie, around that time
	chance   float64
}

// PatternOf finds the pattern of episodes, oldest first, that followed a number of undated ones.
func PatternOf(episodes []Episode, earlier int) Pattern {
	best := Pattern{chance: math.Inf(1)}
	if latest := episodes[max(0, len(episodes)-fitted):]; len(latest) >= Recurrent {
		try := func(period time.Duration, free bool) {
			if p := fit(latest, period, free); p.Period > 0 && p.chance < best.chance {
				best = p
			}
		}
		for _, period := range calendar {
			try(period, false)
		}
		if !best.Regular {
			for _, period := range measuredPeriods(latest) {
				try(period, true)
			}
		}
	}
	best.episodes, best.earlier = episodes, earlier
	return best
}

// start returns when an episode began, give or take a margin.
func (e Episode) start() (at time.Time, margin time.Duration) {
	if e.Approximate {
		margin = e.Last.Sub(e.First) / 2
	}
	return e.First.Add(margin), margin
}

// gaps returns the times between successive starts, the shortest first.
func gaps(episodes []Episode) (out []time.Duration) {
	for i := 1; i < len(episodes); i++ {
		a, _ := episodes[i-1].start()
		b, _ := episodes[i].start()
		out = append(out, b.Sub(a))
	}
	slices.Sort(out)
	return out
}

// measuredPeriods divides the time between an early and a late episode into typical gaps. The first or the last may be a stray one.
func measuredPeriods(episodes []Episode) (out []time.Duration) {
	all, n := gaps(episodes), len(episodes)
	for _, typical := range []time.Duration{all[(len(all)-1)/2], all[len(all)*3/4]} {
		for _, ends := range [][2]int{{0, n - 1}, {1, n - 1}, {0, n - 2}} {
			from, _ := episodes[ends[0]].start()
			to, _ := episodes[ends[1]].start()
			if span := to.Sub(from); typical > 0 && span >= typical {
				out = append(out, span/((span+typical/2)/typical))
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// An onset is the start of an episode, relative to a period.
type onset struct {
	at     time.Time
	margin time.Duration
	phase  time.Duration
	off    time.Duration // from the beat to the nearest time within the margin
}

func (o onset) from(beat onset, period time.Duration) time.Duration {
	d := o.phase - beat.phase
	switch {
	case d > period/2:
		d -= period
	case d < -period/2:
		d += period
	}
	return d - min(max(d, -o.margin), o.margin)
}

// fit returns the pattern in which three quarters of the episodes start within a quarter of the period,
// on two thirds of its beats. Its Period is zero if they do not. A free period was taken from the episodes.
func fit(episodes []Episode, period time.Duration, free bool) (best Pattern) {
	first := episodes[0].First
	if period < 4*precision || episodes[len(episodes)-1].First.Sub(first)/period > time.Duration(3*len(episodes)) {
		return best
	}
	var all []onset
	for i, e := range episodes {
		if i == 0 || e.First.Sub(episodes[i-1].Last) > period/8 { // one run of a job may stall several times
			at, margin := e.start()
			all = append(all, onset{at: at, margin: margin, phase: at.Sub(first) % period})
		}
	}
	n := len(all)
	var beat onset // the start that is nearest to all others
	least := math.Inf(1)
	for _, b := range all {
		sum := float64(b.margin)
		for _, o := range all {
			sum += float64(o.from(b, period).Abs())
		}
		if sum <= least {
			beat, least = b, sum
		}
	}
	for i, o := range all {
		all[i].off = o.from(beat, period)
	}
	slices.SortStableFunc(all, func(a, b onset) int { return cmp.Compare(a.off.Abs(), b.off.Abs()) })
	for k := max(Recurrent, n-n/4); k <= n; k++ {
		early, late, from, to := time.Duration(0), time.Duration(0), beat.at, beat.at
		for _, o := range all[:k] {
			early, late = min(early, o.off), max(late, o.off)
			if o.at.Before(from) {
				from = o.at
			} else if o.at.After(to) {
				to = o.at
			}
		}
		arc, beats := max(late-early, precision), int((to.Sub(from)+period/2)/period)+1
		if arc > period/4 || 3*k < 2*beats || k > beats {
			continue
		}
		// Any k of the n may fit, and any of them may lead. The others must each fall into the arc.
		share := func(margin time.Duration) float64 { return min(1, float64(arc+2*margin)/float64(period)) }
		chance := float64(k) / share(beat.margin)
		for i, o := range all[:k] {
			chance *= share(o.margin) * float64(n-i) / float64(i+1)
		}
		chance *= math.Pow(lapse, float64(beats-k+n-k))
		if free { // so many periods could have been told apart
			chance *= float64(beats) * float64(period) / float64(arc)
		}
		if best.Period == 0 || chance < best.chance {
			best = Pattern{Period: period, Regular: chance <= coincidence, beat: beat.at, blur: arc + 2*beat.margin, chance: chance}
		}
	}
	return best
}

// Next returns when the first episode after a time is due, or zero if the pattern is not regular.
func (p Pattern) Next(after time.Time) time.Time {
	if !p.Regular {
		return time.Time{}
	}
	if last, _ := p.episodes[len(p.episodes)-1].start(); after.Before(last.Add(p.Period / 2)) {
		after = last.Add(p.Period / 2)
	}
	return p.beat.Add((after.Sub(p.beat)/p.Period + 1) * p.Period)
}

// String is, for example, "12 episodes, hourly at :00, about 2 minutes each".
func (p Pattern) String() string {
	n := len(p.episodes)
	parts := []string{checks.Count(n+p.earlier, "episode")}
	var lengths []time.Duration
	for _, e := range p.episodes {
		if !e.Approximate {
			lengths = append(lengths, e.Last.Sub(e.First))
		}
	}
	switch {
	case n < Recurrent:
		return parts[0]
	case p.Regular:
		parts = append(parts, p.rhythm())
	case p.earlier == 0:
		span := p.episodes[n-1].Last.Sub(p.episodes[0].First)
		if span < 99*time.Second {
			parts[0] += fmt.Sprintf(" in %.0fs", span.Seconds())
		} else {
			parts[0] += " in " + checks.Span(span)
		}
		if p.Period == 0 && len(lengths) == n {
			parts = append(parts, "irregular")
		}
	}
	if slices.Sort(lengths); len(lengths) >= Recurrent {
		m := len(lengths)
		if typical := lengths[m/2]; typical >= precision && lengths[m/4] >= typical/2 && lengths[m-1-m/4] <= 2*typical {
			parts = append(parts, "about "+roughly(typical)+" each")
		}
	}
	return strings.Join(parts, ", ")
}

func (p Pattern) rhythm() string {
	every := "every " + roughly(p.Period)
	sharp := p.blur <= min(2*time.Minute, p.Period/4)
	word, beat := " around ", minuteOf(p.beat)
	if sharp {
		word = " at "
	}
	switch {
	case !slices.Contains(calendar, p.Period), !sharp && p.Period < time.Hour:
		return "about " + every
	case p.Period == time.Minute:
		return "every minute"
	case p.Period < time.Hour:
		return fmt.Sprintf("%s at :%02d", every, beat.Minute()%int(p.Period.Minutes()))
	case p.Period == time.Hour:
		return "hourly" + word + beat.Format(":04")
	case p.Period < day:
		return fmt.Sprintf("%s%s%02d:%02d UTC", every, word, beat.Hour()%int(p.Period.Hours()), beat.Minute())
	case p.Period == day:
		return "daily" + word + beat.Format("15:04 UTC")
	}
	return "weekly on " + beat.Format("Monday") + word + beat.Format("15:04 UTC")
}

// minuteOf returns the minute of a beat. Trouble begins after the minute of its cause, but clocks differ a little.
func minuteOf(t time.Time) time.Time {
	return t.UTC().Add(5 * time.Second).Truncate(time.Minute)
}

// outlook says what to expect after a time.
func (p Pattern) outlook(after time.Time) string {
	switch next := p.Next(after); {
	case next.IsZero(), after.Sub(p.episodes[len(p.episodes)-1].Last) > missed*p.Period:
		return "no sign of a repair"
	case p.Period < day:
		return "the next is due at about " + minuteOf(next).Format("15:04 UTC")
	default:
		return "the next is due at about " + minuteOf(next).Format("Jan 02 15:04 UTC")
	}
}

// roughly writes a duration in one unit.
func roughly(d time.Duration) string {
	unit, name := time.Second, "second"
	switch {
	case d >= 3*day:
		unit, name = day, "day"
	case d >= 2*time.Hour:
		unit, name = time.Hour, "hour"
	case d >= 100*time.Second:
		unit, name = time.Minute, "minute"
	}
	return checks.Count(int(d.Round(unit)/unit), name)
}
