package load

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/load"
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
	v := p.Warn(target("watch", r.Name), "watch leak: %.0f watches of %s are open", r.During.Watches, r.Name)
	if growing {
		v.Summary += fmt.Sprintf(", and %s adds %.1f per second", culprit.Name(s, c), growth)
	} else {
		v.Summary += ", from " + culprit.Name(s, c)
	}
	saw(p, v, "growth", perSecond(growth), watchGrowth)
	v.Saw(load.Attribution, "usual for this cluster's size", fmt.Sprintf("up to %.0f", r.UsualWatches), "", "")
	if candidates := s.PossibleWatchers(r); c.User == "" && len(candidates) > 0 {
		v.Saw(load.Attribution, "busy enough to be the client", checks.List(candidates, 5), "", "")
	}
	culprit.Blame(v, s, r, c, "watch")
	return true
}
