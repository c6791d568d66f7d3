package etcd

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// Flags is a member's settings, by flag name.
type Flags map[string]string

// What etcd takes where a flag is not given.
const (
	DefaultHeartbeat = 100 * time.Millisecond // --heartbeat-interval
	DefaultElection  = time.Second            // --election-timeout
)

// Heartbeat is how often the leader shows that it is there.
func (f Flags) Heartbeat() time.Duration { return f.millis("heartbeat-interval", DefaultHeartbeat) }

// Election is after how long without a sign of the leader a follower stands for
// election.
func (f Flags) Election() time.Duration { return f.millis("election-timeout", DefaultElection) }

func (f Flags) millis(name string, otherwise time.Duration) time.Duration {
	if n, err := strconv.Atoi(f[name]); err == nil && n > 0 {
		return time.Duration(n) * time.Millisecond
	}
	return otherwise
}

// Given returns a flag that was experimental for a while, by either name.
func (f Flags) Given(name string) string { return cmp.Or(f[name], f["experimental-"+name]) }

// CommandLines holds each member's settings: from its pod, or from its process if that runs on this machine.
var CommandLines = &collectors.Fact[Flags]{
	ID:      "etcd.flags",
	Doc:     "each member's settings, from its flags, ETCD_* variables or configuration file",
	Needs:   []collectors.Any{Members, localSettings, HowReached, cluster.Instances, cluster.WhatKind},
	Targets: MemberTargets,
	Derive: func(s *collectors.Snapshot, t collectors.Target) (Flags, error) {
		m := member(s, t)
		flags, gap := podSettings(s, m)
		if gap == nil {
			return flags, nil
		}
		local, _ := localSettings.Of(s, Cluster)
		if i := slices.IndexFunc(local, m.startedWith); i >= 0 {
			return local[i], nil
		}
		return nil, gap
	},
}

// localSettings is requested only if a pod does not show a member's settings.
var localSettings = &collectors.Fact[[]Flags]{
	ID:    "etcd.local-settings",
	Doc:   "the settings of the etcd processes on this machine",
	Needs: []collectors.Any{Members, HowReached, cluster.Instances, cluster.WhatKind},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		access, _ := HowReached.One(s)
		all, _ := Members.One(s)
		for _, m := range all.Members {
			if _, gap := podSettings(s, m); gap != nil && m.Listed && access.Origin != "" {
				return []collectors.Target{Cluster}, nil
			}
		}
		return nil, nil
	},
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:/etcd-settings"}}
	},
	Read: readJSON[[]Flags],
}

// startedWith reports whether these are the member's settings. A name is not enough: every kubespray cluster has an
// etcd1.
func (m Member) startedWith(f Flags) bool {
	urls := strings.Split(f["initial-advertise-peer-urls"]+","+f["advertise-client-urls"], ",")
	return f["name"] == m.Name && slices.ContainsFunc(urls, func(u string) bool {
		return usable(u) && (hostPort(u) == m.Peer || hostPort(u) == m.Client)
	})
}

// localDataDir returns the data directory of a member whose process runs on this machine, or "". Such a process is in this
// machine's network, so a loopback address leads to it too. A fact that uses it needs localSettings.
func localDataDir(s *collectors.Snapshot, m Member) string {
	local, _ := localSettings.Of(s, Cluster)
	isDialled := func(u string) bool { return m.Client != "" && hostPort(u) == m.Client }
	for _, f := range local {
		isOwn := m.startedWith(f) || (f["name"] == m.Name && slices.ContainsFunc(strings.Split(f["advertise-client-urls"], ","), isDialled))
		if isOwn && path.IsAbs(f["data-dir"]) {
			return f["data-dir"]
		}
	}
	return ""
}

func podSettings(s *collectors.Snapshot, m Member) (Flags, *collectors.Gap) {
	pods, gap := selectedPods(s)
	if gap != nil && gap.Reason == collectors.Absent {
		return nil, hiddenSettings("runs outside a pod")
	} else if gap != nil {
		return nil, gap
	}
	i := slices.IndexFunc(pods, func(p cluster.Instance) bool { return p.Namespace+"/"+p.Pod == m.Pod })
	switch kind, _ := cluster.WhatKind.One(s); {
	case distro.Named(string(kind.Distribution)).Etcd.EnvInPod && (i < 0 || !pods[i].FlagsFromEnv):
		return nil, hiddenSettings("is configured through ETCD_* variables that were not captured")
	case i < 0:
		return nil, collectors.Gapf(collectors.Absent, "command line unknown: no visible pod")
	case pods[i].IndirectEnv:
		return nil, hiddenSettings("takes ETCD_* variables from another object")
	case pods[i].MadeUp || len(pods[i].Flags) == 0:
		return nil, collectors.Gapf(collectors.NotAsked, "its command line is not in the evidence")
	case pods[i].Flag("config-file", "") != "": // etcd then ignores every other flag
		return nil, hiddenSettings("is configured by --config-file")
	}
	return pods[i].Flags, nil
}

func hiddenSettings(why string) *collectors.Gap {
	return collectors.Gapf(collectors.OutOfScope, "etcd %s, so its settings are visible only to root on its node", why)
}
