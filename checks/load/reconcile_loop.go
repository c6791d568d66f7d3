package load

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

//go:embed reconcile_loop.md
var reconcileLoopDoc string

var reconcileLoop = &checks.Check{
	ID:         "apiserver-reconcile-loop",
	Component:  collectors.APIServer,
	Title:      "every reconcile loop converges",
	Doc:        reconcileLoopDoc,
	Observes:   condition.RunawayWriter,
	Needs:      append([]collectors.Any{controllers.Rescaled}, needs...),
	Remedies:   remedies,
	Thresholds: []*checks.Threshold{loopRate, sweepRate},
	Run:        runLoops,
}

var (
	loopRate  = checks.NewThreshold("rate", checks.InRate, 2, "writes to one object that never settle it", ownChoice)
	sweepRate = checks.NewThreshold("sweep", checks.InRate, 20, "repeated writes by one client to many objects", ownChoice)
)

// largeBytes is the bytes per second from which a slower loop counts too.
const largeBytes = 512 << 10

// settlingWrites is how many updates an object may need after its creation or before its deletion.
const settlingWrites = 10

// A loop is a way in which writes to one object fail to converge.
type loop int

const (
	noLoop     loop = iota
	recreation      // the object is deleted and created again
	statusLoop      // the status changes although nothing else does
)

func loopOf(o sample.Object) loop {
	switch {
	case o.Creates >= 3 && o.Deletes >= 3:
		return recreation
	case o.Updates > 0 && o.StatusUpdates*10 >= o.Updates*9:
		return statusLoop
	}
	return noLoop
}

func runLoops(p *checks.Pass) {
	unseen := func(s *load.Survey, r *load.Resource) bool {
		return unwatched(s, r) || r.Suspicion.Edits && r.Changes == nil
	}
	pattern{"reconcile loop", unseen, findLoops}.runAfter(p, findRescaled(p))
}

func findLoops(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	found := 0
	fights := fightsIn(p, r)
	for _, f := range fights[:min(len(fights), maxObjects)] {
		f.report(p, s, r)
		found++
	}
	for _, o := range lasting(r) {
		if _, fought := fightOver(r, o, 0); found < maxObjects && !fought && findObjectLoop(p, s, r, o) {
			found++
		}
	}
	return found > 0 || findFutileWrites(p, s, r) || findSweep(p, s, r)
}

func findObjectLoop(p *checks.Pass, s *load.Survey, r *load.Resource, o sample.Object) bool {
	c, writes := s.ObjectWriter(r, o)
	size, measured := r.Size(o.Ref)
	t, rate := target(r.Name, o.Ref.String()), r.Rate(o.Writes())
	var v *checks.Verdict
	switch kind := loopOf(o); {
	// A deleted lease may be a lock. Any other object is not meant to come and go, whoever creates it.
	case kind == recreation && rate >= p.At(loopRate)/2 && r.Name != load.Leases && r.Name != "events":
		if c.Manager == "" {
			c.Manager, _ = sample.Top(o.Managers)
		}
		if c.Manager == "" {
			return false
		}
		deleted := " is deleted"
		deleter := s.User(func(f sample.Flow) bool { return f.Ref == o.Ref && load.Match(r.Name, "delete")(f) })
		if deleter.User != "" {
			deleted += " " + culprit.After("by", s, deleter)
		}
		v = p.Warn(t, "reconcile loop: %s%s and %s creates it again, %.1f times per second",
			objectRef(r.Name, o.Ref), deleted, culprit.Name(s, c), r.Rate(o.Creates))
		if deleter.User != "" && deleter.User != c.User {
			culprit.Inspect(v, s, deleter)
		}
		blame(p, v, s, r, c, "create")
	case writes < 2:
		return false
	// A workload's status follows its pods.
	case kind == statusLoop && (r.Rate(writes) >= p.At(loopRate) && !s.PodsChurn(o.Namespace) || size*r.Rate(writes) >= largeBytes):
		v = p.Warn(t, "reconcile loop: the status of %s is rewritten %.1f times per second%s %s",
			objectRef(r.Name, o.Ref), r.Rate(writes), volume(size, measured, r.Rate(writes)), culprit.After("by", s, c))
		blame(p, v, s, r, c, load.WriteVerbs...)
	default:
		return false
	}
	v.About(objectRef(r.Name, o.Ref))
	saw(p, v, "writes", checks.RateOf(rate), loopRate)
	project(v, s.Database, size*rate)
	if o.Deletes == 0 {
		showManagers(v, r, o.Ref)
	}
	return true
}

// findFutileWrites needs them to go to one object: applying a directory of unchanged manifests is normal.
func findFutileWrites(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	ref, c, ok := mainTarget(s, r)
	if !ok || r.Futile() < p.At(loopRate) || ref.Name == "" && r.Futile() < p.At(sweepRate) {
		return false
	}
	outcome := "change nothing"
	if r.During.Conflicts > r.Futile()/2 {
		outcome = "fail with 409 Conflict"
	}
	subject := objectRef(r.Name, ref)
	to := subject.String()
	if ref.Name == "" {
		subject, ref.Name = resourceRef(r), "*"
		to = r.Name + " " + ref.String()
	}
	v := p.Warn(target(r.Name, ref.String()), "reconcile loop: %s sends %.1f writes per second to %s that %s",
		culprit.Name(s, c), r.Futile(), to, outcome).About(subject)
	saw(p, v, "writes without a change", checks.RateOf(r.Futile()), loopRate)
	v.SawAmount(load.Attribution, "request bodies",
		checks.BytesOf(r.During.RequestBytes).As("%s/s", bytes(r.During.RequestBytes)), checks.NoLimit, "")
	blame(p, v, s, r, c, load.WriteVerbs...)
	return true
}

// findSweep looks for a client that rewrites the same objects again and again, none of them fast enough to be hot.
func findSweep(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	if r.Changes == nil || r.Name == load.Leases || r.Name == "events" {
		return false
	}
	manager, _ := sample.Top(r.Changes.Managers)
	objects := slices.DeleteFunc(lasting(r), func(o sample.Object) bool {
		return o.Managers[manager] < 3 || o.Creates+o.Deletes > 0 || o.StatusUpdates > 0 && s.PodsChurn(o.Namespace)
	})
	var rate, written float64
	for _, o := range objects {
		size, _ := r.Size(o.Ref)
		rate, written = rate+r.Rate(o.Managers[manager]), written+size*r.Rate(o.Managers[manager])
	}
	settling := rate <= settlingWrites*(r.Before.Creates+r.Before.Deletes)
	if load.SystemManager(manager) || settling || len(objects) <= maxObjects || rate < p.At(sweepRate) && written < largeBytes {
		return false
	}
	c := s.Writer(r, manager)
	v := p.Warn(target("update", r.Name), "reconcile loop: %s keeps rewriting at least %d %s, at %.0f writes per second",
		culprit.Name(s, c), len(objects), objectsOf(r), rate).
		About(resourceRef(r)).Note(checks.NoteReason, "one of the objects is %s", objects[0].Ref)
	saw(p, v, "repeated writes", checks.RateOf(rate), sweepRate)
	project(v, s.Database, written)
	blame(p, v, s, r, c, load.WriteVerbs...)
	return true
}
