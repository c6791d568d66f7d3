package evidence

import (
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/internal/model/activity"
)

// Manifests, rows and Events show too little of a CronJob for the checks, but enough of when it runs.

const maxActivities = 20_000

func (e *Evidence) addActivity(a activity.Activity, ok bool) {
	if ok && len(e.offline.Activities) < maxActivities {
		e.offline.Activities = append(e.offline.Activities, a)
	}
}

// noteSchedule keeps the schedule in a row or a description. Their ages are too coarse to bound it.
func (e *Evidence) noteSchedule(ref objectRef, s shown) {
	j := &batchv1.CronJob{Spec: batchv1.CronJobSpec{
		Schedule: s.get("SCHEDULE"), TimeZone: new(s.get("TIMEZONE") + s.get("TIME ZONE")), Suspend: new(strings.EqualFold(s.get("SUSPEND"), "true")),
	}}
	j.Namespace, j.Name = ref.namespace, ref.name
	if j.Spec.Schedule != "" && s.fields["LAST SCHEDULE"] != "<none>" && s.fields["LAST SCHEDULE TIME"] != "<unset>" {
		e.addActivity(activity.OfCronJob(j))
	}
}

// noteJobCreated reads the Event "Created job NAME-N" of a CronJob. N is the scheduled time, in minutes since 1970.
func (e *Evidence) noteJobCreated(m *message) {
	suffix, ok := strings.CutPrefix(m.Text, "Created job "+m.ref.name+"-")
	minutes, err := strconv.ParseInt(suffix, 10, 32)
	if !ok || err != nil || len(suffix) != 8 { // before 1.21 it is in seconds
		return
	}
	// Events are kept for an hour by default, so the runs of that long are known.
	at := time.Unix(minutes*60, 0).UTC()
	e.addActivity(activity.Activity{
		Kind: activity.CronJob, Name: strings.TrimPrefix(m.ref.namespace+"/"+m.ref.name, "/"),
		Runs: []activity.Run{{From: at, To: at}}, Known: activity.Run{From: at.Add(-time.Hour / 2), To: at.Add(time.Hour / 2)},
	}, true)
}
