// Package recovery holds the invariants of etcd recovery, for recipes, the restore
// runbook and suggested commands:
//
//   - An older, empty or foreign store is never preferred to the local one.
//   - Every member that any source names is accounted for, learners and nameless records included.
//   - No second cluster is created.
//   - No member is removed whose replacement visibly cannot start.
//
// A Survey is the evidence, and a Violation says what to do instead.
//
// Stores are compared by kube-system UID, revision, member IDs, the last 16 writes and the 200 objects that changed
// last. Member records are matched by peer URL.
package recovery

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A Survey is what is left of a cluster, as one node can see it.
type Survey struct {
	At     time.Time
	OnNode bool // Node and Files are known
	Plain  bool // the members serve clients without TLS
	Node   staticetcd.Node
	Files  Files
	Views  []View // of every member that answers
	// Unasked is set if a member may well be working: it rejected our certificate, say.
	Unasked *collectors.Gap
}

// Files is what the node stores about its cluster, besides its manifest.
type Files struct {
	// Store is the member's database, or the one that a replacement moved aside, with the committed writes of its WAL.
	// Its name is its path. It is zero if there is none that can be read and holds keys.
	Store etcdfile.Identified
	// Unread says why a database that may be intact could not be read.
	Unread string
	// Damage says what is wrong with the member's database, if that is why there is no Store.
	Damage string
	// WAL is that of the member's database, or of the Store.
	WAL WAL
	// InSnapshot traces the store in the snapshot that the survey was made for, if any.
	InSnapshot etcdfile.Trace
	// Recorded has the members that the node's other databases list.
	Recorded   []etcdfile.Member
	APIServers []string // the URLs in --etcd-servers
	Earlier    *Earlier
}

// A WAL is what a write-ahead log adds to its database. The fields are those of boltfile.WAL.
type WAL struct {
	Cluster, Member string
	Commit          uint64
	Flaw            string
	Replayed        int64
	Uncommitted     []etcdfile.Write
}

// doubt says why the node's files do not show all of its writes, or returns "".
func (f Files) doubt() string {
	switch {
	case f.Damage != "":
		return "its database is damaged (" + f.Damage + ")"
	case f.Store.Keys > 0 && f.WAL.Flaw != "":
		return "its WAL cannot be read to the end (" + f.WAL.Flaw + ")"
	}
	return ""
}

// Earlier is the plan of the node's unfinished replacement.
type Earlier struct {
	Cluster string
	Members []etcdfile.Member // only their IDs and names
	Clients []string          // host:port
	// Settled says that the member was then running in that cluster, or that the operator gave up its writes.
	Settled bool
}

// A View is what one running member says.
type View struct {
	Client   string // host:port
	Cluster  string // IDs are hexadecimal
	ID       string
	Members  []etcdfile.Member // a learner gives none
	Learner  bool
	Quorum   bool // it serves linearizable reads
	Revision int64
	Commit   uint64 // the last Raft index that it knows to be committed

	// These compare it with the store that the survey was made for.
	Compared bool
	Match    etcd.Match // empty if it has no kube-system Namespace
	Trace    etcdfile.Trace
}

// Alone reports whether the member knows no other. That is how one starts that has lost
// its data or was restored by itself.
func (v View) Alone() bool { return len(v.Members) == 1 }

// includes reports whether another running member belongs to v's cluster. IDs do not suffice: kubeadm's
// first member gets the same ones each time it starts without data, and may then even follow the old
// leader on top of its own store. Such a member does not know the peers that joined before.
func (s Survey) includes(v, other View) bool {
	knowsAPeer := slices.ContainsFunc(other.Members, func(m etcdfile.Member) bool { return m.ID != other.ID && listsID(v.Members, m.ID) })
	omitsAVoter := other.Quorum && other.Members != nil && slices.ContainsFunc(s.Views, func(x View) bool {
		return x.Quorum && x.Cluster == v.Cluster && listsID(v.Members, x.ID) && !listsID(other.Members, x.ID)
	})
	return v.Client == other.Client ||
		v.Cluster == other.Cluster && listsID(v.Members, other.ID) && (other.Members == nil || knowsAPeer || v.Alone() && other.Alone()) && !omitsAVoter
}

