package run

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// givenFiles is the loose evidence of an origin.
type givenFiles struct {
	evidence     *evidence.Evidence
	withCapture  bool
	began        time.Time // when reading did
	since, until time.Time
}

// databases returns the etcd snapshots and database files, if the input has nothing else. The receiver may be nil.
func (g *givenFiles) databases() []etcdfile.Summary {
	if g == nil || g.withCapture {
		return nil
	}
	return g.evidence.OnlyDatabases()
}

// applicable leaves out the checks of a cluster if the input has only etcd's files.
func (g *givenFiles) applicable(cs []*checks.Check) []*checks.Check {
	if len(g.databases()) == 0 {
		return cs
	}
	ofFiles := slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool { return !slices.Contains(c.Needs, collectors.Any(offline.Databases)) })
	if len(ofFiles) == 0 {
		return cs
	}
	return ofFiles
}

// describeInput adds to a report what was read, what was not, and what to collect next.
func (env *Env) describeInput(rep *report.Report, g *givenFiles) {
	if g == nil {
		return
	}
	e := g.evidence
	in := report.Input{
		Read: e.Read, Skipped: skippedFiles(e.Left), Incomplete: e.Incomplete, Excerpt: e.Excerpt, WithCapture: g.withCapture,
		Since: timeOrNil(g.since), Until: timeOrNil(g.until), LostObjects: e.LostObjects,
	}
	if !g.withCapture && !g.began.IsZero() {
		rep.DurationSeconds = env.Now().Sub(g.began).Round(time.Millisecond).Seconds()
	}
	for _, db := range g.databases() {
		in.Databases = append(in.Databases, report.Database{Name: db.Name, Revision: db.Revision, Keys: db.Keys, HasChecksum: db.Checksum})
	}
	if len(in.Databases) > 0 {
		rep.Functions = nil
	} else if !g.withCapture && rep.Totals.Unknown > 0 {
		var about collectors.Component
		if len(rep.Problems) > 0 {
			about = rep.Problems[0].Component
		}
		suggest := e.Suggest
		if slices.ContainsFunc(rep.Functions, func(f function.Status) bool { return f.Name == function.Read && f.State == function.Fails }) {
			suggest = e.SuggestWithoutAPI
		}
		if in.Collect = suggest(about); slices.ContainsFunc(in.Collect, e.AssumesKubeadm) {
			in.Assumes = distro.Kubeadm.Name
		}
	}
	rep.SetInput(in)
}

func skippedFiles(left []evidence.Skipped) []report.Skipped {
	out := []report.Skipped{}
	for _, s := range left {
		out = append(out, report.Skipped{File: s.Name, Reason: s.Why})
	}
	return out
}

func timeOrNil(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// unreadable returns the report of input that could not be read.
func (env *Env) unreadable(from []string, err error) *report.Report {
	source := strings.Join(from, " and ")
	skipped := []report.Skipped{{File: source, Reason: err.Error()}}
	if unreadable, ok := errors.AsType[*evidence.UnreadableError](err); ok {
		skipped = skippedFiles(unreadable.Left)
	}
	return report.Unreadable(env.Version, source, env.Now(), skipped)
}
