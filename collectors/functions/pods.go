package functions

import (
	"cmp"
	"hash/crc32"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// The sample of nodes: so many of the control plane, and so many in all.
const (
	sampledControlPlane = 3
	sampledNodes        = 5
)

// sample is the same few Ready nodes in every run, those of the control plane first.
var sample = &collectors.Fact[[]string]{
	ID:      "functions.nodes",
	Doc:     "a sample of the Ready nodes that have a real kubelet",
	Targets: whole,
	Ask:     cluster.NodeSummary.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]string] {
		var control, others []string
		return collectors.Folder[[]string]{
			Add: func(_ int, o objects.Object) {
				n := o.(*corev1.Node)
				simulated := n.Labels["type"] == "virtual-kubelet" || n.Labels["type"] == "kwok"
				switch {
				case simulated || !kube.IsNodeReady(n):
				case cluster.RunsControlPlane(n.Labels) && len(control) < sampledControlPlane:
					control = append(control, strings.Clone(n.Name))
				default:
					others = append(others, strings.Clone(n.Name))
				}
			},
			Done: func([]collectors.Answered) ([]string, error) {
				slices.SortStableFunc(others, func(a, b string) int { // by name, all would be of one pool
					return cmp.Compare(crc32.ChecksumIEEE([]byte(a)), crc32.ChecksumIEEE([]byte(b)))
				})
				return slices.Concat(control, others[:min(len(others), sampledNodes-len(control))]), nil
			},
		}
	},
}

// A Latest is the pod to which something happened last.
type Latest struct {
	At  time.Time // zero if there is none
	Pod string    // namespace/name
}

func (l *Latest) note(at time.Time, p *corev1.Pod) {
	if at.After(l.At) {
		*l = Latest{at, p.Namespace + "/" + p.Name}
	}
}

// A Container is one in kube-system. The logs of applications are never read.
type Container struct {
	Pod, Name string
	Created   time.Time // of the pod
	Waiting   string    // why it does not run
}

func (c Container) logPath(query string) string {
	return "/api/v1/namespaces/kube-system/pods/" + url.PathEscape(c.Pod) + "/log?container=" + url.QueryEscape(c.Name) + "&" + query
}

// An Activity is what the pods show of the cluster's work.
type Activity struct {
	Created, Scheduled, Started Latest // by a controller, by the default scheduler, by a kubelet
	StartedOn                   map[string]time.Time
	// NetworkedOn is StartedOn without the hostNetwork pods, which start without the CNI plugin.
	NetworkedOn map[string]time.Time

	Nodes   []string             // the sample
	Running map[string]Container // one on each of those nodes
	Proxies map[string]Container // their kube-proxy

	Whole   bool // all pods were read, and not only those of the sample
	Proxied bool // some pod is a kube-proxy, or can replace it
	DNSPods int
	// ProxyAccount and DNSAccount are the ServiceAccounts of those add-ons, if they have their own.
	ProxyAccount, DNSAccount string
}

// proxies occur in the names of the pods that can implement Services.
var proxies = []string{"proxy", "cilium", "anetd", "calico", "kube-router", "antrea", "ovn", "loxilb"}

// MayImplementServices reports whether a pod is a kube-proxy, or belongs to a network plugin that can replace it.
func MayImplementServices(p *corev1.Pod) bool {
	return p.Spec.HostNetwork && slices.ContainsFunc(proxies, func(x string) bool { return strings.Contains(p.Name, x) })
}

