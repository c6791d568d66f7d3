package dialogue

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

// A trial runs the canaries of a proof in the background, until all their stages are done. A nil one runs none.
type trial struct {
	end    func()
	signal chan struct{}

	mu     sync.Mutex
	latest []canary.Result
}

// triedStages returns the stages of the canary that runs while a proof is watched. Without any, nothing is written.
func (l *Loop) triedStages(x proof.Proof) []canary.Stage {
	if l.RunCanary == nil || l.View.Node.Only {
		return nil
	}
	return x.Stages()
}

func (l *Loop) startTrial(ctx context.Context, x proof.Proof) *trial {
	if len(l.triedStages(x)) == 0 {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	t := &trial{signal: make(chan struct{}, 1)}
	var running sync.WaitGroup
	var left []canary.Result
	running.Go(func() {
		nodes := x.FirstNodes()
		var first []canary.Result // once they have passed
		failures := map[string]canary.Result{}
		for {
			results := l.runCanaries(ctx, x.Stages(), nodes)
			left = append(left, slices.DeleteFunc(slices.Clone(results), func(r canary.Result) bool { return r.Left == "" })...)
			if ctx.Err() != nil {
				return
			}
			if first == nil && areDone(results, x.Stages()) {
				if further := x.FurtherNodes(results); len(further) > 0 {
					first, nodes = results, further
					continue
				}
			}
			if last := len(nodes) - 1; x.IsOfNodes && nodes[last] == proof.AnyNode && hasFailed(results[last]) {
				nodes[last] = results[last].Node // a pod that starts elsewhere would hide this failure
			}
			if first != nil {
				results = slices.Concat(first, openFailures(failures, nodes, results, x.Stages()))
			}
			t.publish(results)
			if areDone(results, x.Stages()) || run.Sleep(ctx, time.Second) != nil {
				return
			}
		}
	})
	t.end = func() {
		cancel()
		running.Wait() // a canary deletes its objects even then
		if len(left) > 0 {
			l.Console.Note("%s", left[0].LeftNote())
		}
	}
	return t
}

// stop waits until the test objects are deleted.
func (t *trial) stop() {
	if t != nil {
		t.end()
	}
}

// runCanaries runs one on each of some nodes.
func (l *Loop) runCanaries(ctx context.Context, stages []canary.Stage, nodes []string) []canary.Result {
	if l.Cluster() != l.diagnosedCluster { // somebody has switched the kubeconfig's context
		return make([]canary.Result, len(nodes))
	}
	results := make([]canary.Result, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		all.Go(func() { results[i] = l.RunCanary(ctx, stages, node) })
	}
	all.Wait()
	return results
}

// openFailures notes the results on some nodes, and returns the latest failure of each node on which no pod has started since.
// A skipped pod says nothing: its node may be full, or may have been tainted because its kubelet stays down.
func openFailures(failures map[string]canary.Result, nodes []string, results []canary.Result, stages []canary.Stage) (open []canary.Result) {
	for i, node := range nodes {
		if hasFailed(results[i]) {
			failures[node] = results[i]
		} else if areDone(results[i:i+1], stages) {
			delete(failures, node)
		}
		if failure, isOpen := failures[node]; isOpen {
			open = append(open, failure)
		}
	}
	return open
}

func hasFailed(r canary.Result) bool {
	return slices.ContainsFunc(r.Steps, func(s canary.Step) bool { return s.Outcome == canary.Failed || s.Outcome == canary.Flaky })
}

func areDone(results []canary.Result, stages []canary.Stage) bool {
	for _, r := range results {
		if slices.ContainsFunc(stages, func(s canary.Stage) bool { return r.Step(s).Outcome != canary.Done }) {
			return false
		}
	}
	return true
}

func (t *trial) publish(results []canary.Result) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.latest = results
	select {
	case t.signal <- struct{}{}:
	default:
	}
}

// results returns those of the latest canaries that have finished, or reports that the first are still running.
func (t *trial) results() (latest []canary.Result, isAwaited bool) {
	if t == nil {
		return nil, false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.latest, t.latest == nil
}

// finished receives when there are new results.
func (t *trial) finished() <-chan struct{} {
	if t == nil {
		return nil
	}
	return t.signal
}
