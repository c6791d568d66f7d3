package etcd

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/collectors"
)

// A Faction is the members that belong to one of several clusters.
type Faction struct {
	Members   []string
	Leader    string // empty if none of them leads
	ClusterID uint64 // 0 unless the clusters differ in it
}

// Factions finds separate clusters without a member list, which needs a client certificate.
var Factions = &collectors.Fact[[]Faction]{
	ID:      "etcd.factions",
	Doc:     "the members of each cluster, the largest first, if there are two cluster IDs or two leaders",
	Needs:   []collectors.Any{Members, Status, ServerMetrics, PeerMetrics, WhoIsWho},
	Targets: collectors.Single(Cluster),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) ([]Faction, error) {
		m, gap := Members.One(s)
		if gap != nil {
			return nil, gap
		}
		fs := byClusterID(s, m)
		if len(fs) < 2 {
			fs = byLeader(s, m)
		}
		if len(fs) < 2 {
			return nil, nil
		}
		slices.SortStableFunc(fs, func(a, b Faction) int { return cmp.Compare(len(b.Members), len(a.Members)) })
		return fs, nil
	},
}

func byClusterID(s *collectors.Snapshot, m Membership) (fs []Faction) {
	for _, x := range m.Members {
		st, gap := Status.Of(s, x.Target())
		if gap != nil || st.ClusterID == 0 {
			continue
		}
		i := slices.IndexFunc(fs, func(f Faction) bool { return f.ClusterID == st.ClusterID })
		if i < 0 {
			i, fs = len(fs), append(fs, Faction{ClusterID: st.ClusterID})
		}
		fs[i].Members = append(fs[i].Members, x.Name)
		if st.IsLeader() {
			fs[i].Leader = x.Name
		}
	}
	return fs
}

func byLeader(s *collectors.Snapshot, m Membership) (fs []Faction) {
	who, _ := WhoIsWho.One(s)
	leaders := rivalLeaders(s, m)
	for _, l := range leaders {
		f := Faction{Leader: l.Name}
		peers, _ := PeerMetrics.Of(s, l.Target())
		for _, x := range m.Members {
			st, _ := Status.Of(s, x.Target())
			follows := peers.Active[who.IDs[x.Name]] || st.Leader != 0 && st.Leader == who.IDs[l.Name]
			if x.Name == l.Name || follows && !slices.ContainsFunc(leaders, func(o Member) bool { return o.Name == x.Name }) {
				f.Members = append(f.Members, x.Name)
			}
		}
		fs = append(fs, f)
	}
	return fs
}

// rivalLeaders returns leaders that an election between two requests cannot explain: each led at both ends of the
// window, or they lead in the same raft term.
func rivalLeaders(s *collectors.Snapshot, m Membership) []Member {
	var lasting []Member
	byTerm := map[uint64][]Member{}
	seen := map[uint64]bool{} // two names may lead to one process, but two pods with one ID were restored separately
	for _, x := range m.Members {
		sv, _ := ServerMetrics.Of(s, x.Target())
		st, _ := Status.Of(s, x.Target())
		id := cmp.Or(st.MemberID, sv.ID)
		if id != 0 && seen[id] && (m.Loose || x.Pod == "") {
			continue
		}
		seen[id] = true
		if sv.IsLeader && sv.WasLeader && sv.Lost == nil && !m.Loose {
			lasting = append(lasting, x)
		}
		if st.IsLeader() && st.Term != 0 {
			if byTerm[st.Term] = append(byTerm[st.Term], x); len(byTerm[st.Term]) > 1 && len(lasting) < 2 {
				return byTerm[st.Term]
			}
		}
	}
	return lasting
}

// outsiders returns the members of other clusters than the one that is counted: that of the member list, or else the
// largest. The value says whether the counted cluster may still have a seat for the member.
func outsiders(s *collectors.Snapshot, m Membership) map[string]bool {
	fs, _ := Factions.One(s)
	if len(fs) == 0 {
		return nil
	}
	counted := max(0, slices.IndexFunc(fs, func(f Faction) bool { return m.Listed && f.ClusterID == m.ID }))
	who, _ := WhoIsWho.One(s)
	peers, _ := PeerMetrics.Of(s, member(s, collectors.Target{Name: fs[counted].Members[0]}).Target())
	out := map[string]bool{}
	for i, f := range fs {
		for _, name := range f.Members {
			if i != counted && !slices.Contains(fs[counted].Members, name) {
				out[name] = m.Listed || len(peers.Known) == 0 || peers.Known[who.IDs[name]]
			}
		}
	}
	return out
}
