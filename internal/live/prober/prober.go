// Package prober carries out --probe. It is the only code of a diagnosis that writes to a cluster.
//
// The probe runs during the window, and polls, so a time can be too long by a third or 250 ms. A kubelet lists only its 50
// largest images; if no pause image is listed, registry.k8s.io/pause:3.10 is tried. The canary's node affinity names up to
// five existing nodes. It takes the lowest PriorityClass, or one that never preempts; if a default class leaves neither,
// it uses only nodes without pods of lower priority, or is not created. Nor is it created if a dry run of its Deployment
// or pod shows that admission raises its priority, changes its scheduler or widens its affinity.
//
// A killed probe's objects are deleted by a later one once its time limit has passed, 200 seconds by default, by UID and
// only if name and label agree. With five other canaries in the namespace, a probe creates nothing.
package prober

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
)

// Options say where and how patiently to probe.
type Options struct {
	Namespace string
	Image     string        // empty for the nodes' pause image
	Patience  time.Duration // for each stage
	Padding   int           // bytes that are added to the ConfigMap
}

const (
	// slowStages is how many stages may use up their patience before the probe gives up.
	slowStages  = 3
	cleanupTime = 15 * time.Second
)

// Lifetime is how long a probe can take, with its cleanup.
func (o Options) Lifetime() time.Duration { return slowStages*o.Patience + cleanupTime }

// A Prober probes one cluster.
type Prober struct {
	Options
	Config func() (*rest.Config, error)

	// Stages, if set, are the only ones that run. OnlyNode, if set, is the only node that the canary may run on.
	Stages   []canary.Stage
	OnlyNode string

	// Node is the node of the cluster that this process runs on, and InPod says that it runs in a
	// pod of it. Anywhere else a cluster IP may be somebody else's address, and is not dialled.
	Node  string
	InPod bool

	// Resolve asks the cluster's DNS for a Service. It returns a *collectors.Gap if it cannot ask.
	Resolve func(ctx context.Context, namespace, service string, want netip.Addr) error

	dial     func(context.Context, netip.AddrPort) error // nil for dialTCP
	requests atomic.Int64
}

// Requests returns how many requests the API server was sent.
func (p *Prober) Requests() int { return int(p.requests.Load()) }

// A probe is one run. A stage reads only the fields that earlier stages have set.
type probe struct {
	*Prober
	conf     *rest.Config
	api      *client
	id, name string
	wrote    atomic.Bool // a request may have created an object

	steps      map[canary.Stage]*step
	result     canary.Result
	token      string
	placement  placement
	pod        string
	podFailure error // of the pod's dry run; no Deployment was created
	clusterIP  netip.Addr
	onNode     bool // Node is registered, so it has a service proxy

	clients map[string]netip.AddrPort // what the kubelet connects to, by container; only in RunNetwork
}

// A step runs once those of needs are done, and those of after have ended in any way.
type step struct {
	canary.Step
	needs, after []canary.Stage
	run          func(context.Context) error
	ended        chan struct{}
}

func (p *probe) step(stage canary.Stage, run func(context.Context) error, needs []canary.Stage, after ...canary.Stage) *step {
	if p.Stages != nil && !slices.Contains(p.Stages, stage) {
		run = func(context.Context) error { return skipf("the probe did not include this stage") }
	}
	return &step{canary.Step{Stage: stage}, needs, after, run, make(chan struct{})}
}

func (p *probe) plan() []*step {
	type stages = []canary.Stage
	s := p.step
	return []*step{
		s(canary.Swept, p.sweep, nil),
		s(canary.Written, p.write, nil, canary.Swept),
		s(canary.Updated, p.update, stages{canary.Written}),
		s(canary.Issued, p.issue, stages{canary.Swept}),
		s(canary.Authenticated, p.authenticate, stages{canary.Issued}),
		s(canary.Exposed, p.expose, stages{canary.Swept}, canary.Written),
		s(canary.Deployed, p.deploy, stages{canary.Swept}, canary.Written),
		s(canary.Created, p.created, stages{canary.Deployed}),
		s(canary.Scheduled, p.scheduled, stages{canary.Created}),
		s(canary.Ready, p.ready, stages{canary.Scheduled}),
		s(canary.Available, p.available, stages{canary.Ready}),
		s(canary.Endpoints, p.endpoints, stages{canary.Exposed, canary.Ready}),
		s(canary.Reached, p.reach, stages{canary.Exposed}, canary.Endpoints, canary.Deployed),
		// Not sooner, since an NXDOMAIN is cached.
		s(canary.Resolved, p.resolve, stages{canary.Exposed}, canary.Endpoints),
		s(canary.Collected, p.collect, stages{canary.Deployed}, canary.Available, canary.Reached),
		s(canary.Terminated, p.terminated, stages{canary.Ready, canary.Collected}),
	}
}

// Run probes the cluster. It deletes what it made even if ctx is cancelled.
func (pr *Prober) Run(ctx context.Context) canary.Result { return pr.run(ctx, (*probe).plan) }

