package setup

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/addonfile"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// A defaultPlugin is one of kubeadm's Corefile. Cluster DNS does not depend on a minor one.
type defaultPlugin struct {
	name, args, block string
	minor             bool
}

// defaultPlugins are from kubeadm's phases/addons/dns/manifests.go.
func defaultPlugins(domain string) []defaultPlugin {
	return []defaultPlugin{
		{name: "kubernetes", args: cmp.Or(domain, "cluster.local") + " in-addr.arpa ip6.arpa", block: " {\n       pods insecure\n       fallthrough in-addr.arpa ip6.arpa\n       ttl 30\n    }"},
		{name: "forward", args: ". /etc/resolv.conf"}, {name: "health"}, {name: "ready"},
		{name: "errors", minor: true}, {name: "prometheus", args: ":9153", minor: true}, {name: "cache", args: "30", minor: true},
		{name: "loop", minor: true}, {name: "reload", minor: true}, {name: "loadbalance", minor: true},
	}
}

// otherPlugins are the remaining names in CoreDNS's plugin.cfg, and the directive import.
var otherPlugins = strings.Fields(`acl any auto autopath azure bind bufsize cancel chaos clouddns debug dns64 dnslkg dnssec dnstap
	erratic etcd file geoip grpc grpc_server header hosts https https3 import k8s_external local log metadata minimal multisocket
	nomad nsid on pprof proxyproto quic rewrite root route53 secondary shed sign siit template timeouts tls trace transfer tsig
	view whoami`)

// successors has the plugins that replace those which CoreDNS has removed. Release 1.5.0 removed proxy.
var successors = map[string]string{"proxy": "forward"}

// corefile compares the server block of the root zone. Blocks for other zones are normal, unless they misname a plugin.
func (f file) corefile() {
	c, err := addonfile.ParseCorefile(f.text)
	if err != nil {
		f.differs("Corefile", "has unbalanced braces or no server block .:53, which kubeadm's default has").Needed = errors.Is(err, addonfile.ErrUnbalanced)
		return
	}
	if _, port, _ := strings.Cut(c.Root.Name, ".:"); port != "" && port != "53" {
		d := f.differs("port", "serves %s%s", c.Root.Name, f.whereas(".:53")).withValues(".:53", c.Root.Name)
		d.Needed, d.fix = false, fileFix{change: edit.Change{Op: edit.SetRootZone, Name: ".:53"}, title: "serve the root zone on port 53"}
	}
	defaults := defaultPlugins(f.stored.Networking.DNSDomain)
	var seen []string
	for _, want := range defaults {
		f.comparePlugin(c, want, defaults)
		if !want.minor && f.hasOtherOptions(c, want.name) {
			f.hasChangedOptions = true
		}
		seen = append(seen, want.name)
	}
	for _, p := range c.Plugins {
		if slices.Contains(seen, p.Name) {
			continue
		}
		seen = append(seen, p.Name)
		line := strings.TrimSpace(p.Name + " " + p.Args)
		d := f.differs(p.Name, "has the plugin %q, which kubeadm's default lacks", line)
		d.New, d.block = line, c.Options(p)
		d.Needed, d.Words = false, [][]string{{"plugin/" + p.Name}, {"Unknown directive", p.Name}}
		d.fix = fileFix{change: edit.Change{Op: edit.RemovePlugin, Name: p.Name}, title: fmt.Sprintf("remove the plugin %q", p.Name)}
		if meant := intendedPlugin(c.Plugins, p.Name, defaults); meant != "" {
			d.fix = respell(p.Name, meant)
		}
		if fix, ok := f.pluginAsRecorded(c, p.Name); ok {
			d.fix = fix
		}
	}
	for _, block := range c.Others {
		if slices.ContainsFunc(block, f.forwardsToItself) {
			f.hasLoopingZone = true
		}
		for _, p := range block {
			if meant := intendedPlugin(block, p.Name, defaults); meant != "" && !slices.Contains(seen, p.Name) {
				seen = append(seen, p.Name)
				d := f.differs(p.Name, "has the unknown plugin %q in line %d", p.Name, p.From+1)
				d.Needed, d.Words, d.fix = false, [][]string{{"Unknown directive", p.Name}}, respell(p.Name, meant)
			}
		}
	}
}

