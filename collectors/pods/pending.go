package pods

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// All is the target of facts about the pods as a whole.
var All = collectors.Target{Component: collectors.Pods, Addr: "kube:"}

// A Cause says who has to act next so that a pending pod starts.
type Cause string

// The causes.
const (
	Ignored       Cause = "ignored"       // a scheduler: none has said anything about it; the key is the schedulerName
	Unclaimed     Cause = "unclaimed"     // who makes the resource claim that it names, or a scheduler: that says nothing before the claim is there; the key is the claim
	Unschedulable Cause = "unschedulable" // the pod's owner, or who adds nodes; the key is the first reason
	Failing       Cause = "failing"       // the scheduler, which met an error; the key is the error
	Preempting    Cause = "preempting"    // nobody: pods of less priority are being evicted for it
	Preparing     Cause = "preparing"     // who makes its volumes or readies its devices: a scheduler has chosen its node, which is the key. Releases before 1.35 do not say so
	Gated         Cause = "gated"         // who set the scheduling gate; the key is the gates
	NotStarted    Cause = "not started"   // the kubelet, which has not acknowledged it; the key is the node
	Starting      Cause = "starting"      // the kubelet, which is at it; the key is what it says it waits for
	Unexplained   Cause = "unexplained"   // not known: a table says only that it is Pending
)

// A Group is pods that wait for the same.
type Group struct {
	Cause                   Cause
	Key                     string
	Count                   int
	Past30s, Past2m, Past5m int // how many of them have waited that long
	Past1h                  int
	Undated                 int           // how many may have waited longer than their timestamps show
	Oldest                  time.Duration // how long the first of them has waited
	Example                 string        // namespace/name of that one
	Nodes                   int           // how many nodes there were to choose from, of an unschedulable one
	Reasons                 []Reason      // why none of them takes it
	Tolerations             []corev1.Toleration
	View                    objects.View  // of the example
	Namespaces              []string      // of the pods, sorted
	Newest                  time.Duration // how long the last of them has waited
	Deployments             []string      // namespace/name of those whose pods are among the unschedulable; the first few
	// Cohort is what unschedulable pods ask for in vain, if that is their own fault: a selector, or a request that no node could meet.
	Cohort string
	// Earlier is set if every node is now tainted, cordoned or down, but these pods were unschedulable before that.
	Earlier bool

	oversize bool // the scheduler's message shows that no empty node could take the pod
}

// A Census is all pending pods, by who has to act.
type Census struct {
	Total    int
	Deleting int     // of which are being deleted, and wait for nothing
	Groups   []Group // the largest first
	Hidden   int     // pods in groups beyond maxGroups, in none of Groups
}

// By returns the groups of a cause.
func (c Census) By(cause Cause) []Group {
	var out []Group
	for _, g := range c.Groups {
		if g.Cause == cause {
			out = append(out, g)
		}
	}
	return out
}

// Sum adds up the groups of a cause: their counts, the oldest, its example.
func (c Census) Sum(cause Cause) Group {
	out := Group{Cause: cause}
	for _, g := range c.By(cause) {
		out.Count += g.Count
		out.Past30s += g.Past30s
		out.Past2m += g.Past2m
		out.Past5m += g.Past5m
		out.Past1h += g.Past1h
		out.Undated += g.Undated
		if g.Oldest >= out.Oldest {
			out.Oldest, out.Example, out.Key = g.Oldest, g.Example, g.Key
		}
	}
	return out
}

// maxGroups bounds memory: keys are text out of the cluster. maxOwners is as
// many as the Deployments that are known not to progress.
const (
	maxGroups      = 200
	maxTolerations = 50
	maxOwners      = 100
)

// preemption is how long a pod may wait for its victims to be gone: their
// grace period is 30 s unless they ask for more.
const preemption = 5 * time.Minute

// Pending counts the pending pods by who has to act next. It reads the list
// pod by pod and keeps one example a group.
var Pending = &collectors.Fact[Census]{
	ID:      "pods.pending",
	Doc:     "pending pods by responsible component, with an example of each",
	Needs:   []collectors.Any{cluster.Clock},
	Targets: collectors.Single(All),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/api/v1/pods?fieldSelector=status.phase%3DPending"}}
	},
	Abridged: func(o objects.Object) bool { return !unexplained(o.(*corev1.Pod)) },
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Census] {
		now, gap := cluster.Now(s)
		c := &counter{now: now, by: map[groupKey]*Group{}}
		return collectors.Folder[Census]{
			Add: func(_ int, o objects.Object) { c.add(o.(*corev1.Pod)) },
			Done: func([]collectors.Answered) (Census, error) {
				if gap != nil {
					return Census{}, gap
				}
				return c.census(), nil
			},
		}
	},
}

type counter struct {
	now time.Time
	by  map[groupKey]*Group
	out Census
}

