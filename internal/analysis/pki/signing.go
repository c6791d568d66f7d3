package pki

import (
	"cmp"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"k8s.io/client-go/util/keyutil"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

// SigningFiles returns kubeadm's paths of the ServiceAccount key pair.
func SigningFiles(n host.Node) (public, private string) {
	dir := certificatesDir(n)
	return path.Join(dir, "sa.pub"), path.Join(dir, "sa.key")
}

// PublicKeysIn returns the public keys of a PEM file, and the public half of its private key, as PEM by their key IDs.
// keyutil.ParsePublicKeysPEM would also take the key of a certificate, which must not come to be trusted for tokens.
func PublicKeysIn(content []byte) map[string]string {
	keys := map[string]string{}
	add := func(public any) {
		if der, err := x509.MarshalPKIXPublicKey(public); err == nil {
			text := pem.EncodeToMemory(&pem.Block{Type: keyutil.PublicKeyBlockType, Bytes: der})
			keys[host.KeyIDs(text)[0]] = string(text)
		}
	}
	if private := PrivateKey(content); private != nil {
		add(private.Public())
	}
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		public, err := x509.ParsePKIXPublicKey(block.Bytes)
		if err == nil && block.Type == keyutil.PublicKeyBlockType {
			add(public)
		}
	}
	return keys
}

// JoinKeys returns public keys as one PEM file.
func JoinKeys(keys map[string]string) (text string) {
	for _, id := range slices.Sorted(maps.Keys(keys)) {
		text += keys[id]
	}
	return text
}

// A Trust makes all API servers accept the ServiceAccount tokens that are in use. It only adds public keys to sa.pub, so no token
// becomes invalid and no private key leaves its node.
type Trust struct {
	// File is the path of sa.pub, and Nodes are those that lack one of the Keys.
	File  string
	Nodes []*Node
	Keys  []SigningKey
	// HasOldKey says that a node gets a key that it may have dropped on purpose, as after a leak.
	HasOldKey bool
}

// A SigningKey is the public half of a key that has signed tokens.
type SigningKey struct {
	ID, PEM string
	// Node and File say where it was found.
	Node, File string
}

// PlanTrust finds the keys in use that an API server does not trust. A key is in use if an API server signs with it, or if it has
// signed the token of a pod. A lost sa.pub also gets the keys that all other nodes have. A key that no API server trusts is retired once more pods have tokens of the current keys.
//
// It returns false if there is no such key, if the nodes may be of different clusters, or if
// a restart would make an API server forget a key.
func PlanTrust(nodes []*Node) (t Trust, found bool) {
	servers := Servers(nodes)
	if len(servers) == 0 {
		return t, false
	}
	slices.SortFunc(servers, func(a, b *Node) int { return cmp.Compare(a.Name, b.Name) })
	t.File, _ = SigningFiles(servers[0].Node)
	for _, n := range servers {
		if !n.verifiesWith(t.File) || !n.sharesCA(servers[0]) {
			return Trust{}, false
		}
	}
	for _, key := range keysInUse(servers) {
		if slices.ContainsFunc(servers, func(n *Node) bool { return !n.trusts(key.ID) }) {
			t.Keys = append(t.Keys, key)
		}
	}
	for _, key := range t.Keys {
		mayHaveDroppedIt := func(n *Node) bool { return !n.trusts(key.ID) && !n.signsWith(key.ID) }
		t.HasOldKey = t.HasOldKey || (slices.ContainsFunc(servers, mayHaveDroppedIt) && !isLackedOnlyByLostFiles(servers, key.ID))
	}
	t.Nodes = slices.DeleteFunc(servers, func(n *Node) bool {
		return !slices.ContainsFunc(t.Keys, func(key SigningKey) bool { return !n.trusts(key.ID) })
	})
	return t, len(t.Nodes) > 0 && !slices.ContainsFunc(t.Nodes, t.mayForgetKey)
}

func keysInUse(servers []*Node) (keys []SigningKey) {
	add := func(n *Node, f host.File, isInUse func(id string) bool) {
		all := PublicKeysIn([]byte(f.PublicKeys))
		for _, id := range slices.Sorted(maps.Keys(all)) {
			if isInUse(id) && !slices.ContainsFunc(keys, func(key SigningKey) bool { return key.ID == id }) {
				keys = append(keys, SigningKey{id, all[id], n.Name, f.Path})
			}
		}
	}
	for _, n := range servers {
		if _, private := SigningFiles(n.Node); n.names(setting{host.APIServer, "service-account-signing-key-file"}, private) {
			add(n, n.signingFile(private), func(string) bool { return true })
		}
	}
	withCurrentKey := 0
	for _, key := range keys {
		withCurrentKey += podsSignedBy(servers, key.ID)
	}
	isNeeded := func(id string) bool {
		pods := podsSignedBy(servers, id)
		isTrusted := slices.ContainsFunc(servers, func(n *Node) bool { return n.trusts(id) })
		isRetired := !isTrusted && pods < withCurrentKey
		return (pods > 0 && !isRetired) || isLackedOnlyByLostFiles(servers, id)
	}
	for _, n := range servers {
		for _, f := range n.named.SigningKeys {
			add(n, f, isNeeded)
		}
	}
	return keys
}

