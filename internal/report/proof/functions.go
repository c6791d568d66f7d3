package proof

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// stages has the stages of the canary that try a function. The last one decides. Other functions are only observed.
var stages = map[function.Function][]canary.Stage{
	function.Write:        {canary.Written},
	function.Authenticate: {canary.Issued, canary.Authenticated},
	function.Admit:        {canary.Deployed, canary.Created},
	function.Reconcile:    {canary.Deployed, canary.Created},
	function.Schedule:     {canary.Deployed, canary.Created, canary.Scheduled},
	function.StartPods:    {canary.Deployed, canary.Created, canary.Scheduled, canary.Ready},
}

// successes say that a function works, in the order in which one implies more than the next.
var successes = []struct {
	function.Function
	text string
}{
	{function.StartPods, "new pods start"},
	{function.Schedule, "new pods are scheduled"},
	{function.Admit, "new pods are admitted"},
	{function.Reconcile, "controllers act on changes"},
	{function.Write, "the cluster accepts changes"},
	{function.Read, "the API server answers"},
	{function.Authenticate, "clients can authenticate"},
	{function.Services, "Services work"},
	{function.DNS, "cluster DNS answers"},
	{function.ReachKubelets, "kubectl logs works"},
	{function.Redundancy, "the control plane is redundant"},
}

// dependents are the functions that stop with the API server, and may stay down after it is back.
// For example, the pod of a webhook exits when it loses its Lease, and then waits in a back-off.
var dependents = []function.Function{function.Write, function.Admit, function.Reconcile, function.Schedule, function.StartPods}

// maxNodes is on how many nodes a test pod is started.
const maxNodes = 3

func (x *Proof) addFunctions(rep *report.Report, p report.Problem, stopped []function.Function) {
	isAPIDown := slices.Contains(stopped, function.Read) || slices.Contains(stopped, function.Write)
	for _, f := range rep.Functions {
		hasOtherFault := slices.ContainsFunc(rep.Problems, func(other report.Problem) bool {
			return other.ID != p.ID && f.State == function.Fails && other.Impairs(f)
		})
		if !p.Impairs(f) && (!isAPIDown || !slices.Contains(dependents, f.Name) || hasOtherFault) {
			continue
		}
		x.Functions = append(x.Functions, f.Name)
		if f.Name != function.StartPods || isAPIDown {
			continue
		}
		x.IsOfNodes = true
		x.addStuckNodes(rep, f, p)
		if f.State == function.Impaired {
			x.Nodes = badNodes(f, p)
		}
	}
	x.KubeletsReconnect = slices.Contains(stopped, function.Read) && slices.Contains(x.Functions, function.StartPods)
}

// AnyNode lets the scheduler choose the node of a test pod.
const AnyNode = ""

// FirstNodes returns the nodes of the first test pods.
func (x Proof) FirstNodes() []string {
	if len(x.Nodes) >= maxNodes {
		return slices.Clone(x.Nodes)
	}
	return append(slices.Clone(x.Nodes), AnyNode)
}

// FurtherNodes returns the nodes that need a test pod too, after the first ones have started. What has stopped pods on
// one node has often done so on others, where no pod has been tried since.
func (x Proof) FurtherNodes(first []canary.Result) []string {
	if !x.IsOfNodes && !x.KubeletsReconnect {
		return nil
	}
	var tried []string
	for _, r := range first {
		if !slices.Contains(tried, r.Node) {
			tried = append(tried, r.Node)
		}
	}
	// A run visits the first nodes by name, so the last ones are the least likely to have been repaired.
	candidates := slices.Concat(slices.Sorted(slices.Values(x.StuckNodes)), first[len(first)-1].Candidates)
	slices.Reverse(candidates[:len(x.StuckNodes)])
	var others []string
	for _, node := range candidates {
		if len(tried)+len(others) < maxNodes && !slices.Contains(tried, node) && !slices.Contains(others, node) {
			others = append(others, node)
		}
	}
	return others
}

