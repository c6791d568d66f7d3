package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A topic is what views can agree or disagree on. The past is a topic of its own.
type topic struct {
	check    checks.ID
	target   string
	recalled bool
}

// An account is all that one view says on a topic.
type account struct {
	view     *View
	findings []checks.Finding
}

// weight orders statuses for a choice between views: any result is worth more than a gap.
func weight(s checks.Status) int {
	return slices.Index([]checks.Status{checks.OutOfScope, checks.Unknown, checks.OK, checks.Info, checks.Warning, checks.Critical}, s)
}

func (a account) worst() checks.Finding {
	return slices.MaxFunc(a.findings, func(f, g checks.Finding) int { return weight(f.Status) - weight(g.Status) })
}

// reconciled returns one account of each topic, and leaves out the gaps that another view fills.
func reconciled(views []View) (out []checks.Finding) {
	ahead := map[string]time.Duration{}
	for _, v := range views {
		ahead[v.Node] = v.Ahead
	}
	var topics []topic
	accounts, byCheck := map[topic][]account{}, map[checks.ID][]account{}
	add := func(all []account, v *View, f checks.Finding) []account {
		if len(all) == 0 || all[len(all)-1].view != v {
			all = append(all, account{view: v})
		}
		all[len(all)-1].findings = append(all[len(all)-1].findings, f)
		return all
	}
	for i := range views {
		v := &views[i]
		local := map[checks.ID]bool{}
		for _, c := range v.Checks {
			local[c.ID] = judgesOwnMachine(c)
		}
		for _, f := range v.Findings {
			if v.Node != "" && suite.NamesWriter(f.Check) && views[0].Node == "" && views[0].decided(f.Check) {
				continue
			}
			f = onOneClock(v.sign(f, local[f.Check]), ahead)
			s := topic{f.Check, f.Target.String(), isRecalled(f)}
			if accounts[s] == nil {
				topics = append(topics, s)
			}
			accounts[s], byCheck[f.Check] = add(accounts[s], v, f), add(byCheck[f.Check], v, f)
		}
	}
	for _, s := range topics {
		present, past := accounts[topic{s.check, s.target, false}], accounts[topic{s.check, s.target, true}]
		isBoth := present != nil && past != nil && choose(present, views).worst().Status.Bad()
		a := choose(accounts[s], views)
		if isBoth && s.recalled {
			continue
		} else if isBoth {
			a = a.withEpisodesOf(choose(past, views).worst())
		}
		if !outdone(a, byCheck[s.check]) {
			out = append(out, a.findings...)
		}
	}
	return out
}

// withEpisodesOf gives present findings the past that another view recalls, as a single view would have done.
func (a account) withEpisodesOf(recalled checks.Finding) account {
	a.findings = slices.Clone(a.findings)
	for i, f := range a.findings {
		if len(f.Episodes) < len(recalled.Episodes) {
			a.findings[i].Episodes = recalled.Episodes
		}
	}
	return a
}

// judgesOwnMachine reports whether a check judges the machine that it runs on.
func judgesOwnMachine(c *checks.Check) bool {
	return c.Component == collectors.Host && !logs.ReadBy(c.Needs) || c == certificates.KubeconfigSelf ||
		slices.Contains(c.Needs, collectors.Any(inventory.Files))
}

// sign gives a finding its viewpoint, and ties it to that node if every node has such a target.
func (v *View) sign(f checks.Finding, local bool) checks.Finding {
	f.Viewpoint = v.Node
	if v.Node == "" || !local {
		return f
	}
	f.Target.Node = cmp.Or(f.Target.Node, v.Node)
	if f.Target.Name != v.Node {
		f.Formerly = append(slices.Clone(f.Formerly), f.Target) // a suppression without a node holds for each
		f.Target.Of = v.Node
	}
	return f
}

// onOneClock converts the times of a finding to the run's clock. Those of a message are by the clock of its node,
// whoever read it.
func onOneClock(f checks.Finding, ahead map[string]time.Duration) checks.Finding {
	by := ahead[f.Viewpoint]
	if _, node := diagnose.Locate(f); f.Observation.Logged && node != "" {
		by = ahead[cmp.Or(f.Target.Node, node)]
	}
	if by == 0 {
		return f
	}
	f.Episodes = slices.Clone(f.Episodes)
	o := &f.Observation
	times := []*time.Time{&o.During.From, &o.During.To, &o.Course.First, &o.Course.Last}
	for i := range f.Episodes {
		times = append(times, &f.Episodes[i].From, &f.Episodes[i].To)
	}
	for _, t := range times {
		if !t.IsZero() {
			*t = t.Add(-by)
		}
	}
	return f
}

