package machine

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/live/trusted"
)

const (
	kubeletPods = "/var/lib/kubelet/pods"
	tokenGlob   = "volumes/kubernetes.io~projected/kube-api-access-*/token"
	// tokenHeaderBytes covers a token's header. The signature, which makes it a
	// credential, comes hundreds of bytes later and is never read.
	tokenHeaderBytes = 128
)

func (s *Source) tokenKeys() (host.TokenKeys, *collectors.Gap) {
	keys, gap := s.trustedKeys()
	if gap != nil {
		return keys, gap
	}
	pods, err := os.ReadDir(s.at(kubeletPods))
	if errors.Is(err, fs.ErrPermission) {
		return keys, missed(kubeletPods, err).Gap()
	}
	keys.Pods = map[string]int{}
	for _, pod := range first(pods, maxEntries) {
		files, _ := filepath.Glob(filepath.Join(s.at(kubeletPods), pod.Name(), tokenGlob))
		for _, file := range first(files, 1) {
			start, _ := readSome(file, tokenHeaderBytes) // the pod may be gone by now
			if id := host.TokenKeyID(start); id != "" {
				keys.Pods[id]++
			}
		}
	}
	return keys, nil
}

func (s *Source) trustedKeys() (keys host.TokenKeys, gap *collectors.Gap) {
	n := s.node()
	m, _ := n.Manifest(host.APIServer)
	none := collectors.Gapf(collectors.OutOfScope, "no --service-account-key-file with only public keys on this node")
	for flag, value := range host.EachFlag(n.Args(host.APIServer)) {
		if flag != "service-account-key-file" {
			continue
		}
		file := s.onNode(m.OnHost(value))
		st, err := os.Stat(s.at(file))
		if err != nil || filepath.Ext(file) == ".key" { // host-file-missing reports the former
			return keys, none
		}
		b, err := readSome(s.at(file), smallFile)
		if errors.Is(err, fs.ErrPermission) {
			return keys, missed(file, err).Gap()
		}
		ids := host.KeyIDs(b)
		if len(ids) == 0 {
			return keys, none
		}
		keys.Trusted = append(keys.Trusted, ids...)
		if st.ModTime().After(keys.Modified) {
			keys.File, keys.Modified = file, st.ModTime().UTC()
		}
	}
	if len(keys.Trusted) == 0 {
		return keys, none
	}
	return keys, nil
}

// signingKeys returns the public halves of kubeadm's ServiceAccount key pair. If a pod's token is signed by a key that the API server
// does not trust, it adds a copy of sa.pub that has that key.
func (s *Source) signingKeys(n host.Node) (files []host.File) {
	public, private := pki.SigningFiles(n)
	for _, file := range []string{public, private} {
		files = append(files, s.readCredential(file, func(content []byte) host.File {
			return host.File{Path: file, PublicKeys: pki.JoinKeys(pki.PublicKeysIn(content))}
		}))
	}
	tokens, _ := s.tokenKeys() // without them, no copy is of use
	wanted := tokens.Pods
	maps.DeleteFunc(wanted, func(id string, _ int) bool { return slices.Contains(tokens.Trusted, id) })
	if len(wanted) == 0 {
		return files
	}
	isNamed := func(name string) bool { return strings.HasPrefix(name, "sa.pub") }
	s.readPKICopies(isNamed, []string{public}, func(file string, content []byte, modified time.Time) {
		// A pod can name any key in a token of its own making, so only root may have put the copy there.
		if !trusted.IsProtected(s.config.Root, file, s.at(path.Dir(public))) {
			return
		}
		keys := pki.PublicKeysIn(content)
		if maps.DeleteFunc(keys, func(id, _ string) bool { return wanted[id] == 0 }); len(keys) > 0 {
			files = append(files, host.File{Path: file, PublicKeys: pki.JoinKeys(keys), Modified: modified})
			maps.DeleteFunc(wanted, func(id string, _ int) bool { return keys[id] != "" })
		}
	})
	return files
}
