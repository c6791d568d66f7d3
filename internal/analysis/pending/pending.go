// Package pending tells why pods do not run: whose turn it is, what keeps them
// from every node, and the smallest changes that would get them there. Pods that
// wait for the same are one group. It is pure; what it is told of comes from
// facts.
//
// Groups are ordered by impact. Pods that began to wait at very different times are different groups. A pod is followed
// to whatever must act for it (a provisioner, an autoscaler, the kubelet), whose Events go through the error
// interpreter.
//
// A cause lists the first of these sets of nodes that is not empty: full, cordoned, down, blocked by other pods or
// running the same template; tainted by an administrator; without the pod's label, device or volume; both tainted and
// not selected; reserved for the control plane.
//
// Changes come in this order:
//
//   - Correct the webhook, policy, RuntimeClass or LimitRange that injected the constraint.
//   - Provide what an unbound claim or the autoscaler needs.
//   - Reopen the nodes that were closed together: uncordon them, repair them, restore their label, or remove a taint that
//     is new or on every worker.
//   - Correct an obvious typo in a request or a selector.
//   - Set maxSurge to 0, if a rollout waits for its own old pod.
//   - Move pods that fit on other nodes, and lose nothing by an eviction.
//   - Take back the constraint that a stuck rollout has brought.
//   - Say how much capacity is missing. A lower request is only the alternative to that.
//   - Make the smallest edit that places all replicas, then one that places some.
//   - Reopen a node that was probably closed on purpose.
//   - Use nodes that are not meant for the pod, the control plane last.
//
// The model verifies its edits with up to 200 replicas; pods with claims are simulated singly. Adding a node and
// scaling down precede giving up a guarantee. Scaling down is not offered during a rollout, or if a StatefulSet would
// lose a running pod. Cordons and the taints of node conditions are never tolerated. A StatefulSet's Pending pod is
// deleted after an edit, as its controller would wait for it.
//
// Without the objects, the scheduler's message (1.14 and later) decides, by the clause of the nodes that got furthest.
// Beside a volume's node affinity conflict, the other clauses decide.
//
// Identical pods are evaluated once: in BenchmarkGroups, 10,000 pods of 1,000 workloads on 5,000 nodes take 6.4s on two
// cores.
//
// The repair of a problem is built from all its victims (shared.go). A workload with more obstacles than the others, or
// one that has waited far longer, is left out. Of the other workloads' first changes, the one that most of them need wins.
// If a rollout is known to have blocked a workload, only its changes and those that reopen nodes are counted.
// Pods that fail to start for one reason are treated in the same way. A change for a claim is extended to the other claims
// that need it (shared_claims.go).
//
// Nodes are reopened by taking back one operation: a cordon or a taint that was put on them within ten minutes
// (operations.go). The model tries each operation for every waiting workload (closures.go). A workload that began to wait
// after a later operation is not credited to an earlier one, even if no plan may take the later one back. The exception is
// an earlier operation of the same hour on several nodes, and on at least as many as the later one.
// Of the operations in the last hour before the latest, one that was not overtaken in this way wins. Next comes the one that
// frees most workloads, and then the one with most nodes.
// A taint on all workers that are in service reserves none of them. That does not hold if another worker is held, or was
// cordoned after the taint and before most of its victims began to wait.
// No plan reopens a node that was closed over a day before the pods began to wait.
// No change reopens a node while the program that has closed it, such as kured, is at work: see [placement.World.HeldNodes].
//
// If a rule of the namespace rejects a workload's pods, the first change makes the workload comply (comply.go):
//
//   - Pod Security: set the securityContext fields that the error names. A DaemonSet keeps its privileges.
//   - A quota that requires requests or limits: add amounts with which all replicas fit.
//   - A quota without room for a rollout's additional pod: set maxSurge to 0.
//   - A quota that the pods exceed: lower their requests or limits, unless that takes over three quarters of an amount
//     that the quota could meet.
//   - A LimitRange: set the request or limit that it allows.
//
// A quota is not raised for a workload whose pod exceeds all of it, if the quota also rejects others.
//
// A node that has registered again gets a pod's labels only if no other node is as new, and no other has them (labels.go).
// Labels of node-restriction.kubernetes.io are never set on that evidence.
package pending

