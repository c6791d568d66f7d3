package cluster

import (
	"cmp"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"
)

// markSeparateEtcds sets Store on the pods of every etcd but the main one.
//
// Members are grouped by --initial-cluster. That alone does not show a second etcd, because etcd ignores the flag once it has
// data, and members of one cluster may each list only themselves. A group is separate if the API servers use it only through
// --etcd-servers-overrides, or if it shares a node with the etcd that they use.
func markSeparateEtcds(all []Instance) {
	groups := etcdGroups(all)
	serversKnown := slices.ContainsFunc(all, func(i Instance) bool { return i.Flag("etcd-servers", "") != "" })
	isMain := func(member *Instance) bool {
		if serversKnown {
			return slices.ContainsFunc(all, func(server Instance) bool { return member.servesAny(server.Flags["etcd-servers"], server.Node) })
		}
		return slices.ContainsFunc(member.urls("advertise-client-urls"), func(u *url.URL) bool { return u.Port() == "2379" })
	}
	mainNodes := map[string]bool{}
	var others [][]*Instance
	for _, group := range groups {
		if !slices.ContainsFunc(group, isMain) {
			others = append(others, group)
			continue
		}
		for _, member := range group {
			mainNodes[member.Node] = member.Node != ""
		}
	}
	for _, group := range others {
		var resource, podName string
		for _, member := range group {
			resource = cmp.Or(resource, member.overriddenResource(all))
			if mainNodes[member.Node] {
				podName = strings.TrimPrefix(strings.TrimSuffix(member.Pod, "-"+member.Node), "etcd-")
			}
		}
		for _, member := range group {
			member.Store = cmp.Or(resource, podName)
		}
	}
}

// etcdGroups joins the members whose --initial-cluster have a peer in common. A member that joined later lists more peers.
func etcdGroups(all []Instance) (groups [][]*Instance) {
	for n := range all {
		member := &all[n]
		peers := member.urls("initial-cluster")
		if member.Role != RoleEtcd || len(peers) == 0 {
			continue
		}
		sharesPeer := func(other *Instance) bool {
			return slices.ContainsFunc(other.urls("initial-cluster"), func(u *url.URL) bool { return hasAddress(peers, u) })
		}
		joined := []*Instance{member}
		var rest [][]*Instance
		for _, group := range groups {
			if slices.ContainsFunc(group, sharesPeer) {
				joined = append(joined, group...)
			} else {
				rest = append(rest, group)
			}
		}
		groups = append(rest, joined)
	}
	return groups
}

// overriddenResource returns the first resource that an API server stores in an etcd member by --etcd-servers-overrides, or "".
func (i Instance) overriddenResource(all []Instance) string {
	for _, server := range all {
		for override := range strings.SplitSeq(server.Flags["etcd-servers-overrides"], ",") {
			if resource, endpoints, _ := strings.Cut(override, "#"); i.servesAny(endpoints, server.Node) {
				return path.Base(resource)
			}
		}
	}
	return ""
}

// servesAny reports whether one of the endpoints leads to an etcd member, for a client on a node.
func (i Instance) servesAny(endpoints, clientNode string) bool {
	own := append(i.urls("listen-client-urls"), i.urls("advertise-client-urls")...)
	return slices.ContainsFunc(parseURLs(endpoints), func(u *url.URL) bool {
		if isLoopback(u) {
			return clientNode == i.Node && slices.ContainsFunc(own, func(o *url.URL) bool { return o.Port() == u.Port() })
		}
		return hasAddress(own, u)
	})
}

func (i Instance) urls(flag string) []*url.URL { return parseURLs(i.Flags[flag]) }

// UsesRemoteEtcd reports whether --etcd-servers names an address that may lead off the instance's node.
func (i Instance) UsesRemoteEtcd() bool {
	return slices.ContainsFunc(i.urls("etcd-servers"), func(u *url.URL) bool { return !isLoopback(u) && u.Hostname() != i.HostIP })
}

func isLoopback(u *url.URL) bool {
	return u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
}

// parseURLs returns the URLs in a list, without the member names before them.
func parseURLs(list string) (urls []*url.URL) {
	for word := range strings.FieldsFuncSeq(list, func(r rune) bool { return strings.ContainsRune(",;=", r) }) {
		if u, err := url.Parse(word); err == nil && u.Host != "" {
			urls = append(urls, u)
		}
	}
	return urls
}

func hasAddress(urls []*url.URL, u *url.URL) bool {
	return slices.ContainsFunc(urls, func(other *url.URL) bool { return other.Host == u.Host })
}
