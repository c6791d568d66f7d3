package objectedit

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
	"github.com/ktriage/ktriage/remediate/txn"
)

// exercises are the stages of the canary that judge an edit of a provider.
var exercises = []struct {
	stage    canary.Stage
	name     string
	needsDNS bool
}{
	{canary.Ready, "starting a pod", false},
	{canary.Reached, "connecting to a new Service", false},
	{canary.Resolved, "resolving a new Service", true},
	{prober.DNSReached, "connecting to the DNS Service", true},
}

// A trial is one run of the canary.
type trial struct {
	canary.Result
	dnsService string   // as namespace/name
	dnsPods    []string // that resolved the canary's Service, as namespace/name
}

func (t trial) passed(s canary.Stage) bool { return t.Step(s).Outcome == canary.Done }

// runCanary exercises Services and DNS. An empty node leaves the choice to the prober.
func (c *Cluster) runCanary(ctx context.Context, namespace, node string) (t trial) {
	c.dns.discover(ctx)
	p := prober.Prober{
		Options: prober.Options{Namespace: namespace, Patience: 2 * settle}, OnlyNode: node,
		Config: func() (*rest.Config, error) { return c.conf, nil },
		Resolve: func(ctx context.Context, namespace, service string, want netip.Addr) (err error) {
			t.dnsPods, err = c.dns.resolve(ctx, namespace, service, want)
			return err
		},
	}
	t.Result = p.RunNetwork(ctx, c.dns.address())
	t.dnsService = c.dns.service.ID()
	if t.Left != "" {
		c.note("%s", t.LeftNote())
	}
	return t
}

// A network follows Services and DNS through an edit that can break them.
type network struct {
	providers []provider
	expected  []canary.Stage // that must pass after the latest write
	nodes     []string       // that had a ready pod of the edited DaemonSet
	firstNode string         // of the trial before the edit

	last     trial
	failure  error // of the last trial
	failures int   // in a row
}

// namespace is where the canary runs. That of an add-on usually admits its probes, and the user may write to it.
func (n *network) namespace() string { return n.providers[0].Metadata.Namespace }

// planExercises finds out whether the edit concerns Services or DNS, and announces their tests in the preview. It creates nothing.
func (e *Edit) planExercises(ctx context.Context, d txn.Direction, preview *txn.Preview) error {
	x := e.Objects[0]
	if x.onlyPauses() {
		return nil
	}
	if e.network == nil {
		providers := e.providersOf(ctx, x)
		if len(providers) == 0 {
			return nil
		}
		e.network = &network{providers: providers}
	}
	for _, p := range e.network.providers {
		if d == txn.Forward && x.After == nil && p.useOf(x.Before).requires {
			return fmt.Errorf("the pods of %s %s cannot start without it, and Services or DNS depend on them", p.Kind, p.Metadata.Name)
		}
	}
	preview.Notes = append(preview.Notes, "tests Services and DNS before and after the edit, with objects named "+collectors.CanaryPrefix+"*")
	preview.TestObjects = canary.Footprint{e.network.namespace(): {canary.Service, canary.EndpointSlice, canary.Deployment}}
	if delay := e.reloadDelay(); delay > 0 && d == txn.Forward {
		preview.Notes = append(preview.Notes, fmt.Sprintf("keeps testing them for %s, since running pods get the new content late", delay))
	}
	return nil
}

// reloadDelay is how long a provider may take to read an edited volume: the kubelet updates it within 90s, and the
// reload plugin of CoreDNS looks within 45s.
func (e *Edit) reloadDelay() time.Duration {
	mounts := func(p provider) bool { return p.useOf(e.Objects[0].either()).mounts }
	if e.network != nil && !e.last().Restart && slices.ContainsFunc(e.network.providers, mounts) {
		return 14 * settle
	}
	return 0
}

// Baseline implements [txn.Exerciser].
func (e *Edit) Baseline(ctx context.Context, d txn.Direction) {
	n := e.network
	if n == nil {
		return
	}
	if d == txn.Back && !e.finished {
		n.expected = e.Passed
		return
	}
	e.note("testing Services and DNS before the change")
	n.nodes, _ = e.daemonNodes(ctx)
	t := e.try(ctx, n.namespace(), "")
	n.firstNode = t.Node
	for _, x := range exercises {
		// The undo of a repair may bring the fault back.
		if t.passed(x.stage) && (d == txn.Forward || slices.Contains(e.Passed, x.stage)) {
			n.expected = append(n.expected, x.stage)
		}
		if d == txn.Forward && t.Step(x.stage).Outcome == canary.Failed {
			e.Failed = append(e.Failed, x.stage)
		}
	}
	if d == txn.Forward {
		e.Passed = n.expected
	}
}

