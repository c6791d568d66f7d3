package host

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
)

// A Resource is one that the processes of a node share.
type Resource int

// The resources.
const (
	Disk Resource = iota
	CPU
	Network
	// EtcdBackend is taken by whatever defragments it.
	EtcdBackend
)

// A Taker is the pod, unit or process outside the control plane that takes most of a resource.
type Taker struct {
	user     host.User
	resource Resource
	does     string
	process  string // see pausable
	// isSibling is set if it shares its systemd slice with the control plane. Only then can a CPU weight help.
	isSibling bool
}

// The rates per second from which a user can be a taker (project defaults).
var takes = map[Resource]float64{Disk: 1 << 20, CPU: 0.25, Network: 256 << 10}

// TakerOf returns the user of a resource that has more of it than any control-plane component.
func TakerOf(u host.Usage, r Resource) (Taker, bool) {
	if r == EtcdBackend {
		return maintainerIn(u)
	}
	amount := func(x host.User) float64 {
		switch {
		case r == CPU:
			return x.CPU
		case r == Network:
			return float64(x.Traffic())
		case x.OnOtherDisk():
			return 0
		}
		return float64(x.Bytes())
	}
	// The processes of one pod or unit count together, and the busiest names them.
	totals, busiest := map[host.User]float64{}, map[host.User]host.User{}
	var top host.User
	for _, x := range slices.SortedStableFunc(slices.Values(u.Users), func(a, b host.User) int { return cmp.Compare(amount(b), amount(a)) }) {
		key := host.User{Owner: x.Owner}
		if x.Pod == "" && !program.IsOwnService(x.Unit) {
			key.Name = x.Name
		}
		totals[key] += amount(x)
		if busiest[key].Name == "" {
			busiest[key] = x
		}
		if totals[key] > totals[top] {
			top = key
		}
	}
	user, rate := busiest[top], totals[top]/u.Seconds
	if u.Seconds == 0 || rate < takes[r] || isControlPlane(user) {
		return Taker{}, false
	}
	process := pausable(user)
	user.PID, user.ParentPID, user.Brief = cmp.Or(user.PID, user.ParentPID), 0, false
	does := map[Resource]string{
		Disk: "reads and writes " + checks.Bytes(int64(rate)) + "/s", CPU: fmt.Sprintf("is the largest CPU consumer, at %.1f cores", rate), Network: "transfers " + checks.Bytes(int64(rate)) + "/s",
	}[r]
	if r == Disk && user.Read < user.Written/10 {
		does = "writes " + checks.Bytes(int64(rate)) + "/s"
	}
	return Taker{user, r, does, process, holdsControlPlane(user.Slice, u.Users)}, true
}

func maintainerIn(u host.Usage) (Taker, bool) {
	for _, user := range u.Users {
		if user.MaintainsEtcd() && !isControlPlane(user) {
			return Taker{user: user, resource: EtcdBackend, does: "ran at the same time"}, true
		}
	}
	return Taker{}, false
}

// isControlPlane includes ktriage, and what runs the pods.
func isControlPlane(u host.User) bool {
	isPod := func(r host.Role) bool { return strings.HasPrefix(u.Pod, "kube-system/"+string(r)+"-") }
	name := cmp.Or(u.Name, strings.TrimSuffix(u.Unit, ".service"))
	return host.Listener{Name: name}.IsControlPlane() || host.RoleOf(name) != "" || slices.ContainsFunc(host.Components, isPod) ||
		strings.HasPrefix(name, "ktriage") || name == "kubectl-ktriage"
}

// holdsControlPlane reports whether a slice holds the node's etcd and API server, as far as it runs them.
//
// The kernel divides a cgroup's CPU time among its children by their weights (cgroup-v2.rst, "Weights"). The kubelet puts all pods
// below kubepods, which is beside system.slice. So the weight of a service does not change what a static pod gets.
func holdsControlPlane(slice string, users []host.User) bool {
	isFound := false
	for _, u := range users {
		name := cmp.Or(u.Name, strings.TrimSuffix(u.Unit, ".service"))
		runs := func(r host.Role) bool { return r.Runs(name) || strings.HasPrefix(u.Pod, "kube-system/"+string(r)+"-") }
		if !slices.ContainsFunc([]host.Role{host.Etcd, host.APIServer, host.K3s, host.Kubelite}, runs) {
			continue
		}
		if u.Slice == "" || u.Slice != slice {
			return false
		}
		isFound = true
	}
	return isFound
}

// Name is the pod or the service, with its busiest process, or else that process.
func (t Taker) Name() string {
	owner := ""
	if t.user.Pod != "" {
		owner = "pod " + t.user.Pod
	} else if program.IsOwnService(t.user.Unit) {
		owner = t.user.Unit
	}
	switch {
	case owner == "":
		return who(t.user, "")
	case t.user.Name == "":
		return owner
	}
	return owner + " (process " + t.user.Name + ")"
}

