package maintain

import (
	"os"
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/interpret"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/staticetcd"
)

// exitsThatRecur are the reasons for an exit that lie in the manifest or the node, not in the data.
var exitsThatRecur = []condition.Kind{condition.ConfigInvalid, condition.PortInUse, condition.AddressMissing, condition.ExecFailed}

// observeNode inspects the node, and adds etcd's last exit to the obstacles if new data would not prevent it.
func (s *Session) observeNode() (staticetcd.Node, error) {
	root := etcdnode.Root(s.HostRoot)
	node, err := root.Inspect()
	if err != nil || node.Stopped {
		return node, err
	}
	tail := machine.LastLines(machine.Config{Root: s.HostRoot}, host.Etcd)
	log, logErr := os.Stat(root.Path(tail.Path))
	manifest, manifestErr := os.Stat(root.Path(staticetcd.Manifest))
	if len(tail.Lines) == 0 || logErr != nil || manifestErr != nil || log.ModTime().Before(manifest.ModTime()) {
		return node, nil // the manifest has been edited since
	}
	if exit, ok := interpret.Exit(interpret.EmitterNamed(string(host.Etcd)), tail.Lines); ok {
		if kind, blames := exit.Condition(); slices.Contains(exitsThatRecur, kind) || slices.Contains(exitsThatRecur, blames) {
			node.Obstacles = append(node.Obstacles, "etcd last exited with: "+exit.Headline())
		}
	}
	return node, nil
}
