package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/judge/examine"
	"github.com/ktriage/ktriage/internal/report"
)

// mostUnread is how many steps a run carries out itself. Those of the first problems come first.
const mostUnread = 10

// report makes the report. If its steps would read objects or logs, the run reads them and makes it again.
// What they show changes no finding.
func (s Spec) report(ctx context.Context, doc report.Run) *report.Report {
	var unread []command.Line
	doc.Unread = func(l command.Line) { unread = append(unread, l) }
	doc.Owners = s.ownerLookup(ctx)
	rep := report.New(doc)
	if s.Node || s.Brief || s.Loose {
		return rep
	}
	ctx, cancel := s.bound(ctx, followUpTimeout)
	defer cancel()
	if doc.ForSteps = s.readSteps(ctx, doc.Snapshot, unread[:min(len(unread), mostUnread)]); doc.ForSteps == nil {
		return rep
	}
	return report.New(doc)
}

// readSteps returns the snapshot with what the commands would show, or nil if it has read nothing.
func (s Spec) readSteps(ctx context.Context, known *collectors.Snapshot, lines []command.Line) *collectors.Snapshot {
	var facts []collectors.Any
	for _, l := range lines {
		if f := examine.Fact(l.Kubectl); f != nil && !slices.ContainsFunc(facts, func(other collectors.Any) bool { return other.Name() == f.ID }) {
			facts = append(facts, f)
		}
	}
	instances, _ := cluster.Instances.One(known) // without them there is no log to read
	instances = slices.DeleteFunc(slices.Clone(instances), func(i cluster.Instance) bool {
		return !slices.ContainsFunc(lines, func(l command.Line) bool { return l.Log == string(i.Role) })
	})
	read, gotAny := known, false
	if len(facts) > 0 {
		src, opts := s.open(stepsTag, s.Source)
		opts.Known = read
		read = collectors.Collect(ctx, src, s.Started, 0, opts, facts...).Snapshot
		gotAny = slices.ContainsFunc(facts, func(f collectors.Any) bool {
			answers, _ := f.Values(read)
			return len(answers) > 0 && answers[0].Gap == nil
		})
	}
	if len(instances) > 0 && !s.NoFollowUp {
		src, opts := s.open(stepsTag, logsOf(s.Source, instances, logs.Default()))
		opts.Known = logs.Forget(read)
		read = collectors.Collect(ctx, src, s.Started, 0, opts, logs.Seen).Snapshot
		tally, _ := logs.Seen.One(read)
		gotAny = gotAny || len(tally.Logs) > 0
	}
	if !gotAny {
		return nil
	}
	return read
}
