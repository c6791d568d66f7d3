package edit

import "slices"

// RestartComponent is the kind of an edit that restarts a program on a node, and changes no file. Its Name is a static
// pod of the control plane, "kubelet", "containerd" or "crio". With the change [Exited] it has no name.
const RestartComponent Kind = "restart"

// Exited restarts only the components whose containers have exited, and wait in the kubelet's back-off.
const Exited Op = "exited"

// EndBackOff returns the action that starts those components.
func EndBackOff() *File { return &File{Kind: RestartComponent, Changes: []Change{{Op: Exited}}} }

// OnlyHastens reports whether an action changes no setting, and only ends a wait that would also end by itself.
func OnlyHastens(action Action) bool {
	switch a := action.(type) {
	case *Retry:
		return true
	case *File:
		return slices.Contains(a.Changes, Change{Op: Exited})
	}
	return false
}
