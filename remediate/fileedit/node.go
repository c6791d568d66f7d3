package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v3/disk"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/nodeunit"
)

// A Node is the machine whose files are edited.
type Node struct {
	// AllowSmall permits restarting a healthy member of an etcd cluster with fewer than three.
	AllowSmall bool
	// Skip lists exercises that are not to be run.
	Skip []exercise.Name
	// Note, if set, reports what the operator should know afterwards, and Passing what the edit is doing.
	Note, Passing func(format string, a ...any)
	// Brief does not repeat the change as a diff of kubeadm's ConfigMap in the preview.
	Brief bool
	// HasSuccessor says that another node gets the same edit next.
	HasSuccessor bool
	// PrecedesProof says that the edit is a step of a plan, which ends with the proof of its problem.
	PrecedesProof bool
	// IsTogether, if set, reports whether all nodes get the edit at once. That is known after the confirmation.
	IsTogether func() bool
	// IsLastToSucceed must be set with IsTogether. It is true for one of those nodes, after all others have kept the edit.
	IsLastToSucceed func(context.Context) bool
	// StartTestPod is that of [exercise.Target].
	StartTestPod canary.Runner

	root                   etcdnode.Root
	found                  host.Node
	manifests              string    // the directory
	kubeletConfig, kubelet string    // the kubelet's configuration and kubeconfig
	kubeletArgs            []string  // empty if it does not run
	kubeletStarted         time.Time // zero if it does not run
	socket                 string    // of the container runtime

	steady     time.Duration // see lateCrashHold
	poll       wait.Backoff
	stuckAfter time.Duration
	maxWait    time.Duration // for an exercise to pass; 0 leaves that to the exercise
	systemctl  func(context.Context, ...string) (string, error)

	unitJournal func(ctx context.Context, unit string) []byte
	diskUsage   func(ctx context.Context, path string) (*disk.UsageStat, error) // nil, except in tests
	freeBytes   func(ctx context.Context, path string) (uint64, error)

	hasRestartedStuckKubelet bool
	hanging                  hangList

	// These read etcd.
	lastValue func(s store, ctx context.Context, key string) []byte
	value     func(s store, ctx context.Context, key storedKey) ([]byte, error)
}

// Inspect finds the files of the node whose root directory is mounted at root, or of this machine if root is empty.
func Inspect(root string) *Node {
	n := &Node{
		root:       etcdnode.Root(root),
		steady:     lateCrashHold,
		poll:       wait.Backoff{Duration: 250 * time.Millisecond, Factor: 1.05, Steps: math.MaxInt, Cap: time.Second},
		stuckAfter: stuckAfter,
		freeBytes:  freeBytes,
		lastValue:  store.lastValue,
		value:      store.value,
	}
	n.found, n.socket = machine.Describe(machine.Config{Root: root})
	n.setKubeletArgs(n.found.Args(host.Kubelet))
	for _, process := range n.found.Of(host.Kubelet) {
		n.kubeletStarted = process.Started
	}
	n.manifests = path.Clean(n.found.Folder)
	if root == "" { // otherwise they would address the wrong machine
		n.systemctl = nodeunit.RunSystemctl
		n.unitJournal = unitJournal
	}
	return n
}

func (n *Node) isTogether() bool { return n.IsTogether != nil && n.IsTogether() }

func (n *Node) note(format string, a ...any) {
	if n.Note != nil {
		n.Note(format, a...)
	}
}

const defaultKubeconfig = unfinished.ConfigDir + "/kubelet.conf"

// setKubeletArgs takes a command line for the kubelet's, with the files that it names.
func (n *Node) setKubeletArgs(args []string) {
	n.kubeletArgs = args
	n.kubeletConfig = n.kubeletFlag("config", "/var/lib/kubelet/config.yaml")
	n.kubelet = n.kubeletFlag("kubeconfig", defaultKubeconfig)
}

// findKubeletArgs reads the flags of a kubelet that was down when the node was inspected.
func (n *Node) findKubeletArgs() {
	if len(n.kubeletArgs) == 0 {
		n.kubeletArgs = Inspect(string(n.root)).kubeletArgs
	}
}

func (n *Node) isKubeletFile(file string) bool { return file == n.kubeletConfig || file == n.kubelet }

func (n *Node) kubeletFlag(name, otherwise string) string {
	return cmp.Or(cmdline.Values(n.kubeletArgs)[name], otherwise)
}

// marks are directories that only a distribution which generates these files has.
var marks = map[string]string{
	"rke2": "/var/lib/rancher/rke2/agent", "k3s": "/var/lib/rancher/k3s/agent", "k0s": "/var/lib/k0s/bin",
	"microk8s": "/var/snap/microk8s/current/args", "kops": "/opt/kops/conf", "talos": "/system/secrets/kubernetes",
	"openshift": "/etc/machine-config-daemon",
}

// editable refuses a machine whose files must not be edited.
func (n *Node) editable() error {
	for _, p := range distro.All {
		// Another distribution may have left its directory on a kubeadm node.
		dir, ok := marks[p.Name]
		hasOnlyItsMark := ok && n.root.Exists(dir) && !n.root.Exists("/var/lib/kubelet/kubeadm-flags.env")
		if hasOnlyItsMark || (ok && string(n.found.Distribution) == p.Name) {
			return usererr.Hint(fmt.Errorf("%s writes this node's files, and would overwrite the edit", p.Name),
				"make the change in "+p.Generator.Source)
		}
	}
	const elsewhere = "run it as root on the node, or add --ssh=HOST,HOST"
	switch recovery := n.root.Unfinished(); {
	case !n.root.Exists(n.manifests) && !n.root.Exists(n.kubeletConfig) && !n.root.Exists(n.kubelet):
		refusal := fmt.Errorf("this machine is not a kubeadm node: it has neither %s nor %s",
			n.manifests, n.kubeletConfig)
		return usererr.Hint(refusal, elsewhere)
	case n.root == "" && os.Geteuid() != 0:
		return usererr.Hint(errors.New("only root may edit a node's files"), elsewhere)
	case recovery.Kind != unfinished.None:
		return usererr.Hint(errors.New(recovery.Describe()), "finish that first; ktriage doctor on this node shows how")
	}
	return nil
}

// A manifest is a file that the kubelet reads.
type manifest struct {
	path    string
	content []byte
	pod     *content.Pod // nil if it is invalid
}

// readManifests returns them in the kubelet's order, in which the last file of a pod wins.
func (n *Node) readManifests(dir string) (all []manifest, err error) {
	entries, _ := os.ReadDir(n.root.Path(dir)) // a worker may have none
	for _, e := range entries {
		m := manifest{path: path.Join(dir, e.Name())}
		info, statErr := os.Stat(n.resolve(m.path))
		if statErr != nil || !info.Mode().IsRegular() || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		var bad error
		m.content, bad = n.read(m.path)
		m.pod, _ = content.ParsePod(m.content)
		all = append(all, m)
		err = errors.Join(err, bad)
	}
	return all, err
}

// runtime calls f with a connection to the container runtime.
func (n *Node) runtime(f func(cri.Conn) error) error {
	if _, err := os.Stat(n.socket); err != nil { // the edit may have changed the endpoint
		if _, n.socket = machine.Describe(machine.Config{Root: string(n.root)}); n.socket == "" {
			return errors.New("no container runtime socket was found")
		}
	}
	conn, err := cri.Open(n.socket)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := f(conn); err != nil {
		return fmt.Errorf("container runtime: %w", err)
	}
	return nil
}
