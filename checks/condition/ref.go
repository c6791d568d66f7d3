package condition

import (
	"cmp"
	"path"
	"strings"
)

// A Ref names what a finding is about. An empty field is unknown, or stands for all.
type Ref struct {
	Kind      RefKind `json:"kind,omitempty"`
	Program   Program `json:"program,omitempty"` // that it is, or belongs to
	Node      string  `json:"node,omitempty"`
	Namespace string  `json:"namespace,omitempty"`
	Name      string  `json:"name,omitempty"`
}

// A RefKind is the kind of an API object, such as "Deployment", or one of the constants.
type RefKind string

// The kinds of things that are not API objects.
const (
	RefCluster     RefKind = "cluster"
	RefProcess     RefKind = "process" // one instance of a program, or all of them
	RefHost        RefKind = "host"    // a node's operating system and hardware
	RefUnit        RefKind = "unit"    // of systemd
	RefFile        RefKind = "file"    // or a directory
	RefDevice      RefKind = "device"  // a disk or a network interface
	RefCertificate RefKind = "certificate"
	RefWebhook     RefKind = "webhook"  // one entry of a webhook configuration
	RefResource    RefKind = "resource" // all objects of an API resource
	RefAddress     RefKind = "address"
)

// The kinds of API objects that a target can name.
const (
	RefNode  RefKind = "Node"
	RefPod   RefKind = "Pod"
	RefLease RefKind = "Lease"
	RefClaim RefKind = "PersistentVolumeClaim"
)

// String names it for a reader: "etcd on cp-1", "Deployment shop/web", "node cp-1", "/etc/x on cp-1". It is empty for the zero Ref.
func (r Ref) String() string {
	switch r.Kind {
	case RefCluster:
		return joinWords("cluster", r.Name)
	case RefNode:
		if name := cmp.Or(r.Name, r.Node); name != "" {
			return "node " + name
		}
		return "nodes"
	case RefHost:
		return joinWords("node", cmp.Or(r.Node, r.Name))
	case RefProcess, "":
		if r.Name == r.Node || r.Name == string(r.Program) {
			return r.onNode(string(r.Program))
		}
		return r.onNode(joinWords(string(r.Program), r.Name))
	case RefFile, RefUnit, RefDevice:
		return r.onNode(cmp.Or(r.Name, string(r.Kind)))
	case RefCertificate:
		if path.IsAbs(r.Name) {
			return r.onNode(r.Name)
		}
		return r.onNode(joinWords(cmp.Or(r.Name, string(r.Program)), "certificate"))
	case RefAddress:
		return cmp.Or(r.Name, string(r.Kind))
	}
	switch {
	case r.Name != "" && r.Namespace != "":
		return string(r.Kind) + " " + r.Namespace + "/" + r.Name
	case r.Name != "":
		return string(r.Kind) + " " + r.Name
	case r.Namespace != "":
		return r.onNode(r.Kind.plural() + " in " + r.Namespace)
	}
	return r.onNode(r.Kind.plural())
}

// UnnamedNode stands for a node that the input does not name.
const UnnamedNode = "NODE"

func (r Ref) onNode(name string) string {
	if name == "" || r.Node == "" || r.Node == UnnamedNode {
		return cmp.Or(name, r.Node)
	}
	return name + " on " + r.Node
}

func (k RefKind) plural() string {
	switch name := string(k); {
	case strings.HasSuffix(name, "ss"):
		return name + "es"
	case strings.HasSuffix(name, "cy"), strings.HasSuffix(name, "ty"):
		return strings.TrimSuffix(name, "y") + "ies"
	default:
		return strings.TrimSuffix(name, "s") + "s"
	}
}

func joinWords(a, b string) string { return strings.TrimSpace(a + " " + b) }
