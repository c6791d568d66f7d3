package query

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/certs"
	"github.com/ktriage/ktriage/internal/run"
)

// A CertList is the document of ktriage certs.
type CertList struct {
	SchemaVersion string  `json:"schemaVersion"`
	Cluster       Cluster `json:"cluster"`
	certs.Table   `json:",inline"`
	FromFiles     bool `json:"-"`
	// IsUnreached says that no component has answered, so a serving certificate may be that of a proxy.
	IsUnreached bool `json:"-"`
}

// Certs lists the control plane's certificates.
func Certs(ctx context.Context, env *run.Env, src run.Options, ssh run.SSHOptions) (*CertList, error) {
	if ssh.On {
		src.Window = time.Second // the nodes need not be sampled
	}
	o, err := env.OpenWithSSH(ctx, src, ssh)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	p := env.Progress(o, 0)
	facts := slices.Concat(report.Facts, certs.Facts())
	snap := collectors.Collect(ctx, o.Source, env.StartOf(o), 0, collectors.Options{Progress: p.Progress}, facts...).Snapshot
	if _, node := o.Views(); node != nil { // its flags name the certificates outside the usual directories
		snap = snap.With(collectors.Collect(ctx, node, env.StartOf(o), 0, collectors.Options{}, host.Named).Snapshot)
	}
	t := certs.Read(snap)
	why := access.Unreached(snap)
	isUnreached := why != nil && why.Reason != collectors.Unauthorized && !o.HasFiles() // it takes an API server to reject a login
	for _, view := range env.NodeViews(ctx, o, snap, inventory.Files, host.Named) {
		t.AddNode(view.Name, view.Snapshot, view.Gap)
		isUnreached = isUnreached && view.Gap != nil
	}
	p.Done()
	for i, u := range t.Unseen {
		t.Unseen[i].Remedy = env.Connection.Text(u.Remedy)
	}
	return &CertList{report.SchemaVersion, clusterOf(snap), t, o.HasFiles(), isUnreached}, nil
}
