package machine

import (
	"cmp"
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/util/keyutil"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// files inspects the files that the command lines name. It keeps certificates, a kubeconfig's
// server address, and of a private key only a digest of its public key.
func (s *Source) files() host.Files {
	var out host.Files
	n := s.node()
	for _, r := range host.Components {
		m, _ := n.Manifest(r)
		for _, flag := range cmdline.Effective(n.Args(r)) {
			if host.IsInputFile(flag.Name, flag.Value) && !m.OnOtherVolume(flag.Value) {
				f := host.File{Role: r, Flag: flag.Name, Path: s.onNode(m.OnHost(flag.Value)), Unmounted: m.Unmounted(flag.Value)}
				out.Named = append(out.Named, s.inspect(f))
			}
		}
	}
	out.Configs, out.Endpoint = s.configs(n), s.adminKubeconfig(n).Server
	out.Backups = s.backups(n, out.Configs)
	s.kubeletFiles(n, &out)
	out.Setups = s.setups(n)
	s.addPKI(n, &out)
	s.addVersions(n, &out)
	return out
}

// kubeletFiles inspects those that the table knows. Others need not exist, as --bootstrap-kubeconfig after the node has joined.
func (s *Source) kubeletFiles(n host.Node, out *host.Files) {
	values := cmdline.Values(n.Args(host.Kubelet))
	inUse := values["config"] != "" && values["config-dir"] == "" || len(n.Of(host.Kubelet)) == 0 && n.Service == nil
	for field, flag := range setup.KubeletFlags {
		if _, overridden := values[flag]; inUse && !overridden && len(out.Configs) > 0 {
			values[field] = out.Configs[0].Settings[field]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if row, _ := setup.Lookup(condition.Kubelet, name); row.To < setup.AnyFile || !filepath.IsAbs(values[name]) {
			continue
		}
		f, bootstrap := s.inspect(host.File{Role: host.Kubelet, Flag: name, Path: s.onNode(values[name])}), values["bootstrap-kubeconfig"]
		if name != "kubeconfig" {
			out.Kubelet = append(out.Kubelet, f)
		} else if !f.Missing || bootstrap == "" || s.inspect(host.File{Path: bootstrap}).Missing { // or else it is about to write one
			out.Named = append(out.Named, f)
		}
	}
}

// configs dates the configuration of the kubelet and the runtime. A kubelet that does not run is presumed to use kubeadm's paths.
func (s *Source) configs(n host.Node) (out []host.ServiceFile) {
	for i, c := range []host.ServiceFile{
		{Role: host.Kubelet, Path: n.Flag(host.Kubelet, "config", "/var/lib/kubelet/config.yaml")},
		{Role: host.Kubelet, Path: "/var/lib/kubelet/kubeadm-flags.env"},
		{Role: host.Kubelet, Path: "/etc/default/kubelet"},
		{Role: host.Kubelet, Path: "/etc/sysconfig/kubelet"},
		{Role: host.Runtime, Path: "/etc/containerd/config.toml"},
		{Role: host.Runtime, Path: "/etc/crio/crio.conf"},
	} {
		st, err := os.Stat(s.at(c.Path))
		if err != nil {
			continue
		}
		c.Modified = st.ModTime().UTC()
		if i == 0 {
			b, _ := readSome(s.at(c.Path), smallFile) // an unreadable file has no settings to compare
			c.Settings = host.KubeletSettings(b)
		}
		out = append(out, c)
	}
	return out
}

func (s *Source) inspect(f host.File) host.File {
	row, _ := setup.Lookup(condition.Program(f.Role), f.Flag)
	key := row.IsKey(f.Flag)
	certificate := row.To >= setup.ServerCA && row.To != setup.SigningPair && !key
	st, err := os.Stat(s.at(f.Path))
	if err == nil && !st.IsDir() {
		f.Modified = st.ModTime().UTC()
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		f.Missing, f.Similar = true, s.similarFile(f.Path)
		return f
	case err != nil:
	case st.IsDir():
		f.Directory = true
	case st.Size() == 0:
		f.Empty = st.Mode().IsRegular()
	case f.Flag == "kubeconfig":
		readKubeconfig(s.at(f.Path), &f)
	case isCertificateFlag(f.Flag), certificate:
		if f.Certs, err = readCertificates(s.at(f.Path)); err == nil && f.Certs == "" && certificate {
			f.Lacks = "certificate"
		}
	}
	if stem, ok := strings.CutSuffix(f.Path, ".crt"); ok && f.Certs != "" && (row.To == setup.ServerCA || row.To == setup.ClientCA) {
		_, absent := os.Stat(s.at(stem + ".key"))
		f.Keyless = errors.Is(absent, fs.ErrNotExist)
	}
	if err != nil {
		f.Unread = new(missed(f.Path, err))
	} else if !f.Empty && !f.Directory && row.To >= setup.PrivateKey {
		var private bool
		if f.Keys, private = publicKeys(s.at(f.Path)); f.Keys != "" && key && !private {
			f.Lacks = "private key"
		}
	}
	return f
}

// publicKeys returns nothing for a file that cannot be read, or whose kind of key it does not know.
func publicKeys(file string) (keys string, private bool) {
	b, err := readSome(file, smallFile)
	if err != nil {
		return "", false
	}
	defer clear(b)
	var ids []string
	for block, rest := pem.Decode(b); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "EC PARAMETERS" {
			continue
		}
		der, err := x509.MarshalPKIXPublicKey(publicKey(block))
		if clear(block.Bytes); err != nil {
			return "", false
		}
		ids, private = append(ids, fmt.Sprintf("%.8x", sha256.Sum256(der))), private || strings.HasSuffix(block.Type, "PRIVATE KEY")
	}
	return cmp.Or(strings.Join(ids, " "), host.NoKeys), private
}

// publicKey returns nil for a block that is no certificate or key.
func publicKey(block *pem.Block) any {
	if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
		return cert.PublicKey
	}
	if key, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
		return key
	}
	key, _ := keyutil.ParsePrivateKeyPEM(pem.EncodeToMemory(block))
	if signer, ok := key.(crypto.Signer); ok {
		return signer.Public()
	}
	return nil
}

