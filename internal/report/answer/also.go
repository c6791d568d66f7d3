package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// otherProblems gives each further problem one line. --full has the rest.
func (w writer) otherProblems() {
	for _, p := range w.r.Problems[min(1, len(w.r.Problems)):] {
		line := Line{Status: &p.Status, Text: layout.Sentence(p.Root().Headline()), Details: texts(p.EntryRows())}
		if effects := experiences(w.r, p); len(effects) > 0 && p.Status == checks.Critical && !slices.Contains(experiences(w.r, w.r.Problems[0]), effects[0]) {
			line.Text += " " + layout.Sentence(effects[0])
		}
		if s, remains := aftermath(p); remains {
			line.Text = layout.Sentence(s.Headline()) + " That followed an earlier fault, which has ended."
			line.Details = []string{layout.Sentence(p.Root().Headline())}
		} else if p.State == condition.PhaseRecurring {
			line.Text += " This keeps coming back."
		}
		line.Shorter = shorter(p)
		w.add(Also, line)
	}
}

// aftermath returns the first symptom that has outlasted the cause of a problem.
func aftermath(p report.Problem) (_ report.Symptom, remains bool) {
	i := slices.IndexFunc(p.Symptoms, func(s report.Symptom) bool { return s.Status.Bad() })
	if !p.CauseEnded || i < 0 {
		return report.Symptom{}, false
	}
	return p.Symptoms[i], true
}

// shorter returns ever shorter sentences about a problem. Each is complete, and names what has the problem.
func shorter(p report.Problem) (all []string) {
	about, owner, kind, when := p.Root(), p.Identity.Owner, p.Condition, ""
	if s, remains := aftermath(p); remains {
		about, owner, kind, when = report.Also{Check: s.Check, Target: s.Target, Summary: s.Summary, Description: s.Description}, s.Subject, s.Condition, " (after an earlier fault)"
	} else if p.State == condition.PhaseRecurring {
		when = " (recurring)"
	}
	headline := about.Headline()
	clauses := append([]string{headline}, leadingClauses(headline)...)
	fault := cmp.Or(faults[kind], acronyms.Replace(strings.ReplaceAll(string(kind), "-", " ")))
	switch trouble := podTroubles[kind]; {
	case trouble != "" && owner.Kind == identity.KindNamespace:
		clauses = append(clauses, "pods in namespace "+owner.Name+" "+trouble)
	case trouble != "" && owner.Kind == identity.KindWorkload && owner.Name != "":
		clauses = append(clauses, "pods of "+owner.Namespace+"/"+owner.Name+" "+trouble)
	case kind == condition.Hazard || kind == condition.Anomaly || kind == "":
		fault = "see " + string(about.Check)
		fallthrough
	case owner.Name != "" && strings.Contains(about.Cause, owner.Name):
		if !about.Predicate && about.Cause != "" {
			clauses = slices.Concat(clauses, []string{about.Cause}, leadingClauses(about.Cause))
		}
	}
	if name := owner.String(); name != "" {
		clauses = append(clauses, name+": "+fault)
	}
	for _, clause := range clauses {
		if kind == condition.WebhookBackendMissing && strings.HasPrefix(clause, "Service ") {
			clause = "a webhook's " + clause
		}
		all = append(all, layout.Sentence(clause+when))
	}
	return append(all, layout.Sentence(clauses[len(clauses)-1]))
}

var acronyms = strings.NewReplacer("rbac", "RBAC", "dns", "DNS", "cni", "CNI", "oom", "OOM", "api ", "API ", "apf", "APF", "cpu", "CPU", "tls", "TLS")

// clauseEnd matches what may follow a whole clause. A parenthesis counts only if the clause does not go on after it.
var clauseEnd = lazyregexp.New(`^(?:: |; | because |, so |, but | \((?:[^()]|\([^()]*\))*\)(?:$|[:;,] | because | and ))`)

// leadingClauses returns a headline without its last explanations, the longest first. What is left is more than a name.
func leadingClauses(headline string) (all []string) {
	const leastWords = 5
	for i := len(headline) - 1; i > 0; i-- {
		isEnd := clauseEnd().MatchString(headline[i:])
		lead := headline[:i]
		isBalanced := strings.Count(lead, `"`)%2 == 0 && strings.Count(lead, "(") == strings.Count(lead, ")") && strings.Count(lead, "{") == strings.Count(lead, "}")
		if isEnd && isBalanced && len(strings.Fields(lead)) >= leastWords {
			all = append(all, lead)
		}
	}
	return all
}

// Within returns the longest form of the line that takes no more than some columns, or else the shortest.
func (l Line) Within(columns int) Line {
	shortest := l.Prose()
	for _, text := range l.Shorter {
		if term.Columns(term.Clean(shortest)) > columns && len(text) < len(shortest) {
			shortest = text
		}
	}
	l.Text, l.Details = shortest, nil
	return l
}
