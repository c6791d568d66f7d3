package offline

import (
	_ "embed"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

//go:embed file_undecodable.md
var fileUndecodableDoc string

var fileUndecodable = &checks.Check{
	ID:        "etcd-file-undecodable",
	Component: collectors.Etcd,
	Title:     "every object in an etcd snapshot or database file is well-formed",
	Doc:       fileUndecodableDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{offline.Databases},
	Remedies: []checks.Remedy{
		{
			Title:   "see whether the API server fails to read the resource",
			Command: "ktriage doctor --logs",
			Risk:    checks.ReadOnly,
		},
	},
	Run: eachScannedFile(judgeObjects),
}

func judgeObjects(p *checks.Pass, t collectors.Target, s etcdfile.Summary) {
	switch {
	case len(s.UndecodableKeys) > 0:
		v := p.Warn(t, "stored object %q cannot be decoded (%d of %s)", s.UndecodableKeys[0], s.Undecodable,
			checks.Count(s.Objects, "object")).About(fileRef(s)).Observes(condition.ObjectUndecodable).Blames(condition.DataCorrupt)
		for _, key := range s.UndecodableKeys {
			resource, _ := etcdkey.ResourceOf(key)
			v.With(condition.Resource, resource).Saw(offline.Databases, "key", strconv.Quote(key), "", "")
		}
	case s.UnknownCompression > 0:
		p.Unknown(t, collectors.Gapf(collectors.Malformed, "%s compressed with an unknown algorithm and not checked",
			checks.Count(s.UnknownCompression, "object")).With("upgrade ktriage"))
	case s.Objects == s.Encrypted:
		p.Nothing(t, "no unencrypted object under a default Kubernetes prefix")
	default:
		p.OK(t, "%s; %d encrypted and not checked", checks.Count(s.Objects-s.Encrypted, "well-formed object"), s.Encrypted)
	}
}
