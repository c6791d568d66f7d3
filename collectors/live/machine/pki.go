package machine

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// addPKI inspects kubeadm's certificates, keys and kubeconfigs, whether or not a flag names them.
func (s *Source) addPKI(n host.Node, out *host.Files) {
	if !pki.IsKubeadm(n, *out) {
		return
	}
	bootstrap := n.Flag(host.Kubelet, "bootstrap-kubeconfig", unfinished.ConfigDir+"/bootstrap-kubelet.conf")
	_, hasJoined := os.Stat(s.at(bootstrap)) // kubeadm removes it once the kubelet has its certificate
	var paths []string
	for _, c := range pki.Credentials(n) {
		for _, file := range []string{c.Path, c.KeyPath, c.CAPath, pki.KeyOf(c.CAPath)} {
			if slices.Contains(paths, file) {
				continue
			}
			paths = append(paths, file)
			f := s.inspectCredential(n, file)
			if isAwaited := f.Missing && c.Reader == host.Kubelet && hasJoined == nil; !isAwaited {
				out.PKI = append(out.PKI, f)
			}
		}
	}
	if node := pki.Of(n, *out, host.Tails{}, time.Now()); node.DoubtsCA() {
		out.CACopies = first(node.RelevantCopies(s.findCAFiles(paths)), maxCACopies)
	}
	if n.HasAPIServer() {
		out.SigningKeys = s.signingKeys(n)
	}
}

// readCredential describes a file that may hold a private key. The content is cleared after inspect returns.
func (s *Source) readCredential(file string, inspect func(content []byte) host.File) host.File {
	info, err := os.Stat(s.at(file))
	if errors.Is(err, fs.ErrNotExist) {
		return host.File{Path: file, Missing: true}
	}
	b, unread := readSome(s.at(file), smallFile)
	if err != nil || unread != nil {
		return host.File{Path: file, Unread: new(missed(file, errors.Join(err, unread)))}
	}
	defer clear(b)
	f := inspect(b)
	f.Modified = info.ModTime().UTC()
	return f
}

func (s *Source) inspectCredential(n host.Node, file string) host.File {
	f := s.readCredential(file, func(content []byte) host.File { return pki.Inspect(file, content) })
	if f.ClientFile != "" && (f.ClientFile != pki.KubeletPEM(n) || path.Base(file) != string(pki.KubeletConf)) {
		_, err := os.Stat(s.at(f.ClientFile))
		f.Custom = f.Custom || !path.IsAbs(f.ClientFile) || !errors.Is(err, fs.ErrNotExist)
	}
	return f
}

// maxCACopies is enough for four backups of kubeadm's three CAs with their keys.
const maxCACopies = 24

// findCAFiles inspects the files whose names suggest a CA's certificate or key.
func (s *Source) findCAFiles(except []string) (found []host.File) {
	isNamed := func(name string) bool {
		return strings.Contains(name, "ca") && (strings.Contains(name, "crt") || strings.Contains(name, "key"))
	}
	s.readPKICopies(isNamed, except, func(file string, content []byte, modified time.Time) {
		f := pki.Inspect(file, content)
		found = append(found, host.File{Path: file, Certs: f.Certs, Keys: f.Keys, Modified: modified})
	})
	return found
}

// readPKICopies passes on the files that only root can have written, from the places where manifests are searched for.
func (s *Source) readPKICopies(isNamed func(name string) bool, except []string, use func(file string, content []byte, modified time.Time)) {
	places := lostFilePlaces(func(dir string) bool { return !strings.HasPrefix(dir, ".") })
	for i, place := range places {
		if place.dir != "/" {
			places[i].depth++ // etcd's CA is one level below the others
		}
	}
	for _, file := range s.searchCopies().find(places, func(_, name string) bool { return isNamed(name) }) {
		if slices.Contains(except, file) {
			continue
		}
		if b, modified, err := trusted.Read(s.at(file), s.at(unfinished.ConfigDir), maxCopySize); err == nil {
			use(file, b, modified.UTC())
			clear(b)
		}
	}
}
