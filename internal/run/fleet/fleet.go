// Package fleet diagnoses several clusters in parallel.
package fleet

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Options select the clusters and say what is written about them.
type Options struct {
	Contexts []string // names or patterns
	All      bool
	Parallel int
	Dir      string // for one report per cluster; may be empty
	Summary  bool   // print only the table
}

// A Doctor diagnoses one context and writes its JSON report to stdout.
type Doctor func(context string, stdout, stderr io.Writer)

// SchemaVersion is of the JSON document of several clusters. Within it, fields
// are only added.
const SchemaVersion = "1"

// A Fleet is the document of several clusters.
type Fleet struct {
	SchemaVersion string        `json:"schemaVersion"`
	Status        checks.Status `json:"status"`   // of the worst, in the order of exit codes
	Clusters      []Member      `json:"clusters"` // the worst first
}

// A Member is one of them.
type Member struct {
	Context string        `json:"context"`
	Status  checks.Status `json:"status"`
	// Error says why there is no report.
	Error  string         `json:"error,omitempty"`
	Report *report.Report `json:"report,omitempty"`
	notes  string         // what the run said to its user
}

// Select returns the kubeconfig's contexts that the options match, each once.
func (o Options) Select(kubeconfig string) ([]string, error) {
	known := run.ReadContexts(kubeconfig).Names
	if len(known) == 0 {
		return nil, usererr.Hint(usererr.Usagef("the kubeconfig has no contexts"), "see: kubectl config get-contexts")
	}
	if o.All {
		if len(o.Contexts) > 0 {
			return nil, usererr.Usagef("--all-contexts and --contexts exclude each other")
		}
		return known, nil
	}
	var out []string
	for _, pattern := range o.Contexts {
		found := false
		for _, name := range known {
			if judge.Glob(pattern, name) {
				found = true
				if !slices.Contains(out, name) {
					out = append(out, name)
				}
			}
		}
		if !found {
			return nil, usererr.Hint(usererr.Usagef("--contexts: the kubeconfig has no context %q", pattern),
				"it has: "+strings.Join(known, ", "))
		}
	}
	return out, nil
}

// Each calls do for the named contexts, for at most Parallel at once, and waits for all.
func (o Options) Each(names []string, do func(i int, name string)) {
	var running sync.WaitGroup
	free := make(chan struct{}, o.Parallel)
	for i, name := range names {
		free <- struct{}{}
		running.Go(func() {
			defer func() { <-free }()
			do(i, name)
		})
	}
	running.Wait()
}

// Run diagnoses the named contexts. A failure in one affects only its own entry.
func (o Options) Run(c *console.Console, names []string, doctor Doctor) (*Fleet, error) {
	if o.Dir != "" {
		if err := os.MkdirAll(o.Dir, 0o700); err != nil {
			return nil, fmt.Errorf("--reports: %w", err)
		}
	}
	doc := Fleet{SchemaVersion: SchemaVersion, Status: checks.OK, Clusters: make([]Member, len(names))}
	var mu sync.Mutex
	done := 0
	c.ProgressNote("checking %s", checks.Count(len(names), "cluster"))
	o.Each(names, func(i int, name string) {
		doc.Clusters[i] = diagnose(name, doctor)
		mu.Lock()
		defer mu.Unlock()
		done++
		c.ProgressNote("checked %s, %d of %d", name, done, len(names))
	})
	c.EraseProgress()
	slices.SortStableFunc(doc.Clusters, func(a, b Member) int {
		return cmp.Or(cmp.Compare(b.Status.Severity(), a.Status.Severity()),
			cmp.Compare(b.count(checks.Critical), a.count(checks.Critical)), cmp.Compare(a.Context, b.Context))
	})
	for _, m := range doc.Clusters {
		if m.Status.Severity() > doc.Status.Severity() {
			doc.Status = m.Status
		}
		if m.notes != "" {
			c.Note("%s: %s", m.Context, strings.TrimSpace(m.notes))
		}
	}
	if err := o.save(doc.Clusters); err != nil {
		return nil, err
	}
	return &doc, nil
}

// HasUnreached reports whether any of the clusters could not be reached.
func (f *Fleet) HasUnreached() bool {
	return slices.ContainsFunc(f.Clusters, func(m Member) bool { return m.Report == nil || m.Report.ReachedNothing() })
}

func diagnose(name string, doctor Doctor) Member {
	var out, errs bytes.Buffer
	doctor(name, &out, &errs)
	m := Member{Context: name, Status: checks.Unknown}
	r, err := report.Read(&out)
	if err != nil { // it ended before there was a report, and said why
		m.Error = strings.TrimSpace(errs.String())
		if m.Error == "" {
			m.Error = "there is no report: " + err.Error()
		}
		return m
	}
	m.Status, m.Report, m.notes = r.Status, r, errs.String()
	return m
}

func (m *Member) count(s checks.Status) int {
	n := 0
	if m.Report != nil {
		for _, p := range m.Report.Problems {
			if p.Status == s {
				n++
			}
		}
	}
	return n
}
