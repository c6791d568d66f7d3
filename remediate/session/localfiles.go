package session

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// localFiles reads what the node stores about its cluster.
func (s *Session) localFiles(ctx context.Context, node staticetcd.Node, inCluster bool) recovery.Files {
	root := etcdnode.Root(s.HostRoot)
	const apiServer = staticetcd.ManifestDir + "/kube-apiserver.yaml"
	manifest, _ := root.ReadFile(apiServer) // a dedicated etcd node has none
	servers, _ := host.ParseManifest(apiServer, manifest).Flag("etcd-servers")
	f := recovery.Files{APIServers: strings.Fields(strings.ReplaceAll(servers, ",", " ")), Earlier: s.earlierPlan(node)}
	if inCluster {
		return f
	}
	own, err := s.databases.read(ctx, root, node.Database(), cmp.Or(node.WALDir, node.DataDir+"/member/wal"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.Unread = err.Error()
	}
	f.Recorded, f.Damage, f.WAL = own.Members, own.Damage, recovery.WAL(own.WAL)
	if usable(own) {
		f.Store = own.Identified
		return f
	}
	f.Damage = damageOf(own, err)
	// Data that was moved aside stands in only for data that is absent. Beside a damaged database it is history.
	absent := errors.Is(err, fs.ErrNotExist) || err == nil && own.Damage == ""
	aside, _ := fs.Glob(os.DirFS(root.Path(node.DataDir)), staticetcd.Aside("member", "*")+"/snap/db")
	for _, file := range slices.Backward(aside) {
		dir := path.Dir(path.Dir(file))
		wal := node.DataDir + "/" + dir + "/wal"
		if node.WALDir != "" {
			wal = node.WALDir + strings.TrimPrefix(dir, "member")
		}
		db, err := s.databases.read(ctx, root, node.DataDir+"/"+file, wal)
		if f.Recorded = append(f.Recorded, db.Members...); err != nil && absent {
			f.Unread = err.Error()
		}
		if usable(db) && absent {
			f.Store, f.Damage, f.WAL = db.Identified, "", recovery.WAL(db.WAL)
		}
		if db.Keys > 0 || db.Damage != "" || err != nil {
			break
		}
	}
	return f
}

// bootstrapEntries is more than etcd logs by itself in a new cluster, and less than Kubernetes writes at its first start.
const bootstrapEntries = 100

// damageOf says what is wrong with a database that is not usable, or returns "". err is that of reading it.
func damageOf(db boltfile.Member, err error) string {
	switch {
	case errors.Is(err, fs.ErrNotExist) && db.WAL.Commit > 0:
		return "the file is missing"
	case err == nil && db.Damage == "" && db.WAL.Commit > bootstrapEntries: // a failed start recreates a missing file
		return "it is empty, but its WAL has writes"
	}
	return db.Damage
}

func usable(db boltfile.Member) bool { return db.Damage == "" && db.Keys > 0 }

// A databaseCache saves reading gigabytes again before every step.
type databaseCache struct {
	mu      sync.Mutex
	entries []cachedDatabase
}

type cachedDatabase struct {
	info os.FileInfo
	db   boltfile.Member
}

func (c *databaseCache) read(ctx context.Context, root etcdnode.Root, file, walDir string) (db boltfile.Member, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	info, _ := os.Stat(root.Path(file)) // reading it gives the same error
	if i := slices.IndexFunc(c.entries, func(e cachedDatabase) bool {
		return info != nil && os.SameFile(e.info, info) && e.info.ModTime().Equal(info.ModTime()) && e.info.Size() == info.Size()
	}); i >= 0 {
		db = c.entries[i].db
	} else {
		db, err = boltfile.IdentifyMember(ctx, root.Path(file), root.Path(walDir))
		if errors.Is(err, boltfile.ErrNotEtcd) { // etcd exited before its first commit
			err = nil
		}
		if err != nil {
			return boltfile.Member{WAL: db.WAL}, err
		}
		c.entries = append(c.entries, cachedDatabase{info, db})
	}
	db.Name = file
	return db, nil
}

// earlierPlan returns the latest replacement of the node's member, if it has stopped the member and not ended.
func (s *Session) earlierPlan(node staticetcd.Node) *recovery.Earlier {
	if s.StateDir == "" {
		return nil
	}
	var begun []*remediate.Plan
	ended := map[*remediate.Plan]bool{}
	files, _ := filepath.Glob(filepath.Join(s.journalDir(), "*.plan.json"))
	for _, file := range files {
		if p := readPlan(file); p != nil && p.Recipe == remediate.MemberReplace.ID && p.Subject != nil && p.Subject.Is(node.URLs) {
			records, _, _ := writer.PeekJournal(s.journalDir(), p.Digest)
			if standing := remediate.Stands(records); len(standing.Open) > 0 {
				begun, ended[p] = append(begun, p), standing.Ended
			}
		}
	}
	slices.SortFunc(begun, func(a, b *remediate.Plan) int { return b.Created.Compare(a.Created) })
	if len(begun) == 0 || ended[begun[0]] || !node.Stopped && node.Stamp != begun[0].Subject.Stamp {
		return nil
	}
	latest := begun[0]
	e := &recovery.Earlier{Cluster: latest.State.ClusterID}
	for _, p := range begun { // one replacement may take several plans
		if ended[p] || p.State.ClusterID != e.Cluster {
			break
		}
		subject, _ := p.State.Member(p.Subject.Name)
		e.Settled = e.Settled || subject.Version != "" || p.Options.DiscardLocalWrites
	}
	for _, m := range latest.State.Members {
		e.Members, e.Clients = append(e.Members, etcdfile.Member{ID: m.ID, Name: m.Name}), append(e.Clients, m.Client)
	}
	return e
}

func readPlan(file string) *remediate.Plan {
	f, err := os.Open(file)
	if err != nil {
		return nil
	}
	defer f.Close()
	p, _ := remediate.Read(f) // one that cannot be read is no evidence
	return p
}
