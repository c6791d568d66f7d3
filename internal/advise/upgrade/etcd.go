package upgrade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

func (p *pass) kubeadmRunsEtcd() bool {
	if p.Stored.Config.Known {
		return p.byKubeadm && p.Stored.Config.Etcd.External == nil
	}
	return p.byKubeadm && slices.ContainsFunc(p.of(lifecycle.Etcd), func(i instance) bool { return i.Pod != "" || i.Manifest != nil })
}

func parseEtcd(s string) (lifecycle.EtcdVersion, bool) {
	v, err := cluster.ParseRelease(s)
	return lifecycle.EtcdVersion{Minor: v.Minor, Patch: v.Patch}, err == nil && v.Major == 3
}

// members groups them by the version that they report or, failing that, by their image's.
func (p *pass) members() (versions groups[lifecycle.EtcdVersion], gap *collectors.Gap) {
	answers, why := each(p, etcd.Versions)
	for _, i := range p.of(lifecycle.Etcd) {
		if n := slices.IndexFunc(answers, func(a collectors.Answer[etcd.Running]) bool { return a.Target.Is(i.Target) }); n >= 0 {
			i.tag = answers[n].Value.Version
		}
		if v, ok := parseEtcd(i.tag); ok {
			versions.add(v, i.node)
		} else {
			gap = cmp.Or(why, p.notSeenOn([]string{i.node}))
		}
	}
	if len(versions.keys) == 0 {
		gap = cmp.Or(gap, why, lack("", "no member was seen"))
	}
	return versions, gap
}

// installed returns the etcd that kubeadm asks for at a hop. It is zero if that is not known.
func (p *pass) installed(hop int) (v lifecycle.EtcdVersion) {
	if tag := p.Stored.Config.Etcd.Local.ImageTag; tag != "" {
		v, _ = parseEtcd(tag)
	} else {
		v, _ = lifecycle.KubeadmEtcd(hop)
	}
	return v
}

// etcdAfter returns the version of the oldest member after a hop. kubeadm never downgrades etcd.
func (p *pass) etcdAfter(hop int) (oldest lifecycle.EtcdVersion) {
	versions, _ := p.members()
	for n, v := range versions.keys {
		if n == 0 || v.Before(oldest) {
			oldest = v
		}
	}
	if next := p.installed(hop); hop >= p.Hops[0] && oldest.Before(next) {
		return next
	}
	return oldest
}

// hasEtcd reports whether there is an etcd that the operator looks after.
func (p *pass) hasEtcd() bool {
	if p.kind.Managed() {
		p.skip("%s runs etcd", p.kind.Keeper())
	} else if p.kind.SQL {
		p.skip("the datastore is not etcd: back it up with its own tools")
	}
	return !p.kind.Managed() && !p.kind.SQL
}

func (p *pass) etcd() {
	switch {
	case !p.hasEtcd():
		return
	case p.Stored.Elsewhere:
		p.unseen(now, "target", "the next version of etcd", lack("read its release notes, and etcd's upgrade guide", "%s chooses it", p.kind.Distribution))
		return
	case !p.byKubeadm:
		p.skip("kubeadm does not manage this cluster, so etcd is taken to stay as it is")
		return
	}
	versions, gap := p.members()
	if gap != nil {
		p.unseen(now, "version", "etcd's version", gap)
	} else if _, gap := one(p, kubeadm.Stored); gap != nil {
		p.unseen(now, "target", "the next version of etcd", gap)
	}
	for v, nodes := range versions.all {
		if p.kubeadmRunsEtcd() {
			p.etcdPath(v, nodes)
		} else if hop, ok := p.firstHop(func(hop int) bool { least, _ := lifecycle.KubeadmExternalEtcd(hop); return v.Before(least) }); ok {
			least, _ := lifecycle.KubeadmExternalEtcd(hop)
			p.add(checks.Critical, hop, v.String(), "the external etcd is %s on %s, and kubeadm 1.%d supports none before %s", v, some(nodes), hop, least).
				first(byHand("save a snapshot, then upgrade etcd to %s or later, one member and one minor version at a time", least))
		}
	}
	p.pinnedEtcd()
}

