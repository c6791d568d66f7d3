package distro

var talos = &Profile{
	Name: "talos",
	Sources: github("siderolabs/talos", "ad8823176", "pkg/machinery/constants/constants.go",
		"cmd/talosctl/cmd/talos/etcd.go", "internal/app/machined/pkg/controllers/k8s/internal/k8stemplates/apiserver.go"),
	Signs:   Signs{OSImage: "Talos", Text: []string{"/system/secrets/", "talosctl ", "[talos] "}, Phrases: []string{"Talos (v"}, Commands: []string{"talosctl"}},
	Note:    "etcd is accessible only with talosctl",
	NoShell: true,
	Etcd: Etcd{Datastore: EtcdPrivate, Tool: "talosctl etcd status; talosctl etcd alarm list", Commands: Words{
		"etcd status":       Remote + "talosctl -n {node} etcd status; talosctl -n {node} etcd alarm list",
		"fix etcd-snapshot": Remote + "talosctl -n {node} etcd snapshot etcd-$(date +%s).db",
		"fix etcd-defrag":   Remote + "talosctl -n {node} etcd defrag # on each control-plane node, one at a time",
		"fix etcd-disarm":   Remote + "talosctl -n {node} etcd alarm disarm",
		"fix etcd-nospace": Remote + "talosctl -n {node} etcd snapshot etcd-$(date +%s).db && " +
			"talosctl -n {node} etcd defrag && talosctl -n {node} etcd alarm disarm " +
			"# on each control-plane node, one at a time: a member that is still full raises the alarm again",
	}},
	Generator: Generator{"Talos", "the machine configuration"},
	Commands: over(Words{
		"container-log":      "{log {1} {2}}",
		"load":               Remote + "talosctl -n {node} processes --sort cpu",
		"memory-use":         Remote + "talosctl -n {node} processes --sort rss",
		"container-log etcd": Remote + "talosctl -n {node} logs etcd --tail {2}",
		"log etcd":           Remote + "talosctl -n {node} logs etcd --tail {2}",
		"logs etcd":          Remote + "talosctl -n {node} logs etcd",
		"ended etcd":         Remote + "talosctl -n {node} logs etcd",
		"kubelet-log":        Remote + "talosctl -n {node} logs kubelet",
		"kubelet-status":     Remote + "talosctl -n {node} service kubelet",
		"restore-etcd":       Remote + "talosctl -n {node} bootstrap --recover-from={snapshot}",
	}, talosFlags(),
		without("containers", "restart", "process", "pid", "kubelet", "crictl", "etc", "kubeadm", "kubeadm-config", "renew-certs",
			"start-kubelet", "kubelet-cert", "disk-io", "etcdctl", "etcd-data", "etcd-metrics", "of etcd", "args etcd",
			"journalctl", "flag-files")),
	NodeCommands: Words{
		"args":               "",
		"container-log etcd": Remote + "talosctl -n {node} logs etcd --tail {2}",
		"container-log": Remote + "talosctl -n {node} containers -k | grep -o 'kube-system/{1}-[^ ]*:[^ ]*' | " +
			"xargs -n1 talosctl -n {node} logs -k --tail {2}",
	},
}

// talosFlags names both places of a component's flags. Talos 1.14 moved them to documents of their own, and still accepts the old
// fields. Source: siderolabs/docs, public/talos/v1.14/getting-started/what's-new-in-talos.mdx.
func talosFlags() Words {
	words := sections(Remote+"talosctl -n {node} edit machineconfig # cluster.", "apiServer", "etcd")
	for component, document := range map[string]string{
		"kube-apiserver": "KubeAPIServerConfig", "kube-controller-manager": "KubeControllerManagerConfig", "kube-scheduler": "KubeSchedulerConfig",
	} {
		words["flags "+component] += "; from Talos 1.14, extraArgs in " + document
	}
	return words
}
