package main

import "strings"

// A kind says by which documented facts a cluster of it differs from the one of
// kubeadm's form that was recorded. Where each is from stands beside it; there is
// more in docs/distributions.md.
type kind struct {
	name         string
	distribution string // as the report has it
	version      string // behind that of Kubernetes

	providerID string // of nodes, before their name
	system     string // of nodes
	labels     map[string]string
	servers    map[string]string // labels of control-plane nodes, in the place of kubeadm's

	away    bool              // the control plane has no nodes
	podless bool              // and no pods
	merged  bool              // all metrics are served by the API server's process
	rename  map[string]string // parts of URLs
	noEtcd  bool              // nobody reaches one
	elects  bool              // there are leases of scheduler and controller manager
	faults  []string          // recordings of faults that there can be, beside healthy ones
}

// Objects and admission are the same everywhere.
var everywhere = []string{"pending-resources", "webhook-no-endpoints", "node-one-silent"}

// Of pods that fit nowhere a provider may be about to take care: that is no fault yet.
var provided = []string{"apiservice-dead", "webhook-no-endpoints", "node-one-silent"}

// Of those faults, only this one has steps that depend on the distribution.
var silentNode = []string{"node-one-silent"}

var kinds = []kind{
	{
		// docs.k3s.io: one process serves the metrics of all components on each port; SQLite through kine.
		// k3s, pkg/daemons/control: no election with a single server.
		name: "k3s", distribution: "k3s", version: "+k3s1", providerID: "k3s://", podless: true, merged: true, noEtcd: true,
		labels:  map[string]string{"node.kubernetes.io/instance-type": "k3s"},
		servers: map[string]string{"node-role.kubernetes.io/control-plane": "true"}, faults: everywhere,
	},
	{
		// The same with embedded etcd: servers have its role, and their etcd wants a certificate of the node's.
		name: "k3s-etcd", distribution: "k3s", version: "+k3s1", providerID: "k3s://", podless: true, merged: true, noEtcd: true, elects: true,
		servers: map[string]string{"node-role.kubernetes.io/control-plane": "true", "node-role.kubernetes.io/etcd": "true"},
	},
	{
		// rancher/rke2, pkg/podtemplate/spec.go: static pods with kubeadm's labels and ports.
		name: "rke2", distribution: "rke2", version: "+rke2r1", elects: true,
		servers: map[string]string{"node-role.kubernetes.io/control-plane": "true", "node-role.kubernetes.io/etcd": "true"},
		faults:  []string{"etcd-member-down", "scheduler-down"},
	},
	{
		// k0sproject/k0s, pkg/component/controller: components are child processes on 127.0.0.1; docs: labels of controllers that are workers too.
		name: "k0s", distribution: "k0s", version: "+k0s", podless: true, noEtcd: true, elects: true,
		servers: map[string]string{"node-role.kubernetes.io/control-plane": "true", "node.k0sproject.io/role": "control-plane"}, faults: silentNode,
	},
	{
		// canonical/microk8s, default-args/kubelet: labels; kubelite is one process, dqlite its store.
		name: "microk8s", distribution: "microk8s", podless: true, merged: true, noEtcd: true, elects: true, system: "Ubuntu 24.04.3 LTS",
		labels: map[string]string{"microk8s.io/cluster": "true"}, servers: map[string]string{"node.kubernetes.io/microk8s-controlplane": "microk8s-controlplane"}, faults: silentNode,
	},
	{
		// siderolabs/talos: static pods for all but etcd, which is a service.
		name: "talos", distribution: "talos", system: "Talos (v1.12.1)", noEtcd: true, elects: true, faults: []string{"scheduler-down", "webhook-no-endpoints"},
	},
	{name: "kind", distribution: "kind", providerID: "kind://docker/kind/", elects: true, faults: []string{"kcm-down"}},
	{
		name: "minikube", distribution: "minikube", elects: true,
		labels: map[string]string{"minikube.k8s.io/version": "v1.37.0", "minikube.k8s.io/name": "minikube"}, faults: []string{"scheduler-down"},
	},
	{
		// EKS user guide: metrics.eks.amazonaws.com serves the scheduler's and the controller manager's metrics.
		name: "eks", distribution: "eks", version: "-eks-3025e55", providerID: "aws:///eu-central-1a/i-", away: true, podless: true, noEtcd: true, elects: true,
		labels: map[string]string{"eks.amazonaws.com/nodegroup": "workers"}, faults: provided,
		rename: map[string]string{
			"pod+https://cp-1@kube-system/kube-scheduler-cp-1:10259/metrics":          "kube:/apis/metrics.eks.amazonaws.com/v1/ksh/container/metrics",
			"pod+https://cp-1@kube-system/kube-controller-manager-cp-1:10257/metrics": "kube:/apis/metrics.eks.amazonaws.com/v1/kcm/container/metrics",
		},
	},
	{
		name: "gke", distribution: "gke", version: "-gke.1004000", providerID: "gce://example/europe-west3-a/", away: true, podless: true, noEtcd: true, elects: true,
		labels: map[string]string{"cloud.google.com/gke-nodepool": "default-pool"},
	},
	{
		name: "aks", distribution: "aks", providerID: "azure:///subscriptions/example/", away: true, podless: true, noEtcd: true, elects: true,
		labels: map[string]string{"kubernetes.azure.com/cluster": "MC_example"}, faults: silentNode,
	},
	{
		name: "managed", distribution: "unknown", providerID: "digitalocean://", away: true, podless: true, noEtcd: true, elects: true,
		labels: map[string]string{"doks.digitalocean.com/node-pool": "default"}, faults: silentNode,
	},
}

