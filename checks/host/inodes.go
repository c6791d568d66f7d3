package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed inodes.md
var inodesDoc string

// Inodes checks that the control plane's file systems have free inodes.
var Inodes = &checks.Check{
	ID:        "host-inodes",
	Component: collectors.Host,
	Title:     "the control plane's file systems have free inodes",
	Doc:       inodesDoc,
	Observes:  condition.DiskFull,
	Needs:     []collectors.Any{host.Nodes, host.Storage},
	Remedies: []checks.Remedy{
		{
			Title:   "find the directories with the most files",
			Command: `du --inodes -x --max-depth=4 {file} | sort -n | tail -20`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title: "delete the small files that use up the inodes, such as old logs and unused images; never delete files in etcd's data directory",
			Risk:  checks.Disruptive,
		},
	},
	Run: inodes,
}

// Source: node_exporter's mixin, NodeFilesystemAlmostOutOfFiles.
const (
	inodesWarn     = 0.05
	inodesCritical = 0.03
)

func inodes(p *checks.Pass) {
	for f, d := range places(p, host.Storage) {
		if d.Inodes == 0 {
			continue
		}
		left := float64(d.FreeInodes) / float64(d.Inodes)
		s, limit := checks.OK, inodesWarn
		switch {
		case left < inodesCritical:
			s, limit = checks.Critical, inodesCritical
		case left < inodesWarn:
			s = checks.Warning
		}
		p.Judge(placeTarget(p, f), s, "%s has %d of %d inodes free (%s)",
			d.Mount, d.FreeInodes, d.Inodes, checks.Percent(left)).About(onNode(p, condition.RefHost, "")).
			Record(host.Storage, checks.Measurement{
				Field: "freeInodes", Value: checks.RatioOf(left), Limit: checks.RatioOf(limit), Floor: true, Source: "node-mixin NodeFilesystemAlmostOutOfFiles",
			}).
			Mark(f.marks...).With(condition.File, d.Mount).With(condition.Role, users(d)...)
	}
}
