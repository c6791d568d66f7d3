package exercise

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Session runs the exercises of one edit, and remembers what it saw before the write.
type Session struct {
	// Poll is the pause between attempts. MaxWait, if set, shortens every wait.
	Poll, MaxWait time.Duration
	// Note, if set, tells the operator of objects that could not be deleted.
	Note func(format string, a ...any)

	before     map[Name]error
	restarted  time.Time // zero before the write
	aggregated []string
	names      []string         // for which the API server had a valid certificate
	writeSize  int              // of the canary's ConfigMap
	tokens     map[string]error // by pod
	pods       map[types.UID]podState
}

// Baseline returns the exercises that work. A request gets a second attempt: one error must not cost the edit its rollback.
func (s *Session) Baseline(ctx context.Context, t Target, names []Name) (working []Name) {
	s.before = s.round(ctx, t, selected(names))
	again := slices.DeleteFunc(selected(names), func(d definition) bool { return d.phase != requests || s.workedBefore(d.name) })
	maps.Copy(s.before, s.round(ctx, t, again))
	// A kubelet that is down or under pressure rejects and evicts pods whatever the edit does.
	if t.RestartsKubelet && !s.workedBefore(setup.TryNodeReady) {
		delete(s.before, setup.TryRunningPods)
	}
	for _, d := range selected(names) {
		if s.workedBefore(d.name) {
			working = append(working, d.name)
		}
	}
	return working
}

// A Verdict is what the exercises showed after a write.
type Verdict struct {
	// Regression is set if something worked before and does not now. The other fields are then incomplete.
	Regression *Regression
	// Unverified says what was not seen to work, and why.
	Unverified []string
	// Working has the titles of the exercises that passed.
	Working []string
}

// A Regression is an exercise that a write has broken.
type Regression struct {
	Name  Name
	title string
	cause error
}

func (r *Regression) Error() string {
	return fmt.Sprintf("%s worked before, and now fails: %v", r.title, r.cause)
}

// TryEarly repeats exercises on processes that have just restarted, and returns those that have passed by a deadline.
// A failure shows nothing yet, so [Session.Verify] gives that exercise its whole time afterwards.
func (s *Session) TryEarly(ctx context.Context, t Target, names []Name, restarted, deadline time.Time) (passed []Name) {
	s.restarted = restarted
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	pending := selected(names)
	attempt := func(ctx context.Context) (isDone bool, _ error) {
		if ctx.Err() != nil {
			return true, nil
		}
		for name, result := range s.round(ctx, t, pending) {
			if result == nil {
				passed = append(passed, name)
			}
		}
		pending = slices.DeleteFunc(pending, func(d definition) bool { return slices.Contains(passed, d.name) })
		return len(pending) == 0, nil
	}
	const immediate, sliding = true, true
	_ = wait.Backoff{Duration: s.Poll}.DelayFunc().Until(ctx, immediate, sliding, attempt) // Verify runs what has not passed
	return passed
}

// Verify runs a plan on processes that have been running since a time. It does not repeat the exercises that have
// passed on them in [Session.TryEarly], except those that look for late effects.
func (s *Session) Verify(ctx context.Context, t Target, plan Plan, restarted time.Time, passed []Name) Verdict {
	s.restarted = restarted
	hasPassed := func(d definition) bool { return d.phase != aftermath && slices.Contains(passed, d.name) }
	verdict := Verdict{Unverified: slices.Clone(plan.Unseen)}
	for _, current := range []phase{requests, workload, aftermath} {
		group := slices.DeleteFunc(selected(plan.Names()), func(d definition) bool { return d.phase != current })
		if plan.RaisesQuota {
			group = slices.DeleteFunc(group, s.isBlockedByNoSpace)
		}
		results, regression := s.settle(ctx, t, slices.DeleteFunc(slices.Clone(group), hasPassed))
		if regression != nil {
			return Verdict{Regression: regression}
		}
		for _, d := range group {
			switch result := results[d.name]; {
			case hasPassed(d), result == nil:
				verdict.Working = append(verdict.Working, d.title)
			case failed(result):
				verdict.Unverified = append(verdict.Unverified, fmt.Sprintf("%s fails: %v", d.title, result))
			case slices.Contains(plan.Required, d.name) || (s.workedBefore(d.name) && d.name != setup.TryLeadership):
				verdict.Unverified = append(verdict.Unverified, fmt.Sprintf("%s was not tested: %v", d.title, result))
			}
		}
	}
	return verdict
}

