package kubeadm

// layoutHelpers are for faults of programs that are not static pods.
const layoutHelpers = `
# settled waits until an edit can be told from the node's installation by its time.
settled() { until find /etc/cni/net.d/10-lab.conflist ! -newermt '-130 seconds' | grep -q .; do sleep 1; done; }
restart() { systemctl daemon-reload; systemctl kill --kill-whom=main --signal=KILL $1; timeout 20 systemctl restart $1 || true; }
journal() { journalctl -u $1 | grep -qE -e "$2"; }
unserved() { ! k get --raw /readyz; }
`

// LayoutFaults lists the faults of the layouts other than [Stacked].
func LayoutFaults() []Fault {
	fault := func(layout Layout, name, doc, inject, effect string, cause problem) Fault {
		return Fault{Layout: layout, Name: name, Doc: doc, NodeOnly: true, Inject: layoutHelpers + inject, Effect: layoutHelpers + effect, Cause: cause}
	}
	return []Fault{
		fault(Units, "units-scheduler-stopped", "kube-scheduler.service is stopped.",
			`systemctl stop kube-scheduler`, `sleep 20`,
			problem{Check: `host-component-down`, Target: `host/kube-scheduler`, Says: `kube-scheduler\.service was stopped`}),
		fault(Units, "units-kubelet-config-path", "The kubelet's unit names a configuration file that does not exist.",
			`settled; sed -i s/kubelet-config.yaml/config.yml/ /etc/systemd/system/kubelet.service; restart kubelet`,
			`condition node/cp-1 '"Unknown"'`,
			problem{Check: `kubelet-log-start`, Target: `nodes/cp-1`, Says: `/var/lib/kubelet/config\.yml is missing`}),
		fault(EtcdUnit, "etcd-unit-variable", "etcd's environment file has a quota with a unit suffix.",
			`settled; echo ETCD_QUOTA_BACKEND_BYTES=8GB >>/etc/default/etcd; restart etcd`, `journal etcd 8GB; unserved`,
			problem{Check: `host-flag-refused`, Target: `host/etcd`, Says: `ETCD_QUOTA_BACKEND_BYTES`}),
		fault(EtcdUnit, "etcd-unit-pod-logs-read-only", "/var/log/pods is mounted read-only.",
			`mount --bind -o ro /var/log/pods /var/log/pods; k -n kube-system rollout restart deployment/coredns`, `journal kubelet 'read-only file system'; sleep 45`,
			problem{Check: `host-mount-unusable`, Target: `host/mount/var/log/pods`, Says: `/var/log/pods is mounted read-only`}),
		fault(K0s, "k0s-etcd-flag", "k0s.yaml gives etcd a quota with a unit suffix.",
			`sed -i 's/^    etcd:/&\n      extraArgs: {quota-backend-bytes: 8GB}/' /etc/k0s/k0s.yaml; systemctl restart k0scontroller`,
			`journal k0scontroller 'invalid value'; unserved; sleep 20`,
			problem{Check: `host-flag-refused`, Target: `host/etcd`, Says: `quota-backend-bytes`}),
		fault(K0s, "k0s-scheduler-flag", "k0s.yaml gives the scheduler a flag that does not exist.",
			`printf '  scheduler:\n    extraArgs: {kube-api-qbs: "100"}\n' >>/etc/k0s/k0s.yaml; systemctl restart k0scontroller`,
			`journal k0scontroller 'unknown flag'; k get --raw /readyz; sleep 30`,
			problem{Check: `host-flag-refused`, Target: `host/kube-scheduler`, Says: `kube-api-qbs`}),
	}
}
