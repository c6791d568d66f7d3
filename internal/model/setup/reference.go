package setup

import (
	"path"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A Ref is what the settings of a row refer to.
type Ref struct {
	To      Referent
	Loads   Loading
	Default string // of a port
	// VerifiedBy has the CA settings at the other end of a certificate's connections. The first that the node has counts.
	VerifiedBy []Name
	Verifier   string // that end, in a sentence
	// ServesWith is a setting that names a separate client certificate. With it, this pair is only a server's.
	ServesWith string
}

// A Name is a setting of a program.
type Name struct {
	Program c.Program
	Setting string
}

// A Referent is a kind of thing that a setting names.
type Referent int

// The referents. A row of a pair has two names: the public half, and the private key.
const (
	Nothing    Referent = iota
	Bind                // two names: the address and the port of a program's only listener
	ClientURLs          // on which etcd listens for the API server
	ProbeURLs           // on which it answers health checks
	OtherURLs           // on which it listens for anything else
	EtcdServers
	AnyFile // this and all that follow are files
	Kubeconfig
	ServerCA // which may be a server's own certificate
	ClientCA
	PrivateKey
	ServerPair // this and all that follow are pairs
	ClientPair
	SigningPair // its public half is a list of keys, and is of use alone
)

// A Loading says when a running process reads a file.
type Loading int

// The loadings. Sources: k8s.io/apiserver (pkg/server/dynamiccertificates), client-go (transport) and etcd (client/pkg/transport).
const (
	AtStart  Loading = iota
	OnChange         // but it keeps what it has if the new content is unusable
	EachUse
)

// IsKey reports whether a setting of the row names a private key.
func (r *Row) IsKey(setting string) bool {
	return r.To == PrivateKey || r.To >= ServerPair && r.Names()[1] == setting
}

// IsCredential reports whether a setting's file has keys or certificates, and so cannot be empty.
func IsCredential(p c.Program, setting, file string) bool {
	row, _ := Lookup(p, setting)
	return row.To > AnyFile || setting == "encryption-provider-config" || strings.HasSuffix(setting, "kubeconfig") ||
		slices.Contains([]string{".crt", ".key", ".pub", ".pem"}, path.Ext(file))
}
