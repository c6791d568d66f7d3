package host

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed disk_errors.md
var diskErrorsDoc string

// DiskErrors checks that the kernel log has no disk or file system errors.
var DiskErrors = &checks.Check{
	ID:        "host-disk-errors",
	Component: collectors.Host,
	Title:     "the kernel log has no disk or file system errors",
	Doc:       diskErrorsDoc,
	Observes:  condition.DiskFailing,
	Needs:     []collectors.Any{host.Nodes, host.Kernels},
	Remedies: []checks.Remedy{
		{Title: "list the errors", Command: `dmesg -T | grep -iE "error|remount"`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "map the device to its file systems", Command: `lsblk`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title: "run fsck on the unmounted file system, or replace the disk",
			Risk:  checks.Disruptive,
		},
	},
	Run: diskErrors,
}

func diskErrors(p *checks.Pass) {
	t := self(p)
	k, gap := checks.One(p, host.Kernels)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case k.From == "" && len(k.Missed) > 0:
		p.Unknown(t, k.Missed[0].Gap())
	case len(k.Disk) > 0:
		history := timeline.History{Until: p.Now(), Rhythm: time.Minute, Standing: k.Damaged}
		for _, e := range k.DiskErrors {
			history.Episodes = append(history.Episodes, timeline.Episode{First: e.First, Last: e.Last})
		}
		v := p.Warn(t, "the kernel log has a disk or file system error").Quoting(k.Disk[len(k.Disk)-1]).
			SawAmount(host.Kernels, "disk", checks.CountOf(len(k.Disk)), checks.CountOf(0), "the kernel's log")
		timeline.Date(v, history)
	default:
		p.OK(t, "no disk errors in the kernel log").SawAmount(host.Kernels, "disk", checks.CountOf(0), checks.CountOf(0), "")
	}
}
