package certificates

import (
	"cmp"
	"crypto/x509"
	_ "embed"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed san_mismatch.md
var sANMismatchDoc string

// SANMismatch checks that every API server's certificate covers the names that clients use.
var SANMismatch = &checks.Check{
	ID:        "cert-san-mismatch",
	Component: collectors.Certificates,
	Title:     "every API server's certificate covers the names that clients use",
	Doc:       sANMismatchDoc,
	Observes:  condition.CertNameMismatch,
	Needs:     []collectors.Any{inventory.Served, inventory.RequiredNames, inventory.ServedBySNI},
	Remedies:  []checks.Remedy{listSANs, printClusterConfig, reissueFromConfig},
	Run:       sANMismatch,
}

var (
	listSANs           = checks.Remedy{Title: "list the SANs of each certificate", Command: "{ktriage certs -o yaml}", Risk: checks.ReadOnly}
	printClusterConfig = checks.Remedy{
		Title:   "print the ClusterConfiguration; save it to a file, and add {san} to apiServer.certSANs there",
		Command: `{kubeadm-config}`,
		Risk:    checks.ReadOnly,
	}
	reissueFromConfig = checks.Remedy{
		Title: "reissue the certificate from that file; without --config the certificate loses its other SANs",
		Command: `{kubeadm} config validate --config {kubeadm-file} && ` +
			`mv --backup=numbered {etc pki/apiserver.crt} {etc pki/apiserver.key} /root/ && ` +
			`{kubeadm} init phase certs apiserver --config {kubeadm-file}`,
		Risk:   checks.Dangerous,
		Where:  effect.Node,
		Effect: effect.Unrelated,
	}
)

func sANMismatch(p *checks.Pass) {
	required, requiredGap := checks.One(p, inventory.RequiredNames)
	served, gap := checks.All(p, inventory.Served)
	if gap != nil {
		p.Unknown(collectors.Target{Component: collectors.Certificates, Name: inventory.APIServer}, gap)
		return
	}
	for _, a := range served {
		if kind, _, _ := cut(a.Target.Name); kind != inventory.APIServer {
			continue // only API servers are reached by several names
		}
		if gap := cmp.Or(a.Gap, requiredGap); gap != nil {
			p.Unknown(a.Target, gap)
			continue
		}
		verifyNames(p, a.Target, a.Value[0], required)
	}
}

func verifyNames(p *checks.Pass, t collectors.Target, byDefault *x509.Certificate, required []inventory.RequiredName) {
	var valid, missing []string
	var unknown *collectors.Gap
	for _, n := range required {
		if !n.Server.Is(t) {
			continue
		}
		leaf := byDefault
		if len(n.URLs) > 0 {
			switch chain, gap := checks.Of(p, inventory.ServedBySNI, n.Target()); {
			case gap == nil:
				leaf = chain[0]
			case n.Indirect:
				continue // only a proxy's certificate is visible from here
			case gap.Reason != collectors.NotAsked: // older captures hold the default certificate only
				unknown = gap
				continue
			}
		}
		if leaf.VerifyHostname(n.Name) == nil {
			valid = append(valid, n.Name)
		} else {
			missing = append(missing, n.Name)
		}
	}
	switch {
	case len(missing) > 0:
		v := p.Warn(t, "serving certificate has no SAN for %s", phrase.Or(missing)).
			WithEffect("clients that connect to %s reject the certificate", phrase.Or(missing)).About(servedSubject(t)).
			Saw(inventory.Served, "names", strings.Join(names(byDefault), ", "),
				strings.Join(append(valid, missing...), ", "), "the kubeconfig and the kubernetes Service").
			On(condition.APIServer, t.Node).With(condition.Server, string(condition.APIServer)).With(condition.SAN, missing...)
		if t.Node == "" && byDefault.VerifyHostname(inventory.InClusterName) == nil { // kubectl rejects it too
			verified := printClusterConfig
			verified.Command += " --tls-server-name=" + inventory.InClusterName
			v.OnlyRemedy(listSANs, verified, reissueFromConfig)
		}
	case unknown != nil:
		p.Unknown(t, unknown)
	case len(valid) == 0:
		p.Nothing(t, "reached through a local tunnel; the names that other clients use are not known")
	default:
		p.OK(t, "serving certificate is valid for %s", strings.Join(valid, ", "))
	}
}

func names(c *x509.Certificate) []string {
	out := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		out = append(out, ip.String())
	}
	return out
}
