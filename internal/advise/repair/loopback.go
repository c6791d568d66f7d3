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
// address that its certificate lacks. It uses the advertised address of the same server, as kubeadm does.
func LoopbackServer(f checks.Finding, of Subject, views []*collectors.Snapshot) []checks.Remedy {
	role := host.Role(of.Component)
	if !shows(f, condition.CertNameMismatch) || (role != host.Scheduler && role != host.Controllers) {
		return nil
	}
	name := strings.TrimPrefix(of.Component, "kube-")
	for _, view := range views {
		n, _ := host.Nodes.One(view)
		files, _ := host.Named.One(view)
		i := slices.IndexFunc(files.Named, func(x host.File) bool { return x.Role == role && x.Path == etc+name+".conf" && x.Server != "" })
		if n.Name != of.Node || i < 0 {
			continue
		}
		dialed, port, _ := net.SplitHostPort(files.Named[i].Server)
		advertised := n.Flag(host.APIServer, "advertise-address", "")
		isLocal := (dialed == "localhost" || net.ParseIP(dialed).IsLoopback()) && port == n.Flag(host.APIServer, "secure-port", "6443")
		bound := n.Flag(host.APIServer, "bind-address", "0.0.0.0")
		if !isLocal || !net.ParseIP(bound).IsUnspecified() || servesName(files, dialed) || !servesName(files, advertised) {
			continue
		}
		server := "https://" + net.JoinHostPort(advertised, port)
		return []checks.Remedy{{
			Title:  "set the server in " + name + ".conf to " + server + ", which the API server's certificate lists",
			Action: &edit.File{Kind: edit.Kubeconfig, Name: name, Changes: []edit.Change{{Op: edit.SetServer, Name: server}}},
			Risk:   checks.Disruptive, Effect: effect.EditManifest, On: of.Node,
			Cost: effect.Cost{Confined: true, Undo: effect.Journal},
		}}
	}
	return nil
}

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
