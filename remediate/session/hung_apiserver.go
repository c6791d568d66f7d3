package session

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/cri"
)

// stopHungAPIServer stops the container of an API server whose only etcd is the member that is being replaced. Each request
// to it hangs until it times out, so a kubelet that uses it takes minutes to start the new member. It is equally late in
// acting on that API server's liveness probe. Errors are ignored, since the replacement is then only slower.
func (n memberNode) stopHungAPIServer(ctx context.Context) {
	node, socket := machine.Describe(machine.Config{Root: n.root})
	if socket == "" || !usesOnlyLocalMember(node) {
		return
	}
	conn, err := cri.Open(socket)
	if err != nil {
		return
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	pods, _ := conn.Pods(ctx)
	for _, pod := range pods {
		for _, container := range pod.Containers {
			if pod.Static && container.Running && container.Name == string(host.APIServer) {
				_ = conn.Stop(ctx, container.ID, 1)
			}
		}
	}
}

func usesOnlyLocalMember(node host.Node) bool {
	running := node.Of(host.APIServer)
	member, _ := node.Manifest(host.Etcd)
	listeners, _ := member.Flag("listen-client-urls")
	if len(running) != 1 || listeners == "" {
		return false
	}
	servers, _ := cmdline.Lookup(running[0].Args, "etcd-servers")
	return slices.Contains(strings.Split(listeners, ","), servers)
}
