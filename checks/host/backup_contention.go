package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed backup_contention.md
var backupContentionDoc string

// BackupContention checks that no other process writes heavily beside etcd.
var BackupContention = &checks.Check{
	ID:        "host-backup-contention",
	Component: collectors.Host,
	Title:     "no other process writes heavily beside etcd",
	Doc:       backupContentionDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "show which processes write to disk", Command: `pidstat -d 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: backupContention,
}

// muchBytes is worth telling: a tenth of what a SATA SSD takes (project default).
const muchBytes = 20 << 20

func backupContention(p *checks.Pass) {
	t, io, ok := judgedDisk(p)
	if !ok {
		return
	}
	if io.unseen != nil && io.WriteRate > muchBytes { // else the disk itself rules out an unseen writer
		p.Unknown(t, io.unseen)
		return
	}
	if io.busiest == "" {
		p.OK(t, "no process but etcd writes more than %s/s to its disk", checks.Bytes(muchBytes)).Saw(host.Loads, "writers", "", "", "")
		return
	}
	p.Info(t, "heavy writes may share etcd's disk: %s", io.busiest).About(onNode(p, condition.RefDevice, io.device)).
		Saw(host.Loads, "writes most", io.busiest, checks.Bytes(muchBytes)+"/s", "project default")
}
