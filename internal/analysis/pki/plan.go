package pki

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Request is the Value of a change to a node's credentials, as JSON. It holds no private key.
type Request struct {
	// CA is the Fingerprint of the CA file that the diagnosis has found to be the cluster's.
	CA         string   `json:"ca,omitempty"`
	CommonName string   `json:"commonName,omitempty"`
	Groups     []string `json:"groups,omitempty"`
	Names      []string `json:"names,omitempty"`
	// Server is the host:port of a kubeconfig.
	Server string `json:"server,omitempty"`
	Profile
	// FinishesRotation says that the components may still run with the earlier CA, and must restart.
	FinishesRotation bool `json:"finishesRotation,omitempty"`

	// Certs is the CA that is put back, as PEM, and From the copy of the key that is put back.
	Certs string `json:"certs,omitempty"`
	From  string `json:"from,omitempty"`
	// Users are the credentials that the components verify with that CA's file. UsedBy is a replica that still uses the CA.
	Users  []Name `json:"users,omitempty"`
	UsedBy string `json:"usedBy,omitempty"`

	// PublicKeys are those that the API server is to trust, as PEM.
	PublicKeys string `json:"publicKeys,omitempty"`
}

// An Issue is a credential that is issued again.
type Issue struct {
	Fault
	Request Request
}

// A Refusal is a fault that ktriage cannot repair.
type Refusal struct {
	Fault
	Reason string
}

// ClusterCanSign reports whether it is a kubelet's expired certificate on a worker. The cluster's signer has the CA's key.
func (r Refusal) ClusterCanSign(n *Node) bool {
	return r.Name == Kubelet && r.Kind == Expired && n.IsComplete && !n.HasAPIServer() && n.files[KeyOf(r.CAPath)].Missing
}

// A Plan repairs all credentials of a node at once, since a component starts only when all of its files are right.
type Plan struct {
	Node *Node
	// PutBack has the CAs whose earlier certificate or key was found, and Lost those that were changed and not found.
	PutBack, Lost []*Authority
	// Rotating has the CAs whose rotation the operator must finish or abandon.
	Rotating []*Authority
	Issues   []Issue
	Refused  []Refusal
}

// Plan finds the node's faults and their repair.
func (n *Node) Plan(cluster Cluster) Plan {
	p, cas := Plan{Node: n}, n.authorities(cluster)
	for _, f := range n.faults(cas, cluster) {
		if request, obstacle := n.request(f, authorityOf(cas, f.Credential), cluster); obstacle != "" {
			p.Refused = append(p.Refused, Refusal{f, obstacle})
		} else {
			p.Issues = append(p.Issues, Issue{f, request})
		}
	}
	for _, a := range cas {
		// With the earlier CA, a component would not work on a certificate that cannot be issued again.
		breaksReader := slices.ContainsFunc(p.Refused, func(r Refusal) bool { return r.CAPath == a.Path && r.Reader != "" && r.Kind == Untrusted })
		switch {
		case a.awaitsChoice():
			p.Rotating = append(p.Rotating, a)
		case a.CertFrom+a.KeyFrom != "" && !breaksReader:
			p.PutBack = append(p.PutBack, a)
		case a.IsChanged:
			p.Lost = append(p.Lost, a)
			p.Issues = slices.DeleteFunc(p.Issues, func(i Issue) bool { return i.CAPath == a.Path })
		}
	}
	// kubelet.conf is of no use without the certificate that it refers to.
	if slices.ContainsFunc(p.Refused, func(r Refusal) bool { return r.Name == Kubelet }) {
		p.Issues = slices.DeleteFunc(p.Issues, func(i Issue) bool { return i.Name == KubeletConf })
	}
	return p
}

func (n *Node) request(f Fault, ca *Authority, cluster Cluster) (r Request, obstacle string) {
	if needsKey := f.Name != KubeletConf; ca.Obstacle != "" && (needsKey || ca.Certs == nil || ca.awaitsChoice()) {
		return r, ca.Obstacle
	}
	r.CA, r.Names = Fingerprint(ca.Certs), n.namesToIssue(f, ca, cluster)
	r.CommonName, r.Groups = n.kubeadmSubject(f.Credential)
	r.Profile, r.FinishesRotation = n.profileFor(f, ca, cluster), ca.Rotation != nil
	_, isNameProven := n.kubeletName()
	// A client that only needs new dates or a new key keeps its subject, which the cluster's RBAC bindings or etcd's users may name.
	chain := n.chain(f.Credential)
	isOutdated := f.Kind == Expired || f.Kind == NotYetValid
	hasRightSubject := (isOutdated || n.hasOnlyLostKey(f, ca)) && !n.hasWrongIdentity(f.Credential, chain[0], cluster)
	isOwn := IsSignedBy(chain, ca.Certs) && f.Name == KubeletClient && chain[0].Subject.CommonName == r.CommonName
	switch {
	case (hasRightSubject && r.Names == nil) || isOwn:
		r.CommonName, r.Groups = chain[0].Subject.CommonName, chain[0].Subject.Organization
	case f.Name == Kubelet && !isNameProven:
		return r, "the node's other files do not confirm that its name is " + strings.TrimPrefix(r.CommonName, nodePrefix)
	}
	if f.Form == Kubeconfig {
		if r.Server = n.serverFor(f, ca, cluster); r.Server == "" {
			return r, "the API server's address is not known"
		}
	}
	return r, ""
}

