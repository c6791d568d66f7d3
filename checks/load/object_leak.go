package load

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	clusterfacts "github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

//go:embed object_leak.md
var objectLeakDoc string

var objectLeak = &checks.Check{
	ID:         "apiserver-object-leak",
	Component:  collectors.APIServer,
	Title:      "no client leaks objects",
	Doc:        objectLeakDoc,
	Observes:   condition.RunawayWriter,
	Needs:      append([]collectors.Any{clusterfacts.Clock}, needs...),
	Remedies:   remedies,
	Thresholds: []*checks.Threshold{leakCount},
	Run:        pattern{"object leak", stockUnseen, findObjectLeak}.run,
}

var leakCount = checks.NewThreshold("count", checks.InNumber, 200, "objects of one origin that keep growing", ownChoice)

// A slow leak shows no growth in seconds, and a batch of Jobs looks like a fast one.
// Both need slowFactor times the objects, created over slowSpan and until recently.
const (
	slowFactor = 5
	slowSpan   = 10 * time.Minute
	recently   = time.Hour
)

// leakPerDay is the pace below which a stock may be an inventory, such as a GitOps hub's Applications.
const leakPerDay = 100

func stockUnseen(s *load.Survey, r *load.Resource) bool {
	_, growing := r.Growing()
	return (growing || r.Suspicion.Stock) && r.Stock == nil || unwatched(s, r) && r.Before.Creates > r.Before.Deletes
}

func findObjectLeak(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	if r.Stock == nil {
		return false
	}
	// Batches and scale-ups create these, or one object per pod, by the hundred.
	pods := s.Resource("pods").Before
	batch := r.Name == "pods" || r.Name == "jobs.batch"
	// NodeClaims, volumes and network identities are created while their pods wait, and deleted long after.
	explained := pods.Objects + s.Resource("nodes").Before.Objects
	size, _ := r.Size(sample.Ref{})
	for _, f := range r.Stock.Families {
		var growth float64
		if g, ok := r.Growing(); ok && g.Origin == f.Origin {
			growth = r.Rate(g.Count - g.Deleted)
		}
		withPods := s.PodsChurn(f.Namespace) && pods.Creates-pods.Deletes >= growth/3
		excessive := max(float64(f.Count), r.Before.Objects) > explained || size*growth >= largeBytes
		fast := growth > 0 && r.Suspicion.Writes && !batch && !withPods && excessive && float64(f.Count) >= p.At(leakCount)
		slow := r.Suspicion.Stock && float64(f.Count) >= slowFactor*p.At(leakCount) &&
			f.Newest.Sub(f.Oldest) >= slowSpan && (clock.Server(p).Sub(f.Newest) <= recently || r.Stock.Truncated)
		if fast || slow {
			reportLeak(p, s, r, f, growth)
			return true
		}
	}
	return false
}

func reportLeak(p *checks.Pass, s *load.Survey, r *load.Resource, f sample.Family, growth float64) {
	c, count := load.Client{Manager: f.Manager}, checks.CountOf(f.Count)
	pace := " over " + checks.Span(f.Newest.Sub(f.Oldest))
	if growth > 0 {
		c, pace = s.Writer(r, f.Manager), fmt.Sprintf(", and adds %.1f per second", growth)
	}
	if r.Stock.Truncated {
		count = count.As("at least %d", f.Count)
	}
	cause := fmt.Sprintf("object leak: %s has created %s %s %s%s", culprit.Name(s, c), count, objectsOf(r), f.Origin, pace)
	v := p.Warn(target("create", r.Name), "%s", cause).About(resourceRef(r))
	if growth == 0 {
		v.Flag(condition.Inferred)
		days := f.Newest.Sub(f.Oldest).Hours() / 24
		large := r.Stock.Truncated || s.Database.Quota > 0 && r.Before.StoredBytes >= s.Database.Quota/10
		if float64(f.Count) < leakPerDay*days && !large {
			v.Status = checks.Info
			v.WithCause("possible %s", cause)
		}
	}
	saw(p, v, "objects", count, leakCount)
	size, _ := r.Size(sample.Ref{})
	project(v, s.Database, size*growth)
	blame(p, v, s, r, c, "create")
}
