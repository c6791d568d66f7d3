package host

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/pki"
)

//go:embed credential_invalid.md
var credentialInvalidDoc string

// CredentialInvalid checks that kubeadm's certificates and kubeconfigs are complete, and have the names and identities that they need.
var CredentialInvalid = &checks.Check{
	ID:        "setup-credential-invalid",
	Component: collectors.Host,
	Title:     "kubeadm's certificates and kubeconfigs fit this node",
	Doc:       credentialInvalidDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{host.Nodes, host.Named, host.Ends},
	Remedies: []checks.Remedy{
		{Title: "list the certificates", Command: "{ktriage certs}", Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "reissue {file} on a machine that has the CA's key, or restore it from a backup", Risk: checks.Disruptive, Where: effect.Node},
	},
	Run: credentialInvalid,
}

// faultConditions has the condition of each fault that is not a rejected certificate.
var faultConditions = map[pki.Kind]condition.Kind{
	pki.Missing: condition.FileMissing, pki.Damaged: condition.FileMissing,
	pki.NotYetValid: condition.CertExpired, pki.LacksName: condition.CertNameMismatch,
}

func credentialInvalid(p *checks.Pass) {
	n, _ := checks.One(p, host.Nodes)
	files, _ := checks.One(p, host.Named) // host-file-missing reports a gap
	tails, _ := checks.One(p, host.Ends)
	node := pki.Of(n, files, tails, p.Now())
	if node == nil || len(node.InUse()) == 0 {
		p.Nothing(self(p), "no certificate or kubeconfig of kubeadm was read on this node")
		return
	}
	faults, g := node.Faults(), graph.Of(n, files, p.Now())
	if len(faults) == 0 {
		p.OK(self(p), "found no fault in %s", checks.Count(len(node.InUse()), "credential"))
		return
	}
	edges := slices.Concat(g.Files(), g.Keys(), g.Trusts())
	faults = slices.DeleteFunc(faults, func(f pki.Fault) bool { return isReportedElsewhere(f, edges) })
	if len(faults) == 0 {
		p.Nothing(self(p), "other checks report the faults of this node's certificates")
	}
	for _, f := range faults {
		reportFault(p, node, f).With(condition.File, f.Path).With(condition.Path, f.Path)
	}
}

// isReportedElsewhere leaves expiry to cert-files-expiring, and a peer certificate's names to host-cert-refused.
func isReportedElsewhere(f pki.Fault, edges []*graph.Edge) bool {
	isBrokenFile := func(e *graph.Edge) bool {
		paths := append([]string{e.File.Path}, e.Paths...)
		return e.Broken() && (slices.Contains(paths, f.Path) || slices.Contains(paths, f.KeyPath))
	}
	return f.Kind == pki.Expired || (f.Name == pki.EtcdPeer && f.Kind == pki.LacksName) || slices.ContainsFunc(edges, isBrokenFile)
}

func reportFault(p *checks.Pass, node *pki.Node, f pki.Fault) *checks.Verdict {
	t := placeNamed(p, string(f.Name))
	switch {
	case f.IsDormant:
		return p.Warn(t, "%s", f.Detail).WithEffect("no component depends on this, but kubeadm and the administrator's tools do").
			About(condition.Ref{Kind: condition.RefNode, Name: node.Name})
	case runsOnEarlierFile(p, node, f):
		return p.Warn(t, "would not survive a restart: %s", f.Detail).About(processOf(p, f.Reader)).
			Note(checks.NoteCaveat, "%s still uses what it loaded earlier", f.Reader)
	}
	kind, isListed := faultConditions[f.Kind]
	if !isListed {
		kind = condition.CertUntrusted
	}
	v := p.Critical(t, "%s", f.Detail).About(processOf(p, f.Reader)).Observes(kind).With(condition.Role, string(f.Reader))
	if f.Name == pki.APIServer || f.Name == pki.EtcdServer {
		v.With(condition.Server, string(f.Reader)).WithEffect("clients reject the certificate")
	}
	return v
}

// runsOnEarlierFile reports whether a kubeconfig or the kubelet's certificate broke after its reader had started.
func runsOnEarlierFile(p *checks.Pass, node *pki.Node, f pki.Fault) bool {
	processes := node.Of(f.Reader)
	switch {
	case f.Form == pki.Pair || len(processes) == 0:
		return false
	case f.Kind == pki.Missing:
		return graph.Stable(&node.Node, f.Reader, p.Now())
	}
	return !processes[0].Started.IsZero() && node.Modified(f.Path).Sub(processes[0].Started) > graph.StartSlack
}
