package owner

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	// errorsLead is how long before a failure shows its errors can begin. A Lease expires 15 s after the first, and a node 50 s.
	errorsLead = 2 * time.Minute
	// stillLogged is the longest pause of an error that goes on. It is twice client-go's longest back-off.
	stillLogged = time.Minute
	// fewestRepeats tells an error that lasts from one that a retry has overcome.
	fewestRepeats = 3
)

// QuoteRepeated quotes, for each problem that nothing explains, the error that its program has repeated since the problem
// began. The logs are those of a live run. The catalogue need not know the error.
func QuoteRepeated(findings []checks.Finding, problems []diagnose.Problem, all []logs.Log) []checks.Finding {
	findings = slices.Clone(findings)
	for _, p := range problems {
		id := diagnose.IdentityOf(p.Root)
		i := slices.IndexFunc(findings, func(f checks.Finding) bool { return diagnose.IdentityOf(f) == id })
		isQuoted := func(f checks.Finding) bool { return f.Status.Bad() && f.Observation.Logged }
		if i < 0 || p.Confidence != diagnose.SymptomOnly || len(findings[i].Quotes) > 0 || slices.ContainsFunc(p.Findings(), isQuoted) {
			continue
		}
		if quote := mostRepeated(p.Root, all); quote.Count >= fewestRepeats {
			findings[i].Revise().Quote(quote).Note(checks.NoteCaveat, "%s has repeated the quoted error since then, so it may be the reason", quote.Writer)
		}
	}
	return findings
}

// mostRepeated returns the most frequent of the errors that began with a finding in the log of its program, and go on.
func mostRepeated(f checks.Finding, all []logs.Log) (most checks.Quote) {
	programs, node := diagnose.Locate(f)
	onset := f.Observation.During.From
	if len(programs) != 1 || onset.IsZero() || diagnose.IsDelay(f.Observation.Kind) {
		return most
	}
	for _, l := range all {
		if l.Node == "" || c.Program(l.Role) != programs[0] || (node != "" && l.Node != node) {
			continue
		}
		consider := func(sample string, lines logs.Span) {
			isNew, goesOn := onset.Sub(lines.First) <= errorsLead, l.End().Sub(lines.Last) <= stillLogged
			if line := logline.Parse(sample); isNew && goesOn && lines.Count > most.Count {
				most = checks.Quote{Text: interpret.Sentence(&line), Writer: string(l.Role), Count: lines.Count}
			}
		}
		for _, e := range l.Repeated {
			consider(e.Sample, logs.Span{First: e.First, Last: e.Last, Count: e.Count})
		}
		for _, h := range l.Hits {
			if r, isKnown := h.Result(); isKnown && r.Entry.Trouble() && !h.Cleared && len(h.Episodes) > 0 {
				consider(h.Sample, h.Episodes[len(h.Episodes)-1])
			}
		}
	}
	return most
}
