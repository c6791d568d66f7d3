package run

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/live/prometheus"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Options select a source and bound what is collected from it.
type Options struct {
	OnlyAPI bool // the command has no result without the API server, even if etcd responds

	Kube         Kubeconfig
	Etcd         live.EtcdFlags
	Prometheus   prometheus.Config
	NodeName     string
	HostRoot     string // where a remediation finds the node's files
	ForwardToken bool
	Distribution string // empty to recognise it

	MetricsAccount types.NamespacedName // see live.Config

	From         []string      // files to read instead of a cluster
	At           string        // their time, in RFC 3339
	Since, Until time.Time     // the period of their logs to diagnose; Since is also how far other runs look back
	Last         time.Duration // in place of Since: how long before Until, or before their end

	Window      time.Duration
	WindowSet   bool // --window was given
	Timeout     time.Duration
	QPS         float64
	MaxInFlight int
	Budget      live.Budget
	// IsLook marks a short look of ktriage fix. Its window may be under a second. See [Options.pace].
	IsLook bool

	Logs       bool
	LogLines   int
	LogSince   time.Duration
	NoFollowUp bool // see Spec
	// WindowGrowsFor is as in Spec.
	WindowGrowsFor func(checks.ID) bool

	Probe ProbeOptions
}

// Validate rejects invalid values before anything is dialled.
func (opts Options) Validate() error {
	past := opts.windowIsPast()
	switch {
	case opts.Window < time.Second && !opts.IsLook:
		return usererr.Usagef("--window %s is too short; it must be at least 1s", opts.Window)
	case opts.Prometheus.URL != "" && len(opts.From) > 0:
		return usererr.Usagef("--prometheus needs a live cluster and cannot be used with --from")
	case past && (opts.Window < leastPrometheus || opts.Window > mostPrometheus):
		return usererr.Usagef("--window %s: with Prometheus it must be from 2m to 24h", opts.Window)
	case !past && opts.Window > 10*time.Minute:
		return usererr.Usagef("--window %s is over 10m", opts.Window)
	case len(opts.From) > 0 && opts.Timeout <= 0:
		return usererr.Usagef("--timeout must be above 0, got %s", opts.Timeout)
	case !past && len(opts.From) == 0 && opts.Timeout <= opts.Window:
		return usererr.Usagef("--timeout %s must be longer than --window %s", opts.Timeout, opts.Window)
	case opts.QPS <= 0:
		return usererr.Usagef("--max-qps must be above 0, got %v", opts.QPS)
	case opts.Logs && opts.LogLines <= 0:
		return usererr.Usagef("--log-lines must be above 0, got %d", opts.LogLines)
	case opts.Logs && opts.LogSince < time.Second:
		return usererr.Usagef("--log-since must be at least 1s, got %s", opts.LogSince)
	case !past && opts.Budget.Time > 0 && opts.Budget.Time <= opts.Window:
		return usererr.Usagef("--budget seconds=%v must be longer than --window %s", opts.Budget.Time.Seconds(), opts.Window)
	case opts.Probe.On && len(opts.From) > 0:
		return usererr.Usagef("--probe needs a live cluster and cannot be used with files; a capture of a probe is replayed without it")
	case opts.MaxInFlight <= 0:
		return usererr.Usagef("--max-in-flight must be above 0, got %d", opts.MaxInFlight)
	}
	return opts.Probe.Validate()
}

const (
	// lookBurst is more than the requests of a diagnosis of three nodes. The usual rate would spread those over six seconds.
	lookBurst = 300
	// lookQueueWait is how long a request may wait for its turn under the default window.
	lookQueueWait = 15 * time.Second
)

// pace returns the burst and the queue wait of [live.Config]. The rate limit neither delays a look nor leaves requests out of it.
// The limit on requests in flight still protects the server, and a rate that the operator has lowered stays.
func (opts Options) pace() (burst int, queueWait time.Duration) {
	if !opts.IsLook {
		return 0, 0
	}
	if opts.QPS >= live.DefaultQPS {
		burst = lookBurst
	}
	return burst, lookQueueWait
}

// windowIsPast reports whether Window is the period to read from Prometheus. A configured
// window that is too short for that also serves runs without it, and stays the time to sample.
func (opts Options) windowIsPast() bool {
	return opts.Prometheus.URL != "" && (opts.WindowSet || opts.Window >= leastPrometheus)
}

// ValidatePeriod rejects a period that is empty, or that a live run cannot cover.
func (opts Options) ValidatePeriod(now time.Time) error {
	switch live := len(opts.From) == 0; {
	case live && !opts.Until.IsZero():
		return usererr.Usagef("--until applies to files; a live run looks back from now")
	case live && opts.Since.After(now):
		return usererr.Usagef("--since %s is in the future", opts.Since.Format(time.RFC3339))
	case !opts.Until.IsZero() && !opts.Since.Before(opts.Until):
		return usererr.Usagef("--since %s is not before --until %s",
			opts.Since.Format(time.RFC3339), opts.Until.Format(time.RFC3339))
	}
	return nil
}

// A period is what --since gave: a time, a duration or nothing.
type period struct {
	since time.Time
	last  time.Duration
}

// before returns how long before a time the period began, or 0 if there is none.
func (p period) before(t time.Time) time.Duration {
	if p.since.IsZero() {
		return p.last
	}
	return max(time.Second, t.Sub(p.since))
}

func (opts Options) logBounds() logs.Bounds {
	if !opts.Logs {
		return logs.Bounds{}
	}
	b, back := logs.Default(), period{opts.Since, opts.Last}.before(time.Now())
	b.Lines, b.SinceSeconds = opts.LogLines, int(max(opts.LogSince, back)/time.Second)
	return b
}
