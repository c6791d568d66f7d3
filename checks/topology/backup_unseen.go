package topology

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/published"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed backup_unseen.md
var backupUnseenDoc string

// BackupUnseen tells whether anything that makes backups is to be seen.
var BackupUnseen = &checks.Check{
	ID:        "ha-backup-unseen",
	Component: collectors.Topology,
	Title:     "etcd is backed up",
	Doc:       backupUnseenDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.NodeSummary, cluster.WhatKind, topology.Backups, published.Snapshots},
	Remedies: []checks.Remedy{
		{
			Title:  "save a snapshot now, from a machine with etcd client certificates",
			Action: &command.Template{Action: edit.NewRecipe(edit.SaveSnapshot), Flags: []string{"--file", "etcd-$(date +%F).db"}},
			Risk:   checks.Safe,
			Cost:   effect.Harmless,
		},
		{Title: "look for a backup CronJob", Command: "kubectl get cronjobs -A", Risk: checks.ReadOnly},
	},
	Run: backupUnseen,
}

func backupUnseen(p *checks.Pass) {
	t := target("backup")
	if _, ok := own(p, t); !ok {
		return
	}
	snapshots, unread := checks.One(p, published.Snapshots)
	if unread == nil && reportSnapshots(p, t, snapshots) {
		return
	}
	b, gap := checks.One(p, topology.Backups)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case len(b) == 0 && unread != nil && unread.Reason == collectors.Forbidden:
		p.Info(t, "no etcd backup CronJob found").Note(checks.NoteCaveat, "the distribution's own snapshots are not visible without the permission to list etcdsnapshotfiles")
	case len(b) == 0:
		p.Info(t, "no etcd backup CronJob found").Note(checks.NoteCaveat, "backups on the nodes or outside the cluster are not visible")
	default:
		p.OK(t, "%s may make backups: %s", checks.Count(len(b), "CronJob"), checks.List(b, 3)).Saw(topology.Backups, "CronJobs", checks.List(b, 5), "", "")
	}
}
