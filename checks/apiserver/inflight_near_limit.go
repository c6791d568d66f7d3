package apiserver

import (
	_ "embed"
	"fmt"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed inflight_near_limit.md
var inflightNearLimitDoc string

// InflightNearLimit looks for instances that execute nearly as many requests at
// a time as they may.
var InflightNearLimit = &checks.Check{
	ID:        "apf-inflight-near-limit",
	Component: collectors.APIServer,
	Title:     "API servers are far from their limit of requests in flight",
	Doc:       inflightNearLimitDoc,
	Observes:  condition.SeatsExhausted,
	Needs:     []collectors.Any{apiserver.Fairness, apiserver.CommandLines, apiserver.Terminations},
	Remedies: []checks.Remedy{
		{
			Title:   "list the requests in flight and their users",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1'",
			Risk:    checks.ReadOnly,
		},
		raiseInflight,
	},
	Thresholds: []*checks.Threshold{inflightAdviceAt, inflightWarnAt, inflightUrgentAt},
	Run:        inflightNearLimit,
}

var inflightFlags = []string{"max-requests-inflight", "max-mutating-requests-inflight"}

var raiseInflight = checks.Remedy{
	Title:   "raise --max-requests-inflight and --max-mutating-requests-inflight",
	Command: "{flags kube-apiserver --max-requests-inflight, --max-mutating-requests-inflight}",
	Risk:    checks.Disruptive,
	Where:   effect.EachControlPlaneNode,
	If:      "the node has CPU and memory to spare",
}

const (
	inflightRejections = 10 // in the window; clients retry a few unnoticed
	// No public source: both end at warning.
	inflightWarn   = 0.80
	inflightUrgent = 0.95
	inflightSource = "project default"
	// inflightAdvice is from when on limits that somebody lowered are worth a
	// word: the defaults would leave as much again.
	inflightAdvice = 0.50
	// Source: kube-apiserver, --max-requests-inflight and
	// --max-mutating-requests-inflight.
	defaultReading  = 400
	defaultMutating = 200
)

var (
	inflightAdviceAt = checks.NewThreshold("info", checks.InRatio, inflightAdvice, "of the requests that may be in flight", inflightSource)
	inflightWarnAt   = checks.NewThreshold("warn", checks.InRatio, inflightWarn, "of the requests that may be in flight", inflightSource)
	inflightUrgentAt = checks.NewThreshold("urgent", checks.InRatio, inflightUrgent, "of the requests that may be in flight", inflightSource)
)

func inflightNearLimit(p *checks.Pass) {
	for t, f := range checks.Each(p, apiserver.Fairness) {
		reading, mutating, told := limits(p, t)
		if len(f.Levels) == 0 && rejectsAtLimit(p, t) {
			continue
		}
		type use struct {
			what, from string
			n, limit   float64
		}
		all := f.Inflight.Reading + f.Inflight.Mutating
		uses := []use{{"requests", "apiserver_flowcontrol_nominal_limit_seats", all, f.Seats()}}
		if len(f.Levels) == 0 { // then each kind has a limit of its own
			uses = []use{{"reading requests", "--max-requests-inflight", f.Inflight.Reading, reading}, {"mutating requests", "--max-mutating-requests-inflight", f.Inflight.Mutating, mutating}}
		}
		worst, used := uses[0], 0.0
		for _, u := range uses {
			if u.limit > 0 && u.n/u.limit >= used {
				worst, used = u, u.n/u.limit
			}
		}
		if worst.limit <= 0 {
			p.OK(t, "%.0f requests in flight, without a limit", all).Number("inflight", all)
			continue
		}
		status, limit := checks.OK, p.At(inflightWarnAt)
		switch {
		case used >= p.At(inflightUrgentAt):
			status, limit = checks.Warning, p.At(inflightUrgentAt)
		case used >= p.At(inflightWarnAt):
			status = checks.Warning
		case used >= p.At(inflightAdviceAt) && told && reading+mutating < defaultReading+defaultMutating:
			status, limit = checks.Info, p.At(inflightAdviceAt)
		}
		threshold := checks.CountOf(limit*worst.limit).As("%s of %.0f", checks.Percent(limit), worst.limit)
		v := p.Judge(t, status, "%.0f of at most %.0f %s are in flight (%s)", worst.n, worst.limit, worst.what, checks.Percent(used)).
			SawAmount(apiserver.Fairness, "in flight", checks.CountOf(worst.n), threshold, inflightSource).
			SawAmount(apiserver.Fairness, "limit", checks.CountOf(worst.limit), checks.NoLimit, worst.from).
			Measure(condition.Used, used).Number("inflight", all)
		if status != checks.OK && told {
			v.Note(checks.NoteReason, "%s", chosen(reading, mutating)).With(condition.FlagName, inflightFlags...)
		}
	}
}

// rejectsAtLimit reports an instance without APF that terminates requests with 429.
// Only the max-in-flight filter does that, and the gauge can miss the bursts.
func rejectsAtLimit(p *checks.Pass, t collectors.Target) bool {
	terminated, gap := checks.Of(p, apiserver.Terminations, t)
	n, basis := count(terminated, apiserver.Row.Throttled)
	if gap != nil || basis != checks.OverWindow || n < inflightRejections {
		return false
	}
	flags := "the limit is set by --max-requests-inflight or --max-mutating-requests-inflight"
	if reading, mutating, told := limits(p, t); told && (reading != defaultReading || mutating != defaultMutating) {
		flags = chosen(reading, mutating)
	}
	p.Warn(t, "the in-flight limit is reached with APF disabled, and this limit alone rejected %s in %s",
		checks.Count(n, "request"), checks.Span(terminated.Elapsed)).
		Note(checks.NoteReason, "%s", flags).With(condition.FlagName, inflightFlags...).
		SawAmount(apiserver.Terminations, "rejected", checks.CountOf(n), checks.CountOf(inflightRejections), inflightSource).
		Observes(condition.APFRejecting).OnlyRemedy(raiseInflight)
	return true
}

// chosen says, of limits that are used, what they are and whether somebody chose
// them.
func chosen(reading, mutating float64) string {
	words := "equal to the default total"
	switch all := reading + mutating; {
	case all < defaultReading+defaultMutating:
		words = fmt.Sprintf("below the default total of %d", defaultReading+defaultMutating)
	case all > defaultReading+defaultMutating:
		words = fmt.Sprintf("above the default total of %d", defaultReading+defaultMutating)
	}
	return fmt.Sprintf("--max-requests-inflight=%.0f and --max-mutating-requests-inflight=%.0f are together %s", reading, mutating, words)
}

// limits are those on an instance's command line. Where the instance cannot be
// told apart they are those of all, if they are the same. Without a command line
// they are the defaults, and not told.
func limits(p *checks.Pass, t collectors.Target) (reading, mutating float64, told bool) {
	reading, mutating = defaultReading, defaultMutating
	answers, _ := checks.All(p, apiserver.CommandLines)
	for _, a := range answers {
		if a.Gap != nil || t.Name != "" && !a.Target.Is(t) {
			continue
		}
		r, m := limit(a.Value, "max-requests-inflight", defaultReading), limit(a.Value, "max-mutating-requests-inflight", defaultMutating)
		if told && (r != reading || m != mutating) {
			return defaultReading, defaultMutating, false
		}
		reading, mutating, told = r, m, true
	}
	return reading, mutating, told
}

func limit(f apiserver.Flags, name string, otherwise float64) float64 {
	if v, err := strconv.ParseFloat(f.Get(name, ""), 64); err == nil && v >= 0 {
		return v
	}
	return otherwise
}
