package interpret

import (
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/needle"
)

// These have a version, and write no log.
const (
	EtcdCluster Emitter = "etcd cluster"
	Talos       Emitter = "Talos"
	Talosctl    Emitter = "talosctl"
)

// The entries of versions that do not fit.
const (
	VersionNewer           Measurement = "version-newer"
	VersionOlder           Measurement = "version-older"
	VersionOfTool          Measurement = "version-of-tool"
	EtcdMinorSkipped       Measurement = "etcd-minor-skipped"
	KubernetesMinorSkipped Measurement = "kubernetes-minor-skipped"
)

// A Version is what a program says of itself at its start, or what a command prints of it.
type Version struct {
	Of      Emitter `json:"of"`
	Text    string  `json:"text"`
	Minor   int     `json:"minor"`
	Printed bool    `json:"printed,omitempty"` // by a command
}

const (
	kubeVersion = `(?<v>v1\.(?<minor>\d\d)\.\d[\w.+-]*)`
	etcdVersion = `"?:? ?"?v?(?<v>3\.(?<minor>[1-9])(\.\d+)?)\b` // a new cluster is at 3.0 until its members have met
	versionInfo = ` version: (&?version\.info\{major.*?gitversion:")?` + kubeVersion
)

// versionForms that are anchored are the output of commands. One without a program is of the line's writer.
var versionForms = []struct {
	of      Emitter
	pattern *pattern
}{
	{APIServer, &pattern{source: `^server` + versionInfo}},
	{Kubectl, &pattern{source: `^client` + versionInfo}},
	{"kubeadm", &pattern{source: `^kubeadm` + versionInfo}},
	{Kubelet, &pattern{source: `^(kubernetes|k3s version|rke2 version) ` + kubeVersion + `( \(|$)`}},
	{Kubelet, &pattern{source: `"kubelet version".*kubeletversion"?[=:]"` + kubeVersion}},
	{Kubelet, &pattern{source: `starting (k3s|rke2) agent ` + kubeVersion}},
	{APIServer, &pattern{source: `starting (k3s|rke2) ` + kubeVersion}},
	{Scheduler, &pattern{source: `"starting kubernetes scheduler" version="` + kubeVersion}},
	{"", &pattern{source: `\] (version: |"starting" version=")` + kubeVersion}},
	{Etcd, &pattern{source: `(etcd[ -]|"local-server-|starting server\.\.\. \[)version` + etcdVersion}},
	{EtcdCluster, &pattern{source: `(^|[" ])(cluster[ -]|capabilities for )version( to)?` + etcdVersion}},
}

var (
	versionWords  = needle.All("v1.", "version", "d Version")
	versionStarts = needle.All(" v1.", `"v1.`, " 3.", `"3.`) // slower to search for
	talosTag      = &pattern{source: `^tag:\s+(?<v>v1\.(?<minor>\d\d?)\.\d+)`}
)

// A VersionReader finds versions in consecutive lines. The zero value is ready.
type VersionReader struct {
	section Emitter // in the output of talosctl version
}

// Read returns the versions that a line with these topics states.
func (r *VersionReader) Read(by Emitter, l *logline.Line, topics Topics) (out []Version) {
	switch {
	case l.Level != logline.Info && l.Level != logline.NoLevel:
	case l.Text == "Client:":
		r.section = Talosctl
	case l.Text == "Server:":
		r.section = Talos
	case r.section != "" && strings.HasPrefix(l.Text, "Tag:"):
		return appendVersion(nil, r.section, talosTag, l.Text, lowerASCII(l.Text))
	case topics.Has(HasVersion) && needle.Any(versionWords, l.Text) && needle.Any(versionStarts, l.Text):
		text := unescape(l.Text)
		lower := lowerASCII(text)
		for _, f := range versionForms {
			if f.of != "" {
				out = appendVersion(out, f.of, f.pattern, text, lower)
			} else if by == APIServer || by == Controllers || by == Kubelet {
				out = appendVersion(out, by, f.pattern, text, lower)
			}
		}
	}
	return out
}

func appendVersion(to []Version, of Emitter, p *pattern, text, lower string) []Version {
	at := p.index(lower)
	if at == nil {
		return to
	}
	found := p.capture(text, at, nil)
	minor, _ := strconv.Atoi(found["minor"]) // one or two digits
	return append(to, Version{of, found["v"], minor, p.source[0] == '^'})
}
