package apiserver

import (
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

const (
	defaultSeats = defaultReading + defaultMutating
	// defaultShares is that of a new priority level, and defaultShareOfSeats about the part of all seats that it then gets.
	// Source: k8s.io/kubernetes, pkg/apis/flowcontrol/v1/defaults.go; the suggested levels have 245 shares together.
	defaultShares       = 30
	defaultShareOfSeats = defaultShares / (245.0 + defaultShares)
)

// blameFewSeats names the limit as the cause of a full level, if the level's requests would fit under the default limit.
// It returns the steps that raise it. Otherwise a client sends too much, and it returns none.
func blameFewSeats(p *checks.Pass, v *checks.Verdict, levels []apiserver.Level, full apiserver.Level) []checks.Remedy {
	total, isKnown := totalSeats(levels)
	demand := full.Executing[1] + full.Queued[1]
	_, isGuard := distro.GuardNamed(full.Name)
	switch {
	case !isKnown || isGuard:
	case total < defaultSeats/2 && demand <= full.Nominal*defaultSeats/total:
		v.WithCause("APF priority level %s is full, because the API server has only %.0f seats in all (%d by default)", full.Name, total, defaultSeats).
			Note(checks.NoteReason, "--max-requests-inflight and --max-mutating-requests-inflight set the number of seats")
		kind, _ := checks.One(p, cluster.WhatKind) // without it, the provider's offers are left out
		return append(moreCapacity(kind), raiseInflight)
	case !slices.Contains(suggested, full.Name) && full.Nominal < fewSeats && demand <= total*defaultShareOfSeats:
		v.WithCause("APF priority level %s is full, because its PriorityLevelConfiguration gives it only %.0f of %.0f seats", full.Name, full.Nominal, total)
		return []checks.Remedy{{
			Title:  "give the level the default of " + strconv.Itoa(defaultShares) + " shares",
			Unless: "the level is meant to hold back its clients",
			Risk:   checks.Disruptive, Cost: effect.Cost{GivesUp: "about a tenth of the other levels' seats"},
			Action: &edit.Object{Resource: "prioritylevelconfiguration", Name: full.Name, Changes: []edit.Change{
				{Op: edit.Set, Name: "spec.limited.nominalConcurrencyShares", Value: strconv.Itoa(defaultShares)},
			}},
		}}
	}
	return nil
}

// totalSeats adds up what the levels own. It returns false if the metrics lack one of Kubernetes' own levels.
func totalSeats(levels []apiserver.Level) (total float64, isKnown bool) {
	missing := slices.Clone(suggested)
	for _, l := range levels {
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == l.Name || name == "exempt" })
		if !l.Exempt() {
			total += l.Nominal
		}
	}
	return total, len(missing) == 0 && total > 0
}
