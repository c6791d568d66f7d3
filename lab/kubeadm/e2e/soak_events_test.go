//go:build kubeadm

package e2e

import (
	"math/rand/v2"
	"slices"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// A soakEvent is an incident or a routine operation. Its scripts run on cp-1, after soakHelpers.
type soakEvent struct {
	name       string
	begin, end string
	// names is a regular expression that the announcement must match. It is empty for a routine operation.
	names string
	// stopsRuns says that no scheduled run can start during the event, so that begin has to end it too.
	stopsRuns bool
}

func (e soakEvent) isIncident() bool { return e.names != "" }

const soakHelpers = `image=` + kubeadm.WorkloadImage + `
# deploy NAMESPACE NAME [FILTER] creates a Deployment, whose manifest the jq filter can change.
deploy() {
	kubectl get namespace $1 2>/dev/null || kubectl create namespace $1
	kubectl -n $1 create deployment $2 --image=$image --dry-run=client -o json |
		jq '.spec.template.spec |= . + {terminationGracePeriodSeconds: 1, tolerations: [{key: "node-role.kubernetes.io/control-plane"}]}' |
		jq "${3:-.}" | kubectl create -f -
}
ready() { kubectl -n $1 rollout status deployment $2 --timeout=3m; }
api_ready() { until kubectl --request-timeout=3s get --raw /readyz; do sleep 1; done; }
`

const chronicProblems = `deploy dev-training trainer '.spec.template.spec.containers[0].resources.requests.memory = "4Ti"'
kubectl create namespace dev-preview
kubectl -n dev-preview create quota one-pod --hard=pods=1
kubectl -n dev-preview wait quota/one-pod --for=jsonpath='{.status.used.pods}'=0
deploy dev-preview preview '.spec.replicas = 2'`

var soakIncidents = []soakEvent{
	{
		name:  "all nodes are cordoned",
		begin: "kubectl cordon $HOSTNAME; kubectl scale deployment web --replicas=5",
		end:   "kubectl uncordon $HOSTNAME; ready default web; kubectl scale deployment web --replicas=3",
		names: "cordon",
	},
	{
		name:  "a second workload fits no node",
		begin: `deploy shop cart '.spec.template.spec.containers[0].resources.requests.memory = "3Ti"'`,
		end:   "kubectl -n shop set resources deployment cart --requests=memory=8Mi; ready shop cart",
		names: "cart",
	},
	{
		name:  "a node selector matches no node",
		begin: `deploy shop search '.spec.template.spec.nodeSelector = {disk: "ssd"}'`,
		end:   "kubectl label node $HOSTNAME disk=ssd; ready shop search",
		names: "search|disk=ssd",
	},
	{
		name:  "metrics-server is stopped",
		begin: "kubectl -n kube-system scale deployment metrics-server --replicas=0",
		end:   "kubectl -n kube-system scale deployment metrics-server --replicas=1; ready kube-system metrics-server",
		names: "metrics",
	},
	{
		name:  "CoreDNS is stopped",
		begin: "kubectl -n kube-system scale deployment coredns --replicas=0",
		end:   "kubectl -n kube-system scale deployment coredns --replicas=2; ready kube-system coredns",
		names: "(?i)dns",
	},
	{
		name: "the provisioner is stopped",
		begin: `kubectl -n local-path-storage scale deployment local-path-provisioner --replicas=0
			kubectl -n local-path-storage wait pods -l app=local-path-provisioner --for=delete --timeout=90s
			deploy shop ledger '.spec.template.spec.volumes = [{name: "data", persistentVolumeClaim: {claimName: "ledger"}}]'
			kubectl -n shop create -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "ledger"},
				"spec": {"storageClassName": "local-path", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}}'`,
		end:   "kubectl -n local-path-storage scale deployment local-path-provisioner --replicas=1; ready shop ledger",
		names: "local-path|ledger",
	},
	{
		name: "Pod Security rejects a rollout",
		begin: `deploy team api; ready team api
			kubectl label namespace team pod-security.kubernetes.io/enforce=restricted; kubectl -n team rollout restart deployment api`,
		end:   "kubectl label namespace team pod-security.kubernetes.io/enforce-; kubectl -n team rollout restart deployment api; ready team api",
		names: "Pod ?Security",
	},
	{
		name: "a webhook is left after an uninstall",
		begin: `kubectl create -f - <<<'{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
				"metadata": {"name": "guard"}, "webhooks": [{"name": "guard.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None",
				"clientConfig": {"service": {"namespace": "policy", "name": "guard"}},
				"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "billing"}},
				"rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]}]}'
			deploy billing invoices`,
		end:   "kubectl delete validatingwebhookconfiguration guard; kubectl -n billing rollout restart deployment invoices; ready billing invoices",
		names: "guard",
	},
}

// apiServerStops is in every soak test. The process hangs for a minute, and is then killed.
var apiServerStops = soakEvent{
	name: "the API server stops",
	begin: `pid=$(crictl inspect $(crictl ps -q --name '^kube-apiserver$') | jq .info.pid)
		kill -STOP $pid; sleep 60; kill -KILL $pid; api_ready`,
	names:     "(?i)API",
	stopsRuns: true,
}

var soakRoutines = []soakEvent{
	{name: "a rollout", begin: "kubectl rollout restart deployment web", end: "ready default web"},
	{name: "a workload scales out and in", begin: "kubectl scale deployment web --replicas=12", end: "kubectl scale deployment web --replicas=3"},
	{
		name:  "a drain", // the only node takes the pods back
		begin: "kubectl drain $HOSTNAME --pod-selector=app=web --grace-period=1; kubectl uncordon $HOSTNAME",
		end:   "ready default web",
	},
	{
		name: "a certificate renewal", // it begins during a run, which then sees the restarts
		begin: `until grep -qsa '^/ktriage.report' /proc/[0-9]*/cmdline; do sleep 1; done; sleep 2
			kubeadm certs renew all
			for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
				crictl stop --timeout 10 $(crictl ps -q --name "^$name$")
				until crictl ps -q --name "^$name$" | grep -q .; do sleep 1; done
				api_ready
			done`,
	},
	{
		name: "a queue is at its quota",
		begin: "kubectl create -f - <<'END'\n" + queues + "\nEND\n" + `for i in 1 2 3; do
				kubectl create job batch-$i --image=$image --dry-run=client -o json | jq '.metadata.labels = {"kueue.x-k8s.io/queue-name": "team"} |
					.spec.template.spec |= . + {terminationGracePeriodSeconds: 1, tolerations: [{key: "node-role.kubernetes.io/control-plane"}]} |
					.spec.template.spec.containers[0].resources.requests.cpu = "400m"' | kubectl create -f -
			done`,
		end: "kubectl get jobs | grep Suspended; kubectl delete jobs batch-1 batch-2 batch-3",
	},
	{name: "an add-on is restarted", begin: "kubectl -n kube-system rollout restart deployment metrics-server", end: "ready kube-system metrics-server"},
	{name: "a namespace comes and goes", begin: "deploy review-412 app; ready review-412 app; kubectl delete namespace review-412 --wait=false"},
	{name: "the chart is upgraded", begin: kubeadm.UpgradeChart + " --set podLabels.upgraded=once"},
}

// drawSoakEvents returns some incidents, as many routine operations and the stop of the API server, in a seeded order.
func drawSoakEvents(random *rand.Rand, each int) []soakEvent {
	shuffled := func(events []soakEvent) []soakEvent {
		events = slices.Clone(events)
		random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
		return events
	}
	return shuffled(slices.Concat(shuffled(soakIncidents)[:each], shuffled(soakRoutines)[:each], []soakEvent{apiServerStops}))
}
