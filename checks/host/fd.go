package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed fd.md
var fdDoc string

// FD checks that the node has free file descriptors.
var FD = &checks.Check{
	ID:        "host-fd",
	Component: collectors.Host,
	Title:     "the node has free file descriptors",
	Doc:       fdDoc,
	Observes:  condition.LimitReached,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show the number of open files and its limit", Command: `cat /proc/sys/fs/file-nr`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title: "stop whatever leaks open files, or raise the limit",
			Risk:  checks.Disruptive,
		},
	},
	Run: fd,
}

// Source: node-mixin NodeFileDescriptorLimit.
const (
	filesWarn     = 0.70
	filesCritical = 0.90
)

func fd(p *checks.Pass) {
	loads(p, "files", func(t collectors.Target, s host.Span) {
		used(p, t, "open files", s.Last.Files, filesWarn, filesCritical, "node-mixin NodeFileDescriptorLimit")
	})
}
