package generate

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Function is one thing that a control plane does, under its name in ktriage's report.
type Function string

// The functions.
const (
	Read          Function = "read"
	Write         Function = "write"
	Authenticate  Function = "authenticate"
	Admit         Function = "admit"
	Schedule      Function = "schedule"
	Reconcile     Function = "reconcile"
	StartPods     Function = "start-pods"
	Services      Function = "services"
	DNS           Function = "dns"
	ReachKubelets Function = "reach-kubelets"
	Redundancy    Function = "redundancy"
)

// A step is one test of the cluster. It can be repeated.
type step struct {
	name string
	// tests is empty for a step that watches a component and no function.
	tests []Function
	// needs names the steps that must pass before it says anything of its own.
	needs []string
	// writes is set if it makes the cluster do something that an idle one would not.
	writes bool
	// hint is set if its failure only keeps its functions from counting as working.
	hint bool
	run  func(context.Context) error
}

// A finding is how a step ended. It has neither passed nor failed if it was not run.
type finding struct {
	tests  []Function
	passed bool
	// doubted is set for a hint that failed.
	doubted bool
	err     error
}

// findings are by the name of the step.
type findings map[string]finding

// A patience says for how long a step that reads, and one that writes, is repeated. If write is 0, those are not run.
type patience struct{ read, write time.Duration }

const (
	// attemptLimit is for one run of a step, which takes milliseconds on a healthy cluster.
	attemptLimit = 4 * time.Second
	attemptPause = 400 * time.Millisecond
)

// runSteps starts each step as soon as those that it needs have passed.
func runSteps(ctx context.Context, steps []step, p patience) findings {
	results := make([]finding, len(steps))
	index, done := map[string]int{}, map[string]chan struct{}{}
	for i, s := range steps {
		index[s.name], done[s.name] = i, make(chan struct{})
	}
	var wg sync.WaitGroup
	for i, s := range steps {
		wg.Go(func() {
			defer close(done[s.name])
			results[i].tests = s.tests
			for _, need := range s.needs {
				if <-done[need]; !results[index[need]].passed {
					return
				}
			}
			limit := p.read
			if s.hint {
				limit = 0
			}
			if s.writes {
				if limit = p.write; limit == 0 {
					return
				}
			}
			_ = repeat(ctx, limit, func() error {
				ctx, cancel := context.WithTimeout(ctx, attemptLimit)
				defer cancel()
				if results[i].err = s.run(ctx); results[i].err != nil && !denied(results[i].err) {
					return results[i].err
				}
				return nil
			})
			if results[i].passed = results[i].err == nil; s.hint {
				results[i].doubted, results[i].err = !results[i].passed, nil
			}
		})
	}
	wg.Wait()
	out := findings{}
	for i, s := range steps {
		out[s.name] = results[i]
	}
	return out
}

// repeat calls try at least once, and until it succeeds or the limit has passed.
func repeat(ctx context.Context, limit time.Duration, try func() error) error {
	for end := time.Now().Add(limit); ; {
		err := try()
		if err == nil || !time.Now().Before(end) || trial.Sleep(ctx, attemptPause) != nil {
			return err
		}
	}
}

// denied reports whether a policy has rejected a request. Repeating it would not help, and would show ktriage a hot loop.
func denied(err error) bool { return strings.Contains(err.Error(), "ValidatingAdmissionPolicy '") }

// blames lists the functions that a failed step shows to be broken. A request that was rejected tested nothing else.
func (f finding) blames() []Function {
	switch {
	case apierrors.IsUnauthorized(f.err), strings.Contains(f.err.Error(), `"system:anonymous"`):
		return []Function{Authenticate}
	case denied(f.err):
		return []Function{Admit}
	}
	return f.tests
}

// confirmedBy keeps what a later round found, except where this one found the opposite.
func (first findings) confirmedBy(second findings) findings {
	out := findings{}
	for name, f := range second {
		if was := first[name]; was.passed && f.err != nil || was.err != nil && f.passed || was.doubted {
			f = finding{tests: f.tests}
		}
		out[name] = f
	}
	return out
}

// A Verdict is what the probes found. A function that is in neither list could not be tested in full.
type Verdict struct {
	Broken  []Function `json:"broken,omitempty"`
	Working []Function `json:"working,omitempty"`
	// Failures has the error of each probe that failed. A component can fail while every function works.
	Failures map[string]string `json:"failures,omitempty"`
}

// Breaking reports whether anything failed.
func (v Verdict) Breaking() bool { return len(v.Failures) > 0 }

func (all findings) verdict() Verdict {
	v := Verdict{Failures: map[string]string{}}
	var doubted []Function
	for name, f := range all {
		if f.passed {
			v.Working = append(v.Working, f.tests...)
			continue
		}
		doubted = append(doubted, f.tests...)
		if f.err != nil {
			v.Failures[name] = f.err.Error()
			v.Broken = append(v.Broken, f.blames()...)
		}
	}
	v.Working = slices.DeleteFunc(v.Working, func(f Function) bool { return slices.Contains(doubted, f) || slices.Contains(v.Broken, f) })
	slices.Sort(v.Broken)
	slices.Sort(v.Working)
	v.Broken, v.Working = slices.Compact(v.Broken), slices.Compact(v.Working)
	return v
}
