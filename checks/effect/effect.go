// Package effect names what a remedy does to a control plane. A report withholds a remedy if the run's evidence
// contradicts the precondition of its effect.
package effect

// A Kind is an effect. The zero value declares none.
type Kind string

// Effects on etcd.
const (
	Restore          Kind = "restore"           // replaces the cluster's data with a snapshot, or with one member's copy
	BootstrapEtcd    Kind = "bootstrap-etcd"    // writes an etcd manifest that lists only its own member
	RemoveMember     Kind = "remove-member"     // takes a member out of the member list
	RebuildMember    Kind = "rebuild-member"    // removes a member, discards its data and joins it again
	ChangeMembership Kind = "change-membership" // any other change of who takes part, such as promoting a learner
	RestartMember    Kind = "restart-member"    // also by changing its flags
	MaintainStore    Kind = "maintain-store"    // compacts, defragments or disarms an alarm
)

// Other effects.
const (
	EditManifest       Kind = "edit-manifest"       // changes or moves a static Pod manifest
	RegenerateManifest Kind = "regenerate-manifest" // overwrites one, which drops the flags that were added by hand
	StopListener       Kind = "stop-listener"       // stops the process that holds a port
	// StartPods starts or restarts the kubelet or the container runtime, or reboots the node. Its static Pods then start.
	StartPods Kind = "start-pods"
	// DeleteObjects deletes API objects that the run itself found, so it does not depend on a confirmed cause.
	DeleteObjects Kind = "delete-objects"
	// Unrelated declares that a dangerous remedy has none of the other effects.
	Unrelated Kind = "unrelated"
)

// LosesData reports whether the effect gives up an etcd member or its data. The planner offers such a remedy only with
// evidence that the data is lost already.
func (k Kind) LosesData() bool { return k == Restore || k == RemoveMember || k == RebuildMember }

// All lists the effects.
func All() []Kind {
	return []Kind{
		Restore, BootstrapEtcd, RemoveMember, RebuildMember, ChangeMembership, RestartMember, MaintainStore,
		EditManifest, RegenerateManifest, StopListener, StartPods, DeleteObjects, Unrelated,
	}
}
