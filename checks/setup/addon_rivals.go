package setup

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

// markCandidates makes the repair of each difference that may be deliberate depend on evidence.
func (a *addon) markCandidates() {
	for _, d := range a.found {
		d.identify()
	}
	for _, d := range a.found {
		own := d.ownEdit()
		if own == nil || !d.mayBeDeliberate() {
			continue
		}
		isRival := func(other *difference) bool {
			isLessLikely := other.Peripheral && !d.Peripheral
			return other != d && other.ref == d.ref && !isLessLikely && a.mayBeMistake(other)
		}
		hasRivalInFile := d.File != "" && (a.hasChangedOptions || a.hasLoopingZone)
		hasRival := slices.ContainsFunc(a.found, isRival) || hasRivalInFile
		d.doubt = &drift.Difference{
			Setting: d.field, Summary: d.field, Words: d.Words, Reverts: []*edit.Revert{own.Revert},
			IsUnrivaled: a.mayBeMistake(d) && (d.isUnresolved || !hasRival),
		}
	}
}

// mayBeDeliberate reports whether the add-on can work with a difference in a setting.
func (d *difference) mayBeDeliberate() bool {
	return d.field != "" && !d.Needed && !d.fix.isTypo
}

// mayBeMistake reports whether a difference in a setting can stop the add-on, and has not been seen to work.
func (a *addon) mayBeMistake(d *difference) bool {
	return d.field != "" && len(d.Serves) > 0 && d.Edit != model.Custom && d.recordedIn(a.history) == nil
}
