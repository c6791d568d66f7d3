package load

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
)

//go:embed watch_leak.md
var watchLeakDoc string

var watchLeak = &checks.Check{
	ID:         "apiserver-watch-leak",
	Component:  collectors.APIServer,
	Title:      "no client leaks watches",
	Doc:        watchLeakDoc,
	Observes:   condition.WatchLeak,
	Needs:      needs,
	Remedies:   remedies,
	Thresholds: []*checks.Threshold{watchGrowth},
	Run:        pattern{"watch leak", watchesUnseen, findWatchLeak}.run,
}

var watchGrowth = checks.NewThreshold("growth", checks.InRate, 1, "more open watches of one resource", ownChoice)

func watchesUnseen(s *load.Survey, r *load.Resource) bool {
	return r.Suspicion.Watches && !s.Rescraped || r.UsualWatches == 0 && r.Before.Watches > 0
}

func findWatchLeak(p *checks.Pass, s *load.Survey, r *load.Resource) bool {
	growth := r.Sustained(func(t load.Traffic) float64 { return t.WatchGrowth })
	// New pods bring their own watches, and the pod count lags by a minute.
	growing := growth >= p.At(watchGrowth)+3*s.Resource("pods").Before.Creates
	c := s.Watcher(r)
	kubelets := c.Schema == load.KubeletSchema || load.SystemUser(c.User)
	if !r.Suspicion.Watches || kubelets || !growing && r.During.Watches < load.StandingWatches*r.UsualWatches {
		return false
	}
	t := target("watch", r.Name)
	var v *checks.Verdict
	if growing {
		v = p.Warn(t, "watch leak: %.0f watches of %s are open, and %.1f more are opened per second, %s", r.During.Watches, r.Name, growth, culprit.After("by", s, c))
	} else {
		v = p.Warn(t, "watch leak: %.0f watches of %s are open, %s", r.During.Watches, r.Name, culprit.After("from", s, c))
	}
	v.About(resourceRef(r))
	saw(p, v, "growth", checks.RateOf(growth), watchGrowth)
	v.Record(load.Attribution, checks.Measurement{
		Field: "usual for this cluster's size", Label: "the usual number of watches for a cluster of this size",
		Value: checks.CountOf(r.UsualWatches).As("up to %.0f", r.UsualWatches),
	})
	if candidates := s.PossibleWatchers(r); c.User == "" && len(candidates) > 0 {
		v.Saw(load.Attribution, "busy enough to be the client", checks.List(candidates, 5), "", "").
			Note(checks.NoteReason, "the request rates suggest that the client is among %s", checks.List(candidates, 5))
	}
	blame(p, v, s, r, c, "watch")
	return true
}
