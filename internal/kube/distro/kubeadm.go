package distro

const kubeletCert = "/var/lib/kubelet/pki/kubelet-client-current.pem"

// Kubeadm is also the profile of every cluster that only resembles it.
var Kubeadm = &Profile{
	Name:    "kubeadm",
	Sources: github("kubernetes/kubernetes", "v1.37.2", "cmd/kubeadm/app/constants/constants.go"),
	Signs: Signs{
		Phrases:  []string{"10-kubeadm.conf", "kubeadm-flags.env", "kubeadm.alpha.kubernetes.io/", "kubeadm.kubernetes.io/", "/etc/kubernetes/pki/etcd/", "[preflight] Running"},
		Commands: []string{"kubeadm"},
	},
	Pods: []Selector{{"kube-system", "tier=control-plane"}},
	Etcd: Etcd{
		Port: "2379", MetricsPort: "2381",
		Clients: []KeyPair{
			{"pki/etcd/ca.crt", "pki/etcd/healthcheck-client.crt", "pki/etcd/healthcheck-client.key"},
			{"pki/etcd/ca.crt", "pki/apiserver-etcd-client.crt", "pki/apiserver-etcd-client.key"},
			{"pki/etcd/ca.crt", "pki/etcd/server.crt", "pki/etcd/server.key"},
		},
	},
	Node: Node{
		Home: "/etc/kubernetes", Marks: []string{"manifests/kube-apiserver.yaml", "pki/apiserver.crt"},
		CA: "pki/ca.crt", KubeletCert: kubeletCert, Kubeconfig: "admin.conf",
		Certs: []string{
			"pki/*.crt", "pki/etcd/*.crt", "/var/lib/kubelet/pki/*.crt", kubeletCert,
			"/var/lib/kubelet/pki/kubelet-server-current.pem", "*.conf",
		},
	},
}

// etcdctl runs inside kubeadm's etcd pod.
var etcdctl = etcdctlWith("/etc/kubernetes/pki/etcd/ca.crt", "/etc/kubernetes/pki/etcd/server.crt", "/etc/kubernetes/pki/etcd/server.key")

// Vocabulary defines every word, as on kubeadm.
var Vocabulary = over(containersIn(System), Words{
	// of picks the pods of a component, or all of the control plane.
	"of":               Remote + "-n kube-system -l component={1}",
	"of control-plane": Remote + "-n kube-system -l tier=control-plane",
	// logs is what all instances said in the last 10 minutes, or in a time that is named.
	"logs":                          Remote + "kubectl -n kube-system logs -l component={1} --prefix --since={2} --tail=-1",
	"logs cloud-controller-manager": Remote + "kubectl -n kube-system logs -l k8s-app={1} --prefix --since={2} --tail=-1",
	// log is what the instance on the node said, its last 500 lines or as many as named.
	"log": Remote + "kubectl -n kube-system logs {1}-{node} --tail={2}",
	// ended is what those said last that ended. One that never did must not hide the others.
	"ended": Remote + "kubectl -n kube-system logs -l component={1} --prefix --previous --ignore-errors --tail=50",
	// process shows what the kernel says of it, and pid is its number.
	"process": "ps -o pid,stat,wchan:20,etime,args -C {comm}",
	"pid":     "$(pgrep -xo {comm})",
	// args are those that the instances were started with, a line of each.
	"args": Remote + "kubectl -n kube-system get pods -l component={1} " +
		`-o jsonpath='{range .items[*]}{.metadata.name} {.spec.containers[0].command[*]} ` +
		`{.spec.containers[0].args[*]}{"\n"}{end}'`,
	// flags is where those that follow are set.
	"flags": "vi /etc/kubernetes/manifests/{1}.yaml # {2}",
	// limits is where a component's resource limits are set, if not in its manifest.
	"limits":         "",
	"kubelet":        "kubelet",
	"kubelet-log":    "journalctl -u kubelet --since -{2}",
	"kubelet-status": "systemctl status kubelet --no-pager",
	"etcdctl":        inPod + etcdctl,
	"etcd-metrics":   "curl -s {etcd-metrics-url}",
	// etcd-data is the folder of etcd's data, or of what stands in its place.
	"etcd-data": "/var/lib/etcd",
	// restore-etcd is a distribution's own restore command. recoveryWords defines the others.
	"restore-etcd": "", "restore-runbook": "", "restore-survivor": "", "restore-survivor-file": "", "restore-alone": "",
	"replace-member": "", "remove-corrupt-member": "", "stop-member": "", "rejoin-guide": "",
	// flag-files are the files and directories in which a flag may be set.
	"flag-files": "/etc/kubernetes/manifests /var/lib/kubelet/kubeadm-flags.env " +
		"/etc/default /etc/sysconfig /etc/systemd/system",
	// etc is a file or a directory of kubeadm's.
	"etc":     "/etc/kubernetes/{1}",
	"kubeadm": "kubeadm",
	// renew-certs renews the certificates on a node, and restarts what uses them. etcd reloads its own.
	// Without the CA's key, kubeadm renews nothing from it and still exits with 0, so a renewed file is looked for.
	"renew-certs": "kubeadm certs renew all && find {etc scheduler.conf} -mmin -5 | grep . && " +
		"{crictl} ps -q " + Containers(System, "kube-(apiserver|controller-manager|scheduler)") + " | xargs -r {crictl} stop --timeout 30",
	"crictl":     "crictl",
	"journalctl": "journalctl",
	// kubeadm-config prints the ClusterConfiguration; kubeadm-manifest writes one static pod manifest.
	"kubeadm-config": Remote + "kubectl -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}'",
	// kubeadm-stored does so on a control-plane node, for a kubeadm command that has --config /dev/stdin.
	"kubeadm-stored":   "kubectl --kubeconfig {etc admin.conf} -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}'",
	"kubeadm-manifest": "{kubeadm} init phase control-plane {short}",
	// That manifest lists only its own member: without data, etcd would start a new, empty cluster.
	"kubeadm-manifest etcd": "ls -d {etcd-data}/member/wal && {kubeadm} init phase etcd local",
	"start-kubelet":         "systemctl start kubelet",
	"kubelet-cert":          kubeletCert,
	// load and disk-io show what keeps a control-plane node busy.
	"load":       "vmstat 1 5 && top -b -n 1 | head -20",
	"disk-io":    "iostat -x 1 5 && pidstat -d 1 5",
	"memory-use": "ps axo rss,comm --sort=-rss | head -15",
})
