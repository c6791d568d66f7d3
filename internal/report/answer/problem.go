package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// OfProblem states one problem of a report.
func OfProblem(r *report.Report, p report.Problem, depth Depth) Statement {
	effects := consequences(r, p)
	s := Statement{p.Status, layout.Capitalize(p.Root().Headline()), Rows{}}
	switch {
	case len(effects) > 0:
		s.Headline = layout.Capitalize(effects[0]) + duration(r, p)
		s.Rows.addCause(p)
	case p.CauseEnded:
		s.Headline = "The cluster has not fully recovered from an earlier fault"
		s.Rows.addCause(p)
	case p.Confidence == diagnose.Risk:
		s.Rows.say(Impact, Confidence(p))
	case p.Confidence == diagnose.SymptomOnly:
		s.Rows.say(Cause, Confidence(p))
	default:
		s.Rows.say(Certainty, certainty(p))
	}
	if p.Dormant {
		s.Headline += " (at times, but not now)"
	}
	rows := r.BriefRows(p)
	if depth > Brief {
		rows = p.Rows()
	}
	for _, row := range rows {
		isInHeadline := len(effects) > 0 && duration(r, p) != "" && depth == Brief && row.Text == r.Course(p)
		switch line := lineOf(row); {
		case line.Text == "", isInHeadline:
		case row.Label == report.RowChanged:
			s.Rows.add(Changed, line)
		default:
			s.Rows.add(Evidence, line)
		}
	}
	if len(effects) > 1 {
		line := Line{Text: strings.Join(sentences(effects[1:]), " "), Priority: report.Context}
		if len(effects) > 3 { // so many short sentences would read as separate findings
			line.Text = "Other effects: " + strings.Join(effects[1:], "; ") + "."
		}
		if p.Impact == impact.Blocking || p.Impact == impact.Inconsistent { // the headline may not tell how far it reaches
			line.Priority = report.Required
		}
		s.Rows.add(Evidence, line)
	}
	if len(p.AlsoPossible) > 0 {
		s.Rows.add(Evidence, Line{Text: layout.Sentence(p.AlsoPossible[0].Headline()) + " That could be a cause too.", Priority: report.Context})
	}
	if b := p.Budget; b != nil {
		switch {
		case len(effects) == 0 || effects[0] != delay(*b):
			s.Rows.say(Time, delay(*b)+":")
		case b.Find(budget.Fsync).Seconds > b.Seconds/4: // the wait can exceed the p99 of one fsync
			s.Rows.say(Time, "a request can wait for several fsyncs, and takes "+checks.Seconds(b.Seconds)+" on average:")
		case p.Condition == condition.WALFsyncSlow && b.Find(budget.Commit).Seconds > b.Seconds/4:
			s.Rows.say(Time, "the slow disk also delays backend commits. The average of "+checks.Seconds(b.Seconds)+" is made up of:")
		default:
			s.Rows.say(Time, "the average of "+checks.Seconds(b.Seconds)+" is made up of:")
		}
		s.Rows.add(Time, stages(p)...)
	}
	s.Rows.addSteps(p, depth)
	if depth == Brief {
		s.Rows.shortenEdits(p.Steps())
	}
	s.Rows.separateRerun(p)
	if depth > Brief {
		s.Rows.addDetails(p, depth)
	}
	return s
}

// addCause names the cause below a headline that has its effect.
func (rows Rows) addCause(p report.Problem) {
	topic, text := Cause, layout.Sentence(p.Root().Headline())
	if p.CauseEnded {
		text = layout.Sentence(report.AtTheTime + p.Root().Headline())
	}
	if p.Confidence == diagnose.SymptomOnly {
		topic = Symptom
	}
	if p.Confidence != diagnose.Risk { // the headline shows that there is an effect
		text += phrase.Prefixed(" ", Confidence(p))
	}
	rows.say(topic, text)
}

// OfFinding states a finding that is no problem.
func OfFinding(f report.Finding) Line {
	return Line{Text: layout.Sentence(f.Headline()), Details: texts(f.Rows())}
}

func sentences(clauses []string) (out []string) {
	for _, clause := range clauses {
		if clause != "" {
			out = append(out, layout.Sentence(clause))
		}
	}
	return out
}

