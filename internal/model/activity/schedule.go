package activity

import (
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"
)

// ParseSchedule reads a CronJob's schedule as its controller does. Without a time zone it is that of
// the controller manager, which is UTC in its image.
func ParseSchedule(schedule, zone string) (s cron.Schedule, err error) {
	defer func() {
		if r := recover(); r != nil { // the parser panics on "TZ=0"
			s, err = nil, fmt.Errorf("invalid schedule %q", schedule)
		}
	}()
	if zone == "" {
		zone = "UTC"
	}
	if !strings.Contains(schedule, "TZ") {
		schedule = "TZ=" + zone + " " + schedule
	}
	return cron.ParseStandard(schedule)
}

// OfCronJob returns the activity of a CronJob, and whether it is known to have run or may have.
func OfCronJob(j *batchv1.CronJob) (Activity, bool) {
	a := Activity{Kind: CronJob, Name: strings.TrimPrefix(j.Namespace+"/"+j.Name, "/"), Schedule: j.Spec.Schedule}
	if a.Active.From = j.CreationTimestamp.Time; j.Spec.TimeZone != nil {
		a.TimeZone = *j.Spec.TimeZone
	}
	if last := j.Status.LastScheduleTime; last != nil {
		a.Active.To = last.Time
		return a, true
	}
	// Only a manifest can have run without saying so.
	return a, a.Active.From.IsZero() && (j.Spec.Suspend == nil || !*j.Spec.Suspend)
}

// maxScheduled bounds the runs of a schedule in one period: three days of one per minute.
const maxScheduled = 4320

// runner returns a function that lists the runs that overlap a period, or nil if they cannot be known.
func (a Activity) runner() func(Run) []Run {
	if a.Schedule == "" {
		return func(in Run) (out []Run) {
			for _, r := range a.Runs {
				if r.overlaps(in) {
					out = append(out, r)
				}
			}
			return out
		}
	}
	s, err := ParseSchedule(a.Schedule, a.TimeZone)
	if _, onClock := s.(*cron.SpecSchedule); err != nil || !onClock { // "@every" counts from an unknown start
		return nil
	}
	return func(in Run) (out []Run) {
		if a.Active.From.After(in.From) {
			in.From = a.Active.From
		}
		if !a.Active.To.IsZero() && a.Active.To.Before(in.To) {
			in.To = a.Active.To
		}
		for t := s.Next(in.From.Add(-time.Second)); !t.IsZero() && !t.After(in.To) && len(out) < maxScheduled; t = s.Next(t) {
			out = append(out, Run{t, t})
		}
		return out
	}
}
