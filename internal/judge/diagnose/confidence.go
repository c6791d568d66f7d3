package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Confidence says how sure it is that a problem's root is its cause.
type Confidence string

// The confidences.
const (
	Confirmed   Confidence = "confirmed" // a specific observation with a current effect and no rival
	Likely      Confidence = "likely"    // the fault is located, but one of those is missing
	SymptomOnly Confidence = "symptom"   // nothing that was observed explains it
	Risk        Confidence = "risk"      // it was measured, but nothing is seen to fail because of it
)

// Label returns the confidence as reports print it, or "" for an unknown value.
func (x Confidence) Label() string {
	return map[Confidence]string{
		Confirmed: "confirmed cause", Likely: "likely cause", SymptomOnly: "symptom only", Risk: "risk: no effect seen",
	}[x]
}

// ConfidenceOf returns the most that a measurement of the condition can give.
func ConfidenceOf(k c.Kind) Confidence {
	return [...]Confidence{trait.Symptom: SymptomOnly, trait.Located: Likely, trait.Specific: Confirmed}[trait.ClassOf(k)]
}

// assess sets the condition, confidence and candidates of each problem.
func (t *topology) assess(problems []Problem) {
	tried := map[hypothesis][]edge{}
	for i := range problems {
		p := &problems[i]
		o := p.root
		p.Condition, p.Shared = o.cause(), t.shared(*p)
		says, effect, rivals := t.precision(o), p.hasEffect(), t.rivals(o)
		switch {
		case o.blame != nil:
			p.Confidence, p.Candidates = o.blame.confidence()
			p.IsChangeProven = o.blame.proven
			if _, isProven := p.FaultInBlamedFlag(); isProven {
				p.Confidence, p.Candidates, p.IsChangeProven = Confirmed, nil, true
				continue
			}
			for _, equal := range o.blame.equal {
				p.EqualSuspects = append(p.EqualSuspects, *equal.Finding)
			}
			continue
		case says == c.Restates:
			p.Confidence = SymptomOnly
		case !effect && !o.Logged && !o.Ended():
			p.Confidence = Risk
			continue
		case says == c.NamesCause && effect && len(rivals) == 0:
			p.Confidence = Confirmed
			continue
		default:
			p.Confidence = Likely
		}
		if p.Candidates = rivals; o.Has(c.Bottleneck) && !o.Has(c.Inferred) && p.Confidence == Likely {
			continue // the latency budget has ruled out the other stages
		}
		p.Recurring = t.recurring(*p)
		// A message that suggests its cause has better next steps than the model.
		if len(rivals) == 0 && o.Kind != c.FatalError && o.Says < c.Suggests {
			p.Candidates = t.candidates(*p, tried)
		}
	}
}

// FaultInBlamedFlag returns the critical finding of a check that has read the very flag whose change is the problem's cause.
func (p Problem) FaultInBlamedFlag() (checks.Finding, bool) {
	blamed, isChange := setup.SuspectOf(p.Root)
	programs, node := Locate(p.Root)
	for _, s := range p.Symptoms {
		readers, on := Locate(s.Finding)
		namesFlag := slices.ContainsFunc(s.Values(c.FlagName), func(flag string) bool { return "--"+flag == blamed.Setting })
		isMeasured := s.Status == checks.Critical && !s.Observation.Logged && trait.ClassOf(s.Observation.Kind) == trait.Specific
		if isChange && namesFlag && isMeasured && on == node && slices.Equal(readers, programs) {
			return s.Finding, true
		}
	}
	return checks.Finding{}, false
}

// precision says how much an observation tells about the cause.
func (t *topology) precision(o *observation) c.Precision {
	says := o.Says
	if says == 0 {
		says = [...]c.Precision{trait.Symptom: c.Restates, trait.Located: c.Suggests, trait.Specific: c.NamesCause}[o.class()]
	}
	switch {
	case o.subThreshold, o.Has(c.Inferred), t.onlySinceStartup(o), o.Ended() && o.During.Approximate: // no time ties it to its effects
		return min(says, c.Suggests)
	case o.Ended() && IsDelay(o.Kind): // what goes on after a delay has ended may have another cause
		return min(says, c.Suggests)
	case says == c.GivesReason && o.class() == trait.Symptom:
		says = c.Restates // the reason is a symptom too
	case says == c.GivesReason && o.cause() == c.FatalError && o.Logged && !o.Has(c.Fatal):
		says = c.Restates // a recovered panic or the like, with no known error in it
	}
	if says == c.Restates && t.cutOff(o) {
		return c.Suggests
	}
	return says
}

// cutOff reports whether a client fails to reach a known address although every
// API server is up. That locates the fault in its configuration or its network.
func (t *topology) cutOff(o *observation) bool {
	down := prediction{source: o, kind: c.ProcessDown, scope: scope{programs: []c.Program{c.APIServer}}, steps: 1}
	return o.Kind == c.APIUnreachable && len(o.Values(c.Address)) > 0 && t.absent(&down)
}

// hasEffect reports whether something fails now: a symptom that is more than a risk, or the root itself.
func (p Problem) hasEffect() bool {
	o := p.root
	switch {
	case slices.ContainsFunc(p.Symptoms, func(s Symptom) bool {
		return s.Status.Bad() && !s.coincident && s.Observation.Kind != o.Kind && trait.HarmOf(s.Observation.Kind) != trait.Risk
	}):
		return true
	case o.Ended():
		return false
	}
	return !trait.Has(o.Kind, trait.Latent) || slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		return f.Status.Bad() && f.Has(c.Failure)
	})
}

// lookalikes lists, for a condition, those that produce the same observation while it does not hold.
var lookalikes = map[c.Kind][]suspect{
	c.WALFsyncSlow: { // etcd times an fsync by the wall clock
		{c.CPUThrottled, "", ProbeNode, "throttling by its CPU limit"},
		{c.CPUStarved, "", ProbeNode, "CPU starvation"},
		{c.CPUHigh, "", ProbeNode, "a shortage of CPU"},
		{c.MemoryLow, "", ProbeNode, "memory pressure"},
	},
	c.CertExpired: {{c.ClockSkew, "", ProbeNode, "a wrong clock"}},
	// An API server denies requests until it has read the roles.
	c.RBACDenied: {{c.APINotReady, c.APIServer, ProbeLogs, "an API server that is starting"}},
}

// rivals lists the lookalikes of a root that are in sight and not ruled out.
func (t *topology) rivals(root *observation) []Candidate {
	var out []Candidate
	at := origin(root)
	for _, x := range lookalikes[root.cause()] {
		if x.program != "" {
			at.scope = scope{programs: []c.Program{x.program}}
		}
		i := slices.IndexFunc(t.byKind[x.kind], func(o *observation) bool {
			return o.inSight() && t.covers(&at, o) && timely(o, root) &&
				!slices.ContainsFunc(t.effects(root), func(e edge) bool { return e.effect == o })
		})
		if i >= 0 {
			entity := c.Entity{Program: cmp.Or(at.programs...), Node: t.byKind[x.kind][i].node}
			out = append(out, Candidate{Kind: x.kind, Entity: entity, Description: x.description, Probe: x.probe})
		}
	}
	return out
}

// inSight reports whether a condition is present or suspected, or a sample that would have ruled it out timed out.
func (o *observation) inSight() bool {
	timedOut := o.Gap != nil && o.Gap.Cause != nil && o.Gap.Cause.Reason == collectors.Timeout
	return o.State == c.Present || o.elevated() || o.Status == checks.Info && o.Has(c.Inferred) || timedOut
}
