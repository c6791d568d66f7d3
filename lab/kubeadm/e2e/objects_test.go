//go:build kubeadm

package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestObjectRepairs breaks default RBAC objects and add-ons. The operator decides for the printed repair, which must end the fault.
func TestObjectRepairs(t *testing.T) {
	long(t)
	const (
		dnsEndpoints = "kubectl -n kube-system get endpointslices -l kubernetes.io/service-name=kube-dns -o json | jq -e 'any(.items[].endpoints[]?; .conditions.ready)'"
		rolledOut    = "kubectl rollout status deployment web --timeout=5s"
		// function-dns gives a new add-on 45 seconds to come up.
		dnsIsSettled = "kubectl -n kube-system get service kube-dns -o json | jq -e 'now - (.metadata.creationTimestamp | fromdate) > 50'"
	)
	lab := up(t, kubeadm.Options{Nodes: 1})
	must(t, lab.CreateWorkload(t.Context()))
	must(t, lab.Workstation.Await(t.Context(), dnsIsSettled))
	for _, tt := range []struct{ name, inject, works, want string }{{
		"a rule is removed",
		`kubectl get clusterrole system:controller:replicaset-controller -o json | jq '.rules |= map(select(.resources != ["pods"]))' | kubectl replace -f -
		sleep 2; kubectl rollout restart deployment web`,
		rolledOut, "ClusterRole system:controller:replicaset-controller lacks",
	}, {
		"DNS is scaled to 0", // a terminating pod answers for some seconds
		"kubectl -n kube-system scale deployment coredns --replicas=0; kubectl -n kube-system wait --for=delete pod -l k8s-app=kube-dns",
		dnsEndpoints, "Deployment kube-system/coredns is scaled to 0",
	}, {
		"the DNS Service selects nothing", `kubectl -n kube-system patch service kube-dns -p '{"spec": {"selector": {"k8s-app": "coredns"}}}'`,
		dnsEndpoints, "Service kube-system/kube-dns has the selector",
	}, {
		"a binding is deleted", "kubectl delete clusterrolebinding system:kube-scheduler; sleep 2; kubectl rollout restart deployment web",
		rolledOut, "ClusterRoleBinding system:kube-scheduler does not exist",
	}} {
		passed := t.Run(tt.name, func(t *testing.T) {
			ctx, m := t.Context(), lab.Workstation
			must(t, m.Run(ctx, tt.inject))
			must(t, m.Await(ctx, "! ("+tt.works+")"))
			r := doctor(t, lab, workstation)
			if len(r.Problems) == 0 || !strings.Contains(r.Problems[0].Summary, tt.want) {
				t.Fatalf("the first problem lacks %q:\n%s", tt.want, r)
			}
			steps := r.Problems[0].Steps
			i := slices.IndexFunc(steps, func(s matrix.Remedy) bool { return s.Role == matrix.Repair && s.Command != "" })
			if i < 0 {
				t.Fatalf("got no repair in %+v", steps)
			}
			command := steps[i].Command
			if strings.HasPrefix(command, "ktriage fix ") {
				command += " --yes"
			}
			t.Log(command)
			must(t, m.Run(ctx, command))
			must(t, m.Await(ctx, tt.works))
		})
		if !passed {
			return // the next would meet this fault
		}
	}
}