// etcdPath follows members through the hops. kubeadm's own etcd can be below the patch that etcd's upgrade guide requires. That
// is a warning, or else no cluster could take kubeadm's supported path.
func (p *pass) etcdPath(v lifecycle.EtcdVersion, nodes []string) {
	verb := "is"
	for _, hop := range p.Hops {
		next := p.installed(hop)
		if !v.Before(next) {
			continue
		}
		name, what := v.String()+"/"+nodes[0], fmt.Sprintf("etcd %s %s on %s, and kubeadm 1.%d installs 3.%d", verb, v, some(nodes), hop, next.Minor)
		switch floor, _ := lifecycle.EtcdFloor(next.Minor); {
		case next.Minor > v.Minor+1:
			p.add(checks.Critical, hop, name, "%s: etcd cannot skip a minor version", what).
				first(byHand("save a snapshot, then upgrade etcd to the latest 3.%d, one member and one minor version at a time", next.Minor-1))
		case next.Minor > v.Minor && v.Before(floor):
			status := checks.Warning
			if own, _ := lifecycle.KubeadmEtcd(hop - 1); v.Before(own) {
				status = checks.Critical
			}
			p.add(status, hop, name, "%s: etcd's upgrade guide requires %s first", what, floor).
				first(byHand("just before this upgrade, save a snapshot, then upgrade etcd to %s or a later patch, one member at a time", floor))
		}
		v, verb = next, "will be"
	}
}

// pinnedEtcd looks for a flag that kubeadm will write, and that the etcd of imageTag does not have.
func (p *pass) pinnedEtcd() {
	var config kubeadm.Config
	tag := p.Stored.Config.Etcd.Local.ImageTag
	if config.Etcd.Local.ImageTag = tag; tag == "" {
		return
	}
	v, ok := parseEtcd(tag)
	if !ok || !lifecycle.Covers(lifecycle.Etcd, v.Minor) {
		p.unseen(now, "imageTag", "kubeadm's etcd.local.imageTag "+tag, lack("read etcd's upgrade guide", "it is not in ktriage's tables"))
		return
	}
	for _, hop := range p.Hops {
		pod, _ := kubeadm.Expected(string(lifecycle.Etcd), hop, config, kubeadm.Node{})
		for _, name := range slices.Sorted(maps.Keys(pod.Flags)) {
			if f, _ := lifecycle.LookupFlag(lifecycle.Etcd, name); !f.In(v.Minor) {
				p.add(checks.Critical, hop, "imageTag", "kubeadm's etcd.local.imageTag pins etcd %s, which refuses the --%s that kubeadm 1.%d writes", v, name, hop).
					first(editStored(lifecycle.Etcd, "remove etcd.local.imageTag, and repeat this check before the upgrade"))
				return
			}
		}
	}
}

// recent is the age up to which a snapshot counts (heuristic: most backups are daily).
const recent = 24 * time.Hour

// snapshot reads the members' counters of Snapshot calls. They date a call only by the member's start.
func (p *pass) snapshot() {
	if !p.hasEtcd() {
		return
	}
	answers, gap := each(p, etcd.AnswerMetrics)
	why := "no member has served one since it started"
	if gap != nil {
		why = "not every member's metrics were read"
	}
	for _, a := range answers {
		if calls := a.Value.By[etcd.Answer{Method: "Snapshot", Code: "OK"}]; calls.Lifetime > 0 {
			why = fmt.Sprintf("%s has served %s in the last %s", a.Target, checks.Count(calls.Lifetime, "snapshot"), checks.Span(a.Value.Uptime))
			if a.Value.Uptime > 0 && a.Value.Uptime <= recent {
				p.add(checks.OK, now, "", "%s", why)
				return
			}
		}
	}
	save := topology.BackupUnseen.Remedies[0]
	save.Unless = "you have one"
	p.add(checks.Warning, now, "", "ktriage knows of no etcd snapshot from the last 24h; %s", why).first(save)
}