// choose returns the worst account, since views differ in what they can see. It records who disagrees.
func choose(all []account, views []View) account {
	// A view with a wrong clock misjudges every age, so it only fills gaps.
	trusted := slices.DeleteFunc(slices.Clone(all), func(a account) bool { return a.view.Ahead != views[0].Ahead })
	if slices.ContainsFunc(trusted, func(a account) bool { return a.worst().Gap == nil && !a.worst().Observation.Logged }) {
		all = trusted
	}
	if slices.ContainsFunc(all, account.decidesPresent) {
		all = slices.DeleteFunc(slices.Clone(all), func(a account) bool { return a.worst().Has(function.SinceStartup) })
	}
	best := slices.MaxFunc(all, func(a, b account) int { return weight(a.worst().Status) - weight(b.worst().Status) })
	if f := best.worst(); !f.Status.Bad() || f.Observation.Logged || isRecalled(f) {
		return best
	}
	fine := slices.DeleteFunc(slices.Clone(all), func(a account) bool { return a.worst().Observation.State != condition.Absent })
	if len(fine) == 0 {
		return best
	}
	// A collector that is starved of CPU times out by itself.
	if _, node := diagnose.Locate(best.worst()); diagnose.IsUnresponsive(best.worst()) && node != best.view.Node && best.view.hasCompetitor() {
		return fine[0]
	}
	// A majority that one view sees is there, and the other view is cut off from it.
	if best.worst().Observation.Kind == condition.QuorumLost && slices.ContainsFunc(fine, best.simultaneous) {
		return fine[0].against(slices.DeleteFunc(slices.Clone(all), func(a account) bool { return !a.worst().Status.Bad() }))
	}
	best = best.against(fine)
	if f := &best.findings[0]; f.Observation.Kind == condition.ProcessDown && slices.ContainsFunc(fine, best.simultaneous) {
		f.Revise().Note(checks.NoteCaveat, "the check fails from %s, but passes from %s", ViewpointName(f.Viewpoint), ViewpointName(fine[0].view.Node))
	}
	return best
}

// decidesPresent reports whether the view measured enough in its window to replace another view's counts since startup.
// A thin window has some slow samples, which support those counts.
func (a account) decidesPresent() bool {
	f := a.worst()
	return f.Gap == nil && !f.Has(function.SinceStartup) && (f.Status.Bad() || !f.Thin)
}

// simultaneous reports whether the windows of two accounts overlap.
func (a account) simultaneous(b account) bool {
	x, y := a.view.Snapshot, b.view.Snapshot
	apart := y.At.Add(-b.view.Ahead).Sub(x.At.Add(-a.view.Ahead))
	return apart <= x.Window && -apart <= y.Window
}

// against returns the account with what the others say as evidence.
func (a account) against(others []account) account {
	var names []string
	for _, o := range others {
		names = append(names, ViewpointName(o.view.Node))
	}
	a.findings = slices.Clone(a.findings)
	for i := range a.findings {
		f := &a.findings[i]
		f.Evidence = append(slices.Clone(f.Evidence), checks.Evidence{
			Fact: host.Visits.ID, Target: f.Target, Field: "seen from",
			Value: ViewpointName(f.Viewpoint) + "; from " + checks.List(names, 4) + ": " + others[0].worst().Sentence(),
		})
	}
	return a
}

// ViewpointName names the viewpoint of a finding in a sentence.
func ViewpointName(node string) string { return cmp.Or(node, "the machine that runs ktriage") }

// outdone reports whether another view's results for the same check make an account pointless. That is for gaps, and for
// an OK about a whole component: views that see less name their targets differently.
func outdone(a account, ofCheck []account) bool {
	f := a.worst()
	own := f.Viewpoint != "" && f.Target.Node == f.Viewpoint && (f.Target.Of != "" || f.Target.Component == collectors.Host)
	return !own && slices.ContainsFunc(ofCheck, func(other account) bool {
		has := func(s checks.Status) bool {
			return slices.ContainsFunc(other.findings, func(g checks.Finding) bool { return g.Status == s })
		}
		switch worst := other.worst().Status; {
		case other.view == a.view:
			return false
		case f.Status == checks.Unknown:
			knowsBetter := !a.view.sawCluster() || f.Gap.Kind == collectors.NotCaptured || other.view.measured(f.Target.Component)
			return other.view.sawCluster() && !has(checks.Unknown) && (worst != checks.OutOfScope || knowsBetter)
		case f.Status == checks.OutOfScope:
			return f.Target.Node == "" && weight(worst) >= weight(checks.OK) && !slices.ContainsFunc(ofCheck, func(x account) bool {
				return x.view == a.view && x.worst().Status != checks.OutOfScope
			})
		}
		return f.Status == checks.OK && f.Target.Name == "" && !f.Observation.Logged && other.worst().Status.Bad() &&
			!slices.ContainsFunc(other.findings, func(g checks.Finding) bool { return g.Target.Is(f.Target) })
	})
}