// Pods reads all pods, or in a large cluster those of the sampled nodes.
var Pods = &collectors.Fact[Activity]{
	ID:      "functions.pods",
	Doc:     "the pods that were last created, scheduled and started, and the system pods of a sample of nodes",
	Needs:   []collectors.Any{sample, cluster.NodeSummary, cluster.Clock}, // ready with controllers.Endpoints, to share its list
	Targets: whole,
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (rs []collectors.Request) {
		if cluster.TooMany(s) == nil {
			return []collectors.Request{collectors.FirstListOf("/api/v1/pods")}
		}
		nodes, _ := sample.One(s)
		for _, n := range nodes {
			rs = append(rs, collectors.FirstListOf("/api/v1/pods?fieldSelector="+url.QueryEscape("spec.nodeName="+n)))
		}
		return rs
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Activity] {
		nodes, gap := sample.One(s)
		a := Activity{
			Nodes: nodes, Whole: cluster.TooMany(s) == nil,
			StartedOn: map[string]time.Time{}, NetworkedOn: map[string]time.Time{},
			Running: map[string]Container{}, Proxies: map[string]Container{},
		}
		return collectors.Folder[Activity]{
			Add: func(_ int, o objects.Object) { a.addWork(o.(*corev1.Pod)); a.addSystem(o.(*corev1.Pod)) },
			Done: func([]collectors.Answered) (Activity, error) {
				if gap != nil {
					return a, gap
				}
				return a, nil
			},
		}
	},
}

func (a *Activity) addWork(p *corev1.Pod) {
	if _, static := p.Annotations[corev1.MirrorPodAnnotationKey]; static {
		return // its kubelet runs it without the control plane
	}
	if o := metav1.GetControllerOf(p); o != nil && (o.APIVersion == "apps/v1" || o.APIVersion == "batch/v1") {
		a.Created.note(p.CreationTimestamp.Time, p)
	}
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue && p.Spec.SchedulerName == corev1.DefaultSchedulerName {
			a.Scheduled.note(c.LastTransitionTime.Time, p)
		}
	}
	for _, c := range p.Status.ContainerStatuses {
		var at time.Time
		switch {
		case c.RestartCount > 0: // a restart needs no new sandbox, token or volume
		case c.State.Running != nil:
			at = c.State.Running.StartedAt.Time
		case c.State.Terminated != nil:
			at = c.State.Terminated.StartedAt.Time
		}
		if a.Started.note(at, p); at.After(a.StartedOn[p.Spec.NodeName]) {
			a.StartedOn[strings.Clone(p.Spec.NodeName)] = at
		}
		if !p.Spec.HostNetwork && at.After(a.NetworkedOn[p.Spec.NodeName]) {
			a.NetworkedOn[strings.Clone(p.Spec.NodeName)] = at
		}
	}
}

func (a *Activity) addSystem(p *corev1.Pod) {
	if p.DeletionTimestamp != nil || p.Status.Phase == corev1.PodFailed || p.Status.Phase == corev1.PodSucceeded {
		return
	}
	a.Proxied = a.Proxied || MayImplementServices(p)
	if p.Namespace != metav1.NamespaceSystem {
		return
	}
	account := p.Spec.ServiceAccountName
	if account == "default" {
		account = ""
	}
	switch p.Labels["k8s-app"] {
	case "kube-dns":
		a.DNSPods, a.DNSAccount = a.DNSPods+1, strings.Clone(account)
	case "kube-proxy":
		a.ProxyAccount = strings.Clone(account)
	}
	i := slices.Index(a.Nodes, p.Spec.NodeName)
	if i < 0 {
		return
	}
	for _, st := range p.Status.ContainerStatuses {
		c := Container{Pod: strings.Clone(p.Name), Name: strings.Clone(st.Name), Created: p.CreationTimestamp.Time}
		if w := st.State.Waiting; w != nil {
			c.Waiting = collectors.OneLine(w.Reason, 40)
		} else if t := st.State.Terminated; t != nil && t.ExitCode != 0 && st.RestartCount > 0 { // a crash loop shows either state
			c.Waiting = collectors.OneLine(t.Reason, 40)
		}
		if st.Name == "kube-proxy" {
			a.Proxies[a.Nodes[i]] = c
		}
		if _, has := a.Running[a.Nodes[i]]; !has && st.State.Running != nil {
			a.Running[a.Nodes[i]] = c
		}
	}
}
