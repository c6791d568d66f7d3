package pods

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// waveGap is the least pause between two waves of pods that wait for the same: a rollout takes its next step sooner.
const waveGap = 2 * time.Minute

// apart reports whether a pod began to wait so long before the next that they are different trouble.
func apart(older, newer time.Duration) bool { return older-newer > max(waveGap, newer) }

// A groupKey has ages in steps that double, so no two pods with one key are apart.
type groupKey struct {
	cause string
	age   int
}

// joinWaves returns one group for each cause and wave.
func joinWaves(by map[groupKey]*Group) (out []Group) {
	keys := slices.SortedFunc(maps.Keys(by), func(a, b groupKey) int { return cmp.Or(cmp.Compare(a.cause, b.cause), b.age-a.age) })
	for i, k := range keys {
		g := by[k]
		if i == 0 || keys[i-1].cause != k.cause || apart(out[len(out)-1].Newest, g.Oldest) {
			out = append(out, *g)
			continue
		}
		t := &out[len(out)-1]
		t.Count, t.Undated, t.Newest = t.Count+g.Count, t.Undated+g.Undated, g.Newest
		t.Past30s, t.Past2m, t.Past5m, t.Past1h = t.Past30s+g.Past30s, t.Past2m+g.Past2m, t.Past5m+g.Past5m, t.Past1h+g.Past1h
		for _, namespace := range g.Namespaces {
			t.addNamespace(namespace)
		}
		for _, d := range g.Deployments {
			t.addDeployment(d)
		}
	}
	return out
}

// numberWaves sets the Wave of the unschedulable pods.
func (w Waiters) numberWaves() {
	by := map[string][]*Waiter{}
	for i := range w.Pods {
		x := &w.Pods[i]
		if x.Cause == Unschedulable && !x.Since.IsZero() && slices.ContainsFunc(x.Said.Reasons, func(r Reason) bool { return !r.Kind.ClosesNode() }) {
			by[x.Key] = append(by[x.Key], x)
		}
	}
	for _, all := range by {
		slices.SortFunc(all, func(a, b *Waiter) int { return b.Since.Compare(a.Since) })
		for i, x := range all[1:] {
			if x.Wave = all[i].Wave; apart(w.At.Sub(x.Since), w.At.Sub(all[i].Since)) {
				x.Wave++
			}
		}
	}
}
