package host

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

//go:embed kubeconfig_stale.md
var kubeconfigStaleDoc string

// KubeconfigStale checks that no component still uses a client certificate that has been replaced on disk.
var KubeconfigStale = &checks.Check{
	ID:        "host-kubeconfig-stale",
	Component: collectors.Host,
	Title:     "every component has loaded its current kubeconfig",
	Doc:       kubeconfigStaleDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Named, host.Ends, inventory.Files},
	Remedies: []checks.Remedy{{
		Title: "restart {component} before the old certificate expires", Command: "{restart {component}}",
		Where: effect.Node, Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Needless, Restarts: "a component that still works"},
	}},
	Run: kubeconfigStale,
}

func kubeconfigStale(p *checks.Pass) {
	n, ok := anyNode(p)
	if !ok {
		return
	}
	files, gap := checks.One(p, host.Named)
	if gap != nil {
		p.Unknown(self(p), gap)
		return
	}
	found := false
	for _, r := range []host.Role{host.Controllers, host.Scheduler, host.Kubelet} {
		f, _ := files.Of(r, "kubeconfig")
		if ps := n.Of(r); len(ps) == 1 && !ps[0].Started.IsZero() && !f.Modified.IsZero() {
			found = true
			judgeKubeconfig(p, f, ps[0].Started)
		}
	}
	if !found {
		p.Nothing(self(p), "no running component has a kubeconfig of known age")
	}
}

func judgeKubeconfig(p *checks.Pass, f host.File, started time.Time) {
	t := roleTarget(p, f.Role)
	if f.Modified.Sub(started) < graph.StartSlack {
		p.OK(t, "started after %s was written", f.Path)
		return
	}
	disk, _ := checks.One(p, inventory.Files)
	i := slices.IndexFunc(disk.Files, func(x inventory.File) bool { return x.Path == f.Path && !x.Cert.CA })
	if i < 0 || p.Now().Before(disk.Files[i].Cert.NotBefore) || p.Now().After(disk.Files[i].Cert.NotAfter) {
		p.Nothing(t, "%s is newer than the process, but is not known to hold a valid certificate", f.Path)
		return
	}
	ends, _ := checks.One(p, host.Ends)
	tail, _ := ends.Of(f.Role)
	written, running := checks.Span(p.Now().Sub(f.Modified)), checks.Span(p.Now().Sub(started))
	var v *checks.Verdict
	if reason.Stuck(f.Role, tail.Lines).Kind == condition.AuthnFailing && tail.Last.After(f.Modified) {
		v = p.Critical(t, "the process still uses its old client certificate and gets 401 Unauthorized").
			Note(checks.NoteReason, "%s was renewed %s ago and is valid, but the process has run for %s", f.Path, written, running).
			Observes(condition.CertExpired).Flag(condition.Failure).OnlyRemedy(checks.Remedy{
			Title: "restart {component} to load the renewed certificate", Command: "{restart {component}}",
			Where: effect.Node, Risk: checks.Disruptive, Cost: effect.Harmless,
		})
		v.Observation.Says = condition.NamesCause
	} else {
		v = p.Info(t, "the process has not loaded %s, which was written %s ago", f.Path, written).Note(checks.NoteTime, "the process has run for %s", running)
	}
	v.Saw(host.Named, "modified", f.Modified.Format(time.RFC3339), "", "").
		Saw(host.Nodes, "started", started.UTC().Format(time.RFC3339), "", "").
		Saw(inventory.Files, "notAfter", disk.Files[i].Cert.NotAfter.UTC().Format(time.RFC3339), "", "").
		With(condition.Role, string(f.Role)).With(condition.File, f.Path)
}