var hostAndPort = lazyregexp.New(`^([\w.-]+|\[[0-9a-fA-F:]+\])(:\d+)?$`)

// serverFor keeps the server of a kubeconfig that is this node's own. Otherwise it takes the one of the last healthy run, or kubeadm's:
// the local API server for the scheduler and the controller manager, and the control-plane endpoint for the others.
func (n *Node) serverFor(f Fault, ca *Authority, cluster Cluster) string {
	var candidates []string
	if n.embedsCA(f.Credential, ca) && f.Kind != WrongIdentity {
		candidates = append(candidates, n.files[f.Path].Server)
	}
	candidates = append(candidates, cluster.recorded(f.Reader, n.Name, "the server of --kubeconfig"))
	if f.Reader == "" || f.Reader == host.Kubelet {
		if endpoint := cluster.Config.ControlPlaneEndpoint; endpoint != "" && hostOf(endpoint) == endpoint {
			candidates = append(candidates, net.JoinHostPort(endpoint, n.Port()))
		} else {
			candidates = append(candidates, endpoint)
		}
		for _, c := range []Credential{n.credential(Admin), n.credential(SuperAdmin), n.credential(KubeletConf)} {
			if n.embedsCA(c, ca) {
				candidates = append(candidates, n.files[c.Path].Server)
			}
		}
	}
	if n.Advertised() != "" {
		candidates = append(candidates, net.JoinHostPort(n.Advertised(), n.Port()))
	}
	return cmp.Or(slices.DeleteFunc(candidates, func(s string) bool { return !hostAndPort().MatchString(s) })...)
}

// Minor returns the API server's minor version, or 0.
func (n *Node) Minor() int {
	m, _ := n.Manifest(host.APIServer)
	return kube.ImageMinor(m.Image)
}

// FinishesRotation reports whether the plan moves the remaining certificates to a new CA.
func (p Plan) FinishesRotation() bool {
	return slices.ContainsFunc(p.Issues, func(i Issue) bool { return i.Request.FinishesRotation })
}

// IsEmpty reports whether the plan changes nothing.
func (p Plan) IsEmpty() bool { return len(p.PutBack)+len(p.Issues) == 0 }

// Edit returns the plan as the action of a remedy. Its ID depends on the faults, and not on the names to issue, which may
// come from log lines.
func (p Plan) Edit() *edit.File {
	n := p.Node
	modified := map[string]time.Time{}
	f := &edit.File{Kind: edit.Credentials, Revert: &edit.Revert{
		Source: "kubeadm's defaults and the node's other files", Found: []string{"node=" + n.Name}, Modified: map[string]map[string]time.Time{n.Name: modified},
	}}
	add := func(op edit.Op, file string, r Request) {
		value, _ := json.Marshal(r) // it has only strings
		f.Changes = append(f.Changes, edit.Change{Op: op, Name: file, Value: string(value)})
		f.Revert.Found = append(f.Revert.Found, fmt.Sprintf("%s=%d", file, n.Modified(file).Unix()))
		if !n.Modified(file).IsZero() {
			modified[file] = n.Modified(file)
		}
	}
	for _, a := range p.PutBack {
		if a.CertFrom != "" {
			r := Request{Certs: string(certificates.Write(a.Certs)), UsedBy: a.UsedBy}
			for _, c := range a.users {
				r.Users = append(r.Users, c.Name)
			}
			add(edit.PutBackCA, a.Path, r)
		}
		if a.KeyFrom != "" {
			add(edit.PutBackCAKey, KeyOf(a.Path), Request{From: a.KeyFrom})
		}
	}
	for _, i := range p.Issues {
		add(edit.Reissue, i.Path, i.Request)
	}
	return f
}
