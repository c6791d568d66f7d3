package etcdnode

import (
	"crypto/x509"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

// obstacles lists the faults of the node that new data would not fix.
func (r Root) obstacles(m staticetcd.Member) (found []string) {
	if r.kubeletStopped() {
		found = append(found, "the kubelet is not running")
	}
	entries, _ := os.ReadDir(r.Path(staticetcd.ManifestDir))
	for _, e := range entries {
		file := path.Join(staticetcd.ManifestDir, e.Name())
		b, err := r.ReadFile(file)
		if err != nil || file == staticetcd.Manifest || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		if pod := host.ParseManifest(file, b); pod.Broken == "" && pod.Pod == "etcd" {
			found = append(found, fmt.Sprintf("%q also defines the etcd pod: move it out of that directory", file))
		}
	}
	for _, file := range m.Files {
		b, err := r.ReadFile(file)
		certs, _ := cert.ParseCertsPEM(b) // a key has none
		unexpired := func(c *x509.Certificate) bool { return time.Now().Before(c.NotAfter) }
		if err != nil {
			found = append(found, err.Error())
		} else if len(certs) > 0 && (!slices.ContainsFunc(certs, unexpired) || !certs[0].IsCA && !unexpired(certs[0])) {
			found = append(found, fmt.Sprintf("certificate %s expired on %s", file, certs[0].NotAfter.Format(time.DateOnly)))
		}
	}
	for _, dir := range m.StateDirs() {
		if isRedirected(r.Path(dir)) {
			found = append(found, dir+" is a mount point or a symbolic link, and cannot be moved aside")
		}
	}
	for _, dir := range m.Mounted {
		found = append(found, "a volume is mounted at "+dir+", where etcd cannot create a new WAL: mount its parent directory instead")
	}
	return found
}

// kubeletStopped is false if the node's processes are not visible.
func (r Root) kubeletStopped() bool {
	processes, _ := filepath.Glob(r.Path("/proc/[0-9]*/comm"))
	return len(processes) > 0 && !slices.ContainsFunc(processes, func(comm string) bool {
		name, _ := os.ReadFile(comm) // the process may have exited
		return strings.HasPrefix(string(name), "kubelet")
	})
}
