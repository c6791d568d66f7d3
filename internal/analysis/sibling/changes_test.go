package sibling

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

const manifestPath = "/etc/kubernetes/manifests/kube-apiserver.yaml"

type flagEdit func(flags map[string]string)

// addAPIServer adds an instance as kubeadm writes it. If there is an edit, it was made a minute ago.
func addAPIServer(f *Fleet, n int, edit flagEdit) {
	node, ip := fmt.Sprint("cp-", n), fmt.Sprint("10.0.0.", n)
	pod, _ := kubeadm.Expected("kube-apiserver", 34, kubeadm.Config{}, kubeadm.Node{Name: node, Address: ip})
	i := f.add(condition.APIServer, node)
	i.own, i.byKubeadm = append(i.own, ip), true
	if edit != nil {
		edit(pod.Flags)
		i.changes[manifestPath] = now.Add(-time.Minute)
	}
	m := host.Manifest{Path: manifestPath, Image: "kube-apiserver:v1.34.1", Args: []string{"kube-apiserver"}, Probes: pod.Probes}
	for name, value := range pod.Flags {
		m.Args = append(m.Args, "--"+name+"="+strings.ReplaceAll(value, kubeadm.Any, "own"))
	}
	for _, path := range slices.Sorted(maps.Keys(pod.Mounts)) {
		m.MountPaths, m.Mounts = append(m.MountPaths, path), append(m.Mounts, host.Mount{Inside: path, Host: pod.Mounts[path]})
	}
	i.addManifest(m, true)
}

func TestChanges(t *testing.T) {
	set := func(value string, names ...string) flagEdit {
		return func(flags map[string]string) {
			for _, name := range names {
				if flags[name] = value; value == "" {
					delete(flags, name)
				}
			}
		}
	}
	noKey := set("", "kubelet-client-key")
	for _, tt := range []struct {
		name   string
		edits  []flagEdit // of each node
		stored Stored
		want   string
	}{
		{"untouched", []flagEdit{nil}, Stored{}, ""},
		{"one node", []flagEdit{noKey}, Stored{}, "removed --kubelet-client-key on [cp-1] unlike [kubeadm]"},
		{"all nodes", []flagEdit{noKey, noKey}, Stored{}, "removed --kubelet-client-key on [cp-1 cp-2] unlike [kubeadm]"},
		{"siblings come first", []flagEdit{noKey, nil}, Stored{}, "removed --kubelet-client-key on [cp-1] unlike [cp-2]"},
		{"an address that is not the node's", []flagEdit{set("10.0.0.9", "advertise-address")}, Stored{}, " --advertise-address on [cp-1] unlike [kubeadm]"},
		{"a value that depends on the unread configuration", []flagEdit{set("x", "service-account-issuer")}, Stored{}, "touched " + manifestPath + " on [cp-1] unlike []"},
		{"an external etcd", []flagEdit{set("https://db:2379", "etcd-servers")}, Stored{}, "touched " + manifestPath + " on [cp-1] unlike []"},
		{"another installer", []flagEdit{noKey}, Stored{Elsewhere: true}, "touched " + manifestPath + " on [cp-1] unlike []"},
		{
			"another layout", []flagEdit{set("/ssl/x", "client-ca-file", "proxy-client-cert-file", "proxy-client-key-file", "tls-cert-file", "tls-private-key-file")}, Stored{},
			"touched " + manifestPath + " on [cp-1] unlike []",
		},
		{
			"many additions", []flagEdit{set("1", "a", "b", "c", "d")}, Stored{},
			"custom --a on [cp-1] unlike [kubeadm]; custom --b on [cp-1] unlike [kubeadm]; custom --c on [cp-1] unlike [kubeadm]; " +
				"custom --d on [cp-1] unlike [kubeadm]; touched " + manifestPath + " on [cp-1] unlike []",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var f Fleet
			for n, edit := range tt.edits {
				addAPIServer(&f, n+1, edit)
			}
			var got []string
			for _, x := range f.Changes(tt.stored) {
				got = append(got, fmt.Sprintf("%s %s on %v unlike %v", x.Edit, x.Setting, x.Nodes, x.GoodFrom))
			}
			if s := strings.Join(got, "; "); s != tt.want {
				t.Errorf("got  %s\nwant %s", s, tt.want)
			}
		})
	}
}

