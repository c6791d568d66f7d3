package recovery

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// FilesURL is the request for Files. Only maintenance sessions answer it. With
// InClusterQuery, the database is not read: its member is part of a working cluster.
const (
	FilesURL       = "config:/etcd-local-files"
	InClusterQuery = "?in-cluster"
)

// Surveyed asks every member that any source names, and compares each with the local database.
// It needs no quorum and no API server, and unlike etcd.Members it accepts several clusters.
var Surveyed = surveyFact("recovery.survey", func(s Survey) etcdfile.Identified { return s.Files.Store })

// SurveyedFor is Surveyed, but compares the members with a snapshot and also asks those that it names.
func SurveyedFor(snapshot etcdfile.Identified) *collectors.Fact[Survey] {
	return surveyFact("recovery.survey-for-snapshot", func(Survey) etcdfile.Identified { return snapshot })
}

// ownView decides whether the local database has to be read.
var ownView = viewsFact("recovery.own", nil, func(s *collectors.Snapshot) []string {
	node, _ := staticetcd.LocalNode.One(s)
	return hostPorts(node.ClientURL())
}, staticetcd.LocalNode)

var localFiles = &collectors.Fact[Files]{
	ID:      "recovery.files",
	Doc:     "the databases, API server flags and unfinished plan of this node",
	Needs:   []collectors.Any{staticetcd.LocalNode, ownView},
	Targets: collectors.Single(etcd.Cluster),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		u := FilesURL
		node, _ := staticetcd.LocalNode.One(s)
		if own, gap := ownView.One(s); gap == nil && own.Quorum && len(own.Members) > 1 && node.Unfinished.Kind != unfinished.Restore {
			u += InClusterQuery
		}
		return []collectors.Request{{Verb: collectors.Get, URL: u}}
	},
	Read: func(rs []collectors.Answered) (f Files, err error) {
		err = json.Unmarshal(rs[0].Body, &f)
		return f, err
	},
}

// surveyFact asks in two rounds: the members that the node names, then also those that they name.
func surveyFact(id string, reference func(Survey) etcdfile.Identified) *collectors.Fact[Survey] {
	needs := []collectors.Any{staticetcd.LocalNode, localFiles, etcd.HowReached, etcd.Members}
	survey := func(s *collectors.Snapshot, views *collectors.Fact[View]) Survey {
		node, gap := staticetcd.LocalNode.One(s)
		access, _ := etcd.HowReached.One(s)
		out := Survey{At: s.At, OnNode: gap == nil, Node: node}
		out.Plain = strings.HasPrefix(cmp.Or(node.ClientURL(), strings.Join(access.Endpoints, ",")), "http://")
		if out.Files, gap = localFiles.One(s); gap != nil && out.OnNode {
			out.Files.Unread = gap.Error()
		}
		if views == nil {
			return out
		}
		answers, _ := views.Answers(s)
		for _, a := range answers {
			if a.Value.Client = a.Target.Name; a.Gap == nil {
				out.add(a.Value)
			} else if !isSilent(a.Gap) {
				out.Unasked = a.Gap
			}
		}
		return out
	}
	addresses := func(views *collectors.Fact[View]) func(*collectors.Snapshot) []string {
		return func(s *collectors.Snapshot) []string {
			known := survey(s, views)
			access, _ := etcd.HowReached.One(s)
			members, _ := etcd.Members.One(s)
			all := append(known.addresses(reference(known).Members...), hostPorts(access.Endpoints...)...)
			for _, m := range members.Members {
				all = append(all, hostPorts(m.Client)...)
			}
			return all
		}
	}
	first := viewsFact(id+".first", nil, addresses(nil), needs...)
	compare := func(s *collectors.Snapshot) etcdfile.Identified { return reference(survey(s, nil)) }
	second := viewsFact(id+".second", compare, addresses(first), append(slices.Clone(needs), first)...)
	return &collectors.Fact[Survey]{
		ID:      id,
		Doc:     "every known member's view of the cluster, and this node's data",
		Needs:   append(slices.Clone(needs), second),
		Targets: collectors.Single(etcd.Cluster),
		Derive:  func(s *collectors.Snapshot, _ collectors.Target) (Survey, error) { return survey(s, second), nil },
	}
}

// isSilent reports whether a gap says that nothing serves at an address.
func isSilent(g *collectors.Gap) bool {
	rejections := []collectors.Kind{
		collectors.CertExpired, collectors.CertNotYetValid, collectors.CertUntrusted, collectors.CertNameMismatch,
		collectors.ClientCertRejected, collectors.WrongProtocol,
	}
	return g.TargetFailed() && !slices.Contains(rejections, g.Kind)
}

