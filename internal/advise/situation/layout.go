package situation

import (
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/command"
)

// addNodeLayout replaces the distribution's defaults by what was observed on the node that the commands are about.
func addNodeLayout(p *command.Place, n host.Node) {
	if node := p.Value("node"); n.Service != nil || (node != "" && node != n.Name) {
		return
	}
	isPlainWord := func(s string) bool { return command.Usable(s) && command.Quote(s) == s }
	p.Units = map[string]string{}
	for _, r := range host.Components {
		if u, ok := n.Unit(r); ok && isPlainWord(u.Name) {
			p.Units[string(r)] = strings.TrimSuffix(u.Name, ".service")
			p.ExternalEtcd = p.ExternalEtcd || r == host.Etcd
		}
	}
	if dir, ok := n.EtcdDataDir().Evidence(); ok && isPlainWord(dir) {
		p.EtcdData = strings.TrimPrefix(dir, n.Root)
	}
}
