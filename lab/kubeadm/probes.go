package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/lab/cluster"
)

// Scripts that succeed on a healthy cluster.
const (
	// The canary's rollout needs the controller manager, the scheduler, a kubelet and the pod network.
	probeRollout = `k apply -f - <<<'{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "canary"}, "spec": {
			"selector": {"matchLabels": {"app": "canary"}},
			"template": {"metadata": {"labels": {"app": "canary", "run": "r'$(date +%s%N)'"}}, "spec": {
				"terminationGracePeriodSeconds": 0, "tolerations": [{"key": "node-role.kubernetes.io/control-plane"}],
				"containers": [{"name": "canary", "image": "` + pauseImage + `"}]}}}}'
		timeout 12 kubectl rollout status deployment canary`
	// kube-proxy programs a new Service only while the API server accepts its token.
	probeService = `name=canary-$RANDOM
		k create service clusterip $name --tcp=80; trap 'k delete service $name' EXIT
		timeout 6 sh -c "until iptables-save | grep -q default/$name; do sleep 0.5; done"`
	probePods = `pods=$(k get pods --all-namespaces --no-headers --selector 'app!=canary')
		! grep -vE ' ([0-9])/\1 +Running' <<<"$pods"`
)

// Probes measures the cluster without ktriage. It includes what shows that f is gone.
func (l *Lab) Probes(ctx context.Context, f Fault) cluster.Probes {
	probes := cluster.Probes{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	probe := func(name string, m Machine, script string) {
		wg.Go(func() {
			out, err := m.Command(ctx, "bash", "-ec", faultHelpers+script).CombinedOutput()
			if err != nil {
				err = errors.New(strings.TrimSpace(fmt.Sprintf("%s fails: %.200s", name, out)))
			}
			mu.Lock()
			defer mu.Unlock()
			probes[name] = err
		})
	}
	first := l.Nodes[0]
	probe("rollout", first, probeRollout)
	probe("pods", first, probePods)
	if f.Gone != "" {
		probe(f.Name, first, f.Gone)
	}
	for _, m := range l.Workers {
		probe(m.Name+" units", m, "systemctl is-active containerd; systemctl is-active kubelet")
		probe(m.Name+" node", first, "condition node/"+m.Name+` '"True"'`)
	}
	for _, m := range l.Nodes {
		probe(m.Name+" units", m, "for unit in "+strings.Join(l.Options.Layout.Services(), " ")+"; do systemctl is-active $unit; done")
		probe(m.Name+" readyz", m, "k get --raw /readyz --server=https://"+m.IP+":6443")
		probe(m.Name+" node", m, "condition node/"+m.Name+` '"True"'`)
		probe(m.Name+" kube-proxy", m, probeService)
		for _, pod := range l.Options.Layout.StaticPods() {
			probe(m.Name+" "+pod, m, "pgrep -f '^"+pod+" '")
		}
	}
	wg.Wait()
	return probes
}
