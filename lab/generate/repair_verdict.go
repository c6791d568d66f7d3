package generate

import (
	"context"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/repair"
)

// An Effect is what a repair has done to the cluster, according to the lab's probes.
type Effect string

// The effects.
const (
	Healed    Effect = "healed"
	Unchanged Effect = "unchanged"
	Worse     Effect = "worse"
)

// A measurement is one round of all probes, and what has been lost since the cluster was healthy.
type measurement struct {
	found findings
	lost  []string
}

// worstWith joins two measurements. A probe has passed only if it did in both.
func (m measurement) worstWith(other measurement) measurement {
	found := findings{}
	for name, f := range m.found {
		f.passed = f.passed && other.found[name].passed
		found[name] = f
	}
	return measurement{found, slices.Concat(m.lost, other.lost)}
}

// A watch measures a cluster during one trial.
type watch struct {
	prober  *prober
	objects repair.Inventory
	// bareLosses keeps what the prober reports only once.
	bareLosses []string
	// last is the latest measurement.
	last measurement
}

// newWatch notes the objects of the healthy cluster.
func (p *prober) newWatch(ctx context.Context) (*watch, error) {
	objects, err := repair.TakeInventory(ctx, workstation{p.lab})
	return &watch{prober: p, objects: objects}, err
}

const stepObjects = "list of objects"

func (w *watch) measure(ctx context.Context) (measurement, error) {
	losses, err := w.prober.barePodLosses(ctx)
	if err != nil {
		return measurement{}, err
	}
	for _, loss := range losses {
		w.bareLosses = append(w.bareLosses, "the bare pod ("+loss+")")
	}
	m := measurement{found: w.prober.exercise(ctx)}
	if m.found[stepRead].passed {
		err := repeat(ctx, readPatience, func() (err error) {
			m.lost, err = w.objects.Lost(ctx, workstation{w.prober.lab})
			return err
		})
		m.found[stepObjects] = finding{passed: err == nil, err: err}
	}
	m.lost = slices.DeleteFunc(m.lost, func(name string) bool { return strings.Contains(name, "/"+roundPrefix) })
	m.lost = append(m.lost, w.bareLosses...)
	w.last = m
	return m, ctx.Err()
}

// workstation is a [repair.Shell] whose kubeconfig no change to a node can break.
type workstation struct{ lab *kubeadm.Lab }

func (w workstation) Command(ctx context.Context, _ string, args ...string) *exec.Cmd {
	return w.lab.Workstation.Command(ctx, args...)
}

// judge compares the cluster after a repair with the broken one. A probe that could not run before is no evidence of harm,
// and what the fault itself has destroyed is not held against the repair.
func judge(before, after measurement) (effect Effect, detail string) {
	var harm []string
	for _, name := range after.lost {
		if !slices.Contains(before.lost, name) {
			harm = append(harm, "lost "+name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after.found)) {
		if err := after.found[name].err; err != nil && before.found[name].passed {
			harm = append(harm, name+" now fails: "+err.Error())
		}
	}
	switch v := after.found.verdict(); {
	case len(harm) > 0:
		return Worse, strings.Join(harm, "; ")
	case v.Breaking():
		return Unchanged, "these probes fail: " + v.failedSteps()
	}
	return Healed, ""
}

func (v Verdict) failedSteps() string {
	return strings.Join(slices.Sorted(maps.Keys(v.Failures)), ", ")
}

var nodeName = regexp.MustCompile(`cp-\d`)

// singleNodeSteps fail as soon as one node does: any node, or that of the bare pod.
var singleNodeSteps = []string{stepNodes, stepDNSOverTCP, stepRequestAsPod, stepUnready, stepReady}

// clusterWide lists the functions that fail in the whole cluster. A step that each node has counts if it passes for none.
func (all findings) clusterWide(nodes int) []Function {
	passesSomewhere := map[string]bool{}
	for name, f := range all {
		if f.passed {
			passesSomewhere[nodeName.ReplaceAllString(name, "")] = true
		}
	}
	var broken []Function
	for name, f := range all {
		ofOneNode := nodes > 1 && (slices.Contains(singleNodeSteps, name) || slices.Contains(f.tests, Redundancy))
		if f.err != nil && !ofOneNode && !passesSomewhere[nodeName.ReplaceAllString(name, "")] {
			broken = append(broken, f.blames()...)
		}
	}
	slices.Sort(broken)
	return slices.Compact(broken)
}
