package offline

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// fileRef names the snapshot or database file.
func fileRef(s etcdfile.Summary) condition.Ref {
	return condition.Ref{Kind: condition.RefFile, Program: condition.Etcd, Name: s.Name}
}

type fileRule func(*checks.Pass, collectors.Target, etcdfile.Summary)

func eachFile(rule fileRule) func(*checks.Pass) {
	return func(p *checks.Pass) {
		files, gap := checks.One(p, offline.Databases)
		if gap != nil {
			p.Unknown(collectors.Target{Component: collectors.Etcd}, gap)
		}
		for _, s := range files {
			rule(p, collectors.Target{Component: collectors.Etcd, Name: s.Name}, s)
		}
	}
}

func eachScannedFile(rule fileRule) func(*checks.Pass) {
	return eachFile(func(p *checks.Pass, t collectors.Target, s etcdfile.Summary) {
		if !s.Scanned {
			p.Unknown(t, collectors.Gapf(collectors.Malformed, "the database is too damaged to read"))
			return
		}
		rule(p, t, s)
	})
}
