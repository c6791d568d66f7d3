//go:build kubeadm

package e2e

import "github.com/ktriage/ktriage/lab/kubeadm"

// A hop is an upgrade by one minor version, with at most one blocker. Its scripts run on the node.
type hop struct {
	name string
	// plant sets the blocker up, and planted succeeds once it is in effect.
	plant, planted string
	// blocker is a part of the only blocker's summary.
	blocker string

	// breaks is the stage that the blocker breaks. failure is a part of that stage's error, if it must have one.
	breaks  kubeadm.Stage
	failure string
	// broken succeeds once the damage shows, and prints the component's own error.
	broken string

	// changes are the steps that ktriage must print, less the read-only ones.
	changes []printedChange
	// works succeeds after the upgrade. It is for what the lab's probes miss.
	works string

	// manualFlag is added to the controller manager's manifest alone, so it must be warned of and lost.
	manualFlag string
}

// A printedChange is a step whose title contains title. Without editor and manual, its command is pasted.
type printedChange struct {
	title  string
	editor string // the sed script that stands for the editor which the command opens
	manual string // the script for a step without a command
}

const hopHelpers = `stored() { kubectl -n kube-system get configmap $1 -o yaml | sed "$2" | kubectl replace -f -; }
# extra_arg FIELD PHASE NAME VALUE follows "Reconfiguring a kubeadm cluster".
extra_arg() {
	stored kubeadm-config "s/^    $1: {}/    $1:\n      extraArgs:\n      - name: $3\n        value: $4/"
	kubectl -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' >/root/cluster.yaml
	kubeadm init phase control-plane $2 --config /root/cluster.yaml
}
mirrored() { kubectl --request-timeout=5s -n kube-system get pod $1-cp-1 -o yaml | grep -e "$2"; }
pod_logged() { grep -hm1 "$2" /var/log/pods/kube-system_$1-*/*/*.log; }
kubelet_logged() { journalctl -u kubelet -o cat | grep -m1 "$1"; }
`

var (
	cleanHop = hop{name: "clean"}

	apiServerFlag = hop{
		name:    "apiserver-flag",
		plant:   "extra_arg apiServer apiserver cloud-provider external",
		planted: "mirrored kube-apiserver --cloud-provider=external",
		blocker: "kube-apiserver has --cloud-provider on cp-1 and in kubeadm's extraArgs: 1.33 removes it",
		breaks:  kubeadm.RunKubeadm,
		failure: "couldn't upgrade control plane",
		broken:  "pod_logged kube-apiserver 'unknown flag: --cloud-provider'",
		changes: []printedChange{
			{title: "remove --cloud-provider in kubeadm's extraArgs", editor: "/- name: cloud-provider/,+1d"},
			{title: "remove --cloud-provider"},
		},
	}
	kubeletGate = hop{
		name: "kubelet-gate",
		plant: `stored kubelet-config 's/^    kind: KubeletConfiguration/&\n    featureGates:\n      AppArmor: true/'
			kubeadm upgrade node phase kubelet-config; systemctl restart kubelet`,
		planted: "kubectl get --raw /api/v1/nodes/cp-1/proxy/configz | jq -e .kubeletconfig.featureGates.AppArmor",
		blocker: "kubelet has the feature gate AppArmor=true on cp-1 and in the ConfigMap kubelet-config: 1.33 removes it",
		breaks:  kubeadm.ReplaceKubelet,
		broken:  "kubelet_logged 'unrecognized feature gate: AppArmor'; ! systemctl is-active kubelet",
		changes: []printedChange{
			{title: "remove the feature gate AppArmor in the ConfigMap kubelet-config", editor: "/AppArmor: true/d"},
			{title: "remove the feature gate AppArmor"},
		},
	}
	strictBudget = hop{
		name:    "budget",
		plant:   "kubectl create pdb canary --selector=app=canary --max-unavailable=0", // the Deployment of the lab's probes
		planted: "kubectl get pdb canary -o json | jq -e .status.observedGeneration",
		blocker: "would block a drain: no eviction allowed though all pods are healthy (default/canary)",
		breaks:  kubeadm.Drain,
		failure: "Cannot evict pod as it would violate the pod's disruption budget",
		changes: []printedChange{
			{title: "relax the budget", manual: `kubectl patch pdb canary -p '{"spec": {"maxUnavailable": 1}}'`},
		},
		manualFlag: "--terminated-pod-gc-threshold",
	}
	kubeletFlag = hop{
		name:    "kubelet-flag",
		plant:   `sed -i 's/ARGS="/&--register-schedulable=true /' /var/lib/kubelet/kubeadm-flags.env; systemctl restart kubelet`,
		planted: "pgrep -f '^/usr/bin/kubelet .*--register-schedulable'",
		blocker: "kubelet has --register-schedulable on cp-1: 1.34 removes it",
		breaks:  kubeadm.ReplaceKubelet,
		broken:  "kubelet_logged 'unknown flag: --register-schedulable'; ! systemctl is-active kubelet",
		changes: []printedChange{{
			title:  "remove --register-schedulable from the kubelet's command line (systemctl cat kubelet names its files), and restart the kubelet",
			manual: `sed -i 's/--register-schedulable=true//' $(systemctl cat kubelet | sed -n 's/^EnvironmentFile=-//p'); systemctl restart kubelet`,
		}},
	}
	// kubeadm may report success, since a pod in a crash loop has the phase Running.
	schedulerGate = hop{
		name:    "scheduler-gate",
		plant:   "extra_arg scheduler scheduler feature-gates SchedulerQueueingHints=false",
		planted: "mirrored kube-scheduler SchedulerQueueingHints=false",
		blocker: "kube-scheduler has the feature gate SchedulerQueueingHints=false on cp-1 and in kubeadm's extraArgs: 1.34 locks it",
		breaks:  kubeadm.RunKubeadm,
		broken:  "pod_logged kube-scheduler 'SchedulerQueueingHints to false, feature is locked to true'; ! running kube-scheduler",
		changes: []printedChange{
			{title: "remove the feature gate SchedulerQueueingHints in kubeadm's extraArgs", editor: "/- name: feature-gates/,+1d"},
			{title: "remove the feature gate SchedulerQueueingHints"},
		},
	}
	staticPodReference = hop{
		name: "static-pod",
		plant: `kubectl run agent --image=registry.k8s.io/pause:3.10.1 --dry-run=client -o yaml \
			--overrides='{"spec": {"serviceAccountName": "default", "hostNetwork": true, "terminationGracePeriodSeconds": 1}}' >../agent.yaml
			mv ../agent.yaml .`,
		planted: "running agent",
		blocker: "/etc/kubernetes/manifests/agent.yaml on cp-1 refers to serviceaccounts: kubelet 1.34 rejects",
		breaks:  kubeadm.ReplaceKubelet,
		broken:  "kubelet_logged 'static pods may not reference serviceaccounts'; ! running agent",
		changes: []printedChange{{title: "remove the reference", manual: "edit agent /serviceAccount/d"}},
		works:   "running agent",
	}
)
