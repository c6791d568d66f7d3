package situation

import (
	"maps"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// addNodeLayout replaces the distribution's defaults by what was observed on the node that the commands are about.
func addNodeLayout(p *command.Place, n host.Node) {
	if node := p.Value("node"); node != "" && node != n.Name {
		return
	}
	isPlainWord := func(s string) bool { return command.Usable(s) && command.Quote(s) == s }
	p.Units = program.Facts{Node: n}.Units()
	maps.DeleteFunc(p.Units, func(_, unit string) bool { return !isPlainWord(unit) })
	p.ExternalEtcd = p.ExternalEtcd || p.Units[string(host.Etcd)] != ""
	if dir, ok := n.EtcdDataDir().Evidence(); ok && n.Service == nil && isPlainWord(dir) {
		p.EtcdData = strings.TrimPrefix(dir, n.Root)
	}
}