// isLackedOnlyByLostFiles reports whether some API server trusts a key, and all that do not have lost their sa.pub.
func isLackedOnlyByLostFiles(servers []*Node, keyID string) bool {
	others := slices.DeleteFunc(slices.Clone(servers), func(n *Node) bool { return n.trusts(keyID) })
	return len(others) < len(servers) && !slices.ContainsFunc(others, func(n *Node) bool {
		public, _ := SigningFiles(n.Node)
		return n.signingFile(public).PublicKeys != ""
	})
}

func podsSignedBy(servers []*Node, keyID string) (pods int) {
	for _, n := range servers {
		pods += n.Tokens.Pods[keyID]
	}
	return pods
}

func (n *Node) signingFile(file string) host.File {
	if i := slices.IndexFunc(n.named.SigningKeys, func(f host.File) bool { return f.Path == file }); i >= 0 {
		return n.named.SigningKeys[i]
	}
	return host.File{}
}

// verifiesWith reports whether the API server reads its public keys from kubeadm's file, and the run has seen that file.
func (n *Node) verifiesWith(file string) bool {
	f := n.signingFile(file)
	return f.Path == file && f.Unread == nil && slices.ContainsFunc(n.named.Named, func(x host.File) bool {
		return x.Role == host.APIServer && x.Flag == "service-account-key-file" && x.Path == file
	})
}

// sharesCA is false for a node on which kubeadm init has created a cluster of its own.
func (n *Node) sharesCA(other *Node) bool {
	own, theirs := CAsIn(n.files[n.credential(APIServer).CAPath].Certs), CAsIn(other.files[other.credential(APIServer).CAPath].Certs)
	return slices.ContainsFunc(own, func(ca *x509.Certificate) bool { return Signer(theirs, KeyID(ca.PublicKey)) != nil })
}

// mayForgetKey reports whether a running API server may have the only copy of a key. That is so if sa.pub has changed since its start,
// or if the key of a pod's token was found nowhere.
func (t Trust) mayForgetKey(n *Node) bool {
	f, running := n.signingFile(t.File), n.Of(host.APIServer)
	isLost := func(id string) bool {
		return !n.trusts(id) && !slices.ContainsFunc(t.Keys, func(key SigningKey) bool { return key.ID == id })
	}
	return len(running) > 0 &&
		(f.PublicKeys == "" || f.Modified.Sub(running[0].Started) > time.Second || slices.ContainsFunc(slices.Collect(maps.Keys(n.Tokens.Pods)), isLost))
}

func (n *Node) signsWith(id string) bool {
	_, private := SigningFiles(n.Node)
	return PublicKeysIn([]byte(n.signingFile(private).PublicKeys))[id] != ""
}

func (n *Node) trusts(id string) bool {
	public, _ := SigningFiles(n.Node)
	return slices.Contains(n.Tokens.Trusted, id) || slices.Contains(host.KeyIDs([]byte(n.signingFile(public).PublicKeys)), id)
}

// Edit returns the action of a remedy. It is the same for all nodes, and each adds the keys that it lacks.
func (t Trust) Edit() *edit.File {
	revert := &edit.Revert{Source: "the keys that are in use", AddsOldKey: t.HasOldKey, Modified: map[string]map[string]time.Time{}}
	var request Request
	for _, key := range t.Keys {
		request.PublicKeys += key.PEM
		revert.Found = append(revert.Found, "key="+key.ID)
	}
	for _, n := range t.Nodes {
		modified := n.signingFile(t.File).Modified
		revert.Found = append(revert.Found, fmt.Sprintf("%s=%d", n.Name, modified.Unix()))
		revert.Modified[n.Name] = map[string]time.Time{t.File: modified}
	}
	value, _ := json.Marshal(request) // it has only strings
	return &edit.File{Kind: edit.Credentials, Revert: revert, Changes: []edit.Change{{Op: edit.TrustKeys, Name: t.File, Value: string(value)}}}
}
