package upgrade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// A gateSet is the feature gates of one command line or configuration file.
type gateSet struct {
	program  lifecycle.Program
	values   map[string]string // by name as written, which may begin with "kube:"
	inFile   bool
	emulated int // the release whose defaults and locks apply; 0 for the binary's
}

// on returns the value that a gate has in a release.
func (s gateSet) on(name string, minor int) bool {
	if on, err := strconv.ParseBool(cmp.Or(s.values[name], s.values["kube:"+name])); err == nil {
		return on
	}
	g, _ := lifecycle.LookupGate(s.program, name)
	return g.Default(cmp.Or(s.emulated, minor))
}

func (p *pass) refusedGates(s gateSet) (out []refusal) {
	for _, written := range slices.Sorted(maps.Keys(s.values)) {
		name, value := strings.TrimPrefix(written, "kube:"), s.values[written]
		remove := edit.Change{Op: edit.RemoveGate, Name: name}
		if s.inFile {
			remove = edit.Change{Op: edit.Remove, Name: "featureGates." + written}
		}
		r := refusal{
			program: s.program, name: remove.Name + "=" + value, setting: "the feature gate " + name + "=" + value,
			change: "remove the feature gate " + name, edit: remove,
		}
		g, known := lifecycle.LookupGate(s.program, name)
		on, err := strconv.ParseBool(value)
		if on != g.Value || on != g.Default(cmp.Or(s.emulated, p.releaseAt(s.program, p.From))) {
			r.provided = unneeded
		}
		found := p.refused(r, known && err == nil, g.Span, func(minor int) bool { return g.LockedIn(cmp.Or(s.emulated, minor)) && on != g.Value })
		if broken, ok := p.brokenDependency(s, name, r); ok && (found == nil || broken.hop < found[0].hop) {
			found = []refusal{broken}
		}
		out = append(out, found...)
	}
	return out
}

// brokenDependency completes r with the first hop at which a gate is on without one that it needs, or off while another needs it.
func (p *pass) brokenDependency(s gateSet, name string, r refusal) (refusal, bool) {
	wholesale := func(gate string) bool {
		return strings.HasSuffix(gate, "AllAlpha") || strings.HasSuffix(gate, "AllBeta")
	}
	dependencies, anyWholesale := lifecycle.Dependencies(), slices.ContainsFunc(slices.Collect(maps.Keys(s.values)), wholesale)
	for _, hop := range p.Hops {
		for _, d := range dependencies {
			switch {
			case s.program == lifecycle.Etcd, !d.In(hop):
			case anyWholesale: // the tables lack the gates' stages
				r.why = fmt.Sprintf("1.%d does not start if a gate needs one that is off", hop)
				return r, wholesale(name)
			case (d.Gate == name || d.Needs == name) && s.on(d.Gate, hop) && !s.on(d.Needs, hop):
				r.hop, r.provided = hop, unneeded
				r.why = fmt.Sprintf("1.%d does not start with %s on and %s off", hop, d.Gate, d.Needs)
				return r, true
			}
		}
	}
	return r, false
}

// proxyGates reads kube-proxy's ConfigMap, whose settings kubeadm keeps.
func (p *pass) proxyGates() (out []refusal) {
	if !p.byKubeadm || len(list(p, proxyVersions).all) == 0 {
		return nil
	}
	configs, gap := each(p, defaults.Configs)
	gap = cmp.Or(p.proxyConfigGap(), gap)
	for _, a := range configs {
		var config struct{ FeatureGates map[string]bool }
		if a.Target.Name != string(lifecycle.Proxy) {
			continue
		} else if err := yaml.Unmarshal([]byte(a.Value.Files["config.conf"]), &config); err != nil {
			gap = collectors.Gapf(collectors.Malformed, "config.conf: %v", err)
			break
		}
		gates := gateSet{program: lifecycle.Proxy, values: map[string]string{}, inFile: true}
		for name, on := range config.FeatureGates {
			gates.values[name] = strconv.FormatBool(on)
		}
		return p.refusedGates(gates)
	}
	p.unseen(now, string(lifecycle.Proxy), "the feature gates of kube-proxy", cmp.Or(gap, lack("", "not seen")))
	return nil
}

// proxyConfigGap says why kube-proxy's own ConfigMap could not be read. The first gap of all may be that of another add-on.
func (p *pass) proxyConfigGap() *collectors.Gap {
	for _, s := range p.Views {
		if !s.Has(defaults.Configs) {
			continue
		}
		all, _ := defaults.Configs.Answers(s)
		for _, a := range all {
			if a.Target.Name == string(lifecycle.Proxy) && a.Gap != nil {
				return a.Gap
			}
		}
	}
	return nil
}
