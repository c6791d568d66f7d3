package logs

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/quotation"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// manyUnclassified errors are worth listing from any log, even if no two are alike.
const manyUnclassified = 10

// reportRepeated lists a log's unclassified errors as advice, if it has any.
func reportRepeated(p *checks.Pass, t collectors.Target, l *logs.Log) bool {
	groups := slices.DeleteFunc(slices.Clone(l.Repeated), func(g logs.Repeated) bool {
		return g.Count < minRepeated && l.Last.Sub(l.First) > longBackoff && l.Unclassified < manyUnclassified
	})
	if len(groups) == 0 {
		return false
	}
	recurring := slices.IndexFunc(groups, func(g logs.Repeated) bool {
		return !g.Worded && reading{log: l, hit: logs.Hit{Count: g.Count, First: g.First, Last: g.Last}}.steady()
	})
	g := groups[max(0, recurring)]
	lines := checks.Count(g.Count, "line")
	if l.Unclassified > g.Count {
		lines = strconv.Itoa(g.Count) + " of " + checks.Count(l.Unclassified, "unclassified error line")
	}
	v := p.Info(t, "unclassified error").About(reading{log: l}.subjectRef(t)).
		Quote(quoteAt(l, g.Line, g.Count, gist(g))).Note(checks.NoteTime, "the quoted message appears in %s", lines)
	attribute(v, collectors.Cluster, l, "")
	if recurring >= 0 {
		v.Observes(condition.Anomaly).On(condition.Program(l.Role), l.Node).Flag(condition.Ongoing)
	}
	listRepeated(v, l, groups)
	return true
}

func listRepeated(v *checks.Verdict, l *logs.Log, groups []logs.Repeated) {
	if l.Unclassified > 0 {
		v.SawAmount(logs.Seen, logs.UnclassifiedField, checks.CountOf(l.Unclassified), checks.NoLimit, "")
	}
	for _, g := range groups {
		v.Saw(logs.Seen, logs.RepeatedField, checks.Count(g.Count, "line")+" like: "+quotation.Mark(gist(g)), "", "")
	}
}

// gist returns the message and error of a group's sample, without the header and other fields.
func gist(g logs.Repeated) string {
	l := logline.Parse(g.Sample)
	return strings.Join(interpret.Chain(interpret.Sentence(&l)), ": ")
}
