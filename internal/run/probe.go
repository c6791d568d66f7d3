package run

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/probe"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/prober"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// ProbeOptions are those of --probe.
type ProbeOptions struct {
	On bool
	prober.Options
}

// Validate rejects invalid values.
func (p ProbeOptions) Validate() error {
	switch {
	case !p.On:
	case len(validation.IsDNS1123Label(p.Namespace)) > 0:
		return usererr.Usagef("--probe-namespace %q is not the name of a namespace", p.Namespace)
	case p.Patience < time.Second || p.Patience > 10*time.Minute:
		return usererr.Usagef("--probe-timeout %s must be from 1s to 10m", p.Patience)
	case strings.ContainsAny(p.Image, " \t\n"):
		return usererr.Usagef("--probe-image %q is not the name of an image", p.Image)
	}
	return nil
}

// newProber returns nil without --probe. The node is this machine, if it is one of the cluster.
func (env *Env) newProber(opts ProbeOptions, src *live.Source, node string) *prober.Prober {
	if !opts.On {
		return nil
	}
	p := &prober.Prober{Options: opts.Options, Config: src.RESTConfig, Node: node}
	if conf, err := src.RESTConfig(); err == nil {
		p.InPod = conf.Host == "https://"+net.JoinHostPort(env.Getenv("KUBERNETES_SERVICE_HOST"), env.Getenv("KUBERNETES_SERVICE_PORT"))
	}
	var server functions.Server
	var gap *collectors.Gap
	var once sync.Once
	p.Resolve = func(ctx context.Context, namespace, service string, want netip.Addr) error {
		if once.Do(func() { server, gap = functions.FindServer(ctx, src, env.Now()) }); gap != nil {
			return gap
		}
		return server.Resolve(ctx, namespace, service, want)
	}
	return p
}

// A Probe is one that runs beside the collection.
type Probe struct {
	Result   func() canary.Result // waits for it
	Lifetime time.Duration
}

func probeChecks(cs []*checks.Check) []*checks.Check {
	return slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool { return !slices.Contains(probe.All, c) })
}

// startProbe returns nil if the run has no probe, or no check that would read it.
func (env *Env) startProbe(ctx context.Context, o *Origin, cs []*checks.Check, progress *Progress) *Probe {
	if o.prober == nil {
		return nil
	}
	if len(probeChecks(cs)) == 0 {
		env.Note("not probing: no probe-* check is selected")
		return nil
	}
	result := sync.OnceValue(func() canary.Result { return o.prober.Run(ctx) })
	go result()
	return &Probe{Lifetime: o.prober.Lifetime(), Result: func() canary.Result {
		progress.Waiting("waiting for ktriage's test pod")
		return result()
	}}
}

// noteProbe tells what a probe left undone or behind. Neither is a fault of the cluster.
func (env *Env) noteProbe(p *Probe) {
	if p == nil {
		return
	}
	r := p.Result()
	if r.Swept > 0 {
		env.Note("deleted %s that an earlier probe left in namespace %s", checks.Count(r.Swept, "object"), r.Namespace)
	}
	var told []string
	for _, s := range r.Steps {
		if s.Outcome == canary.Done || s.Inherited || slices.Contains(told, s.Detail) {
			continue
		}
		if told = append(told, s.Detail); s.Outcome == canary.Refused || s.Outcome == canary.Skipped {
			env.Note("probe: %s not exercised: %s", s.Stage, s.Detail)
		}
	}
	if r.Left != "" {
		env.Note("objects named %s may remain in namespace %s until a later probe deletes them: %s", r.Name, r.Namespace, r.Left)
	}
}

// awaitProbe judges the run's probe, or the one in its capture.
func (s Spec) awaitProbe(ctx context.Context, _ Result) Result {
	src := s.Source
	switch {
	case s.Probe != nil:
		src = answering(s.Probe.Result())
	case s.Replay == nil || s.Loose:
		return Result{}
	default:
		reply, err := src.Fetch(ctx, canary.Request())
		if err != nil {
			return Result{}
		}
		reply.Body.Close()
	}
	snap := collectors.Collect(ctx, src, s.Started, 0, collectors.Options{Recorder: s.Recorder}, canary.Probe).Snapshot
	return s.check(snap, probeChecks(s.Checks))
}
