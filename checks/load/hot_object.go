package load

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

//go:embed hot_object.md
var hotObjectDoc string

var hotObject = &checks.Check{
	ID:         "apiserver-hot-object",
	Component:  collectors.APIServer,
	Title:      "no client keeps rewriting an object",
	Doc:        hotObjectDoc,
	Observes:   condition.RunawayWriter,
	Needs:      needs,
	Remedies:   remedies,
	Thresholds: []*checks.Threshold{hotRate, hotBytes},
	Run:        pattern{"hot object", unwatched, findHotObjects}.run,
}

var (
	// Leader election renews a Lease every 2s by default.
	hotRate  = checks.NewThreshold("rate", checks.InRate, 2, "writes to one object", ownChoice)
	hotBytes = checks.NewThreshold("bytes", checks.InBytes, load.HeavyWrites, "written to one object per second", ownChoice)
)

func findHotObjects(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	if r.Changes == nil {
		return findUnwatchedHotObject(p, s, r)
	}
	found := 0
	for _, o := range lasting(r) {
		c, writes := s.ObjectWriter(r, o)
		ref, unique := s.Locate(r, o.Ref)
		size, measured := r.Size(o.Ref)
		rate := r.Rate(writes)
		// The mean size of a resource's writes fits only the object that gets most of them.
		large := size*rate >= p.At(hotBytes) && writes >= 3 && (measured || 2*writes >= r.Changes.Events)
		if _, fought := fightOver(r, o, 0); fought || !unique || o.Creates > 1 || loopOf(o) != noLoop || rate < p.At(hotRate) && !large {
			continue
		}
		v := p.Warn(target(r.Name, ref.String()), "hot object: %s is rewritten %.1f times per second%s %s",
			objectRef(r.Name, ref), rate, volume(size, measured, rate), culprit.After("by", s, c)).About(objectRef(r.Name, ref))
		// Their watch has no namespaces, and operators copy a pull secret or certificate into each.
		if r.Name == "secrets" && c.Seen < 2 && !large {
			v.Status = checks.Info
			v.Note(checks.NoteCaveat, "these may be Secrets of one name in several namespaces")
		}
		if large {
			saw(p, v, "written per second", checks.BytesOf(size*rate), hotBytes)
		} else {
			saw(p, v, "writes", checks.RateOf(rate), hotRate)
		}
		project(v, s.Database, writtenBy(s, r, c))
		blame(p, v, s, r, c, load.WriteVerbs...)
		showManagers(v, r, ref)
		if found++; found == maxObjects {
			break
		}
	}
	return found > 0
}

// writtenBy returns the bytes per second that a client writes to the objects of a resource that it keeps rewriting.
func writtenBy(s *load.Survey, r *load.Resource, c load.Client) (rate float64) {
	for _, o := range lasting(r) {
		if writer, writes := s.ObjectWriter(r, o); writer.User == c.User && writer.Manager == c.Manager {
			size, _ := r.Size(o.Ref)
			rate += size * r.Rate(writes)
		}
	}
	return rate
}

func volume(size float64, measured bool, rate float64) string {
	switch {
	case size == 0:
		return ""
	case !measured:
		return fmt.Sprintf(" (about %s/s)", bytes(size*rate))
	}
	return fmt.Sprintf(" (%s each, %s/s)", bytes(size), bytes(size*rate))
}

// findUnwatchedHotObject makes do with metrics and APF dumps, for a role that may not watch.
func findUnwatchedHotObject(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	ref, c, ok := mainTarget(s, r)
	rate := r.Sustained(func(t load.Traffic) float64 { return t.Updates })
	if !ok || !r.Suspicion.Writes || ref.Name == "" || c.Deduced || rate < p.At(hotRate) {
		return false
	}
	size, _ := r.Size(ref)
	v := p.Warn(target(r.Name, ref.String()), "hot object: %s is rewritten up to %.1f times per second%s %s",
		objectRef(r.Name, ref), rate, volume(size, false, rate), culprit.After("by", s, c)).About(objectRef(r.Name, ref)).Flag(condition.Inferred)
	saw(p, v, "updates of "+r.Name, checks.RateOf(rate), hotRate)
	project(v, s.Database, size*rate)
	blame(p, v, s, r, c, load.WriteVerbs...)
	showManagers(v, r, ref)
	return true
}

// mainTarget returns the object that most sampled writes went to, and their
// sender unless that may be a built-in controller. A create names no object.
func mainTarget(s *load.Survey, r *load.Resource) (sample.Ref, load.Client, bool) {
	targets, all := s.Targets(r), 0
	for _, n := range targets {
		all += n
	}
	for ref, n := range targets {
		if n >= 2 && 3*n > 2*all {
			c := s.User(func(f sample.Flow) bool { return f.Ref == ref && load.Match(r.Name, load.WriteVerbs...)(f) })
			namespace, _, _ := load.ServiceAccount(c.User)
			return ref, c, c.User != "" && namespace != "kube-system" && !load.SystemUser(c.User)
		}
	}
	return sample.Ref{}, load.Client{}, false
}
