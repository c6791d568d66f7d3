package generate

import "fmt"

// A harmlessChange is one of the things that happen to a cluster before an incident.
type harmlessChange struct {
	name string
	// node is where the scripts run, as in a [FaultScript].
	node string
	// make ends once the change has taken effect. kept succeeds while it is in place, and is empty if nothing remains of it.
	make, kept string
}

// sidecarsKept fails once a customised manifest is replaced by its backup copy, or by kubeadm's.
const sidecarsKept = `for pod in etcd kube-apiserver kube-controller-manager kube-scheduler; do
		grep -q 'name: shipper' ` + manifestDir + `/$pod.yaml
	done`

func innocentFlags() []harmlessChange {
	return []harmlessChange{
		addedFlag("kube-apiserver", "--event-ttl=2h"),
		addedFlag("kube-controller-manager", "--concurrent-deployment-syncs=7"),
		addedFlag("kube-scheduler", "--leader-elect-retry-period=3s"),
	}
}

func innocentObjects() []harmlessChange {
	return []harmlessChange{
		changedObject("a generous quota", "-n shop create quota secrets --hard=count/secrets=500",
			"-n shop get quota secrets", ".spec.hard.count/secrets", "500"),
		changedObject("a label on a node", "label node cp-1 team=platform",
			"get node cp-1", ".metadata.labels.team", "platform"),
		changedObject("a new PriorityClass", "create priorityclass batch --value=100",
			"get priorityclass batch", ".value", "100"),
	}
}

// deliberateChanges are those that a record is older than, unless the fault has its own.
func deliberateChanges() []harmlessChange {
	return []harmlessChange{
		addedFlag("kube-controller-manager", "--node-monitor-period=4s"),
		{
			name: "the kubelet setting containerLogMaxFiles",
			node: eachNode,
			make: `echo 'containerLogMaxFiles: 7' >>/var/lib/kubelet/config.yaml
				systemctl restart kubelet
				until kubectl get --raw /api/v1/nodes/$HOSTNAME/proxy/configz | grep -q '"containerLogMaxFiles":7'; do sleep 1; done`,
			kept: `grep -q '^containerLogMaxFiles: 7$' /var/lib/kubelet/config.yaml`,
		},
	}
}

// editManifest applies a sed program. The temporary file must not be where the kubelet reads it.
func editManifest(program, edit string) string {
	return fmt.Sprintf(`manifest=%s/%s.yaml
		sed '%s' $manifest >/etc/kubernetes/.edited
		chmod --reference=$manifest /etc/kubernetes/.edited
		mv /etc/kubernetes/.edited $manifest
		`, manifestDir, program, edit)
}

func addFlagScript(program, flag string) string {
	return editManifest(program, fmt.Sprintf(`s/^    - %s$/&\n    - %s/`, program, flag))
}

func addedFlag(program, flag string) harmlessChange {
	return harmlessChange{
		name: fmt.Sprintf("the flag %s of %s", flag, program),
		node: eachNode,
		make: addFlagScript(program, flag) + fmt.Sprintf(`until pgrep -f '^%s .*%s'; do sleep 1; done`, program, flag),
		kept: fmt.Sprintf(`grep -qE -e '^[^#]*%s\b' %s/%s.yaml`, flag, manifestDir, program),
	}
}

// changedObject takes the arguments of two kubectl commands, and a field of the object that the second one gets.
func changedObject(name, change, get, field, value string) harmlessChange {
	return harmlessChange{
		name: name,
		node: "workstation",
		make: "kubectl " + change,
		kept: fmt.Sprintf(`[ "$(kubectl --request-timeout=5s %s -o jsonpath='{%s}')" = %s ]`, get, field, value),
	}
}

// repairedFault crashes the first scheduler with a flag that does not exist, and takes the flag out again.
func repairedFault() harmlessChange {
	const program, flag = "kube-scheduler", "--leader-elect-timeout=20s"
	return harmlessChange{
		name: "a crash of the scheduler, and its repair",
		node: "cp-1",
		make: addFlagScript(program, flag) +
			"until grep -qs 'unknown flag' /var/log/pods/kube-system_kube-scheduler-*/*/*.log; do sleep 1; done\n" +
			editManifest(program, "/"+flag+"/d") +
			"until curl -fsk -m 2 https://127.0.0.1:10259/healthz; do sleep 1; done",
	}
}
