package topology

import (
	_ "embed"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/model/subject"
)

//go:embed external_endpoint.md
var externalEndpointDoc string

// ExternalEndpoint looks for API servers that hang on one member of etcd.
var ExternalEndpoint = &checks.Check{
	ID:        "ha-etcd-external-single-endpoint",
	Component: collectors.Topology,
	Title:     "every API server has several endpoints of an external etcd",
	Doc:       externalEndpointDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.Instances, etcd.Members},
	Remedies: []checks.Remedy{
		{
			Title:   "show each API server's --etcd-servers",
			Command: "{args kube-apiserver --etcd-servers}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: externalEndpoint,
}

func externalEndpoint(p *checks.Pass) {
	by, ok := pods(p, target("etcd-servers"))
	if !ok {
		return
	}
	if len(by[cluster.RoleAPIServer]) == 0 {
		p.Nothing(target("etcd-servers"), "no API server runs as a pod")
		return
	}
	m, gap := checks.One(p, etcd.Members)
	for _, i := range by[cluster.RoleAPIServer] {
		t := collectors.Target{Component: collectors.Topology, Name: "etcd-servers/" + i.Name(), Node: i.Node}
		servers := i.Flag("etcd-servers", "")
		n := strings.Count(servers, ",") + 1
		switch {
		case servers == "":
			p.Nothing(t, "--etcd-servers is not set")
		case slices.ContainsFunc([]string{"127.0.0.1", "::1", "localhost", i.HostIP}, func(host string) bool {
			return host != "" && strings.Contains(servers, "//"+net.JoinHostPort(host, ""))
		}):
			p.OK(t, "uses the etcd member on its own node")
		case n > 1:
			p.OK(t, "--etcd-servers lists %d endpoints", n).Saw(cluster.Instances, "etcd-servers", servers, "", "")
		case gap != nil:
			p.Unknown(t, gap)
		case len(m.Members) > 1:
			p.Warn(t, "--etcd-servers lists only one of %s", checks.Count(len(m.Members), "member")).About(subject.Process(condition.APIServer, i.Node)).
				WithEffect("that member is a single point of failure").With(condition.FlagName, "etcd-servers").
				Saw(cluster.Instances, "etcd-servers", servers, "all members", "etcd documentation, client design")
		default:
			p.OK(t, "--etcd-servers lists the only member")
		}
	}
}
