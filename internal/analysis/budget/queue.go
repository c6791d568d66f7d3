package budget

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

// queuesIn returns the budget of each controller manager's most loaded workqueue, and of each scheduler.
func queuesIn(s *collectors.Snapshot) (all []Budget) {
	managers, _ := controllers.WorkQueues.Answers(s)
	for _, m := range managers {
		throttle, _ := controllers.Elected.Throttle.Of(s, m.Target)
		if q, ok := MostLoaded(m.Value); ok && q.Work.Window.Count > 0 {
			work := q.Work.Window.Mean()
			limited := work * LimiterShare(m.Value, throttle)
			all = append(all, Budget{
				Work: Sync, Target: m.Target, Queue: q.Name, Count: q.Work.Window.Count, Seconds: q.Wait.Window.Mean() + work,
				Parts: []StageTime{{Stage: Waiting, Seconds: q.Wait.Window.Mean()}, {Stage: RateLimiter, Seconds: limited}, {Stage: Working, Seconds: work - limited}},
			})
		}
	}
	schedulers, _ := scheduler.PodLatency.Answers(s)
	for _, x := range schedulers {
		attempts, _ := scheduler.AttemptLatency.Of(s, x.Target)
		if pods := x.Value.Window; pods.Count > 0 && attempts.Window.Count > 0 {
			throttle, _ := scheduler.Elected.Throttle.Of(s, x.Target)
			all = append(all, ofScheduling(x.Target, pods, attempts.Window, throttle.Window))
		}
	}
	return all
}

func ofScheduling(t collectors.Target, pods, attempts, throttle metrics.Histogram) Budget {
	work := attempts.Mean()
	limited := min(work, throttle.Sum/attempts.Count) // an attempt includes its binding
	return Budget{
		Work: Schedule, Target: t, Count: pods.Count, Seconds: pods.Mean(),
		Parts: fitted(pods.Mean(), Waiting, StageTime{Stage: RateLimiter, Seconds: limited}, StageTime{Stage: Working, Seconds: work - limited}),
	}
}

// MostLoaded returns the deepest workqueue, or of equally deep ones that whose workers were busiest.
func MostLoaded(q controllers.Queues) (controllers.Queue, bool) {
	if len(q.By) == 0 {
		return controllers.Queue{}, false
	}
	return slices.MaxFunc(q.By, func(a, b controllers.Queue) int {
		return cmp.Or(cmp.Compare(a.Depth, b.Depth), cmp.Compare(a.Work.Window.Sum, b.Work.Window.Sum))
	}), true
}

// LimiterShare is how much of all workers' time went to the client rate limiter, whose metric names no controller.
func LimiterShare(q controllers.Queues, throttle metrics.Latency) float64 {
	worked := 0.0
	for _, x := range q.By {
		worked += x.Work.Window.Sum
	}
	if worked == 0 {
		return 0
	}
	return min(1, throttle.Window.Sum/worked)
}

// TimeToDrain is how long a workqueue takes to empty at the rate of the window. It is false if the queue did not shrink.
func TimeToDrain(q controllers.Queue, window time.Duration) (time.Duration, bool) {
	if q.Depth >= q.DepthBefore {
		return 0, false
	}
	return time.Duration(q.Depth / (q.DepthBefore - q.Depth) * float64(window)).Round(time.Second), true
}
