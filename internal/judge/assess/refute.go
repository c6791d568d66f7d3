package assess

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/impact"
	"github.com/ktriage/ktriage/internal/model/timeline"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// watchRetry is the longest back-off of client-go's reflector: 30 s, and as much jitter.
const watchRetry = time.Minute

// Refute ends the messages whose condition a later measurement of the same entity rules out.
// The measurements began at a time, which is zero for loose files; same reports whether one is about a message's entity.
//
// One sample disproves a state, such as an alarm. A rate or a latency may come and go, so it
// ends a message only after some silence, and never one that recurs. A process that runs
// again ends the errors of its earlier run. Loose files do not say which of a message and a
// measurement is later, so there only a restart in the log or a Ready node counts.
func Refute(findings []checks.Finding, at time.Time, same func(message, measurement *checks.Finding) bool) []checks.Finding {
	measured := map[c.Kind][]*checks.Finding{}
	for i := range findings {
		if f := &findings[i]; !f.Observation.Logged && f.Status != checks.OutOfScope && !f.Observation.Ended() {
			measured[f.Observation.Kind] = append(measured[f.Observation.Kind], f)
		}
	}
	ruledOut := func(f *checks.Finding, kinds ...c.Kind) (absent bool) {
		mayHang := func(m *checks.Finding) bool { return m.Has(c.InstancesUnseen) && same(f, m) }
		if slices.Contains(kinds, c.ProcessDown) && slices.ContainsFunc(measured[c.NoLeader], mayHang) {
			return false
		}
		for _, k := range kinds {
			for _, m := range measured[k] {
				if !same(f, m) {
					continue
				}
				if m.Observation.State != c.Absent && (m.Status != checks.Info || m.Has(c.InGrace)) {
					return false
				}
				absent = absent || m.Observation.State == c.Absent
			}
		}
		return absent
	}
	out := slices.Clone(findings)
	for i := range out {
		f := &out[i]
		x, k := f.Observation.Course, f.Observation.Kind
		silence := at.Sub(x.Last) // an undated line that was read from its node is older than the run
		later := !at.IsZero() && silence >= 0 && (!x.Last.IsZero() || f.Observation.Entity.Node != "")
		// Damage to the data outlasts a restart.
		restarted := f.Has(c.Previous) && !f.Has(c.Split) && (f.Has(c.Fatal) || f.Status != checks.Critical) && (at.IsZero() || silence > timeline.Settle)
		exited := later && silence > timeline.Settle && (f.Has(c.Fatal) || k == c.ProcessRestarting)
		switch {
		case !f.Observation.Logged || !f.Status.Bad() || f.Has(timeline.Recalled):
			continue
		case !at.IsZero() && x.Last.After(at) && x.Phase != c.PhaseRecurring && slight(f) && withinLimits(f, measured[k], same):
			f.Marks = append(slices.Clone(f.Marks), string(impact.Slight))
			continue
		case later && trait.Has(k, trait.Refutable) && ruledOut(f, k):
			x.Reason = "the present state rules it out"
		case later && k == c.NoSpaceAlarm && !slices.ContainsFunc(measured[k], bad) && slices.ContainsFunc(measured[c.ProcessUnhealthy], withoutAlarm):
			x.Reason = "etcd passes a health check that an alarm fails"
		case later && f.Has(c.Denied) && f.Has(c.OnRead) && !x.Last.IsZero() && silence > watchRetry && !f.Has(c.Previous) && ruledOut(f, c.ProcessDown):
			x.Reason = "the process would have retried and been denied again by now" // an API server denies requests while it starts
		case f.Has(c.Ongoing): // its next line may be yet to come
			continue
		case later && k == c.ConversionFailing && len(measured[k]) == 0 && slices.ContainsFunc(findings, noConverter):
			x.Reason = "no CRD needs a conversion webhook any more"
		case k == c.CNINotReady && (later || at.IsZero()) && ruledOut(f, c.NodeNotReady):
			x.Reason = "the node is Ready"
		case x.Phase == c.PhaseRecurring:
			if later && !f.Has(c.Fatal) && !trait.Has(k, trait.Heterogeneous) && ruledOut(f, k) {
				x.Dormant = true
				timeline.SetCourse(f, x)
			}
			continue
		case (restarted || exited) && ruledOut(f, c.ProcessDown, c.KubeletDown, c.ProcessRestarting, c.ProcessUnhealthy):
			x.Reason = "the process has since started and is healthy"
		case !later || silence <= timeline.Settle || f.Status == checks.Critical:
			continue
		case f.Has(c.Refused) && !f.Has(c.Fatal) && slices.ContainsFunc(measured[c.ProcessDown], answersAt(f.Values(c.Address))):
			x.Reason = "that address answers again"
		case !trait.Has(k, trait.Heterogeneous) && !f.Has(c.Fatal) && ruledOut(f, k):
			x.Reason = "a later measurement does not show it"
		default:
			continue
		}
		x.Phase = c.PhaseEnded
		timeline.SetCourse(f, x)
	}
	return out
}

