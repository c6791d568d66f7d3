package diagnose

import (
	"cmp"
	"math"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/impact"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// rank sorts problems by novelty, then by impact, then by severity and by how good their evidence is.
func (r Run) rank(problems []Problem) {
	// Ties keep this order.
	slices.SortStableFunc(problems, func(a, b Problem) int { return compareIdentities(a.Root, b.Root) })
	impact.Sort(problems, func(p Problem) impact.Impact { return p.Impact }, func(a, b Problem) int {
		return cmp.Or(
			b.Status().Severity()-a.Status().Severity(),
			slices.Index(confidences, a.Confidence)-slices.Index(confidences, b.Confidence),
			cmp.Compare(b.root.directness(), a.root.directness()),
		)
	})
	hasBaseline := r.Healthy != nil || slices.ContainsFunc(problems, func(p Problem) bool { return p.Preexisting })
	hasDiagnosis := slices.ContainsFunc(problems, Problem.isCurrentDiagnosis)
	hasBottleneck := slices.ContainsFunc(problems, func(p Problem) bool { return p.Root.Has(c.Bottleneck) })
	for i, p := range problems {
		switch {
		case hasDiagnosis && p.isUnclassified():
			problems[i].novelty = unclassified
		case hasBottleneck && p.root.Over() && p.Status() != checks.Critical:
			problems[i].novelty = knownTrouble
		case hasBaseline:
			problems[i].novelty = r.noveltyOf(p)
		}
	}
	slices.SortStableFunc(problems, func(a, b Problem) int { return cmp.Compare(a.novelty, b.novelty) })
	var impacts []impact.Impact
	for _, p := range problems {
		impacts = append(impacts, p.Impact)
	}
	for i := 1; i < len(problems); i++ {
		problems[i].Behind = problems[i].behind(problems[i-1], impacts)
	}
}

// A Precedence says why a problem comes after another.
type Precedence string

// The precedences, in the order in which they decide.
const (
	IsUnclassified Precedence = "unclassified"
	IsIdle         Precedence = "idle"
	IsKnown        Precedence = "known"
	OnlyDelays     Precedence = "delay"
	LessImpact     Precedence = "impact"
	IsOlder        Precedence = "older"
	LessSevere     Precedence = "severity"
	LessCertain    Precedence = "confidence"
	IsEqual        Precedence = "equal"
)

var precedenceReasons = map[Precedence]string{
	IsUnclassified: "its messages are unclassified",
	IsIdle:         "nothing fails because of it now",
	IsKnown:        "it was there in the last healthy run, or before the harmful change or the present delay",
	OnlyDelays:     "it impairs no function",
	LessImpact:     "it has less impact",
	IsOlder:        "it is older, smaller or quiet now",
	LessSevere:     "it is less severe",
	LessCertain:    "its cause is less certain",
	IsEqual:        "it is otherwise equal, and less directly observed or no larger",
}

// Reason is the precedence as a clause about the later problem.
func (p Precedence) Reason() string { return precedenceReasons[p] }

// behind returns the first key of the ranking in which a problem differs from the one before it.
func (p Problem) behind(before Problem, impacts []impact.Impact) Precedence {
	switch {
	case p.novelty != before.novelty:
		return map[novelty]Precedence{newDelay: OnlyDelays, knownTrouble: IsKnown, idle: IsIdle, unclassified: IsUnclassified}[p.novelty]
	case p.Impact.Level != before.Impact.Level, p.Impact.Function != before.Impact.Function:
		return LessImpact
	case p.Impact.UrgencyAmong(impacts) != before.Impact.UrgencyAmong(impacts):
		return IsOlder
	case p.Status() != before.Status():
		return LessSevere
	case p.Confidence != before.Confidence:
		return LessCertain
	}
	return IsEqual
}

var confidences = []Confidence{Confirmed, Likely, Risk, SymptomOnly}

// directness puts a measured failure first, then a measurement that can hold without one, then messages by their rank.
func (o *observation) directness() float64 {
	switch {
	case o.Logged:
		return o.number(c.Rank)
	case trait.Has(o.Kind, trait.Latent):
		return math.MaxFloat64
	}
	return math.Inf(1)
}

// bySpecificity orders first the observation that says more about the cause.
func bySpecificity(a, b *observation) int {
	return cmp.Or(
		cmp.Compare(b.class(), a.class()),
		prefer(!a.Logged, !b.Logged),
		cmp.Compare(b.number(c.Rank), a.number(c.Rank)),
	)
}

// compareRoots orders observations by how well each would head a problem.
func compareRoots(a, b *observation) int {
	return cmp.Or(compareEvidence(a, b), cmp.Compare(a.index, b.index))
}

// sortRoots orders roots as compareRoots does. Of equals, one with a critical effect on its node heads its siblings.
func (t *topology) sortRoots(roots []*observation, tree tree) {
	critical := map[*observation]bool{}
	for _, o := range t.all {
		if o.Status == checks.Critical && o.node != "" && o.node == tree.root(o).node {
			critical[tree.root(o)] = true
		}
	}
	slices.SortStableFunc(roots, func(a, b *observation) int {
		return cmp.Or(compareEvidence(a, b), prefer(critical[a], critical[b]), cmp.Compare(a.index, b.index))
	})
}

func compareEvidence(a, b *observation) int {
	return cmp.Or(
		bySpecificity(a, b),
		cmp.Compare(b.Status.Severity(), a.Status.Severity()),
		prefer(a.Has(c.Leader), b.Has(c.Leader)),
		prefer(a.Has(c.WritePath), b.Has(c.WritePath)),
		prefer(a.node != "", b.node != ""), // an instance says more than the address that it shares
	)
}

// prefer orders true before false.
func prefer(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
