package etcd

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed learner_stuck.md
var learnerStuckDoc string

// LearnerStuck looks for members that were meant to become voters and did not.
var LearnerStuck = &checks.Check{
	ID:        "etcd-learner-stuck",
	Component: collectors.Etcd,
	Title:     "no etcd member stays a learner",
	Doc:       learnerStuckDoc,
	Observes:  condition.LearnerStuck,
	Needs:     []collectors.Any{etcd.Members, etcd.Roles, etcd.ServerMetrics},
	Remedies: []checks.Remedy{
		{Title: "check whether the learner has caught up", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
		{
			Title:   "promote the learner to a voting member",
			Command: "{etcdctl} member promote {member}",
			Risk:    checks.Disruptive,
			Effect:  effect.ChangeMembership,
			Cost:    effect.Cost{GivesUp: "the freedom to stop that member, since it then counts towards quorum"},
		},
	},
	Thresholds: []*checks.Threshold{learnerTimeAt},
	Run:        learnerStuck,
}

const (
	// learnerTime is longer than any learner takes to receive a database of
	// etcd's largest sensible size (heuristic).
	learnerTime   = 5 * time.Minute
	learnerSource = "heuristic"
)

var learnerTimeAt = checks.NewThreshold("time", checks.InSeconds, checks.Secs(learnerTime), "that a learner may take to catch up", learnerSource)

func learnerStuck(p *checks.Pass) {
	m, gap := checks.One(p, etcd.Members)
	if gap != nil {
		p.Unknown(etcd.Cluster, gap)
		return
	}
	learners, unsure := 0, 0
	for _, x := range m.Members {
		role, gap := checks.Of(p, etcd.Roles, x.Target())
		if !m.Listed && gap != nil {
			unsure++
			p.Unknown(x.Target(), gap)
			continue
		}
		if !x.Learner && !role.Learner {
			continue
		}
		learners++
		sv, _ := checks.Of(p, etcd.ServerMetrics, x.Target())
		if sv.Uptime == 0 {
			p.Warn(x.Target(), "the learner has not been promoted").
				Note(checks.NoteCaveat, "the learner's age is unknown")
			continue
		}
		v := p.Warn(x.Target(), "the learner has not been promoted after running for %s", checks.Span(sv.Uptime)).
			SawAmount(etcd.ServerMetrics, "uptime", checks.SpanOf(sv.Uptime), checks.SpanOf(p.Span(learnerTimeAt)), learnerSource)
		timeline.Grace{Age: sv.Uptime, Wait: p.Span(learnerTimeAt)}.Apply(v)
	}
	if learners+unsure == 0 {
		p.OK(etcd.Cluster, "%s, no learner", checks.Count(len(m.Members), "member"))
	}
}
