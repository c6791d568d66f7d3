package controllers

import (
	"time"

	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/activity"
)

// long is how long a Job may be at work before that is worth a word.
// Source: kubernetes-mixin, KubeJobNotCompleted.
const long = 12 * time.Hour

// Jobs are those that no controller has begun, or whose ended pods it does not
// count.
var Jobs = newLoop("jobs", "Jobs that have not started, have uncounted terminated pods, or do not finish", "Job", "job",
	func() looker {
		return each[*batchv1.Job](func(l *Loop, o *batchv1.Job, now time.Time) {
			switch {
			case o.Spec.ManagedBy != nil && *o.Spec.ManagedBy != batchv1.JobControllerName, suspended(o), ended(o):
				// somebody else's, put off, or done
			case o.Status.StartTime == nil:
				since := changed(o, false) // a Job may have been put off until then
				if since.IsZero() {
					since = o.CreationTimestamp.Time
				}
				l.behind(o, now, since)
			case uncounted(o) && unchanged(o, now) > Patience:
				l.behind(o, now, changed(o, true))
			default:
				if age := now.Sub(o.Status.StartTime.Time); age > long && o.Spec.ActiveDeadlineSeconds == nil {
					l.hold(o, "not finished yet", age)
				}
			}
		})
	}, collectors.ListOf("/apis/batch/v1/jobs"))

func suspended(o *batchv1.Job) bool { return o.Spec.Suspend != nil && *o.Spec.Suspend }

func ended(o *batchv1.Job) bool {
	for _, c := range o.Status.Conditions {
		if (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == "True" {
			return true
		}
	}
	return false
}

// uncounted reports whether pods have ended whose finalizers the controller has
// not taken away yet. It does so in two writes, one right after the other.
func uncounted(o *batchv1.Job) bool {
	u := o.Status.UncountedTerminatedPods
	return u != nil && len(u.Succeeded)+len(u.Failed) > 0
}

// CronJobs are those that were not started at their times.
var CronJobs = newLoop("cronjobs", "the CronJobs whose last times went by without a Job", "CronJob", "cronjob",
	func() looker {
		return each[*batchv1.CronJob](func(l *Loop, o *batchv1.CronJob, now time.Time) {
			if o.Spec.Suspend != nil && *o.Spec.Suspend {
				return
			}
			zone := ""
			if o.Spec.TimeZone != nil {
				zone = *o.Spec.TimeZone
			}
			schedule, err := activity.ParseSchedule(o.Spec.Schedule, zone)
			if err != nil {
				l.hold(o, "an unsupported schedule", 0)
				return
			}
			since := o.CreationTimestamp.Time
			if t := o.Status.LastScheduleTime; t != nil {
				since = t.Time
				if l.NextDue == nil {
					l.NextDue = map[string]time.Time{}
				}
				l.NextDue[id(o)] = schedule.Next(since)
			}
			if o.Spec.ConcurrencyPolicy == batchv1.ForbidConcurrent && len(o.Status.Active) > 0 {
				if due := schedule.Next(since); !due.IsZero() && now.Sub(due) > RoutineHold {
					l.hold(o, "its Job "+o.Status.Active[0].Name+" is still active, and concurrencyPolicy is Forbid", now.Sub(due)).SkipsWork = true
				}
				return
			}
			if t := changed(o, false); t.After(since) {
				since = t // it may have been suspended, or had another schedule
			}
			if first, n := missed(schedule, since, now); n >= misses {
				l.behind(o, now, first)
			}
		})
	}, collectors.ListOf("/apis/batch/v1/cronjobs"))

// misses are the times in a row at which nothing was started from which on it
// is no chance: whatever hour it is there, and for whatever reason one was left
// out.
const misses = 3

// horizon is how far back missed times are looked for.
const horizon = 400 * 24 * time.Hour

// missed counts the times after since at which a schedule was due and that are
// over for longer than Patience, up to misses, and returns the first.
func missed(schedule cron.Schedule, since, now time.Time) (first time.Time, n int) {
	if now.Sub(since) > horizon {
		since = now.Add(-horizon)
	}
	first = schedule.Next(since)
	for t := first; !t.IsZero() && t.Before(now.Add(-Patience)) && n < misses; t = schedule.Next(t) {
		n++
	}
	return first, n
}
