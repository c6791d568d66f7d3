package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/model/order"
)

// A Candidate is an unobserved condition that could explain a problem's root.
type Candidate struct {
	Kind        c.Kind
	Entity      c.Entity
	Description string
	Probe       Probe
	Unobserved  string // why a check that observes it had no result; empty if none ran
}

// A Probe is the kind of evidence that confirms or rules out a candidate.
type Probe int

// The probes.
const (
	ProbeLogs        Probe = iota // of the candidate's program
	ProbeNode                     // host facts of the candidate's node
	ProbeEtcd                     // the members' status and metrics
	ProbeWebhooks                 // admission configuration
	ProbeAPIServices              // the availability of aggregated APIs
)

// A suspect is a cause worth proposing. One without a program is proposed for the program of the problem's root.
type suspect struct {
	kind        c.Kind
	program     c.Program
	probe       Probe
	description string
}

// suspects lists them, the most common first.
var suspects = []suspect{
	{c.ConfigInvalid, "", ProbeLogs, "an invalid setting"},
	{c.FatalError, "", ProbeLogs, "a crash"},
	{c.OOMKilled, "", ProbeNode, "an OOM kill"},
	{c.KubeletDown, c.Kubelet, ProbeNode, "a stopped kubelet"},
	{c.RuntimeDown, c.Runtime, ProbeNode, "a stopped container runtime"},
	{c.CPUStarved, "", ProbeNode, "CPU starvation"},
	{c.MemoryLow, "", ProbeNode, "memory pressure"},
	{c.DiskSlow, c.Etcd, ProbeNode, "a slow disk"},
	{c.EndpointWrong, "", ProbeLogs, "a wrong server address"},
	{c.NetworkBlocked, "", ProbeLogs, "a network fault"},
	{c.CertExpired, "", ProbeLogs, "an expired certificate"},
	{c.RBACDenied, "", ProbeLogs, "a missing RBAC permission"},
	{c.ProcessFrozen, "", ProbeNode, "a hung process"},
	{c.DiskFull, "", ProbeNode, "a full disk"},
	{c.ProcessDown, c.APIServer, ProbeNode, "a stopped API server"},
	{c.ProcessDown, c.Etcd, ProbeEtcd, "a stopped etcd member"},
	{c.WALFsyncSlow, c.Etcd, ProbeEtcd, "slow WAL fsync"},
	{c.PeerLatencyHigh, c.Etcd, ProbeEtcd, "network latency between etcd members"},
	{c.QuorumLost, c.Etcd, ProbeEtcd, "lost etcd quorum"},
	{c.NoSpaceAlarm, c.Etcd, ProbeEtcd, "an etcd NOSPACE alarm"},
	{c.CompactionStalled, c.Etcd, ProbeEtcd, "stalled compaction"},
	{c.DBFragmented, c.Etcd, ProbeEtcd, "a fragmented database"},
	{c.ExpensiveLists, c.APIServer, ProbeLogs, "expensive LIST requests"},
	{c.EncryptionFailing, c.APIServer, ProbeLogs, "a missing encryption key"},
	{c.SigningKeyChanged, c.APIServer, ProbeLogs, "a changed service account key"},
	{c.WebhookBackendMissing, c.APIServer, ProbeWebhooks, "a backend Service without endpoints"},
	{c.WebhookCertInvalid, c.APIServer, ProbeLogs, "an invalid backend certificate"},
	{c.AdmissionDenied, c.APIServer, ProbeWebhooks, "a denial at admission"},
	{c.CNINotReady, c.Kubelet, ProbeNode, "a missing CNI plugin"},
}

// idleOwners are the suspects for work that nobody does. They are proposed only for that, and come first.
var idleOwners = []suspect{
	{c.ProcessDown, c.Scheduler, ProbeLogs, "a stopped scheduler"},
	{c.ProcessDown, c.Controllers, ProbeLogs, "a stopped controller manager"},
}

func isIdleOwner(x Candidate) bool {
	return slices.ContainsFunc(idleOwners, func(s suspect) bool { return s.kind == x.Kind && s.program == x.Entity.Program })
}

const (
	maxCandidates = 4
	maxDistance   = 4 // rules between a candidate and the root
)

type hypothesis struct {
	kind   c.Kind
	entity c.Entity
}

