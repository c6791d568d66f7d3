package matrix

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
)

func TestJudgePast(t *testing.T) {
	minutes := func(from, to int64) Period { return Period{From: time.Unix(60*from, 0), To: time.Unix(60*to, 0)} }
	problem := func(check, state string, p Period) Problem {
		return Problem{Finding: Finding{Check: check}, State: state, Periods: []Period{p}, LastSeen: p.To}
	}
	fault, vague := minutes(10, 11), minutes(1, 13)
	vague.Approximate = true
	cause := problem("disk", "ended", fault)
	for name, tc := range map[string]struct {
		problems []Problem
		want     string
	}{
		"named and dated":       {[]Problem{cause}, ""},
		"dated approximately":   {[]Problem{problem("disk", "ended", vague)}, ""},
		"after an older fault":  {[]Problem{cause, problem("dns", "ended", minutes(1, 2))}, ""},
		"missed":                {nil, "does not name"},
		"only an older episode": {[]Problem{problem("disk", "ended", minutes(1, 2))}, "does not name"},
		"still ongoing":         {[]Problem{problem("disk", "ongoing", fault)}, "as ongoing"},
		"too long":              {[]Problem{problem("disk", "ended", minutes(10, 13))}, "its episodes are"},
		"split in two":          {[]Problem{cause, problem("restarts", "ended", fault)}, "a separate problem"},
	} {
		got := strings.Join(JudgePast(Report{Ended: tc.problems}, faults.Problem{Check: "disk"}, fault, nil), "\n")
		if (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestOnlyRealEpisodesMayRecur(t *testing.T) {
	var r Report
	var real []Period
	for i := range int64(3) {
		from, to := time.Unix(600*i, 0), time.Unix(600*i+60, 0)
		r.History, real = append(r.History, cluster.Outage{From: from, To: to}), append(real, Period{From: from, To: to})
	}
	between := Period{From: time.Unix(300, 0), To: time.Unix(310, 0)}
	for name, tc := range map[string]struct {
		p    Problem
		want bool
	}{
		"three repaired faults": {Problem{Dormant: true, Periods: real}, true},
		"said to go on":         {Problem{Periods: real}, false},
		"only two":              {Problem{Dormant: true, Periods: real[:2]}, false},
		"one that never was":    {Problem{Dormant: true, Periods: []Period{real[0], between, real[1]}}, false},
	} {
		if got := r.recurs(tc.p); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