func isCertificateFlag(flag string) bool {
	return strings.Contains(flag, "cert") && !strings.Contains(flag, "key") ||
		strings.HasSuffix(flag, "ca-file") || strings.HasSuffix(flag, "cafile")
}

func readCertificates(file string) (string, error) {
	b, err := readSome(file, smallFile)
	if err != nil {
		return "", err
	}
	return onlyCertificates(b)
}

func onlyCertificates(b []byte) (string, error) {
	cs, err := certificates.Read(b)
	return string(certificates.Write(cs)), err
}

// readKubeconfig takes the server and the embedded certificates of a kubeconfig with one cluster.
func readKubeconfig(file string, f *host.File) {
	var config struct {
		Clusters []struct {
			Cluster struct {
				Server string
				CA     []byte `json:"certificate-authority-data"`
			}
		}
		Users []struct {
			User struct {
				Cert []byte `json:"client-certificate-data"`
			}
		}
	}
	b, err := readSome(file, smallFile)
	if err != nil {
		return
	}
	defer clear(b)
	if _ = yaml.Unmarshal(b, &config); len(config.Clusters) == 0 { // as for a file that is no YAML
		f.Lacks = "cluster"
	}
	if len(config.Clusters) != 1 {
		return
	}
	if u, err := url.Parse(config.Clusters[0].Cluster.Server); err == nil {
		f.Server = u.Host
	}
	f.CA, _ = onlyCertificates(config.Clusters[0].Cluster.CA) // what is malformed is not verified
	if len(config.Users) == 1 {
		f.Client, _ = onlyCertificates(config.Users[0].User.Cert)
	}
}

// similarFile returns a file beside a missing one whose name is one typo away, or "".
func (s *Source) similarFile(missing string) string {
	dir, name := filepath.Split(missing)
	entries, _ := os.ReadDir(s.at(dir)) // only a hint depends on it
	for _, e := range first(entries, maxEntries) {
		if oneTypoApart(name, e.Name()) {
			return dir + e.Name()
		}
	}
	return ""
}

// oneTypoApart reports whether one inserted, deleted, changed or swapped letter turns a into b.
func oneTypoApart(a, b string) bool {
	if a == "" || b == "" || a[0] != b[0] {
		return false // sa.key is not a typo of ca.key
	}
	return spelling.Distance(a, b) == 1
}