func (c *counter) add(p *corev1.Pod) {
	if p.Status.Phase != corev1.PodPending { // of a recording that holds all pods
		return
	}
	c.out.Total++
	if p.DeletionTimestamp != nil {
		c.out.Deleting++
		return
	}
	g, since := classify(p, c.now)
	age := max(0, c.now.Sub(since))
	if since.IsZero() { // of a description that leaves out when it was made
		age = 0
	}
	k := groupKey{cause: string(g.Cause) + "\x00" + g.Key}
	if cohort, ok := cohort(p, g); ok {
		g.Cohort = cohort
		k.cause, k.age = k.cause+"\x00"+cohort, bits.Len64(uint64(age/waveGap))
	} else if g.Earlier = g.Cause == Unschedulable && wasRefusedEarlier(p); g.Earlier {
		k.cause += "\x00earlier"
	}
	t := c.by[k]
	if t == nil {
		if len(c.by) >= maxGroups {
			c.out.Hidden++
			return
		}
		g.Key = strings.Clone(g.Key)
		t = &g
		c.by[k] = t
	}
	t.count(age, since.IsZero() || objects.Undated(p))
	t.addNamespace(p.Namespace)
	t.addDeployment(deployment(p))
	if age >= t.Oldest {
		t.Oldest, t.Example = age, p.Namespace+"/"+p.Name
		t.Nodes, t.Reasons, t.View = g.Nodes, g.Reasons, objects.ViewOf(p)
		t.Tolerations = slices.Clone(p.Spec.Tolerations[:min(len(p.Spec.Tolerations), maxTolerations)])
	}
}

// cohort separates unschedulable pods that get the same message for different reasons, so that a new outage is not
// described by an old pod: those that select other nodes, those that no empty node could take, and those of another
// age. [joinWaves] joins the ages again where pods kept coming.
func cohort(p *corev1.Pod, g Group) (string, bool) {
	if g.Cause != Unschedulable || !slices.ContainsFunc(g.Reasons, func(r Reason) bool { return !r.Kind.ClosesNode() }) {
		return "", false
	}
	var selects *corev1.NodeSelector
	if a := p.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		selects = a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	if g.oversize {
		name := corev1.ResourceName(strings.TrimPrefix(g.Key, "insufficient "))
		request := constraintsOf(p).Requests[name]
		return string(name) + "=" + request.String(), true
	}
	if g.Reasons[0].Kind != Placement || slices.ContainsFunc(p.OwnerReferences, isDaemonSet) { // which pins each pod to its node
		return "", true
	}
	return fmt.Sprint(p.Spec.NodeSelector, selects.String()), true
}

// wasRefusedEarlier reports whether the scheduler changed its message well after it first refused a pod. When all nodes
// close, every pod gets the same message, also one that has long been unschedulable for another reason.
func wasRefusedEarlier(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && !c.LastTransitionTime.IsZero() && saidAt(p, c).Sub(c.LastTransitionTime.Time) > waveGap
	})
}

func isDaemonSet(o metav1.OwnerReference) bool { return o.Kind == "DaemonSet" }

// count adds a pod that has waited that long.
func (g *Group) count(age time.Duration, undated bool) {
	if g.Count++; g.Count == 1 || age < g.Newest {
		g.Newest = age
	}
	if undated {
		g.Undated++
	}
	for limit, n := range map[time.Duration]*int{30 * time.Second: &g.Past30s, 2 * time.Minute: &g.Past2m, 5 * time.Minute: &g.Past5m, time.Hour: &g.Past1h} {
		if age >= limit {
			*n++
		}
	}
}

func (g *Group) addNamespace(name string) {
	if i, isKnown := slices.BinarySearch(g.Namespaces, name); !isKnown {
		g.Namespaces = slices.Insert(g.Namespaces, i, strings.Clone(name))
	}
}

func (g *Group) addDeployment(name string) {
	if name != "" && g.Cause == Unschedulable && len(g.Deployments) < maxOwners && !slices.Contains(g.Deployments, name) {
		g.Deployments = append(g.Deployments, name)
	}
}

func (c *counter) census() Census {
	out := c.out
	out.Groups = joinWaves(c.by)
	slices.SortFunc(out.Groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(string(a.Cause), string(b.Cause)), strings.Compare(a.Key, b.Key),
			strings.Compare(a.Example, b.Example))
	})
	return out
}

// unexplained reports whether a table or a part of a description shows no more of a pod than its phase.
func unexplained(p *corev1.Pod) bool {
	return objects.ViewOf(p) != objects.Whole && len(p.Status.Conditions) == 0 && p.Status.StartTime == nil
}

