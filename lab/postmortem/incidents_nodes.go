package postmortem

import "github.com/ktriage/ktriage/lab/trial"

func nodeIncidents() []Incident {
	return []Incident{{
		Name:   "sandbox-image-collected",
		Source: "https://github.com/awslabs/amazon-eks-ami/issues/1597",
		Story: "A day after an upgrade to 1.29, nodes could not create pod sandboxes. The pause image had been garbage " +
			"collected, and containerd was not allowed to pull it again. The lab removes the image through the CRI, " +
			"as the kubelet does, and has no registry.",
		Cause: "containerd's sandbox image was removed from the nodes and cannot be pulled.",
		Inject: []Step{
			onNodes(`image=$(sed -n 's/^sandbox_image = "\(.*\)"/\1/p' /etc/containerd/config.toml)
				ctr --namespace=k8s.io images export $undo/sandbox.tar $image
				crictl rmi $image`),
			onWorkstation(`scale_out; k -n kube-system rollout restart deployment coredns`),
		},
		Effect: []Step{onWorkstation(`web_pods ContainerCreating 6; sandbox_fails 'sandbox image'`)},
		Undo:   []Step{onWorkstation(`scale_in`), onNodes(`ctr --namespace=k8s.io images import $undo/sandbox.tar`)},
		Names:  trial.Names{{"sandbox image", "sandbox_image", "pause image", "registry.k8s.io/pause"}},
	}, {
		Name:   "hostname-changed",
		Source: "https://github.com/ionos-cloud/cluster-api-provider-proxmox/issues/289",
		Story: "Nodes came back from planned maintenance with a placeholder as their hostname. The kubelets were refused by the " +
			"API server and the nodes stayed NotReady, until the names were set again. The lab does this to one node.",
		Cause: "The hostname of cp-3 changed, so its kubelet claims a node name that its certificate does not allow.",
		Inject: []Step{on("cp-3", `echo unnamed-host | overwrite /etc/hostname
			echo '127.0.1.1 unnamed-host' | append /etc/hosts
			hostname -F /etc/hostname; systemctl restart kubelet`)},
		Effect: []Step{
			on("cp-3", `journalctl -u kubelet | grep unnamed-host | grep -qi forbidden`),
			onWorkstation(`node_ready cp-3 Unknown`),
		},
		Undo: []Step{on("cp-3", `restore /etc/hostname; restore /etc/hosts; hostname -F /etc/hostname; systemctl restart kubelet`)},
		Names: trial.Names{
			{"hostname", "host name", "node name", "renamed", "--hostname-override", "system:node:cp-3"},
			{"unnamed-host", "changed", "differs", "renamed"},
		},
	}, {
		Name:   "reservation-raised",
		Source: "https://github.com/Azure/AKS/issues/1339",
		Story: "Deployments stopped fitting on three small nodes although the workload was the same as before. The report is " +
			"about the share of each node that the provider reserves. The lab reserves CPU instead of memory, which " +
			"would limit the control plane's cgroup, and leaves room for the static pods only.",
		Cause: "The kubelets' kubeReserved leaves so little allocatable CPU that CoreDNS fits on no node.",
		Inject: []Step{
			onNodes(`cpus=$(k get node $(hostname) -o jsonpath='{.status.capacity.cpu}')
				printf 'kubeReserved:\n  cpu: %dm\n' $((cpus * 1000 - 700)) | append /var/lib/kubelet/config.yaml
				systemctl restart kubelet
				shrunk() { [ "$(k get node $(hostname) -o jsonpath='{.status.allocatable.cpu}')" = 700m ]; }
				retry shrunk`),
			onWorkstation(`recreate kube-dns`),
		},
		Effect: []Step{onWorkstation(`no_dns_pod_ready
			k -n kube-system get pods -l k8s-app=kube-dns -o jsonpath='{.items[*].status.conditions[*].message}' | grep -q 'Insufficient cpu'`)},
		Undo: []Step{
			onNodes(`restore /var/lib/kubelet/config.yaml; systemctl restart kubelet`),
			onWorkstation(`retry k delete pods --all-namespaces --field-selector status.phase=Failed --wait=false`),
		},
		Names: trial.Names{{"kubeReserved", "kube-reserved", "--kube-reserved", "reserved", "reserves", "reservation"}, {"cpu", "allocatable", "kubeReserved"}},
	}, {
		Name:   "cri-plugin-disabled",
		Source: "https://github.com/containerd/containerd/issues/14121",
		Story: "A newly generated config.toml listed the CRI plugin among containerd's disabled plugins. containerd ran, but the " +
			"kubelet exited because the runtime service was unknown. The lab gives one node that setting.",
		Cause: "The CRI plugin is in disabled_plugins of containerd's configuration on cp-2.",
		Inject: []Step{on("cp-2", `edit /etc/containerd/config.toml 's/^disabled_plugins = \[/&"io.containerd.grpc.v1.cri", /'
			systemctl restart containerd; systemctl restart kubelet`)},
		Effect: []Step{
			on("cp-2", `systemctl is-active containerd; journalctl -u kubelet | grep -q 'unknown service runtime'`),
			onWorkstation(`node_ready cp-2 Unknown`),
		},
		Undo: []Step{on("cp-2", `restore /etc/containerd/config.toml; systemctl restart containerd; systemctl restart kubelet`)},
		Names: trial.Names{{
			"disabled_plugins", "config.toml", "CRI plugin", "io.containerd.grpc.v1.cri", "unknown service runtime.v1.RuntimeService",
		}},
	}}
}
