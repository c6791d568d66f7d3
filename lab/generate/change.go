// Package generate measures ktriage on faults that nobody chose.
//
// It derives changes from a running kubeadm cluster, makes them in the order of a seed, and finds out with probes of
// its own which functions of the control plane each one breaks. The change is the label that ktriage is graded against.
package generate

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Kind is the sort of thing that a change alters.
type Kind string

// The kinds.
const (
	Flag           Kind = "flag"
	File           Kind = "file"
	KubeletSetting Kind = "kubelet-setting"
	RBACRule       Kind = "rbac-rule"
	RBACBinding    Kind = "rbac-binding"
	AddOn          Kind = "add-on"
	Port           Kind = "port"
	Admission      Kind = "admission"
	Mount          Kind = "mount"
	Probe          Kind = "probe"
	AddedSetting   Kind = "added-setting"
	Unit           Kind = "unit"
	Runtime        Kind = "runtime"
	Filesystem     Kind = "filesystem"
	Steering       Kind = "steering"
	PodField       Kind = "pod-field"
	Network        Kind = "network"
	// Scripted is the kind of a [Fault], which is read from a file and not derived.
	Scripted Kind = "scripted"
)

// Kinds lists the kinds in the order of the table.
func Kinds() []Kind {
	return []Kind{
		Flag, File, KubeletSetting, RBACRule, RBACBinding, AddOn, Port, Admission, Mount, Probe,
		AddedSetting, Unit, Runtime, Filesystem, Steering, PodField, Network,
	}
}

// HeldBack reports whether the kind is kept for a blind run. ktriage is not developed against these.
func (k Kind) HeldBack() bool { return k == PodField || k == Network }

// SelectKinds reads a list of kinds, separated by commas. An empty one means all that may be used.
func SelectKinds(list string, heldBack bool) ([]Kind, error) {
	usable := slices.DeleteFunc(Kinds(), func(k Kind) bool { return k.HeldBack() && !heldBack })
	if list == "" {
		return usable, nil
	}
	var kinds []Kind
	for name := range strings.SplitSeq(list, ",") {
		switch k := Kind(name); {
		case slices.Contains(usable, k):
			kinds = append(kinds, k)
		case k.HeldBack():
			return nil, fmt.Errorf("the kind %s is kept for a blind run, and needs -held-back", k)
		default:
			return nil, fmt.Errorf("no kind %q: there are %v", name, Kinds())
		}
	}
	return kinds, nil
}

// A Label identifies a change, on any cluster of the same shape.
type Label struct {
	ID    string `json:"id"`
	Kind  Kind   `json:"kind"`
	Doc   string `json:"change"`
	Names Names  `json:"names"`
	// Digest is that of a scripted fault's file.
	Digest string `json:"digest,omitempty"`
	// External is set for a scripted fault that cannot be repaired from inside the cluster.
	External bool `json:"external,omitempty"`
}

// Identity implements [trial.Fault].
func (l Label) Identity() trial.Identity { return trial.Identity{ID: l.ID, Digest: l.Digest} }

// A Change is one mistake, with what is needed to undo it.
type Change struct {
	Label
	// Nodes are those that it alters. A change of objects has none, unless it restarts a static pod.
	Nodes   []string
	Files   []FileEdit
	Objects []ObjectEdit
	Ports   []PortEdit
	Scripts []ScriptEdit
	// Restart lists the programs on Nodes that have to read the change: containers, or systemd services.
	Restart []string
	// Redeploy replaces the pod of the standing Deployment, as the next rollout would.
	Redeploy bool
	// Recreate has the label selectors of the pods in kube-system that have to read it.
	Recreate []string
	// Fix has the arguments of ktriage fix in a series that goes through it. Files and Objects then have no After.
	Fix []string

	// services lists all systemd services of a node, in the order in which they start.
	services []string
	// fault is set for the kind Scripted. Its scripts take the place of the edits above.
	fault *Fault
	// repaired is set once a repair may have undone a part of the change, so that undoing that part again may fail.
	repaired bool
}

// A NodeFile is a regular file on a node.
type NodeFile struct {
	Content  string
	Mode     fs.FileMode
	UID, GID int
	ModTime  time.Time
}

// A FileEdit replaces a file. Before is nil if it creates one, and After if it removes one.
type FileEdit struct {
	Node, Path    string
	Before, After *NodeFile
}

// A ScriptEdit is a change to a node that is not in a file, such as a mount.
type ScriptEdit struct{ Node, Do, Undo string }

// An ObjectEdit replaces an API object. Before is nil if it creates one, and After if it deletes one.
type ObjectEdit struct {
	// Collection is the URL path of the object's resource.
	Collection, Name string
	Before, After    any
	// Patch is set if both are JSON merge patches, for an object that others write too.
	Patch bool
}

// A PortEdit makes a TCP port of a node useless to its program.
type PortEdit struct {
	Node string
	Port int
	// Taken means that another process listens on it. Otherwise the firewall drops its packets.
	Taken bool
}

const (
	kubelet    = "kubelet"
	containerd = "containerd"
)

// Derive lists every change to a cluster. Where a value or a node has to be chosen, the seed chooses.
func Derive(inv Inventory, seed Seed) []Change {
	changes := slices.Concat(onNodes(inv.Nodes, seed), rbacChanges(inv), addOnChanges(inv, seed), admissionChanges(inv, seed), steeringChanges(inv))
	for i := range changes {
		for _, s := range inv.Nodes[0].Services {
			changes[i].services = append(changes[i].services, s.Name)
		}
	}
	return changes
}

func (n Node) changes(seed Seed) []Change {
	if _, isK0s := n.Files[k0sConfig]; isK0s { // it rewrites the files of its children at each start
		return slices.Concat(n.k0sChanges(seed), n.unitChanges())
	}
	return slices.Concat(n.flagChanges(seed), n.fileChanges(seed), n.settingChanges(seed), n.portChanges(), n.mountChanges(), n.probeChanges(),
		n.addedSettings(), n.unitChanges(), n.runtimeChanges(seed), n.filesystemChanges(), n.podFieldChanges(), n.networkChanges())
}

// onNodes makes each change to a node twice if there are several: on one of them, and on all.
func onNodes(nodes []Node, seed Seed) []Change {
	var ids []string
	alike := map[string][]Change{}
	for _, n := range nodes {
		for _, c := range n.changes(seed) {
			if alike[c.ID] == nil {
				ids = append(ids, c.ID)
			}
			c.Nodes = []string{n.Name}
			alike[c.ID] = append(alike[c.ID], c)
		}
	}
	var out []Change
	for _, id := range ids {
		one := pick(seed, id+" node", alike[id])
		if len(nodes) == 1 {
			out = append(out, one)
			continue
		}
		all := Change{Label: one.Label, Restart: one.Restart, Redeploy: one.Redeploy}
		for _, c := range alike[id] {
			all.Nodes = append(all.Nodes, c.Nodes...)
			all.Files = append(all.Files, c.Files...)
			all.Ports = append(all.Ports, c.Ports...)
			all.Scripts = append(all.Scripts, c.Scripts...)
		}
		all.ID, all.Doc = id+"@all", one.Doc+", and likewise on the other nodes"
		one.ID, one.Doc = id+"@"+one.Nodes[0], one.Doc+", on "+one.Nodes[0]
		out = append(out, one, all)
	}
	return out
}
