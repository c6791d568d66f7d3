package interpret

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Measurement is the entry under which a tool's result is reported.
type Measurement string

// The measurements.
const (
	SlowFsync   Measurement = "disk-fio-slow"
	SlowWrites  Measurement = "disk-iostat-slow"
	QueuedByAPF Measurement = "apf-dump-waiting"

	UnitStopped   Measurement = "systemctl-stopped"
	MemberStopped Measurement = "systemctl-member-stopped"
	UnitFailed    Measurement = "systemctl-failed"
	UnitStuck     Measurement = "systemctl-starting"
	DiskFull      Measurement = "df-full"
	DiskLow       Measurement = "df-low"
	DiskHigh      Measurement = "df-high"
	MemoryLow     Measurement = "free-low"

	ServiceExits    Measurement = "service-exits"
	UnitRestarted   Measurement = "systemctl-restarted"
	PodRestarts     Measurement = "status-restarts"
	LogRequestsFail Measurement = "kubelet-log-requests"
)

// startingPod is the age up to which a pod may be Pending or ContainerCreating.
const startingPod = 100 * time.Second

// matchState classifies an object's state by its fields, and searches only what
// Kubernetes wrote for known errors. It returns that text as a line.
func (s *Scanner) matchState(by Emitter, l logline.Line) *logline.Line {
	st := l.State
	l.Text = strings.TrimSpace(st.Condition+" "+st.Reason) + ": " + st.Message
	s.match(by, l.Text)
	s.matches = slices.DeleteFunc(s.matches, func(m Match) bool { return st.Kind == "node" && m.Entry.Has(Relayed) })
	classify := phaseEntry
	if st.Condition != "" {
		classify = conditionEntry
	}
	if id, names := classify(st); id != "" {
		m := Match{Entry: Lookup(id), Entities: names, matched: st.Condition}
		m.findEntities(l.Text, lowerASCII(l.Text))
		s.matches = append(s.matches, m)
	}
	return &l
}

func oneOf(s string, values ...string) bool { return slices.Contains(values, s) }

func conditionEntry(s *logline.State) (id string, entities map[string]string) {
	degraded := s.Status == "True" && oneOf(s.Condition, "Degraded", "NodeDegraded", "RenderDegraded")
	unavailable := s.Status == "False" && s.Condition == "Available"
	state := s.Condition + "=" + s.Status
	switch {
	case s.Kind == "apiservice" && unavailable:
		return "status-api-service-unavailable", map[string]string{"service": s.Name}
	case s.Kind == "machineconfigpool" && degraded:
		return "operator-pool-degraded", map[string]string{"state": state}
	case s.Kind != "clusteroperator" || !degraded && !unavailable:
		return "", nil
	case oneOf(s.Name, "etcd", "kube-apiserver", "network", "dns"):
		return "operator-control-plane-degraded", map[string]string{"operator": s.Name, "state": state}
	}
	return "operator-degraded", map[string]string{"operator": s.Name, "state": state}
}

func phaseEntry(s *logline.State) (id string, entities map[string]string) {
	reason := strings.TrimPrefix(s.Reason, "Init:")
	process := string(StaticPodOf(s.Namespace, s.Name))
	switch {
	case reason == "OOMKilled":
		return "status-oom-killed", nil
	case s.Kind == "pod" && process != "" && oneOf(s.Reason, "CrashLoopBackOff", "Error", "Exited"):
		return "status-control-plane-crashing", map[string]string{"pod": s.Name, "process": process}
	case reason == "CrashLoopBackOff" && strings.Contains(s.Message, "restarting failed container"):
		return "", nil // the kubelet's message has an entry of its own
	case oneOf(reason, "CrashLoopBackOff", "Error", "RunContainerError", "StartError", "ContainerCannotRun"):
		return "status-crashing", map[string]string{"namespace": s.Namespace, "pod": s.Name}
	case strings.HasPrefix(reason, "OutOf"), oneOf(reason, "SysctlForbidden", "NodeAffinity", "NodePorts", "AppArmor",
		"UnexpectedAdmissionError", "TopologyAffinityError", "SMTAlignmentError", "PodOSNotSupported"):
		return "status-rejected-by-kubelet", map[string]string{"reason": reason}
	case reason == "Evicted":
		return "status-evicted", nil
	case reason == "Terminating":
		return "status-terminating", nil
	case s.Kind == "persistentvolumeclaim" && oneOf(reason, "Pending", "Lost"):
		return "status-claim-unbound", nil
	case s.Kind == "certificatesigningrequest" && reason == "Pending" && s.KubeletWaits:
		return "status-client-csr-pending", nil
	case s.Kind == "certificatesigningrequest" && reason == "Pending":
		return "status-csr-pending", map[string]string{"signer": s.Signer}
	case !s.PodRow, oneOf(reason, "Pending", "ContainerCreating") && s.Age >= 0 && s.Age < startingPod:
		return "", nil
	case reason == "Pending":
		return "status-pending", nil
	case oneOf(reason, "ContainerCreating", "CreateContainerError", "CreateContainerConfigError"):
		return "status-not-starting", map[string]string{"state": reason}
	case strings.HasSuffix(reason, "HookError"), oneOf(reason, "InvalidImageName", "ErrImageNeverPull",
		"ImageInspectError", "ContainerStatusUnknown", "Unknown", "NodeLost", "DeadlineExceeded", "Failed"):
		return "status-other-failure", map[string]string{"state": reason}
	}
	return "", nil
}

// StaticPodOf returns the control-plane program that a pod runs, or "".
func StaticPodOf(namespace, name string) Emitter {
	for _, program := range []Emitter{Etcd, APIServer, Scheduler, Controllers} {
		if oneOf(namespace, "", "kube-system") && strings.HasPrefix(name, string(program)+"-") {
			return program
		}
	}
	return ""
}
