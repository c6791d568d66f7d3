package impact

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Attributes that name what a finding is about.
const (
	Unit   c.Key = "unit"   // the systemd unit that runs a process
	Object c.Key = "object" // an object that is missing
)

// Affected counts what suffers from a problem. Each count is a lower bound, and zero if nothing was counted.
type Affected struct {
	Components []c.Program `json:"components,omitempty"` // of the control plane: those that suffer most
	Instances  int         `json:"instances,omitempty"`  // of those components
	Nodes      int         `json:"nodes,omitempty"`
	Pods       int         `json:"pods,omitempty"`
	Namespaces int         `json:"namespaces,omitempty"`
	Namespace  string      `json:"namespace,omitempty"` // if there is only one
	// PerComponent divides the instances by component.
	PerComponent map[c.Program]int `json:"perComponent,omitempty"`
	// Known is how many instances each of those components has, if the run counted them.
	Known map[c.Program]int `json:"known,omitempty"`
}

// wide reports whether so many pods and namespaces are the trouble of the whole cluster.
func (a Affected) wide() bool { return a.Pods >= manyPods && a.Namespaces >= manyNamespaces }

// Size is the number of things that suffer.
func (a Affected) Size() int {
	return max(len(a.Components), a.Instances) + a.Nodes + a.Namespaces + a.Pods
}

// Waiters are pods that cannot run for one reason.
type Waiters struct {
	Pods       int
	Namespaces []string      // "" is one whose name is unknown
	Lasted     time.Duration // for the latest of them; 0 if unknown
	Blames     c.Kind        // the reason, if it is a condition
	// EveryNodeClosed is set if each node is tainted, cordoned or down.
	EveryNodeClosed bool
}

// Cover records the pods in a verdict about them.
func (w Waiters) Cover(v *checks.Verdict) *checks.Verdict {
	// A small workload that lacks a toleration finds every node closed, too.
	if w.EveryNodeClosed && (w.Pods >= manyPods || len(w.Namespaces) >= manyNamespaces) {
		v.Flag(c.ClusterWide)
	}
	return v.With(c.Namespace, w.Namespaces...).Measure(c.Namespaces, float64(max(1, len(w.Namespaces)))).
		Measure(c.Blocked, float64(w.Pods)).Measure(c.Lasted, w.Lasted.Seconds())
}

// Chronic reports whether the pods have waited for so long that they are not what brought the operator.
func (w Waiters) Chronic() bool { return w.Lasted >= Chronic }

// Impact is what a finding about the pods would have.
func (w Waiters) Impact() Impact {
	v := &checks.Verdict{Status: checks.Warning, Observation: c.Observation{Kind: c.PodsUnschedulable, Blames: w.Blames}}
	x, _ := Of([]Subject{subjectOf(checks.Finding(*w.Cover(v)))})
	return x
}

func (s Subject) number(q c.Quantity) int {
	x, _ := s.Measured(q)
	return int(x)
}

// named lists the namespaces that a finding names, or else those of its workloads.
func (s Subject) named() []string {
	names := s.Values(c.Namespace)
	if len(names) == 0 {
		for _, owner := range s.Values(c.Owner) {
			_, object, _ := strings.Cut(owner, " ")
			if namespace, _, ok := strings.Cut(object, "/"); ok && namespace != "" {
				names = append(names, namespace)
			}
		}
	}
	return distinct(names)
}

func (s Subject) namespaces() int { return max(len(s.named()), s.number(c.Namespaces)) }

func (s Subject) lasted() time.Duration {
	return time.Duration(cmp.Or(s.number(c.Lasted), s.number(c.Age))) * time.Second
}

func (s Subject) affected() Affected {
	return Affected{Pods: cmp.Or(s.number(c.Blocked), s.number(c.Pods)), Namespaces: s.namespaces(), Nodes: s.number(c.Nodes)}
}

// count adds up the findings that have a level. Those of one check are about different
// pods, while two checks can be about the same ones.
func count(all []Subject, levels []Level) (a Affected) {
	var namespaces, nodes, instances []string
	pods := map[checks.ID]int{}
	worst := 0
	for i, s := range all {
		h := s.harm()
		placed := s.Node != "" && !s.Observation.Logged // a log may know its node by another name
		if levels[i] == "" {
			continue
		}
		if h == trait.Nodes {
			if nodes = append(nodes, s.Values(c.Node)...); placed {
				nodes = append(nodes, s.Node)
			}
		}
		if n := s.suffering(levels[i], all[0].harm() == trait.Service); n > 0 {
			if n > worst {
				worst, a.Components, a.PerComponent, instances = n, nil, nil, nil
			}
			for _, p := range s.components() {
				if n == worst {
					a.Components = append(a.Components, p)
				}
				if id := string(p) + "/" + s.Node; n == worst && placed && !slices.Contains(instances, id) {
					if instances = append(instances, id); a.PerComponent == nil {
						a.PerComponent = map[c.Program]int{}
					}
					a.PerComponent[p]++
				}
			}
		}
		if h < trait.Process { // a static pod is an instance
			own := s.affected()
			pods[s.Check] += own.Pods
			a.Pods, a.Namespaces, a.Nodes = max(a.Pods, pods[s.Check]), max(a.Namespaces, own.Namespaces), max(a.Nodes, own.Nodes)
			namespaces = append(namespaces, s.named()...)
		}
	}
	a.Components, namespaces = distinct(a.Components), distinct(namespaces)
	a.Instances, a.Nodes, a.Namespaces = len(instances), max(a.Nodes, len(distinct(nodes))), max(a.Namespaces, len(namespaces))
	if a.Namespaces == 1 && len(namespaces) == 1 {
		a.Namespace = namespaces[0]
	}
	return a
}

// suffering grades the trouble of a finding's control-plane instances, or is 0. Only those with the worst
// are counted: the peers of a stopped etcd member report errors too. If the cause only slows the control plane, all count.
func (s Subject) suffering(l Level, slowCause bool) int {
	switch h := s.harm(); {
	case !s.controlPlane() || h < trait.Service || l.Compare(Unmeasured) > 0:
		return 0
	case l == Unavailable:
		return 3
	case h >= trait.Process, slowCause && !s.Observation.Logged:
		return 2
	case s.Observation.Logged && !s.Has(c.Fatal):
		return 0 // its writer may only relay it
	}
	return 1
}

func distinct[T cmp.Ordered](xs []T) []T {
	slices.Sort(xs)
	return slices.Compact(xs)
}