func TestAReplacedFlagIsNotNeeded(t *testing.T) {
	for _, removed := range []string{"service-account-key-file", "service-account-signing-key-file"} {
		for added, want := range map[string]bool{"service-account-signing-endpoint": false, "profiling": true} {
			var f Fleet
			addAPIServer(&f, 1, func(flags map[string]string) { delete(flags, removed); flags[added] = "x" })
			xs := f.Changes(Stored{})
			if i := slices.IndexFunc(xs, func(x drift.Drift) bool { return x.Setting == "--"+removed }); i < 0 || xs[i].Needed != want {
				t.Errorf("--%s beside --%s: got %+v, want it needed: %t", removed, added, xs, want)
			}
		}
	}
}

func TestAPodFieldIsTheEditUnlessAFlagDiffers(t *testing.T) {
	for want, edit := range map[string]flagEdit{
		"removed spec.hostNetwork":                   func(map[string]string) {},
		"added --profiling; custom spec.hostNetwork": func(flags map[string]string) { flags["profiling"] = "false" },
	} {
		var f Fleet
		addAPIServer(&f, 1, edit)
		pod, _ := kubeadm.Expected("kube-apiserver", 34, kubeadm.Config{}, kubeadm.Node{})
		delete(pod.Fields, "spec.hostNetwork")
		f[0].set(drift.PodFields, manifestPath, "", pod.Fields)
		var got []string
		for _, x := range f.Changes(Stored{}) {
			got = append(got, fmt.Sprint(x.Edit, " ", x.Setting))
		}
		if s := strings.Join(got, "; "); s != want {
			t.Errorf("got %q, want %q", s, want)
		}
	}
}

func TestAFileThatSeveralFlagsNameIsOneChange(t *testing.T) {
	var f Fleet
	for n, ca := range []string{"new", "old", "old"} {
		addAPIServer(&f, n+1, nil)
		f[n].set(drift.Files, "/ca.crt", "the CA in --", map[string]string{"client-ca-file": ca, "kubelet-certificate-authority": ca})
	}
	f[0].changes["/ca.crt"] = now
	if got := f.Changes(Stored{}); len(got) != 1 || got[0].File != "/ca.crt" {
		t.Errorf("got %+v, want one change of /ca.crt", got)
	}
}

func TestAnEmulatedVersionIsBehindItsBinary(t *testing.T) {
	for value, want := range map[string]int{"1.33": 34, "kube=1.34": 0} {
		var f Fleet
		addAPIServer(&f, 1, func(flags map[string]string) { flags["emulated-version"] = value })
		if got := f.Changes(Stored{}); len(got) != 1 || got[0].Behind != want {
			t.Errorf("%s: got %+v, want it behind %d", value, got, want)
		}
	}
}

func TestAnUnloadedKubeletSettingCountsOnlyIfARestartWouldFail(t *testing.T) {
	for _, c := range []struct {
		removed, flag string
		want          bool
	}{{"staticPodPath", "v", true}, {"staticPodPath", "pod-manifest-path", false}, {"rotateCertificates", "v", false}} {
		var f Fleet
		addAPIServer(&f, 1, nil)
		i, config := f.add(condition.Kubelet, "cp-1"), kubeadm.Kubelet(34, kubeadm.Config{})
		delete(config, c.removed)
		i.set(drift.KubeletConfig, "/config.yaml", "", config)
		i.set(drift.Flags, "", "--", map[string]string{c.flag: "1"})
		i.byKubeadm, i.started, i.changes["/config.yaml"] = true, now.Add(-time.Hour), now
		xs := f.Changes(Stored{})
		if n := slices.IndexFunc(xs, func(x drift.Drift) bool { return x.Setting == c.removed }); n >= 0 != c.want || c.want && !xs[n].IsPending {
			t.Errorf("%+v: got %+v", c, xs)
		}
	}
}
