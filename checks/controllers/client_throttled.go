package controllers

import (
	_ "embed"
	"fmt"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed client_throttled.md
var clientThrottledDoc string

// ClientThrottled looks for controller managers that hold themselves back.
var ClientThrottled = &checks.Check{
	ID:        "kcm-client-throttled",
	Component: collectors.Controllers,
	Title:     "no controller manager is throttled by its client rate limit",
	Doc:       clientThrottledDoc,
	Observes:  condition.ClientThrottled,
	Needs:     []collectors.Any{controllers.Elected.Throttle, controllers.Elected.Leads, controllers.Elected.Instances, controllers.WorkQueues, cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title:   "raise --kube-api-qps and --kube-api-burst; this restarts the controller manager",
			Command: "{flags kube-controller-manager --kube-api-qps, --kube-api-burst}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Run: clientThrottled,
}

// throttleLimit is experience; no number is published.
var throttleLimit = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: expertLimit}

// defaultQPS is that of --kube-api-qps, which each controller has to itself.
const defaultQPS = 20

// shortDrain is the time in which a new leader's backlog delays nobody for long (heuristic).
const shortDrain = 30 * time.Second

// A rateLimit is the --kube-api-qps of an instance.
type rateLimit struct {
	qps    float64
	source string // empty if its flags are unknown
}

func rateLimitOf(p *checks.Pass, t collectors.Target) rateLimit {
	instances, _ := checks.One(p, cluster.Instances) // a managed cluster shows none
	for _, i := range instances {
		if i.Role != cluster.RoleControllers || i.Name() != t.Name || len(i.Flags) == 0 {
			continue
		}
		if qps, err := strconv.ParseFloat(i.Flags["kube-api-qps"], 64); err == nil && qps > 0 {
			return rateLimit{qps, "set on its command line"}
		}
		return rateLimit{defaultQPS, "the default"}
	}
	return rateLimit{qps: defaultQPS}
}

func (l rateLimit) String() string {
	if l.source == "" {
		return "--kube-api-qps"
	}
	return fmt.Sprintf("--kube-api-qps=%g (%s)", l.qps, l.source)
}

// holdsBack reports whether the limit sets the pace of work that waits. While a token bucket has tokens, nobody waits for it.
func (l rateLimit) holdsBack(throttle metrics.Latency, backlog bool) bool {
	wait := throttle.Window.Mean()
	return l.isReached(throttle) && wait >= 0.5/l.qps && (backlog || wait >= throttleLimit.Seconds)
}

// isReached goes by the waits if the limit is not known: it is reached if, on average, a request was always waiting for it.
func (l rateLimit) isReached(throttle metrics.Latency) bool {
	seconds := throttle.Elapsed.Seconds()
	isAlwaysAwaited := l.source == "" && throttle.Window.Sum >= seconds
	return seconds > 0 && (throttle.Window.Count >= 0.8*l.qps*seconds || isAlwaysAwaited)
}

func clientThrottled(p *checks.Pass) {
	for t, l := range leases.EachRunning(p, controllers.Elected, controllers.Elected.Throttle) {
		limit := rateLimitOf(p, t)
		queues, _ := checks.Of(p, controllers.WorkQueues, t) // without them, only long delays count
		deepest, _ := budget.MostLoaded(queues)
		hasBacklog := deepest.Depth > depthWarn
		lead, gap := checks.Of(p, controllers.Elected.Leads, t)
		isNewLeader := gap == nil && lead.Leads && initialSync(lead.Since)
		left, drains := budget.TimeToDrain(deepest, queues.Elapsed)
		keepsWorkWaiting := hasBacklog && limit.holdsBack(l, hasBacklog) && (!drains || left >= shortDrain)
		if isNewLeader && limit.qps >= defaultQPS && !keepsWorkWaiting {
			p.Nothing(t, "became leader only %s ago and is in its initial sync", checks.Span(lead.Since))
			continue
		}
		v := checks.JudgeLatency(l, throttleLimit)
		if v.Status == checks.Unknown {
			p.Nothing(t, "sent no request in the window")
			continue
		}
		var out *checks.Verdict
		switch {
		case limit.holdsBack(l, hasBacklog):
			out = p.Warn(t, "the client rate limit of %s is reached, so each request waits %s", limit, checks.Seconds(l.Window.Mean())).
				Flag(condition.Failure)
		case v.Status.Bad() && limit.isReached(l): // or else the flags that were read are not those in effect
			out = p.Judge(t, v.Status, "client-side throttling delay %s", threshold.DescribeLatency(v, "request")).Note(checks.NoteReason, "the limit is %s", limit)
		default:
			out = p.Judge(t, v.Status, "client-side throttling delay %s", threshold.DescribeLatency(v, "request"))
		}
		if out.Status.Bad() && hasBacklog {
			out.WithEffect("%s", backlog(deepest, queues.Elapsed))
		}
		if out.Status.Bad() && isNewLeader && limit.qps >= defaultQPS {
			out.Note(checks.NoteCaveat, "this controller manager became leader %s ago, so the backlog may be that of its initial sync", checks.Span(lead.Since))
		}
		out.SawAmount(controllers.Elected.Throttle, "p99", checks.SecondsOf(v.P99.Value).As("%s", checks.Quantile(v.P99)), checks.SecondsOf(throttleLimit.Seconds), throttleLimit.Source).
			SawAmount(controllers.Elected.Throttle, "above the limit", checks.RatioOf(v.Above/v.Count).As("%.0f of %.0f", v.Above, v.Count),
				checks.RatioOf(throttleLimit.Share), "").
			Measure(condition.Latency, v.P99.Value)
		timeline.Measured(out, v.Basis)
		if !limit.holdsBack(l, hasBacklog) {
			out.SampledLatency(v)
		}
	}
}
