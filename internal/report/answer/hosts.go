package answer

import (
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// hostSources are in the order in which --ssh tries them.
var hostSources = []struct {
	source host.HostSource
	name   string
}{
	{host.FromRecord, "the last healthy run"},
	{host.FromCertificate, "the API server's certificate"},
	{host.FromKubeconfig, "the kubeconfig"},
	{host.FromEtcd, "etcd's member list"},
}

// foundHosts says which hosts --ssh tried in place of the list of nodes, and where it found them.
func (w writer) foundHosts() {
	var parts []string
	for _, s := range hostSources {
		var hosts []string
		for _, h := range w.r.FoundHosts {
			if h.Source == s.source {
				hosts = append(hosts, h.Host)
			}
		}
		if len(hosts) > 0 {
			parts = append(parts, phrase.And(hosts)+" from "+s.name)
		}
	}
	w.say(Note, phrase.Prefixed("The API server did not list the nodes, so --ssh tried ", strings.Join(parts, ", then ")))
}
