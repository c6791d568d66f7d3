package advice

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// Guarded returns a step with the edit of ktriage fix that does what its shell command does. The step must have been
// built from r. It keeps its command unless the cluster is kubeadm's and the step's nodes are known.
// The step loses the preconditions that the guards of its command check.
func (s Step) Guarded(at command.Place, r checks.Remedy) Step {
	s = s.Given(s.hasGuardFor)
	// A run on a node whose API server is down has no name for the distribution, unless it finds another one's files.
	isKubeadm := cmp.Or(at.Kind.Distribution, cluster.Kubeadm) == cluster.Kubeadm && !at.Kind.Assumed
	if !isKubeadm || s.Action != nil || s.Role != checks.Repair || !s.CanBePasted() {
		return s
	}
	file := equivalentEdit(at, r, s.Line)
	if file == nil {
		return s
	}
	place := s.Place
	if nodes := at.PodNodes[file.Name]; place.Kind == effect.ControlPlaneNode && len(nodes) == 1 {
		place.Nodes, place.Workers = nodes, nil
	}
	local := at
	local.Connection = command.Connection{Plugin: at.Connection.Plugin} // the node's files select the cluster
	line, isPrintable := local.Call(file)
	if !isPrintable || len(place.Nodes) == 0 || !runsAsKubeadmDoes(at, file, place.Nodes) {
		return s
	}
	if file.Kind == edit.CNI {
		s.Cost.Undo = effect.Journal
	}
	if file.Kind == edit.Unit { // its preview refuses any other service
		s = s.Given(func(w effect.When) bool { return w == effect.StoppableJob })
	}
	s.Equivalent = file
	s.Place = place
	s.Line.Text = line.Text
	s.Line.Calls = line.Calls
	s.Line.Fixes = line.Fixes
	s.reach(at)
	return s
}

// hasGuardFor reports whether the step's own action tests a condition before it changes anything.
func (s Step) hasGuardFor(w effect.When) bool {
	_, isEdit := s.Action.(*edit.File)
	switch w {
	case effect.RoomForQuota:
		return isEdit
	case effect.Fragmented:
		return s.Recipe == edit.Defragment
	}
	return false
}

// equivalentEdit returns the edit that does all that a remedy's command does, or nil. line is the rendered command.
func equivalentEdit(at command.Place, r checks.Remedy, line command.Line) *edit.File {
	if file, isFile := r.Equivalent.(*edit.File); isFile {
		return file
	}
	if at.Away && len(line.Calls) == 1 && reflect.DeepEqual(r.Action, command.ReplaceMember()) {
		return &edit.File{Kind: edit.MemberReplacement}
	}
	restart := func(name string) *edit.File { return &edit.File{Kind: edit.RestartComponent, Name: name} }
	template, reloadsUnits := strings.CutPrefix(r.Command, "systemctl daemon-reload && ")
	if reloadsUnits && !r.Then { // its title asks for a correction by hand before the restart
		return nil
	}
	switch template {
	case "{renew-certs}":
		return &edit.File{Kind: edit.Credentials, Changes: []edit.Change{{Op: edit.Renew}}}
	case "{start-kubelet}", "systemctl restart kubelet":
		return restart("kubelet")
	case "systemctl start {unit}", "systemctl restart {unit}":
		if name := strings.TrimSuffix(at.Value("unit"), ".service"); slices.Contains(nodeServices, name) {
			return restart(name)
		}
	}
	for _, name := range line.Restarts {
		if template == "{restart {component}}" || template == "{restart "+name+"}" {
			return restart(name)
		}
	}
	return nil
}

// nodeServices are the systemd services that ktriage fix restarts.
var nodeServices = []string{"kubelet", "containerd", "crio"}

// minimumMembers is the size of an etcd cluster that keeps quorum while one member restarts.
const minimumMembers = 3

// runsAsKubeadmDoes reports whether the programs that an edit restarts on some nodes are where the edit looks for them.
func runsAsKubeadmDoes(at command.Place, file *edit.File, nodes []string) bool {
	components := []cluster.Role{cluster.RoleAPIServer, cluster.RoleControllers, cluster.RoleScheduler}
	isService := func(role cluster.Role) bool { return at.Units[string(role)] != "" }
	switch role := cluster.Role(file.Name); {
	case file.Kind == edit.CNI, file.Kind == edit.Unit: // they restart nothing
		return true
	case file.Kind == edit.MemberReplacement:
		return len(nodes) == 1
	case file.Kind == edit.Credentials:
		isWorker := func(node string) bool {
			return len(at.ControlPlane) > 0 && !slices.Contains(at.ControlPlane, node)
		}
		return !slices.ContainsFunc(components, isService) && !slices.ContainsFunc(nodes, isWorker)
	case role == cluster.RoleEtcd: // in a smaller cluster, the operator must accept the outage
		return !isService(role) && !at.ExternalEtcd && len(at.EtcdNodes) >= minimumMembers
	case slices.Contains(components, role):
		return !isService(role)
	}
	return slices.Contains(nodeServices, file.Name)
}