// add records a view. One member may answer at its loopback and its advertised address.
func (s *Survey) add(v View) {
	loopback := func(x View) bool {
		return slices.ContainsFunc([]string{"127.0.0.1:", "localhost:", "[::1]:"}, func(p string) bool { return strings.HasPrefix(x.Client, p) })
	}
	i := slices.IndexFunc(s.Views, func(x View) bool { return x.Cluster == v.Cluster && x.ID == v.ID })
	if i < 0 {
		s.Views = append(s.Views, v)
	} else if loopback(s.Views[i]) {
		s.Views[i] = v
	}
}

// addresses returns where any source expects a member to serve clients.
func (s Survey) addresses(more ...etcdfile.Member) (all []string) {
	for _, p := range s.Named(more...) {
		all = append(all, s.addressesOf(p)...)
	}
	if s.Files.Earlier != nil {
		all = append(all, hostPorts(s.Files.Earlier.Clients...)...)
	}
	return append(all, hostPorts(s.Files.APIServers...)...)
}

func (s Survey) addressesOf(p staticetcd.Peer) []string {
	if s.Node.HasURL(p.URLs) {
		return hostPorts(s.Node.ClientURL())
	}
	return hostPorts(s.Node.ClientURLsOf(p.URLs)...)
}

func (s Survey) clientURL(v View) string {
	if s.Plain {
		return "http://" + v.Client
	}
	return "https://" + v.Client
}

func hostPorts(urls ...string) (out []string) {
	for _, u := range urls {
		if _, rest, ok := strings.Cut(u, "://"); ok {
			u = rest
		}
		if u = strings.TrimSuffix(u, "/"); u != "" {
			out = append(out, u)
		}
	}
	return out
}

// The requests of a view.
const (
	askStatus = iota
	askMembers
	askRead
	askMatch
	askTrace
)

func viewsFact(id string, reference func(*collectors.Snapshot) etcdfile.Identified, addresses func(*collectors.Snapshot) []string,
	needs ...collectors.Any,
) *collectors.Fact[View] {
	return &collectors.Fact[View]{
		ID:    id,
		Doc:   "the cluster, members, quorum and revision that each address reports",
		Needs: append(slices.Clone(needs), etcd.HowReached),
		Targets: func(s *collectors.Snapshot) (targets []collectors.Target, _ error) {
			for _, address := range addresses(s) {
				targets = append(targets, collectors.Target{Component: collectors.Etcd, Name: address})
			}
			return targets, nil
		},
		Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
			at := "etcd://" + t.Name
			requests := []collectors.Request{
				askStatus:  {Verb: collectors.Call, URL: at + "/maintenance/status"},
				askMembers: {Verb: collectors.Call, URL: at + "/member/list?serializable=true", Or: []string{at + "/member/list"}},
				askRead:    {Verb: collectors.Call, URL: at + "/kv/range?key=health"},
			}
			if reference == nil {
				return requests
			}
			db := reference(s)
			identify := url.Values{"uid": {cmp.Or(db.UID, "unknown")}, "rev": {strconv.FormatInt(db.UIDRevision, 10)}, "prefix": {"/registry"}}
			writes, _ := json.Marshal(db.Witnesses())
			return append(requests,
				collectors.Request{Verb: collectors.Call, URL: at + "/kv/identify?" + identify.Encode()},
				collectors.Request{Verb: collectors.Call, URL: at + "/kv/trace?writes=" + url.QueryEscape(string(writes))})
		},
		Partial: true,
		Read:    readView,
	}
}

func readView(rs []collectors.Answered) (v View, err error) {
	if rs[askStatus].Gap != nil {
		return v, rs[askStatus].Gap
	}
	var status struct {
		Header struct {
			Cluster  uint64 `json:"cluster_id"`
			Member   uint64 `json:"member_id"`
			Revision int64
		}
		IsLearner bool
		RaftIndex uint64
	}
	if err := json.Unmarshal(rs[askStatus].Body, &status); err != nil {
		return v, err
	}
	hex := func(id uint64) string { return strconv.FormatUint(id, 16) }
	v = View{
		Cluster: hex(status.Header.Cluster), ID: hex(status.Header.Member), Revision: status.Header.Revision,
		Commit: status.RaftIndex, Learner: status.IsLearner, Quorum: rs[askRead].Gap == nil,
	}
	read := func(request int, into any) bool {
		return request < len(rs) && rs[request].Gap == nil && json.Unmarshal(rs[request].Body, into) == nil
	}
	var list struct {
		Members []struct {
			ID        uint64
			Name      string
			PeerURLs  []string
			IsLearner bool
		}
	}
	read(askMembers, &list)
	for _, m := range list.Members {
		v.Members = append(v.Members, etcdfile.Member{ID: hex(m.ID), Name: m.Name, PeerURLs: m.PeerURLs, Learner: m.IsLearner})
	}
	v.Compared = read(askMatch, &v.Match) && read(askTrace, &v.Trace)
	return v, nil
}
