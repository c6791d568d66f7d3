package recovery

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// Advice is a remedy that a report is about to suggest.
type Advice struct {
	Effect effect.Kind
	// Guarded says that it runs a ktriage recipe, which checks the invariants again on fresh facts.
	Guarded bool
	// FollowsRepair says that it completes an earlier step, which may bring etcd back.
	FollowsRepair bool
	// Continues says that it belongs to the problem that reports the unfinished recovery.
	Continues bool
	// StartsEmptyEtcd says that it may start the etcd of RunEvidence.StartsEmpty.
	StartsEmptyEtcd bool
	// Rejoins says that it belongs to the problem that reports the split, and names the side to join.
	Rejoins bool
	// Loss is the decision of [ReviewLoss], for an effect that loses data.
	Loss Loss
}

// RunEvidence is what a run observed, as far as it bears on the remedies of one problem. A zero field was not
// observed and contradicts nothing. Strings are clauses that complete "because …".
type RunEvidence struct {
	Unfinished bool // a recovery stopped halfway
	Split      bool // the members form more than one cluster
	// Emptied says that a member started without the cluster's data, and EmptiedElsewhere that it is not the problem's.
	Emptied, EmptiedElsewhere bool
	// StartsEmpty is the node whose stopped etcd has lost its data and would create a new cluster. NoManifest says that
	// its kubelet would not start it.
	StartsEmpty string
	NoManifest  bool
	// DataDirAssumed says that only the default data directory was found empty there, and etcd may use another.
	DataDirAssumed bool

	Quorum     string // shows that a majority of the members works
	QuorumLost bool
	Members    int      // how many are known, from any source
	Voters     int      // how many vote, if the member list is known to be complete
	Down       []string // the voters that are down
	// Alone says that a member gave no member list, and nothing points to another. Stopped says that it does not run.
	Alone, Stopped bool

	// The remaining fields are about the member or the process that the problem names.
	Member      string // empty if it names none
	ListsItself bool   // its --initial-cluster has no other member
	Obstacle    string // keeps any etcd from starting on its node
	Setting     string // a flag that its data or credentials depend on, and that kubeadm does not set by default
	Listener    string // shows that the control plane itself holds the port
}

// A Veto is the reason to withhold a remedy.
type Veto struct {
	What, Why string
	Instead   checks.Remedy // zero if the problem's other remedies suffice
	// OnlyByHand says that the recipe for the same repair removes the danger.
	OnlyByHand bool
	// Loss is set if the veto is that of [ReviewLoss].
	Loss *Loss
}

// ReviewAdvice returns the veto against a remedy whose precondition the evidence contradicts.
func ReviewAdvice(a Advice, e RunEvidence) (v Veto, vetoed bool) {
	if a.StartsEmptyEtcd {
		v = Veto{What: "a repair that lets etcd start on " + e.StartsEmpty, Why: "its data is missing, and it would create an empty cluster"}
		if e.DataDirAssumed {
			v.Why, v.Instead = "its default data directory has no data, so it may create an empty cluster", findDataFirst
		}
		return v, true
	}
	what, gated := effectNames[a.Effect]
	switch {
	case !gated:
	case a.Effect == effect.StopListener:
		v = Veto{Why: e.Listener, Instead: leaveListener}
	case e.Unfinished && !a.Continues:
		v = Veto{Why: "an etcd recovery is unfinished"}
	case a.Effect == effect.RegenerateManifest:
		v = Veto{Why: e.Setting, Instead: copyManifest}
	case a.Effect == effect.EditManifest, a.Continues:
	// A stray member of another cluster must not keep this one from being compacted or reconfigured.
	case e.Split && !a.Rejoins && a.Effect != effect.MaintainStore && a.Effect != effect.RestartMember:
		v = Veto{Why: "the members form more than one cluster", Instead: compareClusters}
	default:
		v = e.reviewEtcdAdvice(a)
		// A member that rejoins is shown to be in another cluster, which no gentler repair ends.
		if (v.Why == "" || v.OnlyByHand) && a.Loss.Objection != "" && !a.Rejoins {
			v = Veto{Why: a.Loss.Objection, Loss: &a.Loss}
		}
	}
	if v.What = what; v.OnlyByHand {
		v.What += " by hand"
	}
	return v, v.Why != ""
}

