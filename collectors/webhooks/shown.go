package webhooks

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
)

// A Door is where the API server calls something: a port of a Service. It is
// the target of what is asked there.
func (s Service) Door() collectors.Target {
	return collectors.Target{Component: collectors.Webhooks, Name: "service/" + s.ID() + ":" + itoa(s.Port)}
}

// ServerName is the name by which the API server verifies who answers.
func (s Service) ServerName() string { return s.Name + "." + s.Namespace + ".svc" }

// URL is where one of the backend's pods serves a Service.
func (b Backend) URL(s Service, p Pod) string {
	u := url.URL{Scheme: "pod+https", Host: s.Namespace, Path: "/" + p.Name + ":" + itoa(b.Port(s.Port)), RawQuery: "name=" + url.QueryEscape(s.ServerName())}
	if p.Node != "" {
		u.User = url.User(p.Node)
	}
	return u.String()
}

// Shown is the certificates that a pod behind each Service shows that the API
// server calls. They are asked for by port-forward to a pod that is ready, since
// nothing else leads there from outside. A run in a pod can also connect directly.
var Shown = &collectors.Fact[certificates.Chain]{
	ID:    "webhooks.certificates",
	Doc:   "the certificates that a ready pod behind each webhook and APIService shows",
	Needs: []collectors.Any{Configured, Conversions, Extensions, Backends},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		backends, gap := Backends.One(s)
		if gap != nil {
			return nil, gap
		}
		var out []collectors.Target
		for _, x := range Called(s) {
			t := x.Door()
			if b := backends[x.ID()]; len(b.Pods) > 0 && b.Port(x.Port) > 0 {
				p := b.Pods[0]
				t.Node, t.Addr = p.Node, b.URL(x, p)
			}
			out = append(out, t)
		}
		return out, nil
	},
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		if t.Addr == "" {
			return nil
		}
		backends, _ := Backends.One(s)
		called := Called(s)
		service := called[slices.IndexFunc(called, func(x Service) bool { return x.Door().Name == t.Name })]
		return []collectors.Request{{Verb: collectors.Greet, URL: t.Addr, PodIP: backends[service.ID()].Pods[0].IP}}
	},
	Read: func(rs []collectors.Answered) (certificates.Chain, error) {
		if len(rs) == 0 {
			return nil, collectors.Gapf(collectors.Absent, "ktriage could not port-forward to a pod behind the Service, so it did not read the TLS certificate itself")
		}
		return certificates.ReadChain(rs[0])
	},
}

// Called lists the ports of Services that the API server calls, each once.
func Called(s *collectors.Snapshot) []Service {
	var out []Service
	hs, _ := Configured.One(s)
	for _, h := range hs {
		out = append(out, h.Service)
	}
	cs, _ := Conversions.One(s)
	for _, c := range cs.By {
		out = append(out, c.Service)
	}
	es, _ := Extensions.One(s)
	for _, e := range es {
		out = append(out, e.Service)
	}
	out = slices.DeleteFunc(out, func(x Service) bool { return x.Name == "" })
	slices.SortFunc(out, func(a, b Service) int { return cmp.Or(cmp.Compare(a.ID(), b.ID()), cmp.Compare(a.Port, b.Port)) })
	return slices.Compact(out)
}
