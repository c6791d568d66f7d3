package activity

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks/condition"
)

var midnight = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

func every(n int, first, period time.Duration) (out []time.Duration) {
	for i := range n {
		out = append(out, first+time.Duration(i)*period)
	}
	return out
}

func episodesAt(offsets ...time.Duration) (out []condition.Interval) {
	for _, d := range offsets {
		out = append(out, condition.Interval{From: midnight.Add(d), To: midnight.Add(d + 20*time.Second)})
	}
	return out
}

// logged returns an activity in a log of the 12 hours from midnight.
func logged(name, node string, length time.Duration, offsets ...time.Duration) Activity {
	a := Activity{Kind: Etcd, Name: name, Node: node, Known: Run{midnight, midnight.Add(12 * time.Hour)}}
	for _, d := range offsets {
		a.Runs = append(a.Runs, Run{midnight.Add(d), midnight.Add(d + length)})
	}
	return a
}

func scheduled(schedule string) Activity {
	return Activity{Kind: CronJob, Name: "ops/job", Schedule: schedule}
}

func TestLeads(t *testing.T) {
	const s, m, h = time.Second, time.Minute, time.Hour
	hourly := episodesAt(every(12, 8*s, h)...)
	compaction := logged("compaction", "", s, every(144, 0, 5*m)...)
	var sampled []condition.Interval
	for _, e := range hourly {
		sampled = append(sampled, condition.Interval{From: e.From.Add(-5 * m), To: e.From.Add(10 * m), Approximate: true})
	}
	created, suspended, zoned, lately := scheduled("@hourly"), scheduled("@hourly"), scheduled("30 * * * *"), logged("backup", "", s, every(4, 8*h, h)...)
	created.Active.From, suspended.Active.To, zoned.TimeZone, lately.Known.From = midnight.Add(9*h), midnight.Add(2*h), "Asia/Kolkata", midnight.Add(8*h)
	for _, x := range []struct {
		name     string
		episodes []condition.Interval
		period   time.Duration
		all      []Activity
		want     string
	}{
		{"only the schedule with the same rhythm", hourly, h,
			[]Activity{scheduled("* * * * *"), scheduled("*/30 * * * *"), scheduled("20 * * * *"), scheduled("0 2 * * *"), compaction, scheduled("0 * * * *")},
			"CronJob ops/job (0 * * * *) ran at the start of 12 of 12 episodes, and never in between"},
		{"runs without an episode", slices.Concat(hourly[:4], hourly[6:], episodesAt(11*h+25*m)), h, []Activity{scheduled("@hourly")},
			"CronJob ops/job (@hourly) ran at the start of 10 of 11 episodes, and 2 times in between without an episode"},
		{"a time zone", hourly, h, []Activity{zoned, scheduled("30 * * * *")},
			"CronJob ops/job (30 * * * * Asia/Kolkata) ran at the start of 12 of 12 episodes, and never in between"},
		{"it was not in force for most of them", hourly, h, []Activity{created, suspended}, ""},
		{"schedules that cannot be placed", hourly, h, []Activity{scheduled("@every 1h"), scheduled("TZ=0"), scheduled("0 0 31 2 *")}, ""},
		{"approximate episodes", sampled, h, []Activity{scheduled("0 * * * *"), scheduled("*/15 * * * *"), scheduled("30 * * * *")},
			"CronJob ops/job (0 * * * *) ran at the start of 12 of 12 episodes, and never in between"},
		{"a source that covers a part", hourly, h, []Activity{lately},
			"backup ran at the start of 4 of 4 episodes (its log does not cover the other episodes), and never in between"},
		{"some compactions stall", episodesAt(5*m, 15*m, 20*m, 45*m, 55*m), 0, []Activity{compaction},
			"compaction ran at the start of 5 of 5 episodes, and 6 times in between without an episode"},
		{"full hours meet any frequent schedule", episodesAt(h, 2*h, 6*h, 11*h), 0, []Activity{compaction, scheduled("* * * * *")}, ""},
		{"what starts later is no cause", hourly, h, []Activity{logged("cleanup", "", s, every(12, 20*s, h)...)}, ""},
		{"what always runs", hourly, h, []Activity{logged("scan", "", 58*m, every(12, 0, h)...)}, ""},
		{"another node", hourly, h, []Activity{logged("trim", "cp-2", s, every(12, 0, h)...), logged("backup", "CP-1.example.com", s, every(12, 0, h)...)},
			"backup ran at the start of 12 of 12 episodes, and never in between"},
		{"one episode in a rare run", episodesAt(3*h + 30*s), 0, []Activity{logged("defragmentation", "", m, 3*h)}, "defragmentation was active when the problem began"},
		{"one episode beside frequent runs", episodesAt(3*h + 8*s), 0, []Activity{compaction, scheduled("*/5 * * * *")}, ""},
	} {
		var got, want []string
		for _, l := range Leads(x.episodes, x.period, "cp-1", x.all) {
			got = append(got, l.Summary)
		}
		if x.want != "" {
			want = []string{x.want}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", x.name, diff)
		}
	}
}

func TestUnrelatedTimesRarelyGiveALead(t *testing.T) {
	const trials = 300
	r := rand.New(rand.NewPCG(33, 2))
	random := func(n int) (out []time.Duration) {
		for range n {
			out = append(out, time.Duration(r.Int64N(int64(12*time.Hour))))
		}
		slices.Sort(out)
		return out
	}
	led := 0
	for range trials {
		all := []Activity{scheduled("* * * * *"), scheduled("*/5 * * * *"), scheduled("17 * * * *")}
		for range 20 {
			all = append(all, logged("job", "", time.Duration(r.IntN(300))*time.Second, random(1+r.IntN(30))...))
		}
		led += min(1, len(Leads(episodesAt(random(1+r.IntN(6))...), 0, "", all)))
	}
	if led > trials*significance {
		t.Errorf("%d of %d unrelated sets of episodes got a lead", led, trials)
	}
}
