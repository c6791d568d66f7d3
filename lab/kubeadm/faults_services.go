package kubeadm

// serviceHelpers are for faults in the units and the configuration of the kubelet and containerd.
const serviceHelpers = `
# settled waits until an edit can be told from the node's installation by its time.
settled() { until find kube-scheduler.yaml ! -newermt '-70 seconds' | grep -q .; do sleep 1; done; }
dropin() {
	settled; mkdir -p /etc/systemd/system/$1.service.d
	printf '[Service]\n%s\n' "$2" >/etc/systemd/system/$1.service.d/override.conf
	systemctl daemon-reload; systemctl restart $1 || true
}
canary() { k run canary --image=` + pauseImage + ` --overrides '{"spec":{"tolerations":[{"operator":"Exists"}]}}'; }
# waiting succeeds once the canary has waited for 45 s with that error.
waiting() {
	k describe pod canary | grep -qE "$1"
	[ $(($(date +%s) - $(date +%s -d $(k get pod canary -o jsonpath='{.metadata.creationTimestamp}')))) -gt 45 ]
}
`

// serviceFaults change a systemd unit, containerd's configuration or the CNI configuration.
func serviceFaults() []Fault {
	noPodStarts := []problem{nodeNotReady, {Check: `function-start-pods|pod-start-error|cni-error|container-runtime-error`}}
	return []Fault{{
		Name:     "kubelet-dropin",
		Doc:      "A drop-in hardens the kubelet with ProtectSystem=strict.",
		NodeOnly: true,
		Inject:   serviceHelpers + `dropin kubelet ProtectSystem=strict`,
		Effect:   `journalctl -u kubelet | grep -q 'read-only file system'; condition node/cp-1 '"Unknown"'`,
		Cause:    problem{Check: `ha-flag-drift`, Target: `topology/kubelet/cp-1/.*`, Says: `ProtectSystem=strict in /etc/systemd/system/kubelet\.service\.d/override\.conf`},
		Symptoms: []problem{nodeNotReady},
	}, {
		Name:     "kubelet-extra-args",
		Doc:      "A drop-in gives the kubelet a runtime endpoint that does not exist.",
		NodeOnly: true,
		Inject: serviceHelpers + `dropin kubelet 'Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml ` +
			`--container-runtime-endpoint=unix:///run/crio/crio.sock"'`,
		Effect:   `condition node/cp-1 '"Unknown"'`,
		Cause:    problem{Check: `ha-flag-drift`, Target: `topology/kubelet/cp-1/.*`, Says: `--container-runtime-endpoint=\S+crio\.sock in \S+override\.conf`},
		Symptoms: []problem{nodeNotReady},
	}, {
		Name:     "containerd-runtime-type",
		Doc:      "containerd's default runtime has a shim that is not installed.",
		NodeOnly: true,
		Inject: serviceHelpers + `settled
			printf '[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]\nruntime_type = "io.containerd.runsc.v1"\n' >>/etc/containerd/config.toml
			systemctl restart containerd; canary`,
		Effect:   serviceHelpers + `waiting runsc`,
		Cause:    problem{Check: `ha-flag-drift`, Target: `topology/container-runtime/cp-1/.*`, Says: `runtime_type=io\.containerd\.runsc\.v1 in /etc/containerd/config\.toml`},
		Symptoms: noPodStarts,
	}, {
		Name:     "cni-plugin-typo",
		Doc:      "The CNI configuration names a plugin that does not exist.",
		NodeOnly: true,
		Inject:   serviceHelpers + `settled; sed -i 's/"ptp"/"ptpp"/' /etc/cni/net.d/10-lab.conflist; sleep 2; canary`,
		Effect:   serviceHelpers + `waiting ptpp`,
		Cause:    problem{Check: `ha-flag-drift`, Target: `topology/container-runtime/cp-1/.*`, Says: `type=ptpp in /etc/cni/net\.d/10-lab\.conflist`},
		Symptoms: noPodStarts,
	}}
}
