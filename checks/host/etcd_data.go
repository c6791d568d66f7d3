package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed etcd_data.md
var etcdDataDoc string

// EtcdData checks that there is enough free space to defragment etcd.
var EtcdData = &checks.Check{
	ID:        "host-etcd-data",
	Component: collectors.Host,
	Title:     "there is enough free space to defragment etcd",
	Doc:       etcdDataDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "show the file sizes", Command: `du -h {etcd-data}`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: etcdData,
}

func etcdData(p *checks.Pass) {
	t := placeNamed(p, "etcd-data")
	d, gap := checks.One(p, host.Storage)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	x, ok := d.Data()
	if !ok {
		noData(p, t, d)
		return
	}
	if d.Etcd == nil {
		for _, m := range d.Missed {
			if m.What == "etcd's database" {
				p.Unknown(t, m.Gap())
				return
			}
		}
		p.Unknown(t, collectors.Gapf(collectors.Absent, "no database in etcd's data directory"))
		return
	}
	age := "no snapshot yet"
	if !d.Etcd.Snapshot.IsZero() {
		age = "newest snapshot " + checks.Span(p.Now().Sub(d.Etcd.Snapshot)) + " old"
	}
	s := checks.OK
	if int64(x.Free) < d.Etcd.DB {
		s = checks.Info
	}
	p.Judge(t, s, "the disk has %s free, and defragmentation needs up to %s", checks.Bytes(int64(x.Free)), checks.Bytes(d.Etcd.DB)).
		About(onNode(p, condition.RefFile, x.Path)).
		Note(checks.NoteDetail, "database %s, WAL %s in %s (%s)", checks.Bytes(d.Etcd.DB), checks.Bytes(d.Etcd.WAL), checks.Count(d.Etcd.WALFiles, "file"), age).
		SawAmount(host.Storage, "db", checks.BytesOf(d.Etcd.DB), checks.BytesOf(int64(x.Free)),
			"etcd writes a second file and swaps it in")
}
