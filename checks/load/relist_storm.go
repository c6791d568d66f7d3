package load

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/load"
)

//go:embed relist_storm.md
var relistStormDoc string

var relistStorm = &checks.Check{
	ID:         "apiserver-relist-storm",
	Component:  collectors.APIServer,
	Title:      "no client lists a resource over and over",
	Doc:        relistStormDoc,
	Observes:   condition.ListStorm,
	Needs:      append([]collectors.Any{apiserver.Fairness}, needs...),
	Remedies:   remedies,
	Thresholds: []*checks.Threshold{listRate, listBytes},
	Run:        pattern{"relist storm", listsUnseen, findRelistStorm}.run,
}

var (
	listRate  = checks.NewThreshold("rate", checks.InRate, 10, "LIST requests by one client for one resource", ownChoice)
	listBytes = checks.NewThreshold("bytes", checks.InBytes, 2<<20, "listed by one client per second", ownChoice)
)

const (
	// minPasses is how often per second a heavy reader must read the whole resource. A backup pages through it once.
	minPasses = 0.4
	// manyObjects per second are heavy whatever their size, which compression hides before 1.34.
	manyObjects = 1000
	// unnamedFactor raises the thresholds for the sum of all clients.
	unnamedFactor = 5
	// dominantBytes listed per second take about a CPU to encode and encrypt, whoever asks for them (heuristic).
	dominantBytes = 50 << 20
	// agentPeriod is the seconds between two small lists by an agent on each node. All of them are one user.
	agentPeriod = 30
)

func listsUnseen(s *load.Survey, r *load.Resource) bool {
	return r.Suspicion.Lists && (!s.Rescraped || s.NoUsers != nil)
}

func findRelistStorm(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	verb, how := "list", "listed"
	rate := r.Sustained(func(t load.Traffic) float64 { return t.Lists + t.RejectedLists })
	objects := r.Sustained(func(t load.Traffic) float64 { return t.Listed })
	if streamed := r.Sustained(func(t load.Traffic) float64 { return t.InitialEvents }); streamed > max(objects, manyObjects) {
		verb, how, objects = "watch", "streamed in full", streamed
		rate = r.Sustained(func(t load.Traffic) float64 { return t.WatchesEnded })
	}
	c, share := load.Client{}, 1.0
	if users := s.Users(load.Match(r.Name, verb)); len(users) > 0 {
		c, share = users[0], float64(users[0].Seen)/float64(users[0].Of)
	}
	least := share // that the samples prove
	if c.User == "" || c.Deduced {
		least *= float64(1+c.Seen) / unnamedFactor
	}
	read := r.Sustained(load.Traffic.ListVolume)
	repeated := rate >= minPasses && (objects == 0 || objects >= minPasses*r.During.Objects || c.InFlight >= 2)
	heavy := repeated && (read*least >= p.At(listBytes) || objects*least >= manyObjects || c.InFlight >= 4 && objects >= 100)
	agents := s.Resource("nodes").Before.Objects / agentPeriod
	if !r.Suspicion.Lists || load.SystemUser(c.User) || rate*least < p.At(listRate)+agents && !heavy {
		return false
	}
	if rate*share < unnamedFactor*p.At(listRate) && isClosed(p, c.Level) {
		return false // it retries because nothing gets through, and apf-seats-exhausted says why
	}
	rejects := ""
	if n := r.During.RejectedLists; n > 0 {
		rejects = "rejects " + checks.Percent(n/(n+r.During.Lists)) + " of the lists with 429, and "
	}
	v := p.Warn(target("list", r.Name), "relist storm: %s are %s %.1f times per second %s", objectsOf(r), how, rate*share, culprit.After("by", s, c)).
		About(resourceRef(r)).
		WithEffect("the API server %sreturns %.0f objects per second (%s/s)", rejects, objects*share, bytes(max(read, r.During.StreamVolume())*share))
	saw(p, v, "requests", checks.RateOf(rate*share), listRate)
	saw(p, v, "listed per second", checks.BytesOf(read*share), listBytes)
	if t := r.During; t.Listed > 0 {
		v.SawAmount(load.Attribution, "served from the watch cache", checks.RatioOf(t.FromCache/t.Listed), checks.NoLimit, "")
	}
	if r.During.RejectedLists > 0 {
		v.With(condition.Level, c.Level)
	}
	blame(p, v, s, r, c, verb)
	if read*share >= dominantBytes && !s.Dominates(c) {
		v.Flag(condition.Dominant)
	}
	return true
}

// isClosed reports whether a priority level has no seats on an API server.
func isClosed(p *checks.Pass, level string) bool {
	servers, _ := checks.All(p, apiserver.Fairness) // without them, the lists count as a storm
	return slices.ContainsFunc(servers, func(a collectors.Answer[apiserver.FlowControl]) bool {
		l, found := a.Value.Level(level)
		return found && a.Value.IsClosed(l)
	})
}