import (
	"cmp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A Turn is who has to act next.
type Turn string

// The turns.
const (
	NoScheduler   Turn = "no scheduler"   // nobody serves its schedulerName, or nobody leads
	Scheduler     Turn = "scheduler"      // it will be tried, or tried again, by itself
	Error         Turn = "error"          // the scheduler meets an error with it
	Binding       Turn = "binding"        // a node was found, and writing it into the pod is refused
	Volume        Turn = "volume"         // a node was found, and the volume of its claim is not made yet
	Gate          Turn = "gate"           // who set the scheduling gate
	Unschedulable Turn = "unschedulable"  // no node takes it: the pod, the nodes or others have to change
	Preemption    Turn = "preemption"     // pods of less priority are on their way out
	NotStarted    Turn = "kubelet silent" // it has a node, whose kubelet has not taken it up
	Starting      Turn = "kubelet"        // the kubelet is at it
	Deletion      Turn = "deletion"       // it is being deleted, and waits for nothing else
	NotCreated    Turn = "not created"    // the API server refuses it
	Unknown       Turn = "unknown"        // a table says only that it is Pending
)

// A Source is where an account comes from.
type Source string

// The sources.
const (
	Model   Source = "model"   // the objects, as they are now
	Message Source = "message" // what the scheduler, or the API server, said then
	Status  Source = "status"  // the pod's own status and its events
)

// A Workload is who has pods that wait.
type Workload struct {
	Kind      string `json:"kind,omitempty"` // empty for pods of nobody
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Pods      int    `json:"pods"`
}

// A Group is pods that wait for the same.
type Group struct {
	Turn  Turn   `json:"turn"`
	Cause string `json:"cause"` // one line, of the example
	// Detail gives the numbers on the nearest node, and names what holds the capacity.
	Detail  string `json:"detail,omitempty"`
	From    Source `json:"from"`
	Pods    int    `json:"pods"`
	Oldest  Span   `json:"oldestSeconds"` // how long the first of them has waited
	Example string `json:"example"`       // namespace/name of that one

	Workloads []Workload `json:"workloads"` // the first few, those of most pods first
	More      int        `json:"moreWorkloads,omitempty"`
	Evidence  []string   `json:"evidence,omitempty"`
	Blocker   *Blocker   `json:"blocker,omitempty"`
	// Said is what the scheduler wrote of the example, and SaidAgo how long ago.
	Said    string `json:"said,omitempty"`
	SaidAgo Span   `json:"saidAgoSeconds,omitempty"`

	// Obstacles is the part of Cause that the model found: what rules out the nodes.
	Obstacles string `json:"-"`
	// Reasons are the kinds of what is in the way, for those that judge groups.
	Reasons []pods.Kind `json:"-"`
	// By and Refuser are who does not let the pods be created.
	By      controllers.Refuser `json:"refusedBy,omitempty"`
	Refuser string              `json:"refuser,omitempty"`
	Verdict *Verdict            `json:"verdict,omitempty"`
	Changes []Change            `json:"changes,omitempty"`
	// lacksResources says that a quota rejects the pods for requests or limits that they do not have.
	lacksResources bool
	// Unproved says that changes are advice by the cause alone: no model of the
	// cluster has shown that they suffice.
	Unproved bool `json:"unproved,omitempty"`
	// Origins are the configuration objects behind the cause.
	Origins []origin.Origin `json:"origins,omitempty"`
	// Since is when the first pod was blocked; zero if unknown.
	Since time.Time `json:"-"`

	key      string
	pod      pods.Waiter // the example
	owners   map[Workload]int
	samples  []Group       // one unschedulable pod each, of the first few workloads
	victims  []*corev1.Pod // that it preempts and that do not go
	said     []pods.Reason // the scheduler's reasons, the deciding one first
	near     []fit.Group   // the nodes that are candidates, the nearest first
	stall    stall         // why its kubelet does not start it
	span     span
	refused  *refusal  // the example, if its pods were not created
	alike    []refusal // all workloads whose pods were not created
	siblings siblings
	fitsNow  bool // the scheduler has rejected it, and the model finds a node
	// grouper is set once the model has proved changes for the group.
	grouper   *grouper
	displacer *Displacer
	quota     bool   // a storage quota may have rejected its missing claim
	claim     string // whose volume is being made for it
}

// Pod returns the example. It is zero for pods that were not created.
func (g Group) Pod() pods.Waiter { return g.pod }

// PerWorkload returns the group, then a group of one pod for each of a few of its other
// workloads. Their pods are blocked alike, but not always by the same configuration.
func (g Group) PerWorkload() []Group {
	out := []Group{g}
	for _, s := range g.samples {
		if s.pod.Namespace != g.pod.Namespace || s.pod.Owner != g.pod.Owner {
			out = append(out, s)
		}
	}
	return out
}

// Includes reports whether a group has one of some workloads, which are named as "Deployment shop/web" or "Pod shop/web".
// Every group includes an empty list.
func (g Group) Includes(workloads []string) bool {
	for w := range g.owners {
		if slices.Contains(workloads, cmp.Or(w.Kind, "Pod")+" "+w.Namespace+"/"+w.Name) {
			return true
		}
	}
	return len(workloads) == 0
}

// A Verdict is the model's, without the node groups that a table has no room for.
type Verdict struct {
	fit.Verdict
	NodesNotShown int `json:"nodesNotShown,omitempty"`
}

// A Span is a time in seconds.
type Span float64

// spanOf makes a Span.
func spanOf(d time.Duration) Span { return Span(max(0, d).Seconds()) }

// Duration is the span as Go has it.
func (s Span) Duration() time.Duration { return time.Duration(float64(s) * float64(time.Second)) }

// An Unseen is what could not be seen.
type Unseen struct {
	What   string            `json:"what"`
	Reason collectors.Reason `json:"reason"`
	Detail string            `json:"detail"`
	Remedy string            `json:"remedy,omitempty"`
	Kind   collectors.Kind   `json:"-"`
}

// A Table is all of it.
type Table struct {
	At         time.Time `json:"at"`
	Pending    int       `json:"pending"`                 // pods
	NotCreated int       `json:"notCreated"`              // pods that do not exist
	Groups     []Group   `json:"groups"`                  // the worst impact first
	NotListed  int       `json:"podsNotListed,omitempty"` // beyond what is kept of a large cluster
	Unseen     []Unseen  `json:"unseen"`
	// NotModelled names what bears on any verdict of the model and is not known to it.
	NotModelled []string `json:"notModelled,omitempty"`

	grouper *grouper
}

// A Filter selects pods. For pods that were not created, the name is that of their workload.
type Filter func(namespace, name string, owner pods.Owner, labels map[string]string) bool

// An Input is what a run learned of pods that wait.
type Input struct {
	Waiters    pods.Waiters
	World      *placement.World // nil where it was not asked for or is not known
	Configured []string         // files with which schedulers were configured
	Starts     map[string]pods.Told
	Volumes    map[string]pods.Making // volumes that are being made, by their claims
	Trail      pods.Trail
	Logs       logs.Tally
	Schedulers Schedulers
	Shortage   controllers.Shortage
	Refused    []controllers.RefusedPod
	Quotas     []controllers.Quota
	NotReady   []nodes.Node
	Taints     []nodes.Taint
	Unbound    map[string]controllers.UnboundClaim
	Preemptors []controllers.Preemptor
	// IsCluster is set if the facts are those of a cluster or its capture, and not of files.
	IsCluster bool

	// Keep says which pods are wanted; nil for all.
	Keep Filter
	// Most is for how many groups changes are worked out; 0 for all, -1 for none.
	Most int
}

// Groups puts the pods that wait together by what they wait for.
func Groups(in Input) []Group { return newGrouper(in).all() }

// Advise returns the group of a pod, with that pod as its example and with its changes.
func (t Table) Advise(id string) (Group, bool) {
	namespace, name, _ := strings.Cut(id, "/")
	if t.grouper == nil {
		return Group{}, false
	}
	w, ok := t.grouper.in.Waiters.Find(namespace, name)
	if !ok {
		return Group{}, false
	}
	x := t.grouper.of(w)
	x.pod, x.Example, x.Pods, x.Oldest = w, id, 1, t.grouper.ageOf(w)
	if all := t.grouper.by[x.key]; all != nil {
		x.Pods, x.owners, x.Workloads, x.More = all.Pods, all.owners, all.Workloads, all.More
		x.samples = all.samples
	}
	t.grouper.detail(&x)
	t.grouper.changes(&x)
	return x, true
}

func (g *grouper) all() []Group {
	in := g.in
	g.judgeAll()
	for _, w := range in.Waiters.Pods {
		if in.Keep == nil || in.Keep(w.Namespace, w.Name, w.Owner, w.Labels) {
			g.add(w)
		}
	}
	out := g.groups()
	sortGroups(out)
	var wg sync.WaitGroup
	cores := make(chan struct{}, runtime.GOMAXPROCS(0))
	for i := range out {
		if i < maxDetailed {
			g.detail(&out[i])
		}
		if in.Most == 0 || i < in.Most {
			cores <- struct{}{}
			wg.Go(func() {
				g.changes(&out[i])
				<-cores
			})
		}
	}
	wg.Wait()
	return out
}

// maxDetailed is how many groups get a Detail, which may take a pass over all pods.
const maxDetailed = 30

// maxNodes is how many nodes a table names of each group of them.
const maxNodes = 20

// Trim cuts the names of nodes in a verdict to what a table has room for.
func (g *Group) Trim() {
	if g.Verdict == nil {
		return
	}
	v := *g.Verdict
	cut := func(names []string) []string {
		if more := len(names) - maxNodes; more > 0 {
			v.NodesNotShown += more
			return names[:maxNodes]
		}
		return names
	}
	v.Fits = cut(v.Fits)
	v.Groups = slices.Clone(v.Groups) // the model's own are not to be changed
	for i := range v.Groups {
		v.Groups[i].Nodes = cut(v.Groups[i].Nodes)
	}
	g.Verdict = &v
}

// maxWorkloads is how many owners a group names.
const maxWorkloads = 5

type grouper struct {
	in        Input
	model     *fit.Model
	pods      map[string]*corev1.Pod // of the model's cluster, those without a node
	by        map[string]*Group
	order     []*Group
	spans     map[string]span
	near      map[replica][]fit.Group
	homes     func() map[template][]string // see runsOn
	workloads func() map[Workload]siblings
	held      map[string]placement.Hold
	abandoned map[string]bool
	logged    *Blocker // by an autoscaler, about no pod in particular

	// These are the same for all groups. Each is worked out when it is first needed.
	victims    func() []victim
	operations func() []operation
	closures   func() []closure
	blockers   func() []closure
	sweeps     func() map[string]bool
	tolerated  func() map[string]bool
	released   func() map[types.NamespacedName][]string
}

func newGrouper(in Input) *grouper {
	g := &grouper{in: in, by: map[string]*Group{}, spans: map[string]span{}, logged: loggedByAutoscaler(in.Logs)}
	g.victims, g.operations, g.closures = sync.OnceValue(g.findVictims), sync.OnceValue(g.findOperations), sync.OnceValue(g.findClosures)
	g.sweeps, g.tolerated, g.blockers = sync.OnceValue(g.findSweeps), sync.OnceValue(g.findTolerated), sync.OnceValue(g.findBlockers)
	g.released = sync.OnceValue(g.findReleased)
	if in.World != nil {
		c := in.World.Cluster
		if len(in.Configured) > 0 && len(c.Profiles) == 0 {
			c.Profiles = map[string]fit.Profile{}
			for _, w := range in.Waiters.Pods {
				c.Profiles[w.Scheduler] = fit.Profile{Unmodelled: []string{"what the scheduler's configuration file changes (" + strings.Join(in.Configured, ", ") + ")"}}
			}
		}
		g.model, g.held = fit.New(c), in.World.HeldNodes()
		g.abandoned = in.World.AbandonedNodes()
		g.near = map[replica][]fit.Group{}
		g.homes, g.workloads = sync.OnceValue(g.findHomes), sync.OnceValue(g.findWorkloads)
		g.pods = map[string]*corev1.Pod{}
		for _, p := range c.Pods {
			if p.Spec.NodeName == "" {
				g.pods[p.Namespace+"/"+p.Name] = p
			}
		}
	}
	return g
}

// judgeAll has the model judge all pods that explain will ask it about.
func (g *grouper) judgeAll() {
	if g.model == nil {
		return
	}
	var all []*corev1.Pod
	for _, w := range g.in.Waiters.Pods {
		if p := g.pods[w.ID()]; p != nil && !w.Deleting && w.Cause != pods.Gated && (g.in.Keep == nil || g.in.Keep(w.Namespace, w.Name, w.Owner, w.Labels)) {
			all = append(all, p)
		}
	}
	g.model.JudgeAll(all)
}

// of explains one pod.
func (g *grouper) of(w pods.Waiter) Group {
	x := g.explain(w)
	g.follow(&x, w)
	g.separate(&x, w)
	x.Since, x.key = w.Since, string(x.Turn)+"\x00"+x.key
	return x
}

func (g *grouper) ageOf(w pods.Waiter) Span {
	if w.Since.IsZero() {
		return 0
	}
	return spanOf(g.in.Waiters.At.Sub(w.Since))
}

func (g *grouper) add(w pods.Waiter) {
	x := g.of(w)
	sample, age := x, g.ageOf(w)
	t := g.by[x.key]
	if t == nil {
		x.owners = map[Workload]int{}
		t = &x
		t.pod, t.Example, t.Oldest = w, w.ID(), age
		g.by[x.key] = t
		g.order = append(g.order, t)
	} else if age > t.Oldest {
		n, owners, samples := t.Pods, t.owners, t.samples
		*t = x
		t.Pods, t.owners, t.samples = n, owners, samples
		t.pod, t.Example, t.Oldest = w, w.ID(), age
	}
	t.Pods++
	o := workloadOf(w.Namespace, w.Name, w.Owner)
	g.note(t.key, w)
	if t.owners[o]++; t.owners[o] == 1 && (t.Turn == Unschedulable || t.fitsNow) && len(t.samples) < maxWorkloads {
		sample.pod = w
		t.samples = append(t.samples, sample)
	}
}

func workloadOf(namespace, pod string, o pods.Owner) Workload {
	return Workload{Kind: o.Kind, Namespace: namespace, Name: cmp.Or(o.Name, pod)}
}

// String returns "Deployment shop/web", or "pod shop/web" for a pod without an owner.
func (w Workload) String() string {
	return cmp.Or(w.Kind, "pod") + " " + strings.TrimPrefix(w.Namespace+"/"+w.Name, "/")
}

// A span is what the pods of a group have in common.
type span struct {
	node   string    // empty if they are on several, or on none
	latest time.Time // when the last of them began to wait
}

func (g *grouper) note(key string, w pods.Waiter) {
	s, seen := g.spans[key]
	if !seen {
		s.node = w.Node
	} else if s.node != w.Node {
		s.node = ""
	}
	if w.Since.After(s.latest) {
		s.latest = w.Since
	}
	g.spans[key] = s
}

// Node returns the node that all the group's pods are bound to, or "".
func (g Group) Node() string { return g.span.node }

func (g *grouper) groups() []Group {
	out := make([]Group, 0, len(g.order))
	for _, t := range g.order {
		t.span = g.spans[t.key]
		t.Workloads, t.More = workloads(t.owners)
		out = append(out, *t)
	}
	return out
}

func workloads(owners map[Workload]int) ([]Workload, int) {
	out := make([]Workload, 0, len(owners))
	for o, n := range owners {
		o.Pods = n
		out = append(out, o)
	}
	slices.SortFunc(out, func(a, b Workload) int {
		return cmp.Or(cmp.Compare(b.Pods, a.Pods), strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name), strings.Compare(a.Kind, b.Kind))
	})
	more := max(0, len(out)-maxWorkloads)
	return out[:len(out)-more], more
}
