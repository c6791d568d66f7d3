package pki

import (
	"cmp"
	"crypto/x509"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

// A Node is what a run has read of a kubeadm node's credentials.
type Node struct {
	host.Node
	// IsComplete is false for an older capture, which has only the files that flags name.
	IsComplete bool
	// Tokens may be empty.
	Tokens host.TokenKeys

	files  map[string]host.File
	copies []host.File
	named  host.Files
	tails  host.Tails
	now    time.Time
}

// Cluster is what a run knows beyond the node. Each field may be empty.
type Cluster struct {
	Healthy  *healthy.Record
	Config   stored.Cluster
	Replicas []*Node
	// HasNoPeers says that the node's etcd names no other member. If it does not answer, that comes from --initial-cluster.
	HasNoPeers bool
	// Served are the chains that servers have presented to the run.
	Served [][]*x509.Certificate
	// Errors are the messages that the run's findings quote, and Wanted the names that clients fail to verify.
	Errors, Wanted []string
}

// Of returns nil for a node that kubeadm has not set up.
func Of(n host.Node, files host.Files, tails host.Tails, now time.Time) *Node {
	if !IsKubeadm(n, files) {
		return nil
	}
	node := &Node{Node: n, IsComplete: len(files.PKI) > 0, files: map[string]host.File{}, copies: files.CACopies, named: files, tails: tails, now: now}
	all := files.PKI
	if !node.IsComplete {
		all = fromFlags(files.Named)
	}
	for _, f := range all {
		if f.Unread == nil && !f.Directory {
			node.files[f.Path] = f
		}
	}
	return node
}

// fromFlags converts the files of an older capture. It leaves out those whose content was not looked at.
func fromFlags(named []host.File) (files []host.File) {
	for _, f := range named {
		switch {
		case f.Role == host.Kubelet && f.Flag == "kubeconfig": // its certificate is in a file that was not read
			f.Custom = true
		case f.Lacks == "private key":
			f.Keys = host.NoKeys
		case f.Missing, f.Empty, f.Lacks != "", f.Certs+f.Client+f.Keys != "":
		default:
			continue
		}
		if files = append(files, f); f.Keyless {
			files = append(files, host.File{Path: KeyOf(f.Path), Missing: true})
		}
	}
	return files
}

// Modified returns the mtime of a file, or zero.
func (n *Node) Modified(file string) time.Time { return n.files[file].Modified }

// InUse lists the credentials that were read, and that the node uses in kubeadm's way.
func (n *Node) InUse() []Credential {
	return slices.DeleteFunc(Credentials(n.Node), func(c Credential) bool { return !n.uses(c) })
}

func (n *Node) uses(c Credential) bool {
	f, isKnown := n.files[c.Path]
	isKubeletsCA := slices.ContainsFunc(n.named.Kubelet, func(f host.File) bool { return f.Path == c.CAPath })
	trustsCA := n.names(c.caFlag, c.CAPath) || (!n.HasAPIServer() && c.Reader == host.Kubelet && isKubeletsCA)
	switch {
	case !isKnown, f.Custom, !trustsCA:
		return false
	case c.Form == Pair && c.Reader != "" && !n.isNamed(c.KeyPath): // the component reads its key from another file
		return false
	case c.Name == Kubelet:
		conf := n.credential(KubeletConf)
		return n.uses(conf) && (n.files[conf.Path].ClientFile == c.Path || n.files[conf.Path].Client == "")
	case c.Name == SuperAdmin: // kubeadm's documentation advises to move it away
		return !f.Missing
	case c.Name == KubeletConf: // a kubelet that is down may have no known flags
		return n.Flag(host.Kubelet, c.flag, c.Path) == c.Path
	}
	return c.Reader == "" || n.names(setting{c.Reader, c.flag}, c.Path)
}

// Servers returns the nodes that have an API server.
func Servers(nodes []*Node) []*Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return !n.HasAPIServer() })
}

func (n *Node) credential(name Name) Credential {
	all := Credentials(n.Node)
	return all[slices.IndexFunc(all, func(c Credential) bool { return c.Name == name })]
}

// names reports whether a flag leads to a file of the node.
func (n *Node) names(s setting, file string) bool {
	f, _ := n.named.Of(s.role, s.flag)
	return f.Path == file
}

// isNamed reports whether any component is told to read a file.
func (n *Node) isNamed(file string) bool {
	return slices.ContainsFunc(n.named.Named, func(f host.File) bool { return f.Path == file })
}

// chain returns the certificates of a credential, its own first.
func (n *Node) chain(c Credential) []*x509.Certificate {
	return parse(cmp.Or(n.files[c.Path].Certs, n.files[c.Path].Client))
}

// kubeletName returns the name under which the kubelet registers. It is proven if the node's other files agree. Otherwise the
// host may have been renamed, and a certificate for that name would register a second Node.
func (n *Node) kubeletName() (name string, isProven bool) {
	name = strings.ToLower(n.Flag(host.Kubelet, "hostname-override", n.Name))
	serving := n.chain(n.credential(APIServer))
	return name, n.Flag(host.Etcd, "name", "") == name || (len(serving) > 0 && slices.Contains(serving[0].DNSNames, name))
}

// isNewer reports whether a file was written after a time, which must be known.
func (n *Node) isNewer(file string, than time.Time) bool {
	const slack = 5 * time.Second // kubeadm writes a node's files within seconds
	return !than.IsZero() && n.Modified(file).Sub(than) > slack
}

// recorded returns a value that the last healthy run noted about a component's files, or "".
func (c Cluster) recorded(r host.Role, node, name string) string {
	if c.Healthy == nil {
		return ""
	}
	if part := c.Healthy.Setup.Find(string(r), node, "files"); part != nil {
		return part.Values[name]
	}
	return ""
}
