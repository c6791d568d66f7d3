package functions

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed redundancy.md
var redundancyDoc string

// Redundancy counts etcd's spare voters and the standby replicas of the other components.
var Redundancy = measure(&checks.Check{
	ID:        "function-redundancy",
	Component: collectors.Cluster,
	Title:     "the control plane would survive the loss of a node",
	Doc:       redundancyDoc,
	Observes:  condition.RedundancyLost,
	Needs:     []collectors.Any{etcd.Votes, cluster.Instances, cluster.Clock},
	Remedies: []checks.Remedy{
		{Title: "list the control-plane pods by node", Command: "kubectl get pods {of control-plane} -o wide", Risk: checks.ReadOnly},
	},
}, redundancy)

// restart is how long a replica may be unready for a planned restart (heuristic).
const restart = 2 * time.Minute

func redundancy(p *checks.Pass, t collectors.Target) (unexercised string) {
	all, podsGap := checks.One(p, cluster.Instances)
	judged := false
	for _, role := range []cluster.Role{cluster.RoleControllers, cluster.RoleScheduler, cluster.RoleAPIServer} {
		ready, down := 0, []cluster.Instance{}
		for _, i := range all {
			switch {
			case i.Role != role:
			case i.Ready:
				ready++
			case !i.Unready.IsZero() && clock.Server(p).Sub(i.Unready) > restart:
				down = append(down, i)
			}
		}
		switch {
		case ready == 1 && len(down) > 0:
			t := collectors.Target{Component: t.Component, Name: string(role)}
			p.Warn(t, "%s has no standby: %s has not been ready for %s", role, down[0].Pod, checks.Span(clock.Server(p).Sub(down[0].Unready))).
				About(condition.Ref{Kind: condition.RefCluster}).On(condition.Program(role), down[0].Node).During(down[0].Unready, time.Time{})
			judged = true
		case ready == 0:
			unexercised = lacking(fmt.Sprintf("no ready %s pod is seen", role), podsGap)
		case ready == 1:
			unexercised = fmt.Sprintf("one %s is ready, so nothing can take over", role)
		}
	}
	q, gap := checks.One(p, etcd.Votes)
	switch {
	case judged:
		return ""
	case unexercised != "":
		return unexercised
	case gap != nil || len(q.Answer)+len(q.Silent) <= q.Need():
		return lacking("etcd is not seen to have a spare voter: "+q.String(), gap)
	}
	works(p, t, "etcd: %s; the API server, scheduler and controller manager each have a standby", q)
	return ""
}
