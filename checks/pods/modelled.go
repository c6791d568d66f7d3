package pods

import (
	"cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// modelled returns what ktriage pending says of a pod, with the objects and events that could be read.
// The model describes the present; the scheduler's message may not.
func modelled(p *checks.Pass, w pods.Waiter) (pending.Group, bool) {
	if w.Name == "" {
		return pending.Group{}, false
	}
	return modelledAll(p, []pods.Waiter{w})[0], true
}

func modelledAll(p *checks.Pass, some []pods.Waiter) []pending.Group {
	all, _ := checks.One(p, pods.Waiting) // they are from there
	in := pending.Input{Waiters: pods.Waiters{At: all.At, Pods: some}, Most: -1}
	in.Trail, _ = checks.One(p, pods.LateTrails) // events only add to the cause
	if world, gap := checks.One(p, placement.Seen); gap == nil {
		instances, _ := checks.One(p, cluster.Instances)
		in.World, in.Configured = &world, placement.Configuration(instances)
	}
	return pending.Groups(in)
}

// obstacles are what keeps a group of pods off the nodes.
type obstacles struct {
	cause   string
	reasons []string // the objects and numbers behind the cause
	quote   checks.Quote
}

// obstaclesOf says what blocks the leading group, and what it waits for.
func obstaclesOf(p *checks.Pass, head pods.Group, behind blocker) obstacles {
	o := obstacles{cause: because(p, head)}
	detail, waitsFor := "", behind.text
	g, ok := modelled(p, exampleOf(p, head))
	switch {
	case !ok || g.From != pending.Model:
	case g.Turn == pending.Scheduler:
		detail = "the pod " + g.Cause
	case len(g.Verdict.Blocked) > 0 && waitsFor == "":
		o.cause = cmp.Or(g.Obstacles, g.Cause)
	case len(g.Verdict.Blocked) == 0 && g.Detail != "":
		if w := g.Pod(); w.Nominated == "" && len(w.Mounts) > 0 {
			waitsFor = "" // the model compares the volumes too
		}
		o.cause, detail = cmp.Or(g.Obstacles, g.Cause), g.Detail
	}
	if b := g.Blocker; b != nil && waitsFor == "" {
		waitsFor, o.quote = b.Where+": "+b.Diagnosis, checks.Quote{Text: b.Message(), Writer: b.Where, Paraphrased: true}
	}
	o.reasons = []string{detail, waitsFor}
	return o
}

// annotate adds all but the cause to a finding.
func (o obstacles) annotate(v *checks.Verdict) *checks.Verdict {
	for _, text := range o.reasons {
		v.Note(checks.NoteReason, "%s", text)
	}
	return v.Quote(o.quote)
}
