package machine

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

const (
	mainEtcd   = "etcd --name=cp --data-dir=/main --listen-client-urls=https://127.0.0.1:2379 --listen-peer-urls=https://127.0.0.1:2380"
	eventsEtcd = "etcd --name=cp --data-dir=/events --listen-client-urls=https://0.0.0.0:2479 --listen-peer-urls=https://127.0.0.1:2480"
	appEtcd    = "etcd --name=app --data-dir=/app --listen-client-urls=http://0.0.0.0:2379"
	twoStores  = "kube-apiserver --etcd-servers=https://127.0.0.1:2379 --etcd-servers-overrides=/events#https://localhost:2479"
)

type nodeFiles = map[string]string

func staticPod(name, command string, env ...string) nodeFiles {
	return nodeFiles{defaultManifests + "/" + name + ".yaml": fmt.Sprintf(
		`{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: [{name: c, image: i, command: ["%s"], env: [%s]}]}}`,
		name, strings.ReplaceAll(command, " ", `","`), strings.Join(env, ","))}
}

func enabledUnit(name, command string) nodeFiles {
	return nodeFiles{
		"etc/systemd/system/" + name + ".service":                         "[Service]\nExecStart=/bin/" + command + "\n",
		"etc/systemd/system/multi-user.target.wants/" + name + ".service": "",
	}
}

func nodeWith(t *testing.T, parts ...nodeFiles) *Source {
	root, files := t.TempDir(), nodeFiles{}
	for _, part := range parts {
		maps.Copy(files, part)
	}
	for name, text := range files {
		write(t, filepath.Join(root, name), []byte(text))
	}
	return newSource(Config{Root: root}, nil)
}

func TestTheMainEtcdIsToldFromOthers(t *testing.T) {
	type process struct{ command, cgroup, environ, config string }
	const pod, service = "/kubepods/pod1/c", "/system.slice/store.service"
	server, manifest, inPod := staticPod("kube-apiserver", twoStores), staticPod("etcd", mainEtcd), process{command: mainEtcd, cgroup: pod}
	eventsPod, appPod := process{command: eventsEtcd, cgroup: pod}, process{command: appEtcd, cgroup: pod}
	for name, tt := range map[string]struct {
		files       []nodeFiles
		main, other process
		plannedBy   string
	}{
		"a service for Events":   {[]nodeFiles{server, manifest}, inPod, process{command: eventsEtcd, cgroup: service}, "etcd.yaml"},
		"a second static pod":    {[]nodeFiles{server, manifest, staticPod("ev", eventsEtcd)}, inPod, eventsPod, "etcd.yaml"},
		"no API server":          {[]nodeFiles{manifest, staticPod("ev", eventsEtcd)}, inPod, eventsPod, "etcd.yaml"},
		"etcd.yaml holds Events": {[]nodeFiles{server, staticPod("etcd", eventsEtcd), staticPod("objects", mainEtcd)}, inPod, eventsPod, "objects.yaml"},
		"the main manifest is missing": {
			[]nodeFiles{server, staticPod("ev", "etcd", `{name: ETCD_LISTEN_CLIENT_URLS, value: "https://0.0.0.0:2479"}`)}, inPod, eventsPod, ".",
		},
		"the main manifest is broken": {[]nodeFiles{server, {defaultManifests + "/etcd.yaml": "{"}}, inPod, appPod, "etcd.yaml"},
		"the manifest was edited":     {[]nodeFiles{server, staticPod("etcd", mainEtcd+" --data-dir=/new")}, inPod, eventsPod, "etcd.yaml"},
		"--etcd-servers names the wrong one": {
			[]nodeFiles{staticPod("kube-apiserver", twoStores+" --etcd-servers=https://localhost:2479"), manifest, staticPod("ev", eventsEtcd)},
			inPod, eventsPod, "etcd.yaml",
		},
		"a load balancer, and remote Events on the same port": {
			[]nodeFiles{manifest, staticPod("kube-apiserver", "kube-apiserver --etcd-servers=https://192.0.2.1:2379 --etcd-servers-overrides=/events#https://ev.invalid:2379")},
			inPod, appPod, "etcd.yaml",
		},
		"an application's pod":             {[]nodeFiles{server, manifest}, inPod, appPod, "etcd.yaml"},
		"an application's pod on a worker": {[]nodeFiles{{"var/lib/kubelet/config.yaml": "", defaultManifests + "/.keep": ""}}, process{}, appPod, "."},
		"variables": {
			[]nodeFiles{server, manifest}, inPod, process{command: "etcd", cgroup: pod, environ: "ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2479"}, "etcd.yaml",
		},
		"a configuration file": {
			[]nodeFiles{manifest}, inPod, process{command: "etcd --config-file=/conf", cgroup: pod, config: "name: app\ndata-dir: /app"}, "etcd.yaml",
		},
		"a service with unknown settings": {[]nodeFiles{server, manifest}, inPod, process{command: "etcd", cgroup: service}, "etcd.yaml"},
		"two units": {
			[]nodeFiles{enabledUnit("kube-apiserver", twoStores), enabledUnit("etcd", eventsEtcd), enabledUnit("store", mainEtcd)},
			process{command: mainEtcd, cgroup: service}, process{command: eventsEtcd, cgroup: "/system.slice/etcd.service"}, "store.service",
		},
		"a unit beside a pod for Events": {
			[]nodeFiles{server, staticPod("etcd", eventsEtcd), enabledUnit("store", mainEtcd)}, process{command: mainEtcd, cgroup: service}, eventsPod, "store.service",
		},
	} {
		for _, running := range [][]process{{tt.main, tt.other}, {tt.other, tt.main}, {tt.other}} {
			proc := nodeFiles{}
			var got, want []int
			for i, p := range running {
				dir := fmt.Sprintf("proc/%d/", 7+i)
				proc[dir+"cmdline"], proc[dir+"stat"] = strings.ReplaceAll(p.command, " ", "\x00"), "7 (etcd) S"+strings.Repeat(" 0", 30)
				proc[dir+"cgroup"], proc[dir+"environ"], proc[dir+"root/conf"] = "0::"+p.cgroup, p.environ, p.config
				if p == tt.main && p.command != "" {
					want = append(want, 7+i)
				}
			}
			n := nodeWith(t, append(tt.files, proc)...).node().WithSeparateEtcds() // a replay matches again
			for _, p := range n.Of(host.Etcd) {
				got = append(got, p.PID)
			}
			if by, _ := n.Planned(host.Etcd); !slices.Equal(got, want) || filepath.Base(by) != tt.plannedBy {
				t.Errorf("%s: got processes %v of %q, want %v of %q", name, got, by, want, tt.plannedBy)
			}
		}
	}
}

func TestTheLogOfAnotherEtcdIsNotRead(t *testing.T) {
	const own = podLogs + "/kube-system_etcd-cp_1/etcd/0.log"
	node := []nodeFiles{
		staticPod("etcd", mainEtcd), staticPod("etcd-events", eventsEtcd),
		{"etc/hostname": "cp", podLogs + "/kube-system_etcd-events-cp_2/etcd/0.log": "x"},
	}
	if files, _ := nodeWith(t, node...).logFiles(); len(files) > 0 {
		t.Errorf("got %v, want no log", files)
	}
	if files, _ := nodeWith(t, append(node, nodeFiles{own: "x"})...).logFiles(); len(files) != 1 || files[0].path != own {
		t.Errorf("got %v, want %s", files, own)
	}
}