// Exercised implements [txn.Exerciser].
func (e *Edit) Exercised() (names []string) {
	for _, x := range exercises {
		if e.network != nil && e.network.last.passed(x.stage) {
			names = append(names, x.name)
		}
	}
	return names
}

// exercise runs a trial after a write. One that the timeout cuts short counts only if it has found a failure.
func (e *Edit) exercise(ctx context.Context, p progress) {
	n := e.network
	t := e.try(ctx, n.namespace(), e.affectedNode(ctx, p))
	isConclusive := true
	for _, x := range exercises {
		switch step := t.Step(x.stage); {
		case !slices.Contains(n.expected, x.stage), step.Outcome == canary.Done:
		case step.Outcome == canary.Failed:
			n.last, n.failure = t, fmt.Errorf("%s worked before and fails now: %s", x.name, step.Detail)
			n.failures++
			return
		default:
			isConclusive = false
		}
	}
	if n.last = t; isConclusive {
		n.failure, n.failures = nil, 0
	}
}

// affectedNode returns the node on which an edit of a DaemonSet shows: one that has lost its pod, or else one with a new pod.
func (e *Edit) affectedNode(ctx context.Context, p progress) string {
	n := e.network
	ready, updated := e.daemonNodes(ctx)
	var abandoned []string
	if p.complete {
		abandoned = slices.DeleteFunc(slices.Clone(n.nodes), func(node string) bool { return slices.Contains(ready, node) })
	}
	for _, nodes := range [][]string{abandoned, updated} {
		if slices.Contains(nodes, n.firstNode) {
			break
		}
		if len(nodes) > 0 {
			return nodes[0]
		}
	}
	return n.firstNode
}

// daemonNodes returns the nodes that have a ready pod of the edited DaemonSet, and those on which that pod is new.
func (e *Edit) daemonNodes(ctx context.Context) (ready, updated []string) {
	w := workloadOf(e.last().Before)
	if w == nil || w.Kind != "DaemonSet" {
		return nil, nil
	}
	_ = e.eachPod(ctx, w, func(p *corev1.Pod) { // following the rollout reports the error
		if trouble(p) != "" {
			return
		}
		if ready = append(ready, p.Spec.NodeName); e.rollout != nil && !e.rollout.pods[p.UID] {
			updated = append(updated, p.Spec.NodeName)
		}
	})
	return ready, updated
}

// unproven says which exercises did not pass in the last trial, and why. Going back, a failure from before the edit may return.
func (e *Edit) unproven(d txn.Direction) (reasons []string) {
	n := e.network
	var told []string
	for _, x := range exercises {
		step := n.last.Step(x.stage)
		isRelevant := !x.needsDNS || n.providers[0].role != serviceProxy
		isRequired := slices.Contains(n.expected, x.stage) || (d == txn.Forward && isRelevant)
		mayFail := d == txn.Back && slices.Contains(e.Failed, x.stage)
		isBroken := step.Outcome == canary.Failed && !mayFail
		switch {
		case !isRequired && !isBroken, step.Outcome == canary.Done, slices.Contains(told, step.Detail):
			continue
		case isBroken && d == txn.Back:
			reasons = append(reasons, x.name+" fails: "+step.Detail)
		case step.Outcome == canary.Failed:
			reasons = append(reasons, x.name+" fails, and was not seen to work before either: "+step.Detail)
		default:
			reasons = append(reasons, x.name+" could not be tried: "+step.Detail)
		}
		told = append(told, step.Detail)
	}
	return reasons
}

// hasHealed reports whether the last trial passed an exercise that did not pass before the edit.
func (e *Edit) hasHealed() bool {
	for _, x := range exercises {
		if e.network != nil && e.network.last.passed(x.stage) && !slices.Contains(e.Passed, x.stage) {
			return true
		}
	}
	return false
}

// involves reports whether the last trial depended on one of the edited provider's pods.
func (n *network) involves(pods []*corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
		if n.providers[0].role == dnsServer {
			return slices.Contains(n.last.dnsPods, p.Namespace+"/"+p.Name)
		}
		return p.Spec.NodeName == n.last.Node
	})
}
