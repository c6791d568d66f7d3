// Package upgrade says whether a cluster would survive an upgrade. It reads what a diagnosis has collected and concluded, and
// looks the settings up in the tables of later releases. A critical finding is a blocker.
//
// An upgrade goes one minor version at a time. A finding belongs to the first hop that it breaks, on the assumption that
// each earlier hop was finished.
package upgrade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// A Run is a finished diagnosis.
type Run struct {
	Views  []*collectors.Snapshot // the best first
	Stored Stored
	// Overwritten returns the settings of a program that differ from what kubeadm would write, and whether they could be compared.
	Overwritten func(program condition.Program, node string) (drifts drift.List, compared bool)
	Findings    []checks.Finding
	Diagnosis   diagnose.Diagnosis
}

// Stored is the configuration that kubeadm has stored in the cluster.
type Stored struct {
	Config  kubeadm.Config
	Kubelet map[string]string
	// Elsewhere is set if something other than kubeadm writes the manifests.
	Elsewhere bool
}

// An Assessment is what stands in the way of an upgrade. Versions are minor versions.
type Assessment struct {
	From  int // of the oldest control-plane component; 0 if unknown
	Hops  []int
	Items []*Item
}

// An Item is a finding about one hop.
type Item struct {
	checks.Finding
	Hop     int
	Problem diagnose.Hop // of the diagnosis, if its steps apply
}

type rule struct {
	id        checks.ID
	component collectors.Component
	title     string
	run       func(*pass)
}

var rules = []rule{
	{"upgrade-versions", collectors.Topology, "no upgrade is half-finished, and each hop keeps to the version skew policy", (*pass).versions},
	{"upgrade-health", collectors.Cluster, "every function works, and every component would survive a restart", (*pass).health},
	{"upgrade-settings", collectors.Topology, "each hop accepts the flags, feature gates, admission plugins and configuration versions", (*pass).settings},
	{"upgrade-etcd", collectors.Etcd, "etcd has a supported upgrade path", (*pass).etcd},
	{"upgrade-apis", collectors.APIServer, "no API that a hop removes is requested or has stored objects", (*pass).apis},
	{"upgrade-nodes", collectors.Nodes, "each hop's kubelet accepts the cgroup version, container runtime and static pods", (*pass).nodes},
	{"upgrade-manual-edits", collectors.Topology, "kubeadm would overwrite no manually edited setting", (*pass).edits},
	{"upgrade-addons", collectors.Cluster, "kubeadm accepts CoreDNS's version, and would keep the placement, resources and volumes of CoreDNS and kube-proxy", (*pass).addons},
	{"upgrade-drain", collectors.Cluster, "no PodDisruptionBudget or webhook obstructs a drain or a restart", (*pass).drain},
	{"upgrade-snapshot", collectors.Etcd, "etcd has served a recent snapshot", (*pass).snapshot},
}

// Checks describes the rules, for ktriage explain and for suppressions. They cannot be run on one snapshot.
func Checks() (all []*checks.Check) {
	for _, r := range rules {
		doc := fmt.Sprintf("# %s\n\nChecks that %s.\n\nIt runs only with `ktriage doctor --upgrade-to`, where a critical finding is a blocker. "+
			"docs/guides/upgrade.md lists the blockers, the warnings and the limits.", r.id, r.title)
		all = append(all, &checks.Check{ID: r.id, Component: r.component, Title: r.title, Doc: doc})
	}
	return all
}

// A pass is an assessment in the making.
type pass struct {
	Run
	Assessment
	rule rule
	to   int

	kind      cluster.Identity
	byKubeadm bool
	entities  *entity.List
	instances []instance
	machines  listing[listed]
}

