package machine

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestEachSettingOfAServiceHasItsFile(t *testing.T) {
	const (
		fragment = "/usr/lib/systemd/system/kubelet.service"
		dropIn   = "/etc/systemd/system/kubelet.service.d/50-site.conf"
		imported = "/etc/containerd/conf.d/site.toml"
		cri      = `plugins."io.containerd.grpc.v1.cri"`
	)
	files := newSource(etcdHost(t, map[string]string{
		fragment[1:]: "[Service]\nRestart=always\nLimitNOFILE=1048576\nEnvironmentFile=-/etc/default/kubelet\nExecStart=/usr/bin/kubelet --v=2 $EXTRA\n",
		dropIn[1:]: "[Service]\na stray line\nLimitNOFILE=64\nRestart=\nExecStartPre=/bin/login hunter2\n" +
			"Environment=HTTPS_PROXY=http://me:hunter2@proxy:3128 HTTP_PROXY=me:hunter2@proxy VAULT=hunter2\n",
		"etc/default/kubelet":                       "EXTRA=--max-pods=7",
		"usr/lib/systemd/system/containerd.service": "[Service]\nExecStart=/usr/bin/containerd\n",
		"etc/containerd/config.toml": "imports = ['conf.d/*.toml', 'config.toml']\n[" + cri + ".containerd]\nsnapshotter = 'overlayfs'\n" +
			"[" + cri + ".cni]\nconf_dir = '/srv/cni'\n[" + cri + ".registry.configs.'r.example.com'.auth]\nusername = 'hunter2'\n",
		imported[1:]:            "[" + cri + ".containerd]\nsnapshotter = 'zfs'\n",
		"srv/cni/10-a.conflist": `{"plugins": [{"type": "calico", "policy": {"k8s_auth_token": "hunter2"}, "ipam": {"ranges": [[{"subnet": "10.0.0.0/24"}]]}}]}`,
		"srv/cni/20-b.conf":     `{"type": "unused"}`,
	}), nil).files()
	kubelet, _ := files.SetupOf(host.Kubelet)
	runtime, _ := files.SetupOf(host.Runtime)
	got := slices.Concat(kubelet.Flags, kubelet.Directives, runtime.Config, runtime.Network)
	for _, want := range [][3]string{
		{"--v", "2", fragment},
		{"--max-pods", "7", "/etc/default/kubelet"},
		{"LimitNOFILE", "64", dropIn},
		{cri + ".containerd.snapshotter", "zfs", imported},
		{"plugins[0].type", "calico", "/srv/cni/10-a.conflist"},
		{"plugins[0].ipam.ranges[0][0].subnet", "10.0.0.0/24", "/srv/cni/10-a.conflist"},
	} {
		if !slices.Contains(got, host.Assignment{Name: want[0], Value: want[1], File: want[2]}) {
			t.Errorf("got %v, want %v among them", got, want)
		}
	}
	if slices.ContainsFunc(got, func(a host.Assignment) bool { return a.Name == "Restart" || a.Value == "unused" }) {
		t.Errorf("got %v, want no directive that was reset and no second CNI file", got)
	}
	if captured, _ := json.Marshal(files); strings.Contains(string(captured), "hunter2") || !strings.Contains(string(captured), "proxy:3128") {
		t.Errorf("want the proxy's address and no credential: %s", captured)
	}
}
