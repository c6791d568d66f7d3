// Package edit describes the changes that ktriage fix makes, as values. Each is an [Action]. A remedy holds one, a plan
// carries it to the code that applies it, and a command line is its printed form. [AddFlags] reads that form back, for the
// command line itself and for stored plans.
package edit

import (
	"strings"

	"github.com/ktriage/ktriage/internal/model/ownership"
)

// A Kind is a kind of file, and the subcommand of ktriage fix that edits it.
type Kind string

// The kinds of file.
const (
	Manifest      Kind = "manifest"       // of a static pod
	Kubeconfig    Kind = "kubeconfig"     // of the kubelet or a control-plane component
	KubeletConfig Kind = "kubelet-config" // a KubeletConfiguration
)

// MaxBatch is the most workers that a plan edits at once.
const MaxBatch = 10

// A File is an edit of the same file on each of the nodes that it is run on.
type File struct {
	Kind Kind
	// Name is the pod of a manifest, as "kube-apiserver" or "etcd-events", or a kubeconfig, as "kubelet" or
	// "scheduler". It is empty for the kubelet's configuration.
	Name    string
	Changes []Change
	// SingleMember accepts that an etcd of fewer than three members is down while one restarts.
	SingleMember bool
	// Revert is set if the edit takes a change back.
	Revert *Revert
}

// Args returns the arguments of the command that makes the edit.
func (f *File) Args() []string { return f.Revert.shorten(f.explicitArgs(), f.HasCommand(), f.RevertID) }

// HasCommand reports whether a revert can be printed as another command than ktriage fix revert.
// That of a service cannot, because its values may be secret.
func (f *File) HasCommand() bool { return f.Kind != Service && hasFlags(f.Changes) }

func (f *File) explicitArgs() []string {
	args := []string{"fix", string(f.Kind)}
	if f.Name != "" {
		args = append(args, f.Name)
	}
	if args = appendChanges(args, f.Changes); f.SingleMember {
		args = append(args, "--"+SingleMemberFlag)
	}
	return args
}

// An Object is an edit of an API object.
type Object struct {
	// Resource is as kubectl takes it: "deployment", "flowschemas.flowcontrol.apiserver.k8s.io".
	Resource        string
	Namespace, Name string
	Changes         []Change
	// Owner is not part of the command. A step with one needs a decision, and says where else to make the change.
	Owner ownership.Owner
	// IsLeftover says that the object's software was uninstalled, so that nothing reverts the edit. It is not part of the command.
	IsLeftover bool
	// IsOfRejectedPods says that the edit makes a workload's pods pass admission. It is not part of the command.
	IsOfRejectedPods bool
	// IsNarrowest says that no other repair gives up less protection, even by hand. It is not part of the command.
	IsNarrowest bool
	// StandsForMore says that this is the Sample of an edit of several objects, all of which need protection from their owner.
	StandsForMore bool
	// Revert is set if the edit takes a change back.
	Revert *Revert
}

// Args returns the arguments of the command that makes the edit.
func (o *Object) Args() []string {
	return o.Revert.shorten(o.explicitArgs(), hasFlags(o.Changes), o.RevertID)
}

func (o *Object) explicitArgs() []string {
	args := []string{"fix", "object", o.Resource}
	if o.Name != "" { // a template may have one value for both
		args[2] += "/" + o.Name
	}
	if o.Namespace != "" {
		args = append(args, "-n", o.Namespace)
	}
	return appendChanges(args, abbreviateRestrictions(o.Resource, o.Changes))
}

// An Op is a kind of change, and the flag that asks for it.
type Op string

// Changes to the component's own container in a manifest.
const (
	SetFlag     Op = "set-flag"     // Name=Value
	RemoveFlag  Op = "remove-flag"  // Name
	RenameFlag  Op = "rename-flag"  // Name=Value, the new name; the flag keeps its value
	SetGate     Op = "set-gate"     // Name=Value, in --feature-gates
	RemoveGate  Op = "remove-gate"  // Name
	SetImage    Op = "set-image"    // Name, the image
	SetLimit    Op = "set-limit"    // Name=Value, as memory=4Gi
	RemoveLimit Op = "remove-limit" // Name
	Mount       Op = "mount"        // Name, a path on the node, read-only and at the same path
	Untab       Op = "untab"        // replaces the tabs that indent lines
	RemoveCopy  Op = "remove-copy"  // Name, another file in the manifests directory that defines the same pod
)

// Changes that complete an edit of a manifest.
const (
	MountWritable Op = "mount-writable" // Name, a directory of the node, at the same path; only that of the audit log may be missing
	JoinFlags     Op = "join-flags"     // writes each argument "--name value" as --name=value
	PairVolumes   Op = "pair-volumes"   // gives each volumeMount that names no volume one
)

// DiscardRunning lets RemoveCopy remove the file that the kubelet runs, although the other one differs.
const DiscardRunning Op = "discard-running"

// UseData starts the only etcd member on the data in Name, a directory of the node, if its --data-dir is on no volume.
const UseData Op = "use-data"

// SetServer sets the server of a kubeconfig's current cluster to Name.
const SetServer Op = "set-server"

// Changes to a field of any document. Name is a path such as spec.containers[name=web].resources.limits.cpu, and
// Value is YAML.
const (
	Set    Op = "set"    // Name=Value
	Remove Op = "remove" // Name
	Append Op = "append" // Name=Value, an item for the list
)

// Delete deletes an object.
const Delete Op = "delete"

// A Change is one part of an edit.
type Change struct {
	Op          Op
	Name, Value string
}

// Operands returns how many of Name and Value the operation takes.
func (o Op) Operands() int {
	switch o {
	case Untab, JoinFlags, PairVolumes, DiscardRunning, Delete, RollBack, Renew, Stop, Pause, LowerCPUWeight, Exited:
		return 0
	case SetFlag, RenameFlag, SetGate, SetLimit, Set, Append, Restore, Remount, PrependFlag, Replace:
		return 2
	case RenamePlugin, SetPlugin, SetInFile:
		return 2
	case SetDirective, SetVariable, SetRuntimeKey, SetNetworkKey:
		return 2
	}
	return 1
}

func appendChanges(args []string, changes []Change) []string {
	for _, c := range changes {
		args = append(args, "--"+string(c.Op))
		if n := c.Op.Operands(); n > 0 {
			args = append(args, strings.Join([]string{c.Name, c.Value}[:n], "="))
		}
	}
	return args
}
