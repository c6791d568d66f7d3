package operator

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A State says how far a pod has got.
type State int

// The states. Of several pods, the one whose state comes first is examined.
const (
	Ready         State = iota
	Crashing            // a container keeps exiting, or was just OOM-killed; the pod may be Ready in between
	CannotStart         // the kubelet cannot pull an image or create a container
	NotReady            // its containers run
	Unschedulable       // no node has room for it
	Starting            // nothing has failed yet
)

// A Pod is the state of a controller's pod.
type Pod struct {
	Namespace, Name, Node string
	ServiceAccount        string
	State                 State
	IsReady               bool
	IsHolder              bool   // of the lead's Lease
	FollowsRestart        bool   // it was created by a rollout restart in the last half hour
	Reason, Message       string // why it is unschedulable or cannot start
	Container             Container
}

// A Container is the one that fails, or else the one that does the controller's work.
type Container struct {
	Name        string
	IsInit      bool
	Running     bool
	Restarts    int
	Exit        *Exit // the last one; nil if it has never exited
	MilliCPU    int64 // its limit; 0 if it has none
	MemoryBytes int64 // likewise
}

// An Exit is the end of a container's run.
type Exit struct {
	Code      int
	OOMKilled bool
	Ago       time.Duration
}

// podsFact lists the pods of the lead's workload, and chooses one.
func podsFact(lead Lead, workload *collectors.Fact[Workload]) *collectors.Fact[Examination] {
	return &collectors.Fact[Examination]{
		ID:    "operator.pods " + lead.ID(),
		Needs: []collectors.Any{workload},
		Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
			w, gap := workload.One(s)
			if gap != nil {
				return nil, gap
			}
			if lead.podsPath(w) == "" {
				return nil, errNoWorkload
			}
			return []collectors.Target{everything}, nil
		},
		Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
			w, _ := workload.One(s)
			return []collectors.Request{collectors.ListOf(lead.podsPath(w))}
		},
		Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Examination] {
			w, _ := workload.One(s)
			var pods []*corev1.Pod
			return collectors.Folder[Examination]{
				Add: func(_ int, o objects.Object) {
					p, ok := o.(*corev1.Pod)
					if ok && p.DeletionTimestamp == nil && p.Status.Phase != corev1.PodSucceeded && p.Status.Phase != corev1.PodFailed {
						pods = append(pods, p.DeepCopy())
					}
				},
				Done: func(rs []collectors.Answered) (Examination, error) {
					return lead.examine(w, pods, cmp.Or(rs[0].Date, s.At))
				},
			}
		},
	}
}

var errNoWorkload = collectors.Gapf(collectors.Absent, "no workload or pod was found for the controller")

// podsPath is the list of the controller's pods, or "" if nothing selects them.
func (l Lead) podsPath(w Workload) string {
	path := "/api/v1/namespaces/" + url.PathEscape(cmp.Or(w.Namespace, l.Namespace)) + "/pods?"
	if selector := cmp.Or(w.selector, l.Selector); selector != "" {
		return path + "labelSelector=" + url.QueryEscape(selector)
	}
	if l.HolderIsPod {
		return path + "fieldSelector=" + url.QueryEscape("metadata.name="+l.Holder)
	}
	return ""
}

// examine chooses the Lease's holder, or else a pod that is Ready. A replica that fails beside a Ready one explains nothing.
func (l Lead) examine(w Workload, all []*corev1.Pod, now time.Time) (Examination, error) {
	x := Examination{Workload: w, Pods: len(all), at: now}
	var pods []Pod
	for _, o := range all {
		p := l.podOf(o, now)
		if pods = append(pods, p); p.IsReady {
			x.Ready++
		}
		if p.Node != "" {
			x.Nodes = append(x.Nodes, p.Node)
		}
	}
	if len(pods) == 0 && w.Name == "" {
		return x, errNoWorkload
	}
	if len(pods) == 0 {
		return x, nil
	}
	first := func(is bool) int {
		if is {
			return 0
		}
		return 1
	}
	chosen := slices.MinFunc(pods, func(a, b Pod) int {
		return cmp.Or(first(a.IsHolder)-first(b.IsHolder), first(a.IsReady)-first(b.IsReady), cmp.Compare(a.State, b.State), cmp.Compare(a.Name, b.Name))
	})
	if x.Pod = &chosen; w.Name == "" {
		x.Workload = Workload{Ref: condition.Ref{Kind: condition.RefPod, Namespace: chosen.Namespace, Name: chosen.Name}, Want: len(pods)}
	}
	return x, nil
}

