package generate

import (
	"fmt"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/trial"
)

// chronicTroubles returns the troubles of a background that last. A repair of the incident must leave them as they are.
func chronicTroubles(background trial.Background) (troubles []harmlessChange) {
	all := map[trial.Background]harmlessChange{
		trial.PendingPod: troubledWorkload("a Deployment whose pod fits no node", "training", "trainer",
			`.tolerations = [{operator: "Exists"}] | .containers[0].resources.requests.memory = "4Ti"`, "Unschedulable"),
		// Nothing listens on this port of the workstation.
		trial.WrongImage: troubledWorkload("a Deployment with a wrong image", "catalog", "search",
			`.containers[0].image = "10.88.0.1:5000/catalog/search:2.4.l"`, "ErrImagePull|ImagePullBackOff"),
		trial.CrashingApplication: troubledWorkload("an application that crashes", "reports", "exporter",
			`.containers[0].command = ["/busybox", "sh", "-c", "echo cannot open the table invoices; exit 1"]`, "Error|CrashLoopBackOff"),
		trial.UnusedClaim: lastingObjects("a claim that no pod uses", "-n archive pvc/scans", `kubectl create namespace archive
			kubectl -n archive create -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "scans"},
				"spec": {"storageClassName": "retired-nfs", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}'`),
		trial.FullQuota: lastingObjects("a full quota", "-n preview quota/one-pod deployment/branch", newNamespace("preview")+
			`kubectl -n preview create quota one-pod --hard=pods=1
			kubectl -n preview wait quota/one-pod --for=jsonpath='{.status.used.pods}'=0
			`+newDeployment("preview", "branch", 2, ".")+`kubectl -n preview wait deployment/branch --for=condition=ReplicaFailure`),
		trial.OldCordon: changedObject("an old cordon", "cordon cp-3", "get node cp-3", ".spec.unschedulable", "true"),
		trial.DedicatedPool: changedObject("a dedicated pool", "label node cp-3 pool=gpu && kubectl taint node cp-3 pool=gpu:NoSchedule",
			"get node cp-3", `.spec.taints[?(@.key=="pool")].value`, "gpu"),
		trial.DeadWebhook: lastingObjects("a dead webhook that fails open", "mutatingwebhookconfiguration/tracing-injector",
			`kubectl create -f - <<<'{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration",
				"metadata": {"name": "tracing-injector"},
				"webhooks": [{"name": "inject.tracing.lab.test", "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Ignore",
					"clientConfig": {"service": {"namespace": "tracing", "name": "injector"}},
					"rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]}]}'`),
	}
	for _, trouble := range (background &^ trial.RepairedFault).Troubles() {
		troubles = append(troubles, all[trouble])
	}
	return troubles
}

// troubledWorkload is a Deployment in its own namespace. A jq filter edits its pod's spec, so that the pod's status gets one of the reasons.
func troubledWorkload(name, namespace, deployment, filter, reasons string) harmlessChange {
	return lastingObjects(name, "-n "+namespace+" deployment/"+deployment,
		newNamespace(namespace)+newDeployment(namespace, deployment, 1, filter)+
			fmt.Sprintf("until kubectl -n %s get pods -o yaml | grep -qE 'reason: (%s)'; do sleep 0.5; done", namespace, reasons))
}

func newNamespace(name string) string {
	return fmt.Sprintf("kubectl create namespace %[1]s\nkubectl label namespace %[1]s %s=privileged\n", name, podSecurityLabel)
}

func newDeployment(namespace, name string, replicas int, filter string) string {
	return fmt.Sprintf(`kubectl -n %s create deployment %s --image=%s --replicas=%d --dry-run=client -o json |
		jq '.spec.template.spec |= (.tolerations = (env.TOLERATIONS | fromjson) | %s)' | kubectl create -f -
		`, namespace, name, kubeadm.WorkloadImage, replicas, filter)
}

// lastingObjects are kept while kubectl get, with these arguments, shows the same settings as after the script.
func lastingObjects(name, get, script string) harmlessChange {
	settings := "kubectl --request-timeout=5s get " + get + " -o json | jq -S '(.items // [.])[] | [.metadata.uid, .spec, .webhooks]'"
	file := "/shared/.background-" + trial.FileName(name)
	return harmlessChange{
		name: name,
		node: "workstation",
		make: script + "\n" + settings + " >" + file,
		kept: settings + " | cmp - " + file,
	}
}