func listsID(members []etcdfile.Member, id string) bool {
	return slices.ContainsFunc(members, func(m etcdfile.Member) bool { return m.ID == id })
}

// Lists reports whether a member list has a peer's URL.
func Lists(members []etcdfile.Member, p staticetcd.Peer) bool {
	return slices.ContainsFunc(members, func(m etcdfile.Member) bool { return p.HasURL(m.PeerURLs) })
}

// Named returns every member that any source names, the local one first. Records are
// matched by peer URL: before 3.5.20, etcd stores members that joined without their name.
func (s Survey) Named(more ...etcdfile.Member) (named []staticetcd.Peer) {
	add := func(p staticetcd.Peer) {
		i := slices.IndexFunc(named, func(known staticetcd.Peer) bool { return known.HasURL(p.URLs) })
		if i >= 0 {
			named[i].Name = cmp.Or(named[i].Name, p.Name)
		} else if len(p.URLs) > 0 {
			named = append(named, p)
		}
	}
	add(s.Node.Peer)
	var records []etcdfile.Member
	for _, v := range s.Views {
		records = append(records, v.Members...)
	}
	for _, m := range slices.Concat(records, s.Files.Store.Members, more, s.Files.Recorded) {
		add(staticetcd.Peer{Name: m.Name, URLs: m.PeerURLs})
	}
	noted := s.Node.Unfinished.Record.Members + "," + s.Node.Unfinished.SeparatedFrom
	for _, p := range append(s.Node.OtherPeers(), staticetcd.ParseInitialCluster(noted)...) {
		add(p)
	}
	for _, v := range s.Views { // a learner does not give its member list, so it may be all that names it
		if v.Members == nil && !slices.ContainsFunc(named, func(p staticetcd.Peer) bool { return slices.Contains(s.addressesOf(p), v.Client) }) {
			add(staticetcd.Peer{URLs: s.Node.PeerURLsOf([]string{s.clientURL(v)})})
		}
	}
	return named
}

// PeerOf returns the member that a view is of.
func (s Survey) PeerOf(v View) staticetcd.Peer {
	for _, p := range s.Named() {
		own := slices.ContainsFunc(v.Members, func(m etcdfile.Member) bool { return m.ID == v.ID && p.HasURL(m.PeerURLs) })
		if own || v.Members == nil && slices.Contains(s.addressesOf(p), v.Client) {
			return p
		}
	}
	return staticetcd.Peer{URLs: []string{"etcd://" + v.Client}}
}

// ViewOf returns what a member says, if it answers.
func (s Survey) ViewOf(p staticetcd.Peer) (View, bool) {
	for _, v := range s.Views {
		if s.PeerOf(v).HasURL(p.URLs) {
			return v, true
		}
	}
	return View{}, false
}

func (s Survey) isLocal(v View) bool { return s.OnNode && s.Node.HasURL(s.PeerOf(v).URLs) }

// Working returns one voter of each cluster that has quorum: the largest cluster
// first, and of each the member that is furthest ahead, another than the local one if possible.
func (s Survey) Working() (clusters []View) {
	views := slices.Clone(s.Views)
	slices.SortStableFunc(views, func(a, b View) int {
		return cmp.Or(cmp.Compare(len(b.Members), len(a.Members)), falseFirst(s.isLocal(a), s.isLocal(b)), cmp.Compare(b.Revision, a.Revision))
	})
	for _, v := range views {
		if v.Quorum && v.Members != nil && !slices.ContainsFunc(clusters, func(c View) bool { return s.includes(c, v) }) {
			clusters = append(clusters, v)
		}
	}
	return clusters
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// Endpoints returns the client URLs of the cluster that a change would be made to, or of all
// known members if none has quorum.
func (s Survey) Endpoints() (urls []string) {
	if working := s.Working(); len(working) > 0 {
		for _, v := range s.Views {
			if s.includes(working[0], v) && v.Quorum {
				urls = append(urls, s.clientURL(v))
			}
		}
		return urls
	}
	for _, address := range s.addresses() {
		urls = append(urls, s.clientURL(View{Client: address}))
	}
	return urls
}
