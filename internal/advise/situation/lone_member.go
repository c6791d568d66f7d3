package situation

import (
	"net/url"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

// A LoneMember is an etcd member whose node points to no other member.
type LoneMember struct {
	IsStopped bool
}

// FindLoneMember returns the only member that some snapshots and their findings show, or nil.
// The first node of a larger cluster also lists only itself, but its API stays reachable through a load balancer.
func FindLoneMember(views []*collectors.Snapshot, findings []checks.Finding) *LoneMember {
	isAPIDown := slices.ContainsFunc(findings, func(f checks.Finding) bool {
		isDown := f.Observation.Kind == condition.ProcessDown && f.Status.Bad() && !f.Observation.Logged
		return isDown && f.Target.Component == collectors.APIServer
	})
	var member *LoneMember
	var name string
	for _, view := range views {
		if record, _ := healthy.Given.One(view); recordedMembers(record) > 1 {
			return nil
		}
		n, gap := host.Nodes.One(view)
		if gap != nil || !n.HasEtcd() {
			continue
		}
		peers, _ := host.Peers.One(view)
		files, _ := host.Named.One(view)
		listsItself := n.Flag(host.Etcd, "initial-cluster", "") != ""
		isSecondNode := member != nil && n.Name != name
		mayHaveLoadBalancer := !staticetcd.IsOwnEndpoint(n, files) && !isAPIDown
		if !listsItself || staticetcd.NamesOtherMembers(n, peers) || isSecondNode || mayHaveLoadBalancer {
			return nil
		}
		member = &LoneMember{IsStopped: len(n.Of(host.Etcd)) == 0}
		name = n.Name
	}
	return member
}

// isAboutLoneMember reports whether the finding's etcd is the run's lone member, and gave no member list.
func (x Situation) isAboutLoneMember(e recovery.RunEvidence) bool {
	return x.LoneMember != nil && e.Members <= 1 && e.Quorum == "" && etcd.MarkedStore(x.Finding.Marks) == ""
}

// mayHaveUnlistedPeers reports whether the only known member may be the first of a larger cluster that still works. It
// is stopped, its cluster's endpoint is not its own address, and the run has not asked that endpoint with valid credentials.
func (x Situation) mayHaveUnlistedPeers(members roster, e recovery.RunEvidence) bool {
	if len(members) != 1 || members[0].answers || members[0].hasProcess || e.Voters > 0 || e.Members > 1 {
		return false
	}
	var endpoint string
	for _, view := range x.views() {
		if record, _ := healthy.Given.One(view); recordedMembers(record) > 0 {
			return false
		}
		n, away := host.Nodes.One(view)
		if files, _ := host.Named.One(view); away == nil && n.Name == members[0].node && !staticetcd.IsOwnEndpoint(n, files) {
			endpoint = files.Endpoint
		}
	}
	return endpoint != "" && !slices.ContainsFunc(slices.Concat(x.views(), x.unansweredPasses(members[0].node)), func(view *collectors.Snapshot) bool {
		if _, gap := cluster.Version.One(view); gap != nil && slices.Contains(failuresBeforeRequest, gap.Kind) {
			return false
		}
		access, _ := cluster.HowReached.One(view)
		server, err := url.Parse(access.Server)
		hasExpired := func(end time.Time) bool { return !end.IsZero() && end.Before(view.At) }
		return err == nil && server.Host == endpoint && !slices.ContainsFunc([]time.Time{access.ClientUntil, access.TokenUntil, access.CAUntil}, hasExpired)
	})
}

// failuresBeforeRequest do not show whether the servers behind an endpoint work.
var failuresBeforeRequest = []collectors.Kind{
	collectors.DNSFailure, collectors.CertExpired, collectors.CertNotYetValid, collectors.CertUntrusted, collectors.CertNameMismatch,
	collectors.ClientCertRejected,
}

// unansweredPasses returns the passes in which a node has asked the API server in vain. There are none if any viewpoint got a response.
func (r Run) unansweredPasses(node string) (unanswered []*collectors.Snapshot) {
	for viewpoint, passes := range r.Collected {
		for _, pass := range passes {
			_, gap := cluster.Version.One(pass)
			if gap == nil {
				return nil
			}
			if viewpoint == node && gap.TargetFailed() {
				unanswered = append(unanswered, pass)
			}
		}
	}
	return unanswered
}

// comparesMembers reports whether a step only compares the hashes of the members' data.
func comparesMembers(s advice.Step) bool {
	return len(s.Line.Calls) == 1 && s.Line.Calls[0].Is("etcd", "status") && s.Line.Calls[0].Has("hash")
}

// recordedMembers counts the etcd members that a healthy run saw. The record may be nil.
func recordedMembers(record *healthy.Record) int {
	if record == nil {
		return 0
	}
	members := map[string]bool{}
	for _, part := range record.Setup.Parts {
		if part.Kind == string(host.Etcd) && part.Name != "" {
			members[part.Name] = true
		}
	}
	return len(members)
}
