package ending

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// Evidence is what a run knows beside its findings.
type Evidence struct {
	// Start is when the measurements began. It is zero for loose files.
	Start time.Time
	// HasAllPods reports whether a workload, such as "replicaset/shop/web", lacks no pods. It is nil if that is not known.
	HasAllPods func(workload string) bool
}

// ByState ends the messages that the run's measurements, successes and objects rule out.
func (e Evidence) ByState(findings []checks.Finding) []checks.Finding {
	known := &facts{Evidence: e, all: findings, measured: measurements(findings)}
	out := known.apply(measurement, findings)
	known.successes = diagnose.SuccessesAmong(out)
	return known.apply(workload, known.apply(success, out))
}

// ByLatency ends the earlier delays and timeouts, if the window shows that requests are fast again. Silence would need longer to tell.
func (e Evidence) ByLatency(findings []checks.Finding, speeds Speeds) []checks.Finding {
	return (&facts{Evidence: e, speeds: speeds}).apply(latency, findings)
}

// ByCause ends the messages that stopped together with the cause of their problem.
func ByCause(findings []checks.Finding, problems []diagnose.Problem) []checks.Finding {
	return (&facts{problems: problems}).apply(cause, findings)
}

// facts hold what the rules of one source read.
type facts struct {
	Evidence
	all       []checks.Finding
	measured  map[c.Kind][]*checks.Finding
	successes diagnose.Successes
	speeds    Speeds
	problems  []diagnose.Problem
}

// A trouble is a warning or critical finding that a rule may end.
type trouble struct {
	*checks.Finding
	*facts
	index  int // in the findings
	kind   c.Kind
	course c.Course
}

// apply returns a copy of the findings, revised by the rules of a source.
func (known *facts) apply(from source, findings []checks.Finding) []checks.Finding {
	out := slices.Clone(findings)
	for i := range out {
		f := &out[i]
		if !f.Status.Bad() {
			continue
		}
		t := trouble{f, known, i, f.Observation.Kind, f.Observation.Course}
		if from == measurement && t.isSlight() {
			f.Marks = append(slices.Clone(f.Marks), string(impact.Slight))
			continue
		}
		n := slices.IndexFunc(table, func(r rule) bool { return r.source == from && r.about(t) && r.evidence(t) })
		if n < 0 {
			continue
		}
		reason := table[n].reason
		if from == success {
			worked, _ := known.successes.Since(i)
			reason = strings.Replace(reason, "{function}", worked.Function.Label(), 1)
		}
		if table[n].pauses && t.recurs() {
			revise.Pause(f, reason)
		} else {
			revise.End(f, reason)
		}
	}
	return out
}

func (t trouble) recurs() bool { return t.course.Phase == c.PhaseRecurring }

// silence is the time from the last occurrence to the start of the measurements.
func (t trouble) silence() time.Duration { return t.Start.Sub(t.course.Last) }

func (t trouble) node() string {
	_, node := diagnose.Locate(*t.Finding)
	return node
}