// Assess checks an upgrade to Kubernetes 1.to.
func Assess(r Run, to int) Assessment {
	p := &pass{Run: r, to: to}
	p.read()
	for hop := min(cmp.Or(p.From, to)+1, to); hop <= to; hop++ {
		p.Hops = append(p.Hops, hop)
	}
	for _, p.rule = range rules {
		before := len(p.Items)
		if p.rule.run(p); len(p.Items) == before && p.covered() {
			p.add(checks.OK, now, "", "%s", p.rule.title)
		}
		if to < p.From { // the first rule has refused the downgrade
			break
		}
	}
	return p.Assessment
}

func (p *pass) covered() bool { return p.From >= lifecycle.Oldest && p.to <= lifecycle.Newest }

// now stands for the first hop.
const now = 0

func (p *pass) add(s checks.Status, hop int, name, format string, a ...any) *Item {
	x := &Item{Hop: max(hop, p.Hops[0]), Finding: checks.Finding{
		Check: p.rule.id, Target: collectors.Target{Component: p.rule.component, Name: name}, Status: s,
	}}
	x.Revise().WithCause(format, a...)
	p.Items = append(p.Items, x)
	return x
}

// first states the change to make before the hop.
func (x *Item) first(rs ...checks.Remedy) {
	x.Remedies = append(x.Remedies, rs...)
	for _, r := range rs {
		if r.On != "" && !strings.Contains(r.On, ",") { // an edit needs no --ssh if ktriage ran on the finding's node
			x.Marks = append(x.Marks, condition.Node.Mark(r.On))
		}
	}
}

func byHand(format string, a ...any) checks.Remedy {
	return checks.Remedy{Title: fmt.Sprintf(format, a...), Risk: checks.Disruptive}
}

const liveRun = "run against the live cluster, with --ssh"

// unseen reports a gap. One that is out of scope for a diagnosis still leaves the upgrade unknown.
func (p *pass) unseen(hop int, name, what string, gap *collectors.Gap) {
	gap = gap.Prefix(what + ": ").With(cmp.Or(gap.Remedy, liveRun))
	if gap.Reason == collectors.OutOfScope {
		gap.Reason = collectors.NotAsked
	}
	p.add(checks.Unknown, hop, name, "%s", gap.Detail).Gap = gap
}

func lack(remedy, format string, a ...any) *collectors.Gap {
	return collectors.Gapf(collectors.NotAsked, format, a...).With(remedy)
}

// skip reports that the rule, or a part of it, does not apply.
func (p *pass) skip(format string, a ...any) { p.skipPart("", format, a...) }

// skipPart is skip for one of several parts, each with a target of its own.
func (p *pass) skipPart(name, format string, a ...any) {
	p.add(checks.OutOfScope, now, name, format, a...).Gap = collectors.Gapf(collectors.OutOfScope, format, a...)
}

// firstHop returns the first hop for which breaks holds.
func (p *pass) firstHop(breaks func(hop int) bool) (hop int, found bool) {
	if i := slices.IndexFunc(p.Hops, breaks); i >= 0 {
		return p.Hops[i], true
	}
	return 0, false
}

// groups collects the nodes that have something in common, in the order in which it was first seen.
type groups[K comparable] struct {
	keys  []K
	nodes map[K][]string
}

func (g *groups[K]) add(key K, node string) {
	if g.nodes == nil {
		g.nodes = map[K][]string{}
	}
	if g.nodes[key] == nil {
		g.keys = append(g.keys, key)
	}
	if !slices.Contains(g.nodes[key], node) {
		g.nodes[key] = append(g.nodes[key], node)
	}
}

func (g *groups[K]) all(yield func(K, []string) bool) {
	for _, key := range g.keys {
		if !yield(key, slices.Sorted(slices.Values(g.nodes[key]))) {
			return
		}
	}
}

func some(names []string) string { return checks.List(names, 8) }

// subject names what a finding of the diagnosis is about.
func subject(f checks.Finding) string {
	return cmp.Or(f.Described().Subject.String(), f.Target.String())
}

// stated is a finding's summary with its subject.
func stated(f checks.Finding) string {
	if d := f.Described(); d.Predicate {
		return d.Sentence()
	}
	return subject(f) + ": " + f.Sentence()
}
