package diagnose

import (
	"cmp"
	"math"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/order"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A rankingKey orders two problems by one property. It also gets the impacts of all problems.
type rankingKey struct {
	name    string
	compare func(a, b Problem, all []impact.Impact) int
	behind  Precedence // of the later problem; empty if its concern says why
}

// rankingKeys order problems. The first key in which two differ decides.
var rankingKeys = []rankingKey{
	{"severity", func(a, b Problem, _ []impact.Impact) int { return b.Status().Severity() - a.Status().Severity() }, LessSevere},
	{"background", func(a, b Problem, _ []impact.Impact) int {
		return order.TrueFirst(!a.isBackground(), !b.isBackground())
	}, IsKnown},
	{"concern", func(a, b Problem, _ []impact.Impact) int { return cmp.Compare(a.concern, b.concern) }, ""},
	{"novelty", func(a, b Problem, _ []impact.Impact) int { return order.TrueFirst(!a.isOld, !b.isOld) }, IsKnown},
	{"level", func(a, b Problem, _ []impact.Impact) int { return a.Impact.Level.Compare(b.Impact.Level) }, LessImpact},
	{"function", func(a, b Problem, _ []impact.Impact) int { return b.Impact.Function.Compare(a.Impact.Function) }, LessImpact},
	{"urgency", func(a, b Problem, all []impact.Impact) int {
		return b.Impact.UrgencyAmong(all) - a.Impact.UrgencyAmong(all)
	}, IsOlder},
	{"confidence", func(a, b Problem, _ []impact.Impact) int { return a.Confidence.doubt() - b.Confidence.doubt() }, LessCertain},
	{"directness", func(a, b Problem, _ []impact.Impact) int {
		return cmp.Compare(b.root.directness(), a.root.directness())
	}, IsEqual},
	{"size", func(a, b Problem, _ []impact.Impact) int { return b.Impact.Size() - a.Impact.Size() }, IsEqual},
	{"age", func(a, b Problem, _ []impact.Impact) int { return a.Impact.CompareAge(b.Impact) }, IsOlder},
	{"identity", func(a, b Problem, _ []impact.Impact) int { return compareIdentities(a.Root, b.Root) }, IsEqual},
}

// rank sorts problems by the ranking keys, and records which key put each behind the one before it.
func (r Run) rank(problems []Problem) {
	var impacts []impact.Impact
	for i, p := range problems {
		problems[i].concern, problems[i].isOld = r.concernOf(p), r.isOld(p)
		impacts = append(impacts, p.Impact)
	}
	slices.SortStableFunc(problems, func(a, b Problem) int {
		order, _ := compareProblems(a, b, impacts)
		return order
	})
	for i := 1; i < len(problems); i++ {
		_, problems[i].Behind = compareProblems(problems[i-1], problems[i], impacts)
	}
}

// compareProblems orders two problems. If a comes first, the precedence says why b is behind it.
func compareProblems(a, b Problem, all []impact.Impact) (int, Precedence) {
	for _, key := range rankingKeys {
		if order := key.compare(a, b, all); order != 0 {
			return order, cmp.Or(key.behind, concernPrecedences[b.concern])
		}
	}
	return 0, IsEqual
}

var concernPrecedences = map[concern]Precedence{
	holdsUpWorkloads: IsOfApplication, harmless: IsIdle, ownFault: IsOfApplication, unclassified: IsUnclassified,
}

// A Precedence says why a problem comes after another.
type Precedence string

// The precedences.
const (
	LessSevere      Precedence = "severity"
	IsOfApplication Precedence = "application"
	IsIdle          Precedence = "idle"
	IsUnclassified  Precedence = "unclassified"
	IsKnown         Precedence = "known"
	LessImpact      Precedence = "impact"
	IsOlder         Precedence = "older"
	LessCertain     Precedence = "confidence"
	IsEqual         Precedence = "equal"
)

var precedenceReasons = map[Precedence]string{
	LessSevere:      "it is less severe",
	IsOfApplication: "it affects only an application",
	IsIdle:          "nothing fails because of it now",
	IsUnclassified:  "its messages are unclassified",
	IsKnown:         "it is not new",
	LessImpact:      "it has less impact",
	IsOlder:         "it is older, smaller or quiet now",
	LessCertain:     "its cause is less certain",
	IsEqual:         "it is otherwise equal, and less directly observed or no larger",
	"delay":         "it impairs no function", // only in stored reports
}

// Reason is the precedence as a clause about the later problem.
func (p Precedence) Reason() string { return precedenceReasons[p] }

// doubt is smaller for a cause that is more certain.
func (x Confidence) doubt() int {
	return slices.Index([]Confidence{Confirmed, Likely, Risk, SymptomOnly}, x)
}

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
		order.TrueFirst(!a.Logged, !b.Logged),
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
		return cmp.Or(compareEvidence(a, b), order.TrueFirst(critical[a], critical[b]), cmp.Compare(a.index, b.index))
	})
}

func compareEvidence(a, b *observation) int {
	return cmp.Or(
		bySpecificity(a, b),
		cmp.Compare(b.Status.Severity(), a.Status.Severity()),
		order.TrueFirst(a.Has(c.Leader), b.Has(c.Leader)),
		order.TrueFirst(a.Has(c.WritePath), b.Has(c.WritePath)),
		order.TrueFirst(a.node != "", b.node != ""), // an instance says more than the address that it shares
	)
}