func (e RunEvidence) reviewEtcdAdvice(a Advice) Veto {
	switch a.Effect {
	case effect.Restore:
		// A sole member that started empty elects itself. That quorum holds none of the cluster's data.
		if e.Quorum != "" && (!e.Emptied || e.Members > 1) {
			return Veto{Why: "etcd has quorum: " + e.Quorum}
		}
	case effect.BootstrapEtcd:
		if e.Members > 1 {
			return Veto{Why: "it would list only this member, and there are others", Instead: copyEtcdManifest}
		}
	case effect.RestartMember:
		if len(e.Down) > 0 && !e.QuorumLost && e.costsQuorum(e.Voters) {
			return Veto{Why: "etcd would lose quorum; down: " + checks.List(e.Down, 3)}
		}
	case effect.MaintainStore: // by hand, a member can be defragmented without quorum
		if a.Guarded && !a.FollowsRepair && (e.QuorumLost || e.Stopped) {
			return Veto{Why: "etcd has no quorum"}
		}
	case effect.RemoveMember:
		return Veto{Why: e.againstRemoval()}
	case effect.RebuildMember:
		switch why := e.againstRemoval(); {
		case why != "":
			return Veto{Why: why}
		case e.EmptiedElsewhere:
			return Veto{Why: "the etcd that it would join started empty"}
		case e.Obstacle != "":
			return Veto{Why: "its replacement cannot start: " + e.Obstacle}
		case e.ListsItself && !a.Guarded:
			return Veto{Why: "its --initial-cluster lists only itself, so without its data it would start a second cluster", OnlyByHand: true}
		}
	}
	return Veto{}
}

func (e RunEvidence) againstRemoval() string {
	switch {
	case e.Voters == 1 && e.Members == 1:
		return "it is the only member"
	case e.Alone:
		return "no other member is known (if there is one, pass it in --etcd-endpoints)"
	case e.QuorumLost:
		return "etcd has no quorum to change its membership"
	case e.Member != "" && len(e.Down) > 0 && e.costsQuorum(e.Voters-1):
		return fmt.Sprintf("etcd would lose quorum without %s; down: %s", e.Member, checks.List(e.Down, 3))
	}
	return ""
}

// costsQuorum reports whether stopping the member leaves fewer than a majority of so many voters.
func (e RunEvidence) costsQuorum(voters int) bool {
	return e.Voters > 0 && !slices.Contains(e.Down, e.Member) && e.Voters-len(e.Down)-1 < voters/2+1
}

// effectNames holds the effects that have a precondition.
var effectNames = map[effect.Kind]string{
	effect.Restore:            "restoring a snapshot",
	effect.BootstrapEtcd:      "regenerating the etcd manifest",
	effect.RemoveMember:       "removing a member",
	effect.RebuildMember:      "rebuilding a member",
	effect.ChangeMembership:   "changing the membership",
	effect.RestartMember:      "restarting a member",
	effect.MaintainStore:      "etcd maintenance",
	effect.EditManifest:       "editing a manifest",
	effect.RegenerateManifest: "regenerating the manifest",
	effect.StopListener:       "freeing the port",
	effect.DeleteObjects:      "deleting objects",
}

// The remedies that take the place of withheld ones.
var (
	findDataFirst = checks.Remedy{
		Title:   "read how to find or restore etcd's data before etcd starts, because its default data directory has no data",
		Command: "ktriage explain host-etcd-data-lost",
		Risk:    checks.ReadOnly, Role: checks.Repair,
	}
	compareClusters = checks.Remedy{
		Title:   "read how to rejoin the members without losing the newer data",
		Command: "ktriage explain etcd-split-brain",
		Risk:    checks.ReadOnly,
	}
	copyManifest = checks.Remedy{
		Title: "copy the manifest, and the files that its flags name, from a control-plane node that has that flag; " +
			"change only the node's name and address",
		Risk: checks.Disruptive,
	}
	copyEtcdManifest = checks.Remedy{
		Title: "copy the etcd manifest from another control-plane node; put in this node's name and address, " +
			"list every member in --initial-cluster and set --initial-cluster-state=existing",
		Risk: checks.Disruptive,
	}
	leaveListener = checks.Remedy{
		Title:   "leave the listener running, and find what starts a second copy: a duplicate manifest, a unit or another distribution",
		Command: "ps -eo pid,ppid,etime,cgroup:60,comm | grep -E 'kube|etcd|k3s|rke2|k0s'",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	}
)
