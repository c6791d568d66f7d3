package repair

import (
	"crypto/x509"
	"encoding/pem"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

// LoopbackServer repairs a scheduler or controller manager whose kubeconfig names the local API server by a loopback
// address that its certificate lacks.
func LoopbackServer(f checks.Finding, of Subject, views []*collectors.Snapshot) []checks.Remedy {
	k, found := findKubeconfig(host.Role(of.Component), of.Node, views)
	if !found || !shows(f, condition.CertNameMismatch) {
		return nil
	}
	dialed, port, _ := net.SplitHostPort(k.server)
	if !isLoopback(dialed) || port != k.localPort() || servesName(k.files, dialed) {
		return nil
	}
	return k.useLocalServer("which the API server's certificate lists")
}

// connectionFaults are those that a wrong server in a kubeconfig causes.
var connectionFaults = []condition.Kind{condition.EndpointWrong, condition.APIUnreachable, condition.DNSFailing, condition.CertNameMismatch}

// IsConnectionFault reports whether a wrong server in a kubeconfig can cause a finding.
func IsConnectionFault(f checks.Finding) bool {
	return slices.ContainsFunc(connectionFaults, func(k condition.Kind) bool { return shows(f, k) })
}

// StrayServer repairs a scheduler or controller manager that cannot connect to the other machine that its kubeconfig names,
// such as a retired node. It leaves the control-plane endpoint alone: if that fails, the load balancer needs the repair.
func StrayServer(f checks.Finding, of Subject, views []*collectors.Snapshot) []checks.Remedy {
	for _, role := range []host.Role{host.Controllers, host.Scheduler} {
		k, found := findKubeconfig(role, of.Node, views)
		isAboutIt := of.Component == string(role) || slices.Contains(f.Values(condition.File), k.path())
		if found && isAboutIt && IsConnectionFault(f) && k.namesOtherMachine() {
			return k.useLocalServer("the API server of the same node")
		}
	}
	return nil
}

// A kubeconfig is the one that kubeadm gives the scheduler or the controller manager of a node.
type kubeconfig struct {
	name   string // such as "scheduler"
	server string // host:port
	node   host.Node
	files  host.Files
}

func findKubeconfig(role host.Role, node string, views []*collectors.Snapshot) (kubeconfig, bool) {
	k := kubeconfig{name: strings.TrimPrefix(string(role), "kube-")}
	for _, view := range views {
		k.node, _ = host.Nodes.One(view)
		k.files, _ = host.Named.One(view)
		i := slices.IndexFunc(k.files.Named, func(x host.File) bool { return x.Role == role && x.Path == k.path() && x.Server != "" })
		if k.node.Name == node && i >= 0 {
			k.server = k.files.Named[i].Server
			return k, role == host.Scheduler || role == host.Controllers
		}
	}
	return k, false
}

func (k kubeconfig) path() string { return etc + k.name + ".conf" }

func (k kubeconfig) localPort() string { return k.node.Flag(host.APIServer, "secure-port", "6443") }

func (k kubeconfig) localAddress() string {
	return k.node.Flag(host.APIServer, "advertise-address", "")
}

func (k kubeconfig) namesOtherMachine() bool {
	dialed, _, _ := net.SplitHostPort(k.server)
	isLocal := isLoopback(dialed) || dialed == k.localAddress() || dialed == k.node.Name
	isEndpoint := k.files.Endpoint == "" || k.server == k.files.Endpoint
	return !isLocal && !isEndpoint && len(k.node.Of(host.APIServer)) > 0
}

// useLocalServer returns the edit that sets the advertised address of the node's own API server, as kubeadm does.
func (k kubeconfig) useLocalServer(reason string) []checks.Remedy {
	bound := k.node.Flag(host.APIServer, "bind-address", "0.0.0.0")
	if (!net.ParseIP(bound).IsUnspecified() && bound != k.localAddress()) || !servesName(k.files, k.localAddress()) {
		return nil
	}
	server := "https://" + net.JoinHostPort(k.localAddress(), k.localPort())
	return []checks.Remedy{{
		Title:  "set the server in " + k.name + ".conf to " + server + ", " + reason,
		Action: &edit.File{Kind: edit.Kubeconfig, Name: k.name, Changes: []edit.Change{{Op: edit.SetServer, Name: server}}},
		Risk:   checks.Disruptive, Effect: effect.EditManifest, On: k.node.Name,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}}
}

func isLoopback(name string) bool { return name == "localhost" || net.ParseIP(name).IsLoopback() }

// servesName reports whether the API server's certificate is valid for a host.
func servesName(files host.Files, name string) bool {
	return slices.ContainsFunc(files.Named, func(x host.File) bool {
		leaf, _ := pem.Decode([]byte(x.Certs))
		if x.Role != host.APIServer || x.Flag != "tls-cert-file" || leaf == nil {
			return false
		}
		cert, err := x509.ParseCertificate(leaf.Bytes)
		return err == nil && cert.VerifyHostname(name) == nil
	})
}
