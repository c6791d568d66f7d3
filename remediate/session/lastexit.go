package session

import (
	"os"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// recurs reports whether an exit is due to the command line or the node, and not to the data.
func recurs(exit interpret.Result) bool {
	if exit.Entry.ID == "etcd-initial-cluster" { // a replacement rewrites that flag
		return false
	}
	kind, _ := exit.Condition()
	class := lastwords.Cause(exit.Entry.Class)
	return class == lastwords.BadFlag || class == lastwords.PortTaken || kind == condition.AddressMissing || kind == condition.ExecFailed
}

// lastObstacle returns the error at the end of etcd's log that new data would not prevent. A guard
// must not miss one, so the closing lines count even if none of them is fatal.
func lastObstacle(lines []string) (interpret.Result, bool) {
	exit, ok := interpret.Exit(interpret.Etcd, lines)
	if !ok {
		exit, ok = interpret.Stuck(interpret.Etcd, lines)
	}
	return exit, ok && recurs(exit)
}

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
	if exit, ok := lastObstacle(tail.Lines); ok {
		node.Obstacles = append(node.Obstacles, "etcd last exited with: "+exit.Headline())
	}
	return node, nil
}
