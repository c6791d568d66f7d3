// Package examine says what a run has read of a program: whether it runs, and its latest error.
//
// A report shows this in the place of a step that would only read the same log.
package examine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/model/quotation"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// recent is how old an error may be (heuristic). The kubelet's longest back-off is as long.
const recent = 5 * time.Minute

// An Examination is what the run has read of one instance.
type Examination struct {
	Name condition.Program `json:"name"`
	Node string            `json:"node"`
	// Process is nil unless the run saw the node from within.
	Process *ProcessState `json:"process,omitempty"`
	// Lines counts those that were read of its log.
	Lines int `json:"lines"`
	// Error is the latest that the log has a sample of in its last five minutes, or nil.
	Error *LoggedError `json:"error,omitempty"`

	mayHaveError bool // its log has errors that are undated, or of which no sample was kept
}

// A ProcessState is the state of a program on its node.
type ProcessState struct {
	Running bool `json:"running"`
	// UptimeSeconds is set if it is running.
	UptimeSeconds float64 `json:"uptimeSeconds,omitempty"`
}

// A LoggedError is a message of a log. Count is how often the lines that were read have it.
type LoggedError struct {
	Text       string  `json:"text"`
	Count      int     `json:"count"`
	AgoSeconds float64 `json:"agoSeconds"`
}

// A Query selects the instances of a program: those on some nodes, or all.
type Query struct {
	Name  condition.Program
	Nodes []string
	// About restricts the errors to those that mention it.
	About string
}

// Read returns the instances whose log one of the snapshots has. It returns nil if that of a selected node is missing,
// or if it found no error and cannot rule one out.
func (q Query) Read(views []*collectors.Snapshot) (out []Examination) {
	name, nodes := q.Name, q.Nodes
	for _, s := range views {
		for _, l := range logsOf(s, name) {
			if l.Node == "" || (len(nodes) > 0 && !slices.Contains(nodes, l.Node)) {
				continue
			}
			i := slices.IndexFunc(out, func(p Examination) bool { return p.Node == l.Node })
			if i < 0 {
				i, out = len(out), append(out, Examination{Name: name, Node: l.Node})
			}
			out[i].add(l, q.About)
			out[i].Process = cmp.Or(out[i].Process, processOf(s, name, l.Node))
		}
	}
	hasError := slices.ContainsFunc(out, func(p Examination) bool { return p.Error != nil })
	if !hasError && (q.About != "" || slices.ContainsFunc(out, func(p Examination) bool { return p.mayHaveError || (p.Process != nil && !p.Process.Running) })) {
		return nil
	}
	if len(out) == 0 || len(out) < len(nodes) {
		return nil
	}
	slices.SortFunc(out, func(a, b Examination) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

// logsOf returns a program's logs. That of the container runtime is kept only as its last lines.
func logsOf(s *collectors.Snapshot, name condition.Program) []logs.Log {
	if name != condition.Runtime {
		tally, _ := logs.Seen.One(s) // without it, this view has no log
		return slices.DeleteFunc(slices.Clone(tally.Logs), func(l logs.Log) bool {
			return string(l.Role) != string(name) && !(l.Local && l.Name == string(name))
		})
	}
	facts := program.Read(s)
	tail, ok := facts.Program(host.Runtime).Log()
	if !ok {
		return nil
	}
	reader := logs.NewReader(tail.Path)
	for _, line := range tail.Lines {
		reader.AddLine(logline.Parse(line))
	}
	l := reader.Log()
	l.Node, l.At = facts.Node.Name, s.At
	return []logs.Log{l}
}

func (p *Examination) add(l logs.Log, about string) {
	p.Lines = max(p.Lines, l.Lines)
	consider := func(sample string, count int, last time.Time) {
		ago := max(0, l.At.Sub(last))
		p.mayHaveError = p.mayHaveError || last.IsZero()
		if !last.IsZero() && ago <= recent && strings.Contains(sample, about) && (p.Error == nil || ago.Seconds() < p.Error.AgoSeconds) {
			line := logline.Parse(sample)
			p.Error = &LoggedError{interpret.Sentence(&line), count, ago.Round(time.Second).Seconds()}
		}
	}
	for _, h := range l.Hits {
		if r, known := h.Result(); known && r.Entry != nil && r.Entry.Trouble() && !h.Cleared {
			consider(h.Sample, h.Count, h.Last)
		}
	}
	sampled := 0
	for _, r := range l.Repeated {
		consider(r.Sample, r.Count, r.Last)
		sampled += r.Count
	}
	p.mayHaveError = p.mayHaveError || sampled < l.Unclassified || l.Truncated
}

func processOf(s *collectors.Snapshot, name condition.Program, node string) *ProcessState {
	n, gap := host.Nodes.One(s)
	if gap != nil || n.Name != node {
		return nil
	}
	switch x := program.Of(n, host.Role(name)); {
	case x.Runs():
		return &ProcessState{true, max(0, s.At.Sub(x.Processes[0].Started)).Round(time.Second).Seconds()}
	case x.State == program.Unknown:
		return nil
	}
	return &ProcessState{}
}

// State says whether the program runs, or is empty if that is not known.
func (p Examination) State() string {
	switch {
	case p.Process == nil:
		return ""
	case p.Process.Running:
		return fmt.Sprintf("%s on %s has been running for %s", p.Name, p.Node, span(p.Process.UptimeSeconds))
	}
	return fmt.Sprintf("%s on %s is not running", p.Name, p.Node)
}

// Log describes the latest error of some instances of one program, or says that they have none.
func Log(instances []Examination) string {
	var nodes []string
	var latest Examination
	lines := 0
	for _, p := range instances {
		nodes, lines = append(nodes, p.Node), lines+p.Lines
		if p.Error != nil && (latest.Error == nil || p.Error.AgoSeconds < latest.Error.AgoSeconds) {
			latest = p
		}
	}
	e := latest.Error
	if e == nil {
		return fmt.Sprintf("there is no recent error in the last %s of the log of %s on %s", checks.Count(lines, "line"), instances[0].Name, checks.List(nodes, 3))
	}
	return fmt.Sprintf("%s on %s logged %s like this, the last %s ago: %s", latest.Name, latest.Node, checks.Count(e.Count, "error"), span(max(1, e.AgoSeconds)), quotation.Mark(e.Text))
}

func span(seconds float64) string { return checks.Span(time.Duration(seconds) * time.Second) }