// String says who takes how much.
func (t Taker) String() string { return t.Name() + " " + t.does }

// Unit returns its own service, or "".
func (t Taker) Unit() string {
	if t.user.Pod == "" && program.IsOwnService(t.user.Unit) {
		return t.user.Unit
	}
	return ""
}

// StoppablePod returns the pod that takes the disk, as namespace/name. It returns "" for a pod on which the cluster may depend.
func (t Taker) StoppablePod() string {
	namespace, _, isNamed := strings.Cut(t.user.Pod, "/")
	if t.resource != Disk || !isNamed || namespace == "kube-system" || program.MustKeepRunning(t.user.Pod, t.user.Name) || program.MustNotPause(t.user.Name) {
		return ""
	}
	return t.user.Pod
}

// Remedy takes the load off a node, and needs the value {unit}. It has no command that stops a service which may be
// the cluster's datastore, its storage or the node's network. It limits, pauses or stops only a job, and never a daemon.
func (t Taker) Remedy(node string) checks.Remedy {
	r := checks.Remedy{Title: "stop or slow down the competing process", Risk: checks.Disruptive, Where: effect.Node, On: node, Unless: "the cluster depends on that process"}
	switch {
	case t.resource == EtcdBackend:
		r.If, r.Unless = "that process is what starts the defragmentations", ""
		r.Title = "make the process named in the evidence defragment less often"
		if t.Unit() != "" {
			r.Title = "make {unit} defragment less often"
		}
		r.Title += "; it should defragment only one member at a time"
	case t.user.Pod != "":
		r.Title = "move the competing pod's workload off the node, or give that workload resource limits"
	case t.resource == Disk && t.process != "":
		// The name is tested, because another process may have the PID by then.
		r.Title = fmt.Sprintf("pause the process %s with PID %d; before it continues, give it another disk or an I/O limit", t.process, t.user.PID)
		r.Command = fmt.Sprintf("grep -qx %s /proc/%d/comm && kill -STOP %[2]d", t.process, t.user.PID)
		r.Cost = effect.Cost{GivesUp: "that process's work until it continues"}.UndoneBy(fmt.Sprint("kill -CONT ", t.user.PID))
	case t.Unit() == "":
	case t.resource == Network, program.MustKeepRunning(t.Unit(), t.user.Name):
		r.Title = "stop {unit} or slow it down"
	case t.resource == CPU && (t.user.Starter == host.ByTimer || t.user.Starter == host.ByHand):
		r.Title, r.Command = "limit {unit} to a fifth of a core until the next boot", "systemctl set-property --runtime {unit} CPUQuota=20%"
		r.Equivalent = t.edit(edit.Change{Op: edit.LimitCPU, Name: "20%"})
		r.Cost.GivesUp = "some of that service's throughput"
	case t.resource == CPU && !t.isSibling: // a limit would stall the processes that wait for it, as all do for an on-access scanner
		r.Title, r.Unless = "give {unit} less work, or give the node more CPUs", ""
	case t.resource == CPU:
		r.Title, r.Command = "lower the CPU weight of {unit} until the next boot", "systemctl set-property --runtime {unit} CPUWeight="+program.LowCPUWeight
		r.Equivalent = t.edit(edit.Change{Op: edit.LowerCPUWeight})
		r.Unless, r.Cost.GivesUp = "", "some of that service's throughput while the CPUs are busy"
	case t.user.Starter == host.BySystem, t.user.Starter == host.ByHand && program.MustNotPause(t.user.Name):
		r.Title = "give {unit} another disk or an I/O limit"
	case t.user.Starter == host.ByHand: // a stop would delete the unit
		r.Title, r.Command = "pause {unit}; before it continues, give it another disk or an I/O limit", "systemctl kill --signal=STOP {unit}"
		r.Equivalent = t.edit(edit.Change{Op: edit.Pause})
		r.Cost = effect.Cost{GivesUp: "this service's work until it continues"}.UndoneBy("systemctl kill --signal=CONT " + t.Unit())
	default:
		r.Title, r.Command = "stop {unit}; before it runs again, give it another disk or an I/O limit", "systemctl stop {unit}"
		r.Equivalent = t.edit(edit.Change{Op: edit.Stop})
		r.Cost = effect.Cost{GivesUp: "this service's work until it is started again", Undo: "start the service again"}
		r.When, r.Unless = effect.StoppableJob, ""
	}
	return r
}

func (t Taker) edit(c edit.Change) *edit.File {
	return &edit.File{Kind: edit.Unit, Name: t.Unit(), Changes: []edit.Change{c}}
}
