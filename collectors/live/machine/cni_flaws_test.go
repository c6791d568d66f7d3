package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestUnusableCNI(t *testing.T) {
	const list = `{"name": "pods", "plugins": [{"type": "bridge"}]}`
	const calico, bin, logs = `{"type": "calico"}`, "../../../opt/cni/bin/", "../../../var/log/pods/"
	for _, tt := range []struct {
		name  string
		files map[string]string
		want  string
	}{
		{"no file", nil, ""},
		{"a list", map[string]string{"10-a.conflist": list}, ""},
		{"one plugin", map[string]string{"10-a.conf": `{"type": "bridge"}`}, ""},
		{"only the first counts", map[string]string{"05.kubeconfig": "", "10-a.conflist": list, "20-b.conf": ""}, ""},
		{"an empty file hides a good one", map[string]string{"05-b.conf": "\n", "10-a.conflist": list}, "/etc/cni/net.d/05-b.conf is empty, and hides 10-a.conflist"},
		{"a missing binary", map[string]string{"10-a.conflist": list, bin + "ptp": ""}, "/etc/cni/net.d/10-a.conflist names the plugin bridge, which is not installed"},
		{"an installed binary", map[string]string{"10-a.conflist": list, bin + "bridge": ""}, ""},
		{"a plugin with its pod", map[string]string{"05-b.conf": calico, logs + "kube-system_canal-x_1": ""}, ""},
		{
			"a plugin without its pod", map[string]string{"05-b.conf": calico, "10-a.conflist": list, logs + "kube-system_etcd-a_1": ""},
			"/etc/cni/net.d/05-b.conf is left over from the plugin calico, which has no pod on this node, and hides 10-a.conflist",
		},
		{
			"Cilium has renamed the other file",
			map[string]string{"05-c.conf": `{"type": "cilium-cni"}`, "10-a.conflist.cilium_bak": list, logs + "kube-system_etcd-a_1": ""},
			"/etc/cni/net.d/05-c.conf is left over from the plugin cilium-cni, which has no pod on this node, and renamed 10-a.conflist.cilium_bak",
		},
		{"a tool's own network", map[string]string{"05-b.conf": "", "87-podman-bridge.conflist": list}, "/etc/cni/net.d/05-b.conf is empty"},
		{"two broken files", map[string]string{"05-b.conf": "", "10-a.conflist": ""}, "/etc/cni/net.d/05-b.conf is empty"},
		{"cut off", map[string]string{"10-a.conflist": list[:20]}, "/etc/cni/net.d/10-a.conflist is not valid JSON"},
		{"one plugin as a list", map[string]string{"10-a.conflist": `{"type": "bridge"}`}, `/etc/cni/net.d/10-a.conflist lists no "plugins"`},
		{"a list as one plugin", map[string]string{"10-a.conf": list}, `/etc/cni/net.d/10-a.conf has no "type"; a list of plugins needs the extension .conflist`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			root := t.TempDir()
			dir := filepath.Join(root, cniConfigs)
			for name, text := range tt.files {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			got := ""
			if c := newSource(Config{Root: root}, nil).unusableCNI(); c != nil {
				got = c.Path + " " + c.Flaw
				if c.Renamed != "" {
					got += ", and renamed " + filepath.Base(c.Renamed)
				}
				if c.Hides != "" {
					got += ", and hides " + filepath.Base(c.Hides)
				}
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestCRIOSkipsTheCNIFilesThatItCannotLoad(t *testing.T) {
	const bridge, calico, absent = `{"type": "bridge"}`, `{"type": "calico"}`, `{"type": "macvlan"}`
	for name, tt := range map[string]struct {
		files                  []string // a.conf, b.conf and so on
		inUse, unusable, hides string
	}{
		"an invalid file":                {[]string{"{", bridge}, "b.conf", "", ""},
		"a missing binary":               {[]string{absent, bridge}, "b.conf", "", ""},
		"no file can be loaded":          {[]string{"", absent}, "", "a.conf", ""},
		"a leftover that has its binary": {[]string{"", calico, "", bridge}, "b.conf", "b.conf", "d.conf"},
	} {
		root := t.TempDir()
		write(t, root+"/usr/lib/systemd/system/crio.service", []byte("[Service]\nExecStart=/usr/bin/crio\n"))
		for _, file := range []string{cniBinaries + "/bridge", cniBinaries + "/calico", podLogs + "/kube-system_etcd-a_1"} {
			write(t, root+file, nil)
		}
		for i, text := range tt.files {
			write(t, filepath.Join(root, cniConfigs, string(rune('a'+i))+".conf"), []byte(text))
		}
		var got [3]string
		if setup, _, _ := DescribeService(Config{Root: root}, host.Runtime, "crio.service"); len(setup.Network) > 0 {
			_, got[0] = filepath.Split(setup.Network[0].File)
		}
		if c := UnusableCNI(Config{Root: root}); c != nil {
			_, got[1] = filepath.Split(c.Path)
			_, got[2] = filepath.Split(c.Hides)
		}
		if want := [3]string{tt.inUse, tt.unusable, tt.hides}; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
