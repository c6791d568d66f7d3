// Package storedplan keeps the latest report with plans of each cluster, so that ktriage fix --problem need not repeat
// the diagnosis. It holds only what the JSON report shows, and the arguments of the printed commands.
//
// The files are a cache. One that is missing, old, unreadable or of another release costs a diagnosis, and nothing else.
package storedplan

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
)

// Lifetime is how long the plans of a report are used.
const Lifetime = 15 * time.Minute

// A Diagnosis is a live report, with the route by which it has seen the cluster.
type Diagnosis struct {
	Report *report.Report
	Route  command.Route
}

// A Store is the directory of the reports.
type Store struct {
	StateDir string
	// Version is that of ktriage.
	Version string
}

func (s Store) file(c sequence.Cluster) string {
	return filepath.Join(s.StateDir, "latest-plans", fmt.Sprintf("%.8x.json", sha256.Sum256([]byte(c.String()))))
}

// A document adds to a report what its JSON leaves out.
type document struct {
	Report        *report.Report `json:"report"`
	Route         command.Route  `json:"route"`
	FinishedEarly bool           `json:"finishedEarly"`
	// Parts has those of each finding, and Steps those of each problem, in the report's order.
	Parts [][]report.Identity `json:"parts"`
	Steps [][]typedStep       `json:"steps"`
}

type typedStep struct {
	Fixes     []sequence.StoredFix `json:"fixes,omitempty"`
	Diagnosis *command.Diagnosis   `json:"diagnosis,omitempty"`
}

// Save replaces the report of a cluster, in a file that only its owner can read. A report without a plan removes it.
func (s Store) Save(c sequence.Cluster, d Diagnosis) error {
	file := s.file(c)
	if !slices.ContainsFunc(d.Report.Problems, func(p report.Problem) bool { return len(p.Plans) > 0 }) {
		return os.RemoveAll(file)
	}
	text, err := json.Marshal(documentOf(d))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteFile(file, text)
}

func documentOf(d Diagnosis) document {
	rep := *d.Report
	rep.Setup, rep.Observed = healthy.Setup{}, healthy.Observed{} // they are large, and only for a comparison
	doc := document{Report: &rep, Route: d.Route, FinishedEarly: rep.FinishedEarly}
	for _, f := range rep.Findings {
		doc.Parts = append(doc.Parts, f.Parts)
	}
	for _, p := range rep.Problems {
		var steps []typedStep
		for _, step := range p.Chosen {
			typed := typedStep{Diagnosis: step.Diagnosis}
			for _, fix := range step.Fixes {
				typed.Fixes = append(typed.Fixes, sequence.StoredFix{Fix: fix})
			}
			steps = append(steps, typed)
		}
		doc.Steps = append(doc.Steps, steps)
	}
	return doc
}

// Load returns the report of a cluster, if there is one that can be used now.
func (s Store) Load(c sequence.Cluster, now time.Time) (_ Diagnosis, isUsable bool) {
	var doc document
	text, err := os.ReadFile(s.file(c))
	if err != nil || json.Unmarshal(text, &doc) != nil || !doc.isWhole() {
		return Diagnosis{}, false
	}
	rep := doc.Report
	if age := now.Sub(rep.StartedAt); age < 0 || age > Lifetime || rep.Tool.Version != s.Version {
		return Diagnosis{}, false
	}
	rep.FinishedEarly = doc.FinishedEarly
	for i := range rep.Findings {
		rep.Findings[i].Parts = doc.Parts[i]
	}
	for i, p := range rep.Problems {
		for n, typed := range doc.Steps[i] {
			p.Chosen[n].Diagnosis = typed.Diagnosis
			for _, stored := range typed.Fixes {
				p.Chosen[n].Fixes = append(p.Chosen[n].Fixes, stored.Fix)
			}
		}
	}
	return Diagnosis{Report: rep, Route: doc.Route}, true
}

func (doc document) isWhole() bool {
	hasAllSteps := func(p report.Problem, steps []typedStep) bool { return len(p.Chosen) == len(steps) }
	return doc.Report != nil && len(doc.Parts) == len(doc.Report.Findings) && slices.EqualFunc(doc.Report.Problems, doc.Steps, hasAllSteps)
}
