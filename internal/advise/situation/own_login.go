package situation

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// RenewOwnLogin returns the repair of a finding about the run's own kubeconfig, if that is a copy of admin.conf.
func (x Situation) RenewOwnLogin() []checks.Remedy {
	access, _ := cluster.HowReached.One(x.Snapshot)
	if x.Finding.Check != certificates.KubeconfigSelf.ID || !access.IsKubeadmAdmin || cmp.Or(x.Kind.Distribution, cluster.Kubeadm) != cluster.Kubeadm {
		return nil
	}
	renewal := &command.Template{Action: new(edit.AdminRenewal)}
	r := checks.Remedy{
		Title:  "have a control-plane node renew the certificate in your kubeconfig",
		Action: renewal,
		Unless: "its key may have leaked",
		Risk:   checks.Safe, Cost: effect.Harmless,
	}
	if local, away := host.Nodes.One(x.Snapshot); away == nil && local.HasAPIServer() && !x.Merged {
		return []checks.Remedy{r}
	}
	login := "{node}"
	if node := x.someControlPlaneNode(); command.Usable(node) {
		login = cmp.Or(x.Logins[node], node)
	}
	renewal.Route = command.OverSSH(login)
	return []checks.Remedy{r}
}

// someControlPlaneNode prefers one that the run has logged in to. It returns "" if none is known.
func (x Situation) someControlPlaneNode() string {
	for _, view := range x.NodeViews {
		if n, gap := host.Nodes.One(view); gap == nil && n.HasAPIServer() {
			return n.Name
		}
	}
	return cmp.Or(slices.Concat(x.At.ControlPlane, x.knownHosts())...)
}
