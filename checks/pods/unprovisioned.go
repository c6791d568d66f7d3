package pods

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/provisioner"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// unprovisioned reports the pods for which a node is chosen, and whose StorageClass's provisioner fails or is missing.
// The scheduler says nothing of them for ten minutes. It returns those provisioners.
func unprovisioned(p *checks.Pass) (reported []string) {
	in := pending.Input{Most: -1}
	in.Volumes, _ = checks.One(p, pods.Volumes) // without claims and their events, pvc-pending reports them later
	in.Trail, _ = checks.One(p, pods.LateTrails)
	in.Waiters, _ = checks.One(p, pods.Waiting)
	in.Waiters.Pods = slices.DeleteFunc(slices.Clone(in.Waiters.Pods), func(w pods.Waiter) bool {
		_, _, waits := pods.Makes(in.Volumes, w)
		return !waits
	})
	for _, g := range pending.Groups(in) {
		claim, volume, _ := pods.Makes(in.Volumes, g.Pod())
		if g.Turn != pending.Volume || g.Blocker == nil || slices.Contains(reported, volume.By) {
			continue
		}
		reported = append(reported, volume.By)
		wait := pods.Group{Count: g.Pods, Oldest: g.Oldest.Duration()}
		if g.Pod().Undated {
			wait.Undated = 1
		}
		v := p.Warn(collectors.Target{Component: collectors.Pods, Name: "provisioner/" + volume.By},
			"%s been without a volume%s: %s", have(g.Pods, g.Example), upTo(wait), g.Blocker.Diagnosis).About(severalPods).
			Quote(checks.Quote{Text: g.Blocker.Message(), Writer: g.Blocker.Where, Paraphrased: true}).
			Blames(g.Blocker.Condition()).Measure(condition.Pods, float64(g.Pods)).With(pending.ExamplePod, g.Example).
			Saw(pods.LateTrails, g.Blocker.Where+":", g.Evidence[len(g.Evidence)-1], "", "")
		v.Observation.Says = condition.Suggests
		for _, w := range g.Workloads {
			v.With(condition.Owner, w.String())
		}
		provisioner.Follow(p, v, g.Pod().Namespace+"/"+claim, volume.Told.Message)
		g.Waiters().Cover(graceOf(wait, brief).Apply(v))
	}
	return reported
}

// onlyAwaitsVolume reports whether the scheduler has chosen a node for a group's example, and its error is no problem of its own.
// After a write conflict, or a claim that was not in its cache yet, the pod keeps the old error while it waits for the volume.
func onlyAwaitsVolume(p *checks.Pass, g pods.Group, failedProvisioners []string) bool {
	volumes, _ := checks.One(p, pods.Volumes)
	w := exampleOf(p, g)
	_, volume, waits := pods.Makes(volumes, w)
	wasRetried := interpret.StaleSchedulerCache.In(w.Raw)
	isOfProvisioner := interpret.VolumeBindingPlugin.In(w.Raw) && slices.Contains(failedProvisioners, volume.By)
	return waits && (wasRetried || isOfProvisioner)
}
