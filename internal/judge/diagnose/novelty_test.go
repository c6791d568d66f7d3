package diagnose

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
)

func TestNewHarmComesFirst(t *testing.T) {
	now := time.Now()
	problem := func(id checks.ID, kind c.Kind, level impact.Level, f function.State) Problem {
		root := checks.Finding{Check: id, Status: checks.Warning, Observation: c.Observation{Kind: kind}}
		x := impact.Impact{Level: level, Function: f, IsOfWorkloads: kind == c.PodsUnschedulable || kind == c.ImageUnavailable}
		return Problem{Root: root, Condition: kind, Impact: x, root: &observation{Finding: &root}}
	}
	withSymptom := func(p Problem, kind c.Kind) Problem {
		p.Symptoms = []Symptom{{Finding: checks.Finding{Check: "symptom", Status: checks.Warning, Observation: c.Observation{Kind: kind}}}}
		return p
	}
	var (
		oldLoad     = problem("old", c.CPUStarved, impact.Degraded, function.Unknown)
		oldPod      = problem("old", c.PodsUnschedulable, impact.Limited, function.Unknown)
		oldFault    = problem("old", c.WebhookFailing, impact.Degraded, function.Impaired)
		newPod      = problem("new", c.PodsUnschedulable, impact.Limited, function.Unknown)
		newWriter   = problem("new", c.RunawayWriter, impact.Limited, function.Unknown)
		newDelay    = problem("delay", c.EtcdSlow, impact.Degraded, function.Unknown)
		newRisk     = problem("new", c.Hazard, impact.Risk, function.Unknown)
		newImage    = problem("image", c.ImageUnavailable, impact.Unmeasured, function.Unknown)
		unusedClaim = problem("claim", c.StorageClassMissing, impact.Limited, function.Unknown)
		critical    = oldLoad
		beforeEdit  = oldFault
		ended       = problem("ended", c.NoSpaceAlarm, impact.Degraded, function.Unknown)
		imminent    = problem("new", c.EndpointWrong, impact.Imminent, function.Unknown)
		oldBypass   = problem("bypass", c.WebhookSkipped, impact.Risk, function.Unknown)
	)
	unusedClaim.Root.Subject.Kind, unusedClaim.Impact.IsOfWorkloads = c.RefClaim, true
	critical.Root.Status, beforeEdit.Preexisting = checks.Critical, true
	ended.root.Course.Phase, imminent.Root.Status = c.PhaseEnded, checks.Critical
	for name, tt := range map[string]struct {
		a, b  Problem
		known time.Duration // for how long the record has had "old"; 0 if there is no record
		want  checks.ID
	}{
		"known load yields to a new pod":         {oldLoad, newPod, time.Minute, "new"},
		"and to a new risk":                      {oldLoad, newRisk, time.Minute, "new"},
		"not if it is critical":                  {critical, newPod, time.Minute, "old"},
		"nor if requests now fail":               {withSymptom(oldLoad, c.APIErrors), newPod, time.Minute, "old"},
		"a further delay does not make it new":   {withSymptom(oldLoad, c.EtcdSlow), newWriter, time.Minute, "new"},
		"a passed deadline does not renew a pod": {withSymptom(oldPod, c.WorkloadUnavailable), newWriter, time.Minute, "new"},
		"a harmless delay follows new harm":      {newDelay, newPod, time.Minute, "new"},
		"and precedes known trouble":             {oldPod, newDelay, time.Minute, "delay"},
		"an incident's first run does not age":   {oldFault, newWriter, time.Minute, "old"},
		"a day of impairment does":               {oldFault, newWriter, 24 * time.Hour, "new"},
		"but it still precedes an application":   {oldFault, newPod, 24 * time.Hour, "old"},
		"a critical risk precedes any warning":   {oldFault, imminent, 0, "new"},
		"a risk precedes a wrong image":          {newImage, newRisk, 0, "new"},
		"so does a pod that waits":               {newImage, oldPod, 0, "old"},
		"unless that is known":                   {newImage, oldPod, time.Minute, "image"},
		"of known ones, a pod that waits leads":  {oldBypass, oldPod, time.Minute, "old"},
		"a claim without pods follows a pod":     {unusedClaim, newPod, 0, "new"},
		"without a record the impact decides":    {newPod, oldLoad, 0, "old"},
		"an ended fault follows a critical one":  {ended, imminent, 0, "new"},
		"a fault before a harmful edit is old":   {beforeEdit, newWriter, 0, "new"},
	} {
		r := Run{At: now}
		if tt.known > 0 {
			r.Healthy = &healthy.Record{Problems: []healthy.Known{
				{Check: "old", Target: collectors.Target{}.String(), Status: checks.Warning, Since: now.Add(-tt.known)},
				{Check: "bypass", Target: collectors.Target{}.String(), Status: checks.Warning, Since: now.Add(-tt.known)},
			}}
		}
		got := []Problem{tt.a, tt.b}
		if r.rank(got); got[0].Root.Check != tt.want {
			t.Errorf("%s: got %s first, want %s", name, got[0].Root.Check, tt.want)
		}
	}
}
