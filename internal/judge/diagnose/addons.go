package diagnose

import (
	"path"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// networkPlugins occur in the names of the pods and images that write a node's CNI configuration.
var networkPlugins = []string{
	"calico-node", "calico/cni", "calico/node", "canal", "flannel", "weave-", "cilium", "kindnet", "antrea", "kube-router", "aws-node", "kube-ovn",
}

var (
	// networkPlugin requires that the cause is about the pod or the image of a CNI plugin.
	networkPlugin = clause{observed: true, masks: true, effect: func(_ *topology, p *prediction, _ *observation) bool {
		names := strings.Join(p.values(c.Image), " ") + " " + path.Base(p.source.Target.Name)
		return p.steps == 1 && slices.ContainsFunc(networkPlugins, func(plugin string) bool { return strings.Contains(names, plugin) })
	}}
	// namedAfterObject requires that the cause's pod is named after the missing object. Charts name the Jobs
	// that generate a webhook's certificate after its Secret.
	namedAfterObject = clause{observed: true, masks: true, identifies: true, effect: func(_ *topology, p *prediction, e *observation) bool {
		pod := path.Base(p.source.Target.Name)
		return p.steps == 1 && slices.ContainsFunc(e.Values("object"), func(object string) bool {
			return strings.HasPrefix(pod, object+"-create") || strings.HasPrefix(pod, object+"-patch")
		})
	}}
)
