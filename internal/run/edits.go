package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/live/journal"
)

// unfinishedEdits returns the edits of a live cluster's objects that were killed, or could not be restored.
func (env *Env) unfinishedEdits(ctx context.Context, o *Origin, d DoctorOptions) []*journal.Entry {
	if o.Live == nil || d.Journal == "" {
		return nil
	}
	all, _ := d.Journal.Entries() // fix undo reports an unreadable entry, whose cluster is not known
	if all = slices.DeleteFunc(all, func(e *journal.Entry) bool { return e.Running || !e.Stage.Unfinished() }); len(all) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followUpTimeout)
	defer cancel()
	uid, _ := cluster.UID.One(collectors.Collect(ctx, o.Live, env.Now(), 0, collectors.Options{}, cluster.UID).Snapshot)
	var server string
	if d.Source.Kube.Rereadable() {
		if conf, err := d.Source.Kube.ToRESTConfig(); err == nil {
			server = redact.Text(conf.Host)
		}
	}
	return slices.DeleteFunc(all, func(e *journal.Entry) bool { return !e.Concerns(uid, server) })
}

// reportEdits adds the unfinished edits of objects to the check of a node's edits. Their journal belongs to the user
// and not to the cluster, so it is no fact, and captures do not hold it.
func (s Spec) reportEdits(_ context.Context, r Result) Result {
	if len(s.Edits) == 0 || !slices.Contains(s.Checks, host.EditUnfinished) {
		return Result{}
	}
	c := *host.EditUnfinished
	c.Needs, c.Observes, c.Run = nil, condition.Hazard, func(p *checks.Pass) {
		for _, e := range s.Edits {
			target := collectors.Target{Component: collectors.Cluster, Name: "edit/" + e.ID}
			v := p.Warn(target, "edit %s of %s is unfinished: ktriage fix ended while %s it", e.ID, e.Target, e.Stage)
			v.Attach(advise.UnfinishedEdit{ID: e.ID})
		}
	}
	return Result{Checks: []*checks.Check{host.EditUnfinished}, Findings: s.check(r.Snapshot, []*checks.Check{&c}).Findings}
}
