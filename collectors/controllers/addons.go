package controllers

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/objects"
)

// An AddOn is a workload in one of the cluster's own namespaces that lacks ready pods.
type AddOn struct {
	ID          string // namespace/name
	Selector    string
	Ready, Want int
}

// maxAddOns bounds, for each kind, the workloads whose pods are listed.
const maxAddOns = 5

// lacks notes a workload whose pods are worth a look.
func (l *Loop) lacks(o objects.Object, selector *metav1.LabelSelector, ready, want int32) {
	if !system(o.GetNamespace()) || ready >= want || len(l.AddOns) == maxAddOns {
		return
	}
	if s, err := metav1.LabelSelectorAsSelector(selector); err == nil && s.String() != "" {
		l.AddOns = append(l.AddOns, AddOn{id(o), strings.Clone(s.String()), int(ready), int(want)})
	}
}

// Target is that of the add-on's findings.
func (a AddOn) Target() collectors.Target {
	return collectors.Target{Component: collectors.Controllers, Name: a.ID}
}

// A Crash is the pods of a workload that have a container in a crash loop, and the one that has restarted most.
type Crash struct {
	Pods           int
	Nodes          []string // the first few
	Pod, Container string
	Restarts       int
	Reason         string // of its last exit: "Error", "OOMKilled"
	ExitCode       int
	Running        bool // it has been started again, and is not ready
	// OOMKilled maps each container that is not ready since an OOM kill to its memory limit in bytes, which is 0 if it has none.
	// One such kill counts, although Pods does not count it yet.
	OOMKilled map[string]int64
}

// Crashes are the facts about the pods of one kind of add-on. They make no request while all add-ons are ready.
type Crashes struct {
	Pods *collectors.Fact[Crash]
	Logs *collectors.Fact[lastwords.Tail]
}

// The crashes of each kind.
var (
	DeploymentCrashes = crashesOf(Deployments, "Deployment")
	DaemonSetCrashes  = crashesOf(DaemonSets, "DaemonSet")
)

// crashLoop is the number of restarts from which a container that is not ready has not just raced its dependencies.
const crashLoop = 2

// add counts a pod if one of its containers keeps exiting.
func (c *Crash) add(p *corev1.Pod) {
	if p.DeletionTimestamp != nil || p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded {
		return
	}
	c.addOOMKills(p)
	for _, st := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		exit := cmp.Or(st.State.Terminated, st.LastTerminationState.Terminated)
		// Unknown is how the kubelet reports a container that it lost in a reboot.
		if st.Ready || st.RestartCount < crashLoop || exit == nil || exit.Reason == "Unknown" || st.State.Waiting == nil && exit.ExitCode == 0 {
			continue
		}
		const mostNodes = 10
		if c.Pods++; len(c.Nodes) < mostNodes && !slices.Contains(c.Nodes, p.Spec.NodeName) {
			c.Nodes = append(c.Nodes, strings.Clone(p.Spec.NodeName))
		}
		if int(st.RestartCount) > c.Restarts {
			c.Pod, c.Container, c.Restarts = strings.Clone(p.Name), strings.Clone(st.Name), int(st.RestartCount)
			c.Reason, c.ExitCode, c.Running = collectors.OneLine(exit.Reason, 40), int(exit.ExitCode), st.State.Running != nil
		}
		return
	}
}

func (c *Crash) addOOMKills(p *corev1.Pod) {
	for _, st := range p.Status.ContainerStatuses {
		exit := cmp.Or(st.State.Terminated, st.LastTerminationState.Terminated)
		i := slices.IndexFunc(p.Spec.Containers, func(spec corev1.Container) bool { return spec.Name == st.Name })
		if st.Ready || exit == nil || exit.Reason != "OOMKilled" || i < 0 {
			continue
		}
		if c.OOMKilled == nil {
			c.OOMKilled = map[string]int64{}
		}
		c.OOMKilled[strings.Clone(st.Name)] = max(c.OOMKilled[st.Name], p.Spec.Containers[i].Resources.Limits.Memory().Value())
	}
}

func crashesOf(workloads *collectors.Fact[Loop], kind string) Crashes {
	pods := &collectors.Fact[Crash]{
		ID:    workloads.ID + "-crashing",
		Doc:   "the crash-looping pods of each " + kind + " in a system namespace that lacks ready pods",
		Needs: []collectors.Any{workloads},
		Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
			l, _ := workloads.One(s) // its gap is reported by its check
			for _, a := range l.AddOns {
				t := a.Target()
				namespace, _, _ := strings.Cut(a.ID, "/")
				t.Addr = "kube:/api/v1/namespaces/" + url.PathEscape(namespace) + "/pods?labelSelector=" + url.QueryEscape(a.Selector)
				out = append(out, t)
			}
			return out, nil
		},
		Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: t.Addr}}
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Crash] {
			var c Crash
			return collectors.Folder[Crash]{
				Add:  func(_ int, o objects.Object) { c.add(o.(*corev1.Pod)) },
				Done: func([]collectors.Answered) (Crash, error) { return c, nil },
			}
		},
	}
	logs := &collectors.Fact[lastwords.Tail]{
		ID:    workloads.ID + "-exits",
		Doc:   "the last log lines of one crash-looping container of each such " + kind,
		Needs: []collectors.Any{pods},
		Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
			all, _ := pods.Answers(s)
			for _, a := range all {
				if t, c := a.Target, a.Value; a.Gap == nil && c.Pods > 0 {
					list, _, _ := strings.Cut(t.Addr, "?")
					t.Addr = list + "/" + url.PathEscape(c.Pod) + "/log?" + lastwords.Query(c.Container, c.Running)
					out = append(out, t)
				}
			}
			return out, nil
		},
		Ask: lastwords.Ended.Ask, Read: lastwords.Ended.Read,
	}
	return Crashes{pods, logs}
}

// Exit describes the last exit: "OOMKilled, exit code 137".
func (c Crash) Exit() string {
	return strings.TrimPrefix(c.Reason+", exit code "+strconv.Itoa(c.ExitCode), ", ")
}