// classify says who has to act, and since when the pod waits for it.
func classify(p *corev1.Pod, now time.Time) (Group, time.Time) {
	created := p.CreationTimestamp.Time
	var said *corev1.PodCondition
	for i, c := range p.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			said = &p.Status.Conditions[i]
		}
	}
	since := created
	if said != nil && said.LastTransitionTime.After(created) {
		since = said.LastTransitionTime.Time
	}
	switch {
	case p.Spec.NodeName != "" && p.Status.StartTime == nil && waitingFor(p) == "":
		// The start time is the first thing that a kubelet writes of a pod.
		return Group{Cause: NotStarted, Key: p.Spec.NodeName}, since
	case p.Spec.NodeName != "":
		return Group{Cause: Starting, Key: waitingFor(p)}, since
	case len(p.Spec.SchedulingGates) > 0:
		return Group{Cause: Gated, Key: gates(p)}, created
	case unexplained(p):
		return Group{Cause: Unexplained}, created
	case (said == nil || said.Status == corev1.ConditionUnknown) && p.Status.NominatedNodeName != "":
		return Group{Cause: Preparing, Key: p.Status.NominatedNodeName}, created
	case (said == nil || said.Status == corev1.ConditionUnknown) && schedulerName(p) == corev1.DefaultSchedulerName && len(p.Spec.ResourceClaims) > 0:
		claim := claim(p)
		return Group{Cause: Unclaimed, Key: claim, Reasons: []Reason{{Text: "waiting for " + claim, Kind: Claim}}}, created
	case said == nil || said.Status == corev1.ConditionUnknown:
		return Group{Cause: Ignored, Key: schedulerName(p)}, created
	case said.Reason == corev1.PodReasonSchedulingGated:
		// The last gate was taken away and the condition, which the API server
		// wrote, is left. The scheduler's turn began with the last write.
		return Group{Cause: Ignored, Key: schedulerName(p)}, written(p, now)
	case said.Status == corev1.ConditionTrue:
		return Group{Cause: Starting}, since
	case p.Status.NominatedNodeName != "" && now.Sub(since) < preemption:
		return Group{Cause: Preempting}, since
	}
	m := ParseMessage(said.Message)
	g := Group{Cause: Unschedulable, Key: m.Reasons[0].Text, Nodes: m.Nodes, Reasons: m.Reasons, oversize: m.Reasons[0].Kind == Resources && m.ExceedsNodes()}
	if said.Reason == corev1.PodReasonSchedulerError && m.Reasons[0].Kind != NoNodes {
		g.Cause = Failing
		if m.Reasons[0].Kind != Binding {
			g.Reasons[0].Kind = Failed
		}
	}
	return g, since
}

// deployment names the Deployment of a pod's ReplicaSet: a ReplicaSet is named
// after it and after the hash of the pods' template, with which it labels them.
func deployment(p *corev1.Pod) string {
	hash := p.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
	for _, o := range p.OwnerReferences {
		if name, ok := strings.CutSuffix(o.Name, "-"+hash); ok && o.Kind == "ReplicaSet" && hash != "" && name != "" {
			return p.Namespace + "/" + name
		}
	}
	return ""
}

// waitingFor is why the first container that waits does: "ImagePullBackOff".
func waitingFor(p *corev1.Pod) string {
	for _, st := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if w := st.State.Waiting; w != nil && w.Reason != "" && w.Reason != "PodInitializing" {
			return strings.ToValidUTF8(w.Reason[:min(len(w.Reason), maxText)], "")
		}
	}
	return ""
}

func schedulerName(p *corev1.Pod) string {
	return cmp.Or(p.Spec.SchedulerName, corev1.DefaultSchedulerName)
}

// claim names the resource claim that the pod most likely waits for: one that a
// controller has not made yet, else the first that somebody was to make.
func claim(p *corev1.Pod) string {
	for _, c := range p.Spec.ResourceClaims {
		made := slices.ContainsFunc(p.Status.ResourceClaimStatuses, func(s corev1.PodResourceClaimStatus) bool { return s.Name == c.Name })
		if t := c.ResourceClaimTemplateName; t != nil && !made {
			return "a claim from ResourceClaimTemplate " + p.Namespace + "/" + *t
		}
	}
	for _, c := range p.Spec.ResourceClaims {
		if c.ResourceClaimName != nil {
			return "ResourceClaim " + p.Namespace + "/" + *c.ResourceClaimName
		}
	}
	return "its resource claims"
}

// written is when the pod was last written, or now if it does not say.
func written(p *corev1.Pod, now time.Time) time.Time {
	last := kube.LastWrite(p, true)
	if last.IsZero() {
		return now
	}
	return last
}

func gates(p *corev1.Pod) string {
	var names []string
	for _, g := range p.Spec.SchedulingGates {
		names = append(names, g.Name)
	}
	s := strings.Join(names, ", ")
	if len(s) > maxText {
		s = s[:maxText] + "…"
	}
	return s
}
