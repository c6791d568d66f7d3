package machine

import (
	"bytes"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// activityLines is as many as one journal file yields for a match.
const activityLines = 1000

// activityMatches selects the journal entries of each program.
var activityMatches = map[string][]string{
	"systemd": { // from its message catalog
		"MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5", // a start job has begun
		"MESSAGE_ID=39f53479d3a045ac8e11786248231fbf", // it has finished
		"MESSAGE_ID=9d1aaa27d60140bd96365438aad20286", // a stop job has finished
		"MESSAGE_ID=5eb03494b6584870a536b337290809b3", // a restart is scheduled
	},
	"CRON": {"SYSLOG_IDENTIFIER=CRON", "SYSLOG_IDENTIFIER=CROND"},
}

// activities returns the recent runs of systemd units and cron jobs, from the journal or else from syslog.
// They only give leads, so what cannot be read is left out.
func (s *Source) activities() (out []activity.Activity) {
	now := time.Now().UTC()
	for program, matches := range activityMatches {
		tail, _ := s.journal("", activityLines, matches...)
		var t activity.Tracker
		for i, text := range tail.Lines {
			t.Add(&logline.Line{Text: text, At: tail.Times[i], Emitter: program})
		}
		if len(tail.Times) > 0 {
			out = append(out, t.Activities(activity.Run{From: tail.Times[0], To: now})...)
		}
	}
	if len(out) == 0 {
		for _, path := range append([]string{"/var/log/cron"}, syslogs...) {
			b, _ := s.end(path, logBytes)
			r := logs.NewReader(path)
			for line := range bytes.Lines(b) {
				r.Add(bytes.TrimRight(line, "\r\n"))
			}
			l := r.Log()
			if l.Date(now); l.Clock != logs.UTC {
				_, offset := time.Now().Zone()
				l.InZone(time.Duration(offset) * time.Second)
			}
			out = append(out, l.Activities...)
		}
	}
	for i := range out {
		out[i].Node = s.node().Name
	}
	return activity.Merge(out)
}
