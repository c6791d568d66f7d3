package budget

import (
	"cmp"
	"net"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// Etcd is what the voting members measured in the window.
type Etcd struct {
	Members []Member
	Links   []Link
}

// A Member has empty windows where it was not sampled twice.
type Member struct {
	Name, Node           string
	IsLeader             bool
	Fsync, Commit, Apply metrics.Latency
}

// A Link is the RTT between two members, in seconds.
type Link struct {
	Ends   [2]string
	RTT    float64
	Source Source
}

// A Source is what measured an RTT. A later one is better.
type Source int

// The sources. etcd's probes lag by half a minute, and include its wait for a CPU.
const (
	EarlierProbes Source = iota
	ProbesInWindow
	Kernel
)

// ReadEtcd takes each measurement from the first view that has it.
func ReadEtcd(views ...*collectors.Snapshot) (e Etcd) {
	byAddress := map[string]string{}
	for _, s := range views {
		list, _ := etcd.Members.One(s)
		for _, m := range list.Members {
			if !m.Learner && e.Member(m.Name) == nil {
				e.Members = append(e.Members, Member{Name: m.Name, Node: cmp.Or(m.Node, m.Name)})
			}
			if ip, _, err := net.SplitHostPort(m.Peer); err == nil {
				byAddress[ip] = m.Name
			}
		}
	}
	for _, s := range views {
		e.addMetrics(s)
		n, _ := host.Nodes.One(s)
		span, _ := host.Loads.One(s)
		for ip, rtt := range span.RoundTrips() {
			if own := e.On(n.Name); own != nil && byAddress[ip] != "" {
				e.addLink(Link{[2]string{own.Name, byAddress[ip]}, rtt, Kernel})
			}
		}
	}
	slices.SortFunc(e.Links, func(a, b Link) int { return slices.Compare(a.Ends[:], b.Ends[:]) })
	return e
}

func (e *Etcd) addMetrics(s *collectors.Snapshot) {
	hadLeader := e.Leader() != nil
	who, _ := etcd.WhoIsWho.One(s)
	servers, _ := etcd.ServerMetrics.Answers(s)
	for _, server := range servers {
		t := server.Target
		if server.Gap != nil || server.Value.Learner {
			continue
		}
		if _, gap := etcd.Members.One(s); gap != nil && e.Member(t.Name) == nil { // only Prometheus knows it
			e.Members = append(e.Members, Member{Name: t.Name, Node: cmp.Or(t.Node, t.Name)})
		}
		m := e.Member(t.Name)
		if m == nil {
			continue
		}
		m.IsLeader = m.IsLeader || (server.Value.IsLeader && !hadLeader)
		for into, fact := range map[*metrics.Latency]*collectors.Fact[metrics.Latency]{&m.Fsync: etcd.FsyncLatency, &m.Commit: etcd.CommitLatency, &m.Apply: etcd.ApplyLatency} {
			if into.Window.Count == 0 {
				*into, _ = fact.Of(s, t)
			}
		}
		peers, _ := etcd.PeerMetrics.Of(s, t)
		for id, l := range peers.RTT {
			link := Link{[2]string{m.Name, who.Name(id)}, l.Window.Mean(), ProbesInWindow}
			if median, _ := l.Lifetime.Quantile(0.5); l.Window.Count == 0 {
				link.RTT, link.Source = median.Value, EarlierProbes
			}
			if active, ever := peers.Active[id]; (active || !ever) && e.Member(who.Name(id)) != nil {
				e.addLink(link)
			}
		}
	}
}

// addLink prefers the better source. Of two kernels the worse counts, as the other may have missed a burst. Of two members
// the better counts, as the other may have waited for a CPU.
func (e *Etcd) addLink(l Link) {
	slices.Sort(l.Ends[:])
	i := slices.IndexFunc(e.Links, func(other Link) bool { return other.Ends == l.Ends })
	switch {
	case l.RTT == 0 || l.Ends[0] == l.Ends[1]:
	case i < 0:
		e.Links = append(e.Links, l)
	case l.Source > e.Links[i].Source, l.Source == e.Links[i].Source && (l.RTT > e.Links[i].RTT) == (l.Source == Kernel):
		e.Links[i] = l
	}
}

func (e Etcd) find(is func(Member) bool) *Member {
	if i := slices.IndexFunc(e.Members, is); i >= 0 {
		return &e.Members[i]
	}
	return nil
}

// Member returns one by its name, or nil.
func (e Etcd) Member(name string) *Member {
	return e.find(func(m Member) bool { return m.Name == name })
}

// On returns the member on a node, or nil.
func (e Etcd) On(node string) *Member { return e.find(func(m Member) bool { return m.Node == node }) }

// Leader may return nil.
func (e Etcd) Leader() *Member { return e.find(func(m Member) bool { return m.IsLeader }) }

// Link returns that between two members. Its RTT is 0 if it is unknown.
func (e Etcd) Link(a, b string) Link {
	if i := slices.IndexFunc(e.Links, func(l Link) bool { return l.Ends == [2]string{min(a, b), max(a, b)} }); i >= 0 {
		return e.Links[i]
	}
	return Link{}
}

// busy is the share of the window that an operation took.
func busy(l metrics.Latency) float64 {
	if l.Elapsed <= 0 {
		return 0
	}
	return min(1, l.Window.Sum/l.Elapsed.Seconds())
}

// fsyncWait is how long the member's WAL holds up a request. Its raft loop waits for each fsync, so every request waits for
// the one in progress, and a write for its own too.
func (m Member) fsyncWait(work Work) float64 {
	if work == Write {
		return m.Fsync.Window.Mean() * (1 + busy(m.Fsync))
	}
	return m.Fsync.Window.Mean() * busy(m.Fsync)
}

// LocalWork returns the mean time of an fsync and an apply together, in the window and before it. A slow network adds nothing to it.
func (m Member) LocalWork() (now, before float64) {
	return m.Fsync.Window.Mean() + m.Apply.Window.Mean(), usual(m.Fsync) + usual(m.Apply)
}

// A route is what a request waits for on its way to one member and back.
type route struct {
	rtt, fsync float64
	member     string
}

func (r route) seconds() float64 { return r.rtt + r.fsync }

// quorum returns the route to the member whose answer completes a majority. The leader is part of every majority.
func (e Etcd) quorum(leader Member, work Work) route {
	var followers []route
	for _, m := range e.Members {
		if m.Name != leader.Name {
			followers = append(followers, route{e.Link(leader.Name, m.Name).RTT, m.fsyncWait(work), m.Name})
		}
	}
	own := route{0, leader.fsyncWait(work), leader.Name}
	if len(followers) == 0 {
		return own
	}
	slices.SortStableFunc(followers, func(a, b route) int { return cmp.Compare(a.seconds(), b.seconds()) })
	if last := followers[len(e.Members)/2-1]; last.seconds() > own.seconds() {
		return last
	}
	return own
}

// QuorumRTT is the least time in which the leader hears from a majority, or 0 if that is unknown.
func (e Etcd) QuorumRTT() float64 {
	leader := e.Leader()
	if leader == nil {
		return 0
	}
	diskless := Etcd{Links: e.Links}
	for _, m := range e.Members {
		diskless.Members = append(diskless.Members, Member{Name: m.Name})
	}
	return diskless.quorum(Member{Name: leader.Name}, Read).rtt
}

// split divides the time of an API server's request to etcd, which goes to each of the entries in turn. It returns nil unless
// every voter was sampled, as one that is down would pass for the fastest.
func (e Etcd) split(total float64, work Work, entries []Member) []StageTime {
	leader := e.Leader()
	if leader == nil || total == 0 || slices.ContainsFunc(e.Members, func(m Member) bool { return m.Fsync.Window.Count == 0 }) {
		return nil
	}
	local, rtt := []StageTime{{Stage: Fsync}, {Stage: Commit}, {Stage: Apply}}, 0.0
	longest := make([]float64, len(local))
	add := func(stage int, seconds float64, member string) {
		if local[stage].Seconds += seconds / float64(len(entries)); seconds > longest[stage] {
			longest[stage], local[stage].Where = seconds, member
		}
	}
	for _, entry := range entries {
		slowest := e.quorum(*leader, work)
		if own := entry.fsyncWait(work); own > slowest.seconds() { // it applies nothing before its own fsync
			slowest = route{0, own, entry.Name}
		}
		commit := entry.Commit.Window.Mean() * busy(entry.Commit) // it holds the lock that requests need
		add(0, slowest.fsync, slowest.member)
		add(1, commit, entry.Name)
		if work == Write {
			add(2, max(0, entry.Apply.Window.Mean()-commit), entry.Name)
		}
		rtt += (e.Link(entry.Name, leader.Name).RTT + slowest.rtt) / float64(len(entries))
	}
	// The local times are measured in the window, and the RTT may be older, so it gets only what they leave.
	parts := fitted(total, Unexplained, local...)
	rest := &parts[len(parts)-1]
	network := min(rest.Seconds, rtt)
	rest.Seconds -= network
	return slices.Insert(parts, 0, StageTime{Stage: Network, Seconds: network, Probed: !e.HasKernelRTT()})
}