func (pr *Prober) run(ctx context.Context, planOf func(*probe) []*step) canary.Result {
	ctx, release := outliveTerminal(ctx)
	defer release()
	id := make([]byte, idLength/2)
	rand.Read(id)
	p := &probe{Prober: pr, id: hex.EncodeToString(id), steps: map[canary.Stage]*step{}}
	p.name = collectors.CanaryPrefix + p.id
	p.result = canary.Result{Revision: canary.Revision, Namespace: p.Namespace, Name: p.name}
	plan := planOf(p)
	for _, s := range plan {
		p.steps[s.Stage] = s
	}
	limited, cancel := context.WithTimeoutCause(ctx, slowStages*p.Patience, skipf("the probe reached its time limit of %s", slowStages*p.Patience))
	defer cancel()
	var wg sync.WaitGroup
	for _, s := range plan {
		wg.Go(func() { p.take(limited, s) })
	}
	wg.Wait()
	for _, s := range plan {
		p.result.Steps = append(p.result.Steps, s.Step)
	}
	if p.wrote.Load() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTime)
		defer cancel()
		if err := p.cleanUp(ctx); err != nil {
			p.result.Left = err.Error()
		}
	}
	return p.result
}

func (p *probe) take(ctx context.Context, s *step) {
	defer close(s.ended)
	for _, stage := range append(s.after, s.needs...) {
		<-p.steps[stage].ended
	}
	s.Start = time.Now().UTC()
	failedInDryRun := s.Stage == canary.Created && p.podFailure != nil
	for _, stage := range s.needs {
		if !p.done(stage) && !failedInDryRun {
			s.Outcome, s.Detail, s.Inherited = canary.Skipped, p.obstacle(stage), true
			return
		}
	}
	began := time.Now()
	err := s.run(ctx)
	s.Seconds = max(time.Since(began), time.Millisecond).Round(time.Millisecond).Seconds()
	if err != nil && ctx.Err() != nil {
		if err = context.Cause(ctx); !errors.Is(ctx.Err(), context.DeadlineExceeded) {
			err = skipf("the probe was interrupted")
		}
	}
	s.Outcome = canary.Done
	if err != nil {
		s.Outcome, s.Detail = outcome(err), collectors.Quotation(err.Error())
	}
}

func (p *probe) done(s canary.Stage) bool { return p.steps[s].Outcome == canary.Done }

// obstacle says why a stage that has ended keeps others from running.
func (p *probe) obstacle(stage canary.Stage) string {
	s := p.steps[stage]
	if s.Outcome == canary.Failed && stage != canary.Swept {
		return fmt.Sprintf("an earlier stage failed: %s", stage)
	}
	return s.Detail
}

// A verdict is an error that states the outcome of its stage.
type verdict struct {
	outcome canary.Outcome
	text    string
}

func (v verdict) Error() string { return v.text }

func skipf(format string, a ...any) error { return verdict{canary.Skipped, fmt.Sprintf(format, a...)} }
func failf(format string, a ...any) error { return verdict{canary.Failed, fmt.Sprintf(format, a...)} }

// outcome judges the error of a stage. What is wrong with the probe's own credentials or settings is no fault of the cluster.
func outcome(err error) canary.Outcome {
	if v, ok := errors.AsType[verdict](err); ok {
		return v.outcome
	}
	switch {
	case transient(err):
		return canary.Failed
	case canary.Refuses(err.Error()):
		return canary.Refused
	}
	return canary.Skipped
}

// retryTime outlasts an election in etcd, and the 7 s for which it holds a request meanwhile.
const retryTime = 10 * time.Second

// retry repeats a request that fails in a way that may pass.
func (p *probe) retry(ctx context.Context, request func() error) error {
	for began := time.Now(); ; {
		err := request()
		if hasCode(err, http.StatusForbidden) && canary.Forbidden(err.Error()) {
			return skipf("%v; ktriage permissions --probe prints the role", err)
		}
		if !transient(err) || time.Since(began) >= min(retryTime, p.Patience) || !pause(ctx, time.Since(began)+3*time.Second) {
			return err
		}
	}
}

// A pending error says that a stage has not finished yet.
type pending string

func (e pending) Error() string { return string(e) }

// await repeats a look while it is pending. Then explain, which may be nil, gives the last error.
func (p *probe) await(ctx context.Context, patience time.Duration, look func() error, explain func() string) error {
	for began := time.Now(); ; {
		err := look()
		_, waits := errors.AsType[pending](err)
		switch late := time.Since(began) >= patience; {
		case !waits && !transient(err):
			return err
		case late && !waits:
			return skipf("ktriage's test objects could not be read: %v", err)
		case late && explain != nil:
			return failf("after %s, %v%s", patience, err, explain())
		case late:
			return failf("after %s, %v", patience, err)
		case !pause(ctx, time.Since(began)):
			return ctx.Err()
		}
	}
}

// pause waits for a third of the time that has passed. Polling faster would look like a LIST storm to the run's own load checks.
func pause(ctx context.Context, passed time.Duration) bool {
	select {
	case <-time.After(min(max(passed/3, 250*time.Millisecond), 2*time.Second)):
		return true
	case <-ctx.Done():
		return false
	}
}