// EndBySuccess ends a message about a function that worked some time after it. One that recurs is expected back.
func EndBySuccess(f *checks.Finding, g function.Function, at time.Time) {
	if x := f.Observation.Course; x.Phase == c.PhaseOngoing && !f.Has(timeline.Floating) && !x.Last.IsZero() && at.Sub(x.Last) > timeline.Settle {
		x.Phase, x.Reason = c.PhaseEnded, "the function "+g.Label()+" has worked since"
		timeline.SetCourse(f, x)
	}
}

// slight reports whether a message is about delays of under a second.
func slight(f *checks.Finding) bool {
	latency, ok := f.Measured(c.Latency)
	return ok && latency < 1 && f.Status != checks.Critical
}

// withinLimits reports whether a message's entity was measured, and no measurement failed or is missing.
func withinLimits(f *checks.Finding, measurements []*checks.Finding, same func(message, measurement *checks.Finding) bool) bool {
	own := slices.DeleteFunc(slices.Clone(measurements), func(m *checks.Finding) bool { return !same(f, m) })
	return len(own) > 0 && !slices.ContainsFunc(own, func(m *checks.Finding) bool { return m.Status != checks.OK && m.Status != checks.Info })
}

func bad(m *checks.Finding) bool          { return m.Status.Bad() }
func withoutAlarm(m *checks.Finding) bool { return m.Has(c.NoAlarm) }

// noConverter matches the finding of a view that listed the CRDs and had none to judge. A node's own view may lack that list.
func noConverter(m checks.Finding) bool {
	return m.Observation.Kind == c.ConversionFailing && !m.Observation.Logged && m.Status == checks.OutOfScope && m.Gap != nil && m.Gap.Kind == "" && m.Gap.URL == ""
}

// EndCreations ends the messages about rejected pods of the workloads that have all their pods now.
func EndCreations(findings []checks.Finding, complete func(workload string) bool) []checks.Finding {
	out := slices.Clone(findings)
	for i := range out {
		f := &out[i]
		if by := f.Values(c.Creator); len(by) == 1 && f.Status.Bad() && f.Observation.Course.Phase != c.PhaseRecurring && complete(by[0]) {
			x := f.Observation.Course
			x.Phase, x.Reason = c.PhaseEnded, "its workload lacks no pods now"
			timeline.SetCourse(f, x)
		}
	}
	return out
}

// Loopback reports whether a host:port address is a loopback one, and so names a different server on each node.
func Loopback(address string) bool {
	return strings.HasPrefix(address, "127.") || strings.HasPrefix(address, "[::1]")
}

// answersAt matches a process that responded at one of the addresses.
func answersAt(addresses []string) func(*checks.Finding) bool {
	return func(m *checks.Finding) bool {
		return m.Observation.State == c.Absent && slices.ContainsFunc(m.Values(c.Address), func(address string) bool {
			return slices.Contains(addresses, address) && !Loopback(address)
		})
	}
}

// EndWith ends a message that stopped when its cause did. Alone, its silence may be too short to tell.
func EndWith(f *checks.Finding, cause c.Course) {
	x := f.Observation.Course
	if x.Dormant && cause.Dormant {
		return
	}
	if f.Observation.Logged && f.Status.Bad() && !f.Has(c.Fatal) && !x.Last.IsZero() && x.Last.Sub(cause.Last) <= timeline.Settle {
		x.Phase, x.Reason = c.PhaseEnded, "it stopped with its cause"
		timeline.SetCourse(f, x)
	}
}
