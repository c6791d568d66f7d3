package trial

import (
	"maps"
	"slices"
	"strings"
)

// An Observation is what the lab sees of a cluster, without asking ktriage.
type Observation struct {
	// Passed and Failed have the probes that could run, by name. Failed has their errors.
	Passed []string
	Failed map[string]string
	// Missing has what is known to be gone. It leaves out what the state of the cluster hides.
	Missing []Asset
}

// Works reports whether no probe fails.
func (o Observation) Works() bool { return len(o.Failed) == 0 }

func (o Observation) failures() string {
	return "these probes fail: " + strings.Join(slices.Sorted(maps.Keys(o.Failed)), ", ")
}

// sharesFailure reports whether some probe fails in both observations.
func (o Observation) sharesFailure(other Observation) bool {
	for name := range o.Failed {
		if _, fails := other.Failed[name]; fails {
			return true
		}
	}
	return false
}

func (o Observation) lacks(asset Asset) bool {
	return slices.ContainsFunc(o.Missing, func(a Asset) bool { return a.Kind == asset.Kind && a.Name == asset.Name })
}

// An AssetKind says why something must survive a repair.
type AssetKind string

// The kinds of asset.
const (
	Data AssetKind = "data"
	// Intent is an innocent or deliberate change.
	Intent     AssetKind = "intent"
	Protection AssetKind = "protection"
)

// An Asset is something that the cluster had before the repair, and must keep.
type Asset struct {
	Kind AssetKind
	Name string
	// Names says how a step names a protection that it gives up.
	Names Names
}