// isServer reports whether a node is one of the control plane.
func isServer(labels map[string]any) bool {
	_, ok := labels["node-role.kubernetes.io/control-plane"]
	return ok
}

// node rewrites one.
func (k kind) node(n map[string]any) {
	meta, spec, status := n["metadata"].(map[string]any), n["spec"].(map[string]any), n["status"].(map[string]any)
	labels, _ := meta["labels"].(map[string]any)
	if isServer(labels) {
		if k.away {
			// A pool for what belongs to the cluster is as closed to others.
			delete(labels, "node-role.kubernetes.io/control-plane")
			delete(labels, "node.kubernetes.io/exclude-from-external-load-balancers")
			taints, _ := spec["taints"].([]any)
			for _, t := range taints {
				if t := t.(map[string]any); t["key"] == "node-role.kubernetes.io/control-plane" {
					t["key"] = "CriticalAddonsOnly"
				}
			}
		}
		if k.servers != nil {
			delete(labels, "node-role.kubernetes.io/control-plane")
			delete(labels, "node.kubernetes.io/exclude-from-external-load-balancers")
			delete(spec, "taints") // servers run pods too
		}
		for l, v := range k.servers {
			labels[l] = v
		}
	}
	for l, v := range k.labels {
		labels[l] = v
	}
	info := status["nodeInfo"].(map[string]any)
	if k.system != "" {
		info["osImage"] = k.system
	}
	info["kubeletVersion"] = info["kubeletVersion"].(string) + k.version
	if k.providerID != "" {
		spec["providerID"] = k.providerID + meta["name"].(string)
	}
}

// object rewrites one of any other kind; false if there is none.
func (k kind) object(o map[string]any) bool {
	meta, _ := o["metadata"].(map[string]any)
	name, _ := meta["name"].(string)
	spec, _ := o["spec"].(map[string]any)
	labels, _ := meta["labels"].(map[string]any)
	switch {
	case k.podless && labels["tier"] == "control-plane":
		return false
	case !k.elects && meta["namespace"] == "kube-system" && (name == "kube-scheduler" || name == "kube-controller-manager") && spec["holderIdentity"] != nil:
		return false
	}
	return true
}

func str(v any) string { s, _ := v.(string); return s }

// merge adds to the API server's metrics those of others in its process. A series
// that each of them would have is there once.
func (k kind) merge(api string, others ...string) string {
	have := map[string]bool{}
	var b strings.Builder
	for _, text := range append([]string{api}, others...) {
		for line := range strings.Lines(text) {
			series := line
			if !strings.HasPrefix(line, "#") {
				series = line[:strings.LastIndexByte(line, ' ')]
			}
			if !k.elects && strings.Contains(line, "leader_election_master_status") {
				continue
			}
			if !have[series] {
				have[series] = true
				b.WriteString(line)
			}
		}
	}
	return b.String()
}
