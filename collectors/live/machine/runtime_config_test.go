package machine

import (
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestReleasesOfContainerdWithDefaultImports(t *testing.T) {
	for v, want := range map[string]bool{"1.7.30": false, "v2.2.10": false, "v2.3.8": false, "v2.3.9": true, "v2.4.3": false, "2.4.4~ds1": true, "v2.5.0": true} {
		if got := hasDefaultImports(version.MustParseGeneric(v)); got != want {
			t.Errorf("%s: got %t", v, got)
		}
	}
}

func TestADropInThatContainerdMayLoadKeepsACNIFileFromBeingBlamed(t *testing.T) {
	for main, wantFlaw := range map[string]bool{"version = 3": false, "imports = ['conf.d/*.toml']": false, "imports = []": true} {
		root := t.TempDir()
		for file, text := range map[string]string{
			"/usr/lib/systemd/system/containerd.service": "[Service]\nExecStart=/usr/bin/containerd\n",
			"/etc/containerd/config.toml":                main,
			"/etc/containerd/conf.d/plugins.toml":        "[plugins.'io.containerd.cri.v1.runtime'.cni]\nbin_dirs = ['/srv/cni']\n",
			"/etc/cni/net.d/10-pods.conflist":            `{"plugins": [{"type": "macvlan"}]}`,
			"/srv/cni/macvlan":                           "",
			"/opt/cni/bin/loopback":                      "",
		} {
			write(t, filepath.Join(root, file), []byte(text))
		}
		if got := UnusableCNI(Config{Root: root}); (got != nil) != wantFlaw {
			t.Errorf("with %s: got %+v", main, got)
		}
		// An undo or a restart needs the unit, also while containerd is down.
		setup, _, ok := DescribeService(Config{Root: root}, host.Runtime, "containerd.service")
		if isUnknown := main == "version = 3"; !ok || (len(setup.MayImport) > 0) != isUnknown {
			t.Errorf("with %s: got the setup %+v, %t", main, setup, ok)
		}
	}
}