// candidates supposes each suspect in turn, and keeps those that are not ruled
// out and would explain the root.
func (t *topology) candidates(p Problem, tried map[hypothesis][]edge) []Candidate {
	root := p.root
	if root.Kind == c.ProcessDown && root.Has(c.NoRoute) { // nothing is known about the process
		at := c.Entity{Node: root.node}
		return []Candidate{
			{Kind: c.NodeNotReady, Entity: at, Description: "a stopped node", Probe: ProbeNode},
			{Kind: c.NetworkBlocked, Entity: at, Description: "a network fault", Probe: ProbeNode},
		}
	}
	var out []Candidate
	distance := map[Candidate]int{}
	possible, mayBeEtcd := suspects, !root.Logged || t.pointsAtEtcd(root)
	if !mayBeEtcd && (root.Kind == c.APINotReady || root.Kind == c.APITimeouts) {
		return nil // it says only that a server waited, which any suspect would fit
	}
	if slices.Contains(undoneWork, root.Kind) && !root.Logged {
		possible = slices.Concat(idleOwners, suspects)
	}
	for _, s := range possible {
		h := hypothesis{s.kind, c.Entity{Program: cmp.Or(s.program, cmp.Or(root.programs...)), Node: root.node}}
		known := s.program != "" || h.entity.Program == c.Kubelet || slices.Contains(entity.ControlPlane, h.entity.Program)
		if s.program == c.Etcd && !mayBeEtcd {
			continue
		}
		if !known || h.kind == root.cause() && root.includes(h.entity.Program) || t.contradicts(p, h) {
			continue
		}
		supposed := origin(&observation{
			Finding: &checks.Finding{Status: checks.Critical}, Observation: c.Observation{Kind: h.kind},
			scope: scope{programs: []c.Program{h.entity.Program}, node: h.entity.Node}, hypothetical: true,
		})
		if _, ok := tried[h]; !ok && !t.absent(&supposed) {
			tried[h] = t.effects(supposed.source)
		}
		i := slices.IndexFunc(tried[h], func(e edge) bool { return e.effect == root })
		if i < 0 {
			continue
		}
		x := Candidate{h.kind, h.entity, s.description, s.probe, t.whyUnobserved(&supposed)}
		if x.Probe == ProbeWebhooks && root.isRead() {
			x.Probe = ProbeAPIServices
		}
		out, distance[x] = append(out, x), tried[h][i].steps
	}
	slices.SortStableFunc(out, func(a, b Candidate) int {
		return cmp.Or(
			order.TrueFirst(isIdleOwner(a), isIdleOwner(b)),
			order.TrueFirst(root.suggests(a), root.suggests(b)),
			order.TrueFirst(!root.quotesLogOf(a), !root.quotesLogOf(b)),
			order.TrueFirst(a.Unobserved != "", b.Unobserved != ""),
			cmp.Compare(distance[a], distance[b]),
		)
	})
	return out[:min(len(out), maxCandidates)]
}

// pointsAtEtcd reports whether a message, or other trouble at its time, is about etcd or about writes that wait. Nearly
// every failure could follow from etcd, so without such a sign it is no suspect.
func (t *topology) pointsAtEtcd(message *observation) bool {
	signs := slices.Concat(storageErrors, etcdErrors, leaseTrouble, kinds{c.EtcdUnreachable, c.DatastoreFailing, c.LeaseRequestsFail})
	return slices.ContainsFunc(t.all, func(o *observation) bool {
		isSign := slices.Contains(o.programs, c.Etcd) || slices.Contains(signs, o.Kind) || slices.Contains(signs, o.Blames) ||
			anyPrefix(o.Values(c.HealthCheck), []string{"etcd"})
		return isSign && (o == message || (o.State == c.Present && near(o.During, message.During)))
	})
}

// quotesLogOf reports whether the log that would show a candidate was read already.
func (o *observation) quotesLogOf(x Candidate) bool {
	return o.Logged && x.Probe == ProbeLogs && o.includes(x.Entity.Program)
}

func (t *topology) whyUnobserved(p *prediction) string {
	for _, o := range t.byKind[p.kind] {
		if o.Gap != nil && !o.Logged && t.covers(p, o) {
			if o.Gap.Kind == collectors.Hidden {
				return o.Gap.Detail
			}
			return string(o.Gap.Reason)
		}
	}
	return ""
}

// Separators lists the candidates by how many of them their probe decides, the
// most first. The owner of undone work comes before all others.
func (p Problem) Separators() []Candidate {
	decides := func(x Candidate) (n int) {
		if p.root.quotesLogOf(x) {
			return 0
		}
		for _, y := range p.Candidates {
			if y.Probe == x.Probe && (x.Probe != ProbeLogs || y.Entity == x.Entity) {
				n++
			}
		}
		return n
	}
	return slices.SortedStableFunc(slices.Values(p.Candidates), func(a, b Candidate) int {
		return cmp.Or(order.TrueFirst(isIdleOwner(a), isIdleOwner(b)), decides(b)-decides(a))
	})
}

// Concerns reports whether the log of a process could confirm the problem's cause.
func (p Problem) Concerns(program c.Program, node string) bool {
	suspected := func(x Candidate) bool { return x.Entity.Program == program && compatible(x.Entity.Node, node) }
	return p.Confidence != Confirmed && (p.isAbout(program, node) || slices.ContainsFunc(p.Candidates, suspected))
}

// isAbout reports whether the root is a condition of a process, or of its work.
func (p Problem) isAbout(program c.Program, node string) bool {
	switch {
	case p.root.servedBy(program):
		return compatible(p.root.node, node)
	case topic(&p.Root) == collectors.Webhooks:
		return program == c.APIServer
	case p.root.Kind == c.PodsNotScheduled && len(p.root.programs) == 0:
		return program == c.Scheduler
	}
	return slices.Contains(p.root.programs, program) && compatible(p.root.node, node)
}