func (l Lead) podOf(o *corev1.Pod, now time.Time) Pod {
	p := Pod{Namespace: o.Namespace, Name: o.Name, Node: o.Spec.NodeName, ServiceAccount: cmp.Or(o.Spec.ServiceAccountName, "default"), State: Starting}
	if restarted, err := time.Parse(time.RFC3339, o.Annotations["kubectl.kubernetes.io/restartedAt"]); err == nil {
		p.FollowsRestart = now.Sub(restarted) < 30*time.Minute
	}
	p.IsHolder = l.Holder != "" && (l.Holder == o.Name || (o.Spec.HostNetwork && l.Holder == o.Spec.NodeName))
	for _, c := range o.Status.Conditions {
		p.IsReady = p.IsReady || (c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue)
		if c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable {
			p.State, p.Message = Unschedulable, quotation(c.Message)
			return p
		}
	}
	main := l.mainContainer(o)
	statuses := slices.Concat(o.Status.InitContainerStatuses, o.Status.ContainerStatuses)
	for _, status := range statuses {
		c := containerOf(o, status, now)
		hasRecovered := l.IsRenewed && c.Running // only its present log can show otherwise
		switch waiting := status.State.Waiting; {
		case waiting != nil && !slices.Contains(ordinaryWaits, waiting.Reason):
			p.State, p.Container, p.Reason, p.Message = CannotStart, c, waiting.Reason, quotation(waiting.Message)
			return p
		case c.isCrashing() && !hasRecovered && (status.Name == main || !status.Ready):
			p.State, p.Container = Crashing, c
			return p
		case status.Name == main:
			p.Container = c
		}
	}
	switch {
	case p.IsReady:
		p.State = Ready
	case p.Container.Running:
		p.State = NotReady
	}
	return p
}

// ordinaryWaits are the reasons for which a container waits although the kubelet can start it.
var ordinaryWaits = []string{"", "ContainerCreating", "PodInitializing", "CrashLoopBackOff"}

// proxies are the usual sidecars, which some charts list before the controller's own container.
var proxies = []string{"kube-rbac-proxy", "istio-proxy", "linkerd-proxy"}

// mainContainer returns the container that does the controller's work. Each sidecar of a CSI driver has its own Lease:
// that of csi-attacher is external-attacher-leader-DRIVER.
func (l Lead) mainContainer(o *corev1.Pod) (name string) {
	for _, c := range o.Spec.Containers {
		if role, ok := strings.CutPrefix(c.Name, "csi-"); ok && strings.Contains(l.Lease, role) {
			return c.Name
		}
		if name == "" && !slices.Contains(proxies, c.Name) {
			name = c.Name
		}
	}
	return name
}

func containerOf(o *corev1.Pod, status corev1.ContainerStatus, now time.Time) Container {
	c := Container{Name: status.Name, Running: status.State.Running != nil, Restarts: int(status.RestartCount)}
	if t := cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated); t != nil {
		c.Exit = &Exit{Code: int(t.ExitCode), OOMKilled: t.Reason == "OOMKilled", Ago: max(0, now.Sub(t.FinishedAt.Time))}
	}
	for i, spec := range slices.Concat(o.Spec.InitContainers, o.Spec.Containers) {
		if spec.Name == c.Name {
			c.IsInit = i < len(o.Spec.InitContainers)
			c.MilliCPU, c.MemoryBytes = spec.Resources.Limits.Cpu().MilliValue(), spec.Resources.Limits.Memory().Value()
		}
	}
	return c
}

// isCrashing reports whether the container's last exit describes its present trouble. One restart of a container that runs again does not.
func (c Container) isCrashing() bool {
	switch {
	case c.Exit == nil, c.IsInit && c.Exit.Code == 0:
		return false
	case !c.Running:
		return true
	}
	return c.Exit.Ago < lastwords.Recently/2 && (c.Restarts > 1 || c.Exit.OOMKilled)
}