// leads make a sentence of the rows that only list names.
var leads = map[report.RowLabel]string{
	report.RowAlso: "This also affects ", report.RowSeenBy: "Its peers confirm this: ",
}

// lineOf returns no text for the rows that a Statement words itself.
func lineOf(row report.Row) Line {
	line := Line{Text: layout.Sentence(leads[row.Label] + row.Text), Priority: row.Priority}
	switch row.Label {
	case report.RowTime, report.RowConfidence, report.RowImpact:
		return Line{}
	case report.RowQuote:
		line.Text = layout.Capitalize(row.Text)
	}
	return line
}

func texts(rows []report.Row) (out []string) {
	for _, row := range rows {
		if line := lineOf(row); line.Text != "" {
			out = append(out, line.Text)
		}
	}
	return out
}

// mostStages is how many stages of a latency are named. The others are added up.
const mostStages = 2

// stages splits a problem's latency, so that the parts add up to the whole.
func stages(p report.Problem) (lines []Line) {
	b, rest := *p.Budget, p.Budget.Seconds
	smallest := b.Seconds / 20
	if b.Work == budget.Sync { // the work decides how long the rest waits, however short it is
		smallest = (b.Seconds - b.Find(budget.Waiting).Seconds) / 20
	}
	add := func(name string, seconds float64) {
		lines, rest = append(lines, Line{Text: name, Seconds: seconds, Share: seconds / b.Seconds}), rest-seconds
	}
	longestFirst := slices.SortedStableFunc(slices.Values(b.Leaves()), func(x, y budget.StageTime) int { return cmp.Compare(y.Seconds, x.Seconds) })
	named := longestFirst[:min(len(longestFirst), mostStages)]
	namesPartOfEtcd := slices.ContainsFunc(named, func(s budget.StageTime) bool {
		isPart := slices.ContainsFunc(b.Find(budget.Storage).Parts, func(part budget.StageTime) bool { return part.Stage == s.Stage })
		return isPart && s.Stage != budget.Unexplained && s.Seconds > smallest
	})
	for _, stage := range named {
		if slices.ContainsFunc(p.Also, func(a report.Also) bool { return !a.Witness }) && (stage.Stage == budget.Fsync || stage.Stage == budget.Commit) {
			stage.Where = "" // several members are slow, and the slowest of them is a matter of chance
		}
		switch {
		case stage.Seconds <= smallest || b.Seconds <= 0:
		case stage.Stage == budget.Unexplained && namesPartOfEtcd:
			add("other work in etcd", stage.Seconds)
		case stage.Stage == budget.Unexplained:
			add("waiting for etcd", stage.Seconds)
		case stage.Stage == budget.Fsync: // a request can wait for several, so this may exceed their p99
			add("waiting for WAL fsyncs"+phrase.Prefixed(" on ", stage.Where), stage.Seconds)
		case stage.Stage == budget.Commit:
			add("waiting for backend commits"+phrase.Prefixed(" on ", stage.Where), stage.Seconds)
		default:
			add(stage.Name(), stage.Seconds)
		}
	}
	if rest > max(b.Seconds/100, 0.001) {
		add("everything else", rest)
	}
	return lines
}

// addDetails adds what only --full and -v show.
func (rows Rows) addDetails(p report.Problem, depth Depth) {
	for _, a := range p.Also {
		rows.say(Evidence, a.Label()+" "+a.Headline())
	}
	if suffering := p.Suffering(); suffering != "" {
		rows.say(Evidence, "Impact: "+suffering)
	}
	if depth == Verbose {
		for _, e := range p.OtherEvidence() {
			text := e.Field + ": " + e.Value + report.Bound(e)
			if e.Limit != "" && e.Source != "" {
				text += " (" + e.Source + ")"
			}
			rows.add(Evidence, Line{Text: text})
		}
		for _, row := range p.ReasoningRows() {
			rows.say(Evidence, row.Title()+": "+row.Text)
		}
	}
	for _, remedy := range p.OtherRemedies() {
		rows.add(Options, OfStep(remedy))
	}
	if p.Doc != "" {
		rows.add(Options, Line{Text: "Read about this check:", Command: p.Doc})
	}
}
