package live

import (
	"bytes"
	"encoding/json"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/functions"
)

// askGiven answers config:/etcd, config:/cluster and config:/pki: what this run
// was given, and what it found on this machine. It dials nobody.
func (s *Source) askGiven(way string, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	if rest, ok := strings.CutPrefix(u.Path, "/disk/"); ok {
		return s.askDisk(way, rest)
	}
	if strings.HasPrefix(way, etcd.Unroutable) {
		return nil, collectors.Gapf(collectors.OutOfScope, "the member shares its advertised client address with another").
			Of(collectors.Hidden).With("run ktriage on its node, or list a tunnel to each member in --etcd-endpoints")
	}
	switch u.Path {
	case "/cluster":
		k, gap := s.kube()
		if gap != nil {
			return nil, gap
		}
		return asJSON(way, k.given)
	case "/selected-cluster":
		return asJSON(way, s.selection())
	case "/vantage":
		if _, gap := s.kube(); gap != nil {
			return nil, gap
		}
		return asJSON(way, functions.Vantage{Pod: s.isInPod(), Node: s.config.NodeName})
	case "/etcd":
		if s.config.Etcd.ViaExec {
			return asJSON(way, etcd.Access{Origin: etcd.InPods})
		}
		a := s.config.findEtcd(u.Query())
		if isRelayed := s.config.selection != nil; isRelayed && a.origin == etcd.FromCluster && !s.selectsOwnNode(a.files) {
			a.origin = etcd.Named // the cluster's addresses may lead elsewhere from this node, so only etcd's data can identify it
		}
		s.etcd.adopt(a)
		return asJSON(way, etcd.Access{
			Endpoints: a.endpoints, EndpointsFrom: a.endpointsFrom, Origin: a.origin,
			OwnNode:     a.origin == etcd.FromNode && s.selectsOwnNode(a.files),
			Credentials: a.credentials, CredentialsFrom: a.credentialsFrom, Tried: a.tried,
			Client: a.client, CA: a.ca, Etcdctl: a.etcdctlFlags(),
			Layout: a.files.layout(), Store: s.config.Etcd.Store, User: a.login.Name(),
		})
	case "/etcd-settings":
		if s.config.LocalEtcds == nil {
			return asJSON(way, nil)
		}
		return asJSON(way, s.config.LocalEtcds())
	case "/pki":
		return s.askFiles(way)
	case "/logs":
		if s.config.Logs.Lines <= 0 {
			return nil, collectors.Gapf(collectors.NotAsked, "no logs were requested")
		}
		return asJSON(way, s.config.Logs)
	}
	return nil, collectors.Gapf(collectors.NotAsked, "%s: unknown run input", way)
}

func asJSON(way string, v any) (*collectors.Reply, *collectors.Gap) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "%s: %v", way, err)
	}
	return &collectors.Reply{At: time.Now(), From: way, Media: "application/json", Body: io.NopCloser(bytes.NewReader(b))}, nil
}
