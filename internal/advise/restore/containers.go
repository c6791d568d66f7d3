package restore

import (
	"regexp"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

const (
	listContainers = "crictl ps -q --label io.kubernetes.pod.namespace=kube-system --name"

	// containersFunction leaves out the pods of other etcds. They keep running, and their containers may be named etcd too.
	containersFunction = `containers() {
  found=$(` + listContainers + ` "$1") || return
  for pod in $(crictl pods -q --namespace kube-system --name @OTHER_PODS@); do
    found=$(echo "$found" | grep -vxF "$(crictl ps -q --pod "$pod")" || true)
  done
  echo "$found"
}
`
)

// otherEtcdPods returns a pattern for the static pods of other etcds, or "". It never matches the member's own pod: kubeadm
// names both the member and that pod after the node.
func (r *Runbook) otherEtcdPods(m staticetcd.Peer) string {
	var patterns []string
	for _, pod := range r.Node.OtherPods {
		if !strings.HasPrefix("etcd-"+m.Name, pod+"-") {
			patterns = append(patterns, "^"+regexp.QuoteMeta(pod)+"-")
		}
	}
	return strings.Join(patterns, "|")
}