// badNodes returns the nodes on which a function is bad, and that a problem names.
func badNodes(f function.Status, p report.Problem) (nodes []string) {
	named := nodesOf(p)
	for _, n := range f.Nodes {
		if n.State.Bad() && slices.Contains(named, n.Node) && len(nodes) < maxNodes {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// Stages returns the stages of the canary that try the proof's functions. There may be none.
func (x Proof) Stages() (all []canary.Stage) {
	for _, f := range x.Functions {
		for _, stage := range stages[f] {
			if !slices.Contains(all, stage) {
				all = append(all, stage)
			}
		}
	}
	return all
}

func (x Proof) testFunctions(seen Observation) (all []Test) {
	for _, success := range successes {
		if !slices.Contains(x.Functions, success.Function) {
			continue
		}
		t := x.testFunction(success.Function, seen)
		if success.Function == function.StartPods && t.State != Fails && t.State != Pending && t.State != Better {
			if left, isAny := x.testStuckNodes(seen); isAny {
				t = left
			}
		}
		t.Kind, t.function = OfFunction, success.Function
		if t.State == Passes {
			t.Text, t.isWork = success.text, true
		}
		if success.Function == function.Write && x.WatchesGrowth { // a full etcd stops nothing else by itself
			all = slices.Insert(all, 0, t)
		} else {
			all = append(all, t)
		}
	}
	return all
}

func (x Proof) testFunction(f function.Function, seen Observation) Test {
	if f == function.StartPods {
		if cutOff := x.cutOffNodes(seen.Report); cutOff != "" { // a test pod avoids a node that is NotReady
			return Test{State: Fails, Text: cutOff}
		}
	}
	observed := x.observe(f, seen.Report)
	switch {
	case stages[f] == nil, failsNow(f, seen.Report): // a canary tries only a part of it, and only once
		return observed
	case len(seen.Canaries) > 0:
		if tried := x.try(f, seen.Canaries); tried.State != Idle {
			return tried
		}
	case seen.AwaitsCanary && observed.State != Fails:
		return Test{State: Pending, Text: "the test of " + f.Noun() + " has not finished"}
	}
	return observed
}

// datingMargin allows for the interval of a kubelet's status reports.
const datingMargin = 5 * time.Minute

// isOlder reports whether another problem began well before the proof's.
func (x Proof) isOlder(p report.Problem) bool {
	return !p.FirstSeen.IsZero() && p.FirstSeen.Before(x.Began.Add(-datingMargin))
}

// cutOffNodes describes the nodes that are NotReady or silent since an outage of the API server, or returns "".
// A node that was down long before it is another problem.
func (x Proof) cutOffNodes(rep *report.Report) string {
	i := slices.IndexFunc(rep.Functions, func(f function.Status) bool { return f.Name == function.StartPods })
	if !x.KubeletsReconnect || i < 0 || rep.Functions[i].State != function.Impaired {
		return ""
	}
	for _, p := range rep.Problems {
		isOfKubelet := isSilence(p.Condition) || slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return isSilence(s.Condition) })
		if nodes := badNodes(rep.Functions[i], p); len(nodes) > 0 && isOfKubelet && !x.isOlder(p) {
			return "new pods do not start on " + checks.List(nodes, maxNodes)
		}
	}
	return ""
}

func isSilence(kind condition.Kind) bool {
	return kind == condition.NodeNotReady || kind == condition.NodeLeaseStale || kind == condition.NodesSilent
}

// failsNow reports whether a function fails by something that was measured, and not only by errors in a log.
func failsNow(name function.Function, rep *report.Report) bool {
	isMeasured := func(sign function.Sign) bool {
		f := rep.Find(sign.Check, sign.Target)
		return sign.State == function.Fails && f.Status.Bad() && !f.Logged && !f.HasEnded()
	}
	return slices.ContainsFunc(rep.Functions, func(f function.Status) bool {
		return f.Name == name && f.State == function.Fails && slices.ContainsFunc(f.Evidence, isMeasured)
	})
}

// try reads the canaries. A stage that failed for the sake of another function leaves this one untried.
func (x Proof) try(f function.Function, canaries []canary.Result) Test {
	all := Test{State: Passes}
	own := x.Nodes
	if len(own) == 0 && x.IsOfNodes && f == function.StartPods { // the scheduler has chosen the first node
		own = []string{canaries[0].Node}
	}
	for i, result := range canaries {
		isOfOtherNode := len(own) > 0 && i >= len(own)
		switch t := tryWith(f, result); {
		case !isOfOtherNode && t.State == Fails:
			return t
		case !isOfOtherNode && t.State == Idle:
			all = t
		case t.State == Fails && f == function.StartPods && all.State == Passes:
			all = Test{State: Better, otherNode: result.Node, Text: fmt.Sprintf("new pods start on %s, but not on %s: %s",
				checks.List(own, maxNodes), result.Node, result.Step(canary.Ready).Detail)}
		}
	}
	return all
}

func tryWith(f function.Function, result canary.Result) Test {
	for i, stage := range stages[f] {
		step := result.Step(stage)
		isOwn := i == len(stages[f])-1 || f == function.Admit || f == function.Authenticate
		switch {
		case step.Outcome == canary.Done:
		case isOwn && (step.Outcome == canary.Failed || step.Outcome == canary.Flaky):
			return Test{State: Fails, Text: "the test of " + f.Noun() + " failed: " + step.Detail}
		default:
			return Test{State: Idle}
		}
	}
	return Test{State: Passes}
}

// observe reads the state of a function from a report. If it is only impaired, the findings say whether this problem does that.
func (x Proof) observe(name function.Function, rep *report.Report) Test {
	i := slices.IndexFunc(rep.Functions, func(f function.Status) bool { return f.Name == name })
	if i < 0 {
		return Test{State: Unknown, Text: name.Noun() + " could not be tested"}
	}
	switch f := rep.Functions[i]; {
	case f.State == function.Fails:
		return Test{State: Fails, Text: f.Summary}
	case f.State == function.Works && (f.LastSuccess.IsZero() || f.LastSuccess.After(x.Since)):
		return Test{State: Passes}
	}
	return Test{State: Unknown, Text: name.Noun() + " could not be tested"}
}
