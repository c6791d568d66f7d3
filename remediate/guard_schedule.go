package remediate

import (
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/safety"
)

// halt demands that nobody forbids cures.
func (g *gate) halt() *checks.Check {
	return guard("cure-halt", "no operator has halted repairs", func(p *checks.Pass) {
		u, gap := checks.One(p, etcd.UpkeepKeys)
		h, kubeGap := checks.One(p, cluster.Halted)
		switch {
		case u.Halted:
			p.Warn(etcd.Cluster, "the key %s halts repairs", etcd.HaltKey)
		case h.On:
			p.Warn(etcd.Cluster, "the ConfigMap kube-system/%s halts repairs", cluster.HaltName)
		case (gap != nil || kubeGap != nil) && g.plan.Recipe == edit.SaveSnapshot:
			p.Info(etcd.Cluster, "the halt switch cannot be read, and a snapshot changes no data")
		case gap != nil:
			p.Unknown(etcd.Cluster, gap)
		case kubeGap != nil && g.plan.NeedsKubernetes():
			p.Unknown(etcd.Cluster, kubeGap)
		case kubeGap != nil: // nobody could delete the ConfigMap now, so it must not block a recovery
			cannotTell(p, etcd.Cluster, safety.Unknown{
				Subject: "the halt ConfigMap", Cause: kubeGap, Cost: safety.Recoverable,
				Worst: "without an API server, only the etcd key " + etcd.HaltKey + " halts repairs",
			})
		default:
			p.OK(etcd.Cluster, "neither the key %s nor the ConfigMap kube-system/%s exists", etcd.HaltKey, cluster.HaltName)
		}
	}, etcd.UpkeepKeys, cluster.Halted)
}

// window demands that there is time left to do it in.
func (g *gate) window(stall Duration) *checks.Check {
	return guard("cure-window", "the maintenance window is open", func(p *checks.Pass) {
		if g.plan.Options.Window == "" {
			p.OK(etcd.Cluster, "no maintenance window is set")
			return
		}
		w, err := ParseWindow(g.plan.Options.Window)
		if err != nil {
			p.Warn(etcd.Cluster, "%v", err)
			return
		}
		switch left := w.Left(p.Now()); {
		case left == 0:
			p.Warn(etcd.Cluster, "it is %s, the window is %s", p.Now().UTC().Format("Mon 15:04"), w)
		case left < time.Duration(stall):
			p.Warn(etcd.Cluster, "the window %s ends in %s, and it takes about %s", w, checks.Span(left), stall)
		default:
			p.OK(etcd.Cluster, "the window %s is open for %s more", w, checks.Span(left))
		}
	})
}

// rest demands that the member was left alone for long enough.
func (g *gate) rest(name string) *checks.Check {
	return guard("cure-min-interval", "the member was not defragmented shortly before", func(p *checks.Pass) {
		u, gap := checks.One(p, etcd.UpkeepKeys)
		if gap != nil {
			p.Unknown(target(name), gap)
			return
		}
		m, _ := g.plan.State.Member(name)
		id, _ := strconv.ParseUint(m.ID, 16, 64)
		last, ok := u.Defragmented[id]
		switch ago, least := p.Now().Sub(last), time.Duration(g.plan.Options.MinInterval); {
		case !ok:
			p.OK(target(name), "was not defragmented by ktriage before")
		case ago < least:
			p.Warn(target(name), "was defragmented %s ago, --min-interval is %s", checks.Span(ago), checks.Span(least))
		default:
			p.OK(target(name), "was defragmented %s ago", checks.Span(ago))
		}
	}, etcd.UpkeepKeys)
}
