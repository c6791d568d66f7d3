package host

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed disk_full.md
var diskFullDoc string

// DiskFull checks that the control plane's file systems have free space.
var DiskFull = &checks.Check{
	ID:        "host-disk-full",
	Component: collectors.Host,
	Title:     "the control plane's file systems have free space",
	Doc:       diskFullDoc,
	Observes:  condition.DiskFull,
	Needs:     []collectors.Any{host.Nodes, host.Storage},
	Remedies:  diskFullRemedies,
	Run:       diskFull,
}

var diskFullRemedies = []checks.Remedy{
	{
		Title:   "find the largest directories",
		Command: `du -xh --max-depth=3 {file} | sort -h | tail -20`,
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{
		Title: "enlarge {file}, or move logs, backups and unused images off it; never delete etcd's WAL, snap or db files",
		Risk:  checks.Disruptive,
	},
}

// vacuumJournal frees space only on the journalMounts, which may hold /var/log/journal.
var (
	vacuumJournal = checks.Remedy{
		Title: "delete old journal files", Command: `{journalctl} --vacuum-size=200M`, Risk: checks.Disruptive,
		Cost: effect.Cost{GivesUp: "the oldest logs in the journal"},
	}
	journalMounts = []string{"/", "/var", "/var/log"}
)

// Source: node_exporter's mixin, NodeFilesystemAlmostOutOfSpace: warning under 5%,
// critical under 3%. The kubelet's default is to evict at nodefs.available < 10%.
const (
	spaceWarn     = 0.05
	spaceEvict    = 0.10
	spaceCritical = 0.03
	// A tenth of a disk of several TiB is no want (project default).
	spacePlenty = 50 << 30
	// etcd takes room for its log 64 MB at a time, one segment ahead, and ends when
	// there is none. Ending, it gives the one ahead back: the disk that ended it has
	// room again, but less than two segments.
	// Source: etcd's wal.SegmentSizeBytes; etcd-io/etcd issues 9422 and 14832.
	spaceOfLog = 2 * 64e6
)

func diskFull(p *checks.Pass) {
	for f, d := range places(p, host.Storage) {
		t := placeTarget(p, f)
		if d.Size == 0 {
			continue
		}
		left := float64(d.Free) / float64(d.Size)
		warn := spaceWarn
		if d.What != host.DataPlace {
			warn = spaceEvict
		}
		s, limit, short, source := checks.OK, warn, "", "node-mixin NodeFilesystemAlmostOutOfSpace"
		switch {
		case d.What == host.DataPlace && 0 < d.Free && d.Free < spaceOfLog:
			s, limit, short, source = checks.Critical, spaceOfLog/float64(d.Size),
				"there is too little free space for etcd's WAL, which preallocates 64 MB segments", "etcd's wal.SegmentSizeBytes"
		case d.Free == 0 || left < spaceCritical && d.Free < spacePlenty:
			s, limit = checks.Critical, spaceCritical
		case left < warn && d.Free < spacePlenty:
			s = checks.Warning
		}
		v := p.Judge(t, s, "%s (%s, %s) has %s of %s free (%s)",
			d.Mount, d.What, d.Type, checks.Bytes(int64(d.Free)), checks.Bytes(int64(d.Size)), checks.Percent(left)).
			WithEffect("%s", short).About(onNode(p, condition.RefHost, "")).
			Record(host.Storage, checks.Measurement{
				Field: "free", Value: checks.RatioOf(left), Limit: checks.RatioOf(limit), Floor: true, Source: source,
			}).
			Mark(f.marks...).With(condition.File, d.Top()).With(condition.Role, users(d)...)
		if s.Bad() && slices.Contains(journalMounts, d.Mount) {
			v.OnlyRemedy(slices.Concat(diskFullRemedies, []checks.Remedy{vacuumJournal})...)
		}
		if disks, _ := checks.One(p, host.Storage); s.Bad() && !blameBackups(v, disks, d) {
			nameLargestFiles(v, disks, d)
		}
		if d.Free == 0 {
			v.Flag(condition.Failure)
		}
	}
}