func (f file) comparePlugin(c addonfile.Corefile, want defaultPlugin, all []defaultPlugin) {
	domain, good := f.stored.Networking.DNSDomain, strings.TrimSpace(want.name+" "+want.args)
	var d *difference
	switch p, exists := c.Plugin(want.name); {
	case !exists:
		d = f.differs(want.name, "lacks the plugin %q, which kubeadm's default has", good).withValues(good, "")
		d.Needed = !want.minor && want.name != "forward" && !strings.Contains(f.text, " "+want.name+" ") && !strings.Contains(f.text, "import ")
		d.isNeverMeant = d.Needed
		d.fix = fileFix{change: edit.Change{Op: edit.AddPlugin, Name: good + want.block}, title: fmt.Sprintf("add the plugin %q", good)}
		if i := slices.IndexFunc(c.Plugins, func(p addonfile.Directive) bool { return intendedPlugin(c.Plugins, p.Name, all) == want.name }); i >= 0 {
			d.fix = respell(c.Plugins[i].Name, want.name)
		}
	case p.Args != want.args && (want.name != "kubernetes" || domain != ""):
		d = f.differs(want.name, "has %q%s", strings.TrimSpace(p.Name+" "+p.Args), f.whereas(fmt.Sprintf("%q", good))).withValues(want.args, p.Args)
		d.block = c.Options(p)
		d.Needed = want.name == "kubernetes" && p.Args != "" && !slices.Contains(strings.Fields(p.Args), domain)
		d.isNeverMeant = d.Needed && slices.ContainsFunc(strings.Fields(p.Args), func(zone string) bool { return isTypoOf(zone, domain) })
		d.fix = fileFix{change: edit.Change{Op: edit.SetPlugin, Name: want.name, Value: want.args}, title: fmt.Sprintf("restore the line %q", good)}
	default:
		return
	}
	if fix, ok := f.pluginAsRecorded(c, want.name); ok && !d.fix.isTypo {
		d.fix = fix
	}
	if d.Words = [][]string{{"plugin/" + want.name}}; want.name == "forward" {
		d.Words = append(d.Words, []string{"plugin/loop", `zone "."`})
		d.isUnresolved = slices.ContainsFunc(c.Plugins, f.forwardsToItself)
		d.Peripheral = true // names of the cluster are not forwarded
	}
	if want.minor {
		d.Serves = nil
	}
}

// isTypoOf reports whether a zone is a mistyped domain. A suffix as in cluster2.local is how clusters are told apart.
func isTypoOf(zone, domain string) bool {
	name, rest, _ := strings.Cut(domain, ".")
	ownName, ownRest, _ := strings.Cut(zone, ".")
	stem := strings.TrimRight(name, "0123456789")
	isOfOtherCluster := ownRest == rest && strings.HasPrefix(ownName, stem)
	return spelling.Distance(zone, domain) == 1 && !isOfOtherCluster
}

// forwardsToItself reports whether a plugin sends queries to port 53 of its own pod, or to the DNS Service.
func (f file) forwardsToItself(p addonfile.Directive) bool {
	service, _ := checks.One(f.p, functions.DNS) // without it, only a loopback address is recognized
	return p.Name == "forward" && slices.ContainsFunc(strings.Fields(p.Args), func(upstream string) bool {
		ip, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(upstream, "dns://"), ":53"))
		return err == nil && (ip.IsLoopback() || ip.String() == service.IP)
	})
}

// pluginAsRecorded returns the fix that gives a plugin its line of the last healthy run. That is the zero fix if the line is
// the same. It returns false if the record has no such plugin.
func (f file) pluginAsRecorded(present addonfile.Corefile, name string) (fileFix, bool) {
	recorded, _ := addonfile.ParseCorefile(f.recorded) // it has no plugins if the text is unknown
	was, isRecorded := recorded.Plugin(name)
	if !isRecorded {
		return fileFix{}, false
	}
	line := strings.TrimSpace(name + " " + was.Args)
	switch is, exists := present.Plugin(name); {
	case !exists:
		lines := strings.TrimSpace(strings.Join(recorded.Lines[was.From:was.To], ""))
		return fileFix{change: edit.Change{Op: edit.AddPlugin, Name: lines}, title: fmt.Sprintf("add the plugin %q", line), isRecorded: true}, true
	case is.Args != was.Args:
		change := edit.Change{Op: edit.SetPlugin, Name: name, Value: was.Args}
		return fileFix{change: change, title: fmt.Sprintf("restore the line %q", line), isRecorded: true}, true
	}
	return fileFix{}, true
}

// hasOtherOptions reports whether a plugin's block differs from that of the last healthy run.
func (f file) hasOtherOptions(present addonfile.Corefile, name string) bool {
	recorded, _ := addonfile.ParseCorefile(f.recorded) // it has no plugins if the text is unknown
	was, isRecorded := recorded.Plugin(name)
	is, exists := present.Plugin(name)
	return isRecorded && exists && !slices.Equal(strings.Fields(recorded.Options(was)), strings.Fields(present.Options(is)))
}

func respell(typo, plugin string) fileFix {
	return fileFix{change: edit.Change{Op: edit.RenamePlugin, Name: typo, Value: plugin}, title: fmt.Sprintf("correct %q to %q", typo, plugin), isTypo: true}
}

// intendedPlugin returns the plugin that a name is a misspelling or the predecessor of, or "". A default plugin counts only if the
// server block lacks it.
func intendedPlugin(block []addonfile.Directive, name string, defaults []defaultPlugin) (nearest string) {
	var candidates []string
	for _, p := range defaults {
		if p.name == name {
			return ""
		}
		if !slices.ContainsFunc(block, func(d addonfile.Directive) bool { return d.Name == p.name }) {
			candidates = append(candidates, p.name)
		}
	}
	if slices.Contains(otherPlugins, name) {
		return ""
	}
	hasOptions := slices.ContainsFunc(block, func(d addonfile.Directive) bool { return d.Name == name && d.To > d.From+1 })
	if slices.Contains(candidates, successors[name]) && !hasOptions { // a successor has other options
		return successors[name]
	}
	mostTypos := min(2, len(name)/3) // short names of external plugins resemble others by chance
	for _, plugin := range slices.Concat(candidates, otherPlugins) {
		if typos := spelling.Distance(strings.ToLower(name), plugin); typos <= mostTypos {
			nearest, mostTypos = plugin, typos-1
		}
	}
	return nearest
}