// isBlockedByNoSpace reports whether an exercise failed before the edit, and cannot work until etcd's alarm is disarmed.
func (s *Session) isBlockedByNoSpace(d definition) bool {
	health := s.before[setup.TryEtcdAlarms]
	isRaised := failed(health) && strings.Contains(health.Error(), "NOSPACE") // the reason in etcd's /health
	onlyReads := d.name == setup.TryRead || d.name == setup.TryEtcdPeers
	return isRaised && !onlyReads && failed(s.before[d.name])
}

func (s *Session) workedBefore(name Name) bool {
	result, tried := s.before[name]
	return tried && result == nil
}

// settle repeats each exercise while it may still be recovering from the restart. It ends at the first regression.
func (s *Session) settle(ctx context.Context, t Target, pending []definition) (map[Name]error, *Regression) {
	results := map[Name]error{}
	for _, d := range pending {
		results[d.name] = Unavailable("--timeout has passed")
	}
	if len(pending) == 0 {
		return results, nil
	}
	began := time.Now()
	var regression *Regression
	attempt := func(ctx context.Context) (isDone bool, _ error) {
		if ctx.Err() == nil {
			latest := s.round(ctx, t, pending)
			// A request that the timeout cut short shows nothing, and having no answer does not undo a failure.
			maps.DeleteFunc(latest, func(name Name, result error) bool {
				return result != nil && (ctx.Err() != nil || (!failed(result) && failed(results[name])))
			})
			maps.Copy(results, latest)
		}
		pending, regression = s.review(ctx, began, pending, results)
		return len(pending) == 0, nil
	}
	const immediate, sliding = true, true
	err := wait.Backoff{Duration: s.Poll}.DelayFunc().Until(ctx, immediate, sliding, attempt)
	if wait.Interrupted(err) {
		_, regression = s.review(ctx, began, pending, results)
	}
	if regression != nil {
		return nil, regression
	}
	return results, nil
}

// review returns the exercises that need another attempt, or the first regression.
func (s *Session) review(
	ctx context.Context, began time.Time, pending []definition, results map[Name]error,
) (again []definition, _ *Regression) {
	for _, d := range pending {
		result := results[d.name]
		isLate := ctx.Err() != nil || time.Since(began) >= s.limit(d.settles)
		hadTimeToAct := time.Since(began) >= s.limit(quickly) // a Lease is renewed or expires within that
		mayRecover := failed(result) || (result != nil && s.workedBefore(d.name) && d.name != setup.TryLeadership)
		isSettling := !hadTimeToAct && errors.As(result, new(overdue))
		if d.dependsOnAddOn() {
			isSettling = failed(result) && time.Since(began) < s.limit(d.settles)
			mayRecover = mayRecover && !failed(s.before[d.name]) // waiting would only delay the later exercises
		}
		switch {
		case isLate && isSettling:
			results[d.name] = Unavailable("--timeout passed while it was still settling: %v", result)
		case isLate && failed(result) && s.workedBefore(d.name):
			return nil, &Regression{d.name, d.title, result}
		case !isLate && mayRecover:
			again = append(again, d)
		}
	}
	return again, nil
}

func (s *Session) limit(d time.Duration) time.Duration {
	if s.MaxWait > 0 {
		return min(d, s.MaxWait)
	}
	return d
}

// round runs exercises once, all at the same time. They share one canary.
func (s *Session) round(ctx context.Context, t Target, group []definition) map[Name]error {
	var stages []canary.Stage
	for _, d := range group {
		stages = append(stages, d.stages...)
	}
	probe := sync.OnceValue(func() canary.Result { return s.runCanary(ctx, t, stages) })
	errs := make([]error, len(group))
	var wg sync.WaitGroup
	for i, d := range group {
		wg.Go(func() {
			if d.run != nil {
				errs[i] = d.run(s, ctx, t)
			} else {
				errs[i] = s.canaryResult(probe(), d.stages)
			}
		})
	}
	wg.Wait()
	results := map[Name]error{}
	for i, d := range group {
		results[d.name] = errs[i]
	}
	return results
}
