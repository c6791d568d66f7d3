package postmortem

import (
	"context"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// healthLimit is about what a new cluster costs.
const healthLimit = 4 * time.Minute

// healthSteps leave out the namespaces with chronic trouble. kube-system has five pods per node, and two of CoreDNS.
var healthSteps = []Step{
	onWorkstation(`ready=' ([0-9])/\1 +Running'
		system=$(k -n kube-system get pods --no-headers); echo "$system"
		[ "$(grep -cE "$ready" <<<"$system")" = 17 ]
		fails grep -qvE "$ready" <<<"$system"
		web_pods . 9; web_pods "$ready" 9
		k -n kube-system logs etcd-cp-1 --tail=1 >/dev/null`),
	onNodes(`dns_reachable`),
}

// awaitHealth waits, without ktriage, until the cluster works.
func awaitHealth(ctx context.Context, lab *kubeadm.Lab) error {
	ctx, cancel := context.WithTimeout(ctx, healthLimit)
	defer cancel()
	var last error
	for {
		err := checkHealth(ctx, lab)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if trial.Sleep(ctx, 3*time.Second) != nil {
			return fmt.Errorf("the cluster is not healthy: %w", last)
		}
	}
}

func checkHealth(ctx context.Context, lab *kubeadm.Lab) error {
	if err := execute(ctx, lab, kubeadm.Machine.Run, time.Minute, healthSteps...); err != nil {
		return err
	}
	probes := lab.Probes(ctx, kubeadm.Fault{})
	delete(probes, "pods") // chronic trouble fails it
	return probes.Err()
}
