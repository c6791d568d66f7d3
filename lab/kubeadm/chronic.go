package kubeadm

import (
	"context"
	"strings"
)

// chronicTrouble is a pod that fits no node, a full quota and a namespace that is stuck in Terminating.
const chronicTrouble = `kubectl get namespace dev-legacy >/dev/null 2>&1 && exit
for name in dev-training dev-preview dev-legacy; do kubectl create namespace $name; done
deploy() {
	kubectl -n $1 create deployment $2 --image=IMAGE --replicas=$3 --dry-run=client -o json |
		jq --arg memory $4 '.spec.progressDeadlineSeconds = 30 | .spec.template.spec.tolerations = [{operator: "Exists"}] |
			.spec.template.spec.containers[0].resources.requests.memory = $memory' | kubectl create -f -
}
deploy dev-training trainer 1 4Ti
kubectl -n dev-preview create quota one-pod --hard=pods=1
kubectl -n dev-preview wait quota/one-pod --for=jsonpath='{.status.used.pods}'=0
deploy dev-preview preview 2 8Mi
kubectl -n dev-legacy create configmap state
kubectl -n dev-legacy patch configmap state -p '{"metadata": {"finalizers": ["retired.example.org/archive"]}}'
kubectl delete namespace dev-legacy --wait=false
kubectl -n dev-training wait deployment/trainer --for=condition=Progressing=false --timeout=90s`

// AddChronicTrouble gives the cluster the lasting trouble of one in use, unless it has it.
func (l *Lab) AddChronicTrouble(ctx context.Context) error {
	return l.Workstation.Run(ctx, strings.ReplaceAll(chronicTrouble, "IMAGE", WorkloadImage))
}

// EnsureLivedIn adds the workload and the chronic trouble, unless the cluster has the workload already.
func (l *Lab) EnsureLivedIn(ctx context.Context) error {
	if l.Workstation.Run(ctx, "kubectl get deployment web") == nil {
		return nil
	}
	if err := l.CreateWorkload(ctx); err != nil {
		return err
	}
	return l.AddChronicTrouble(ctx)
}
