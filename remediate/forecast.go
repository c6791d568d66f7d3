package remediate

import (
	"errors"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
)

// A Forecast says what a recipe would do about the state that a diagnosis saw.
type Forecast struct {
	// Obstacle is why it would refuse or do nothing. It is empty if it would act, or if the snapshot does not tell.
	Obstacle string
	// Flags are those that it needs in order to act.
	Flags []string
}

// lasting lists the guards whose refusal is about the cluster, and not about the moment or the operator's limits.
var lasting = []checks.ID{"cure-whole", "cure-alarms", "cure-version", "cure-halt", "cure-consistent"}

// Forecast runs the recipe's planner and guards on the snapshot of a diagnosis, which lacks some of their facts.
func (r *Recipe) Forecast(s *collectors.Snapshot, members, objects []string) (f Forecast) {
	if r == &SaveSnapshot || r == &EventsPrune { // they always have something to do
		return f
	}
	o := Options{Members: members, Objects: objects, NoSnapshot: true, Rule: edit.DefaultRule, Keep: edit.DefaultKeep}
	pl := &planner{Plan: &Plan{Recipe: r.ID, Created: s.At, Options: o}, snap: s, preview: true}
	if !r.Kube {
		state, err := r.ReadState(s)
		if err != nil {
			return f
		}
		pl.State = state
		f.Flags = pl.consents(r)
	}
	pl.gate = newGate(pl.Plan)
	err := r.plan(pl)
	if err == nil && !r.Kube && !r.ChangesMembership() {
		err = pl.allPresent()
	}
	var gap *collectors.Gap
	switch {
	case errors.As(err, &gap), pl.unsure:
	case err != nil:
		f.Obstacle = err.Error()
	case len(pl.Steps) == 0 && r.ID == edit.Defragment:
		f.Obstacle = "no member has enough free space in its database to reclaim"
	case len(pl.Steps) == 0 && len(pl.Notes) > 0 && r != &CompactHistory: // that one needs the history, which is not read
		f.Obstacle = pl.Notes[0]
	case len(pl.Steps) > 0 && !r.Kube && !r.ChangesMembership():
		guards, _ := pl.gate.of(0)
		for _, x := range checks.Run(s, guards) {
			if x.Status.Bad() && slices.Contains(lasting, x.Check) {
				f.Obstacle = strings.TrimPrefix(x.Target.Name+": "+x.Summary, ": ")
				break
			}
		}
	}
	return f
}

// consents sets the options that the cluster's state calls for, and returns their flags. It sets none that
// risks quorum.
func (p *planner) consents(r *Recipe) (flags []string) {
	if r.ID == edit.Defragment && len(p.State.Members) < 3 {
		p.Options.AllowSmall, flags = true, append(flags, "--allow-single-member")
	}
	endsAlarm := r.ID == edit.EndNoSpace || r.ID == edit.Disarm
	if endsAlarm && len(p.State.Down) > 0 && 2*len(p.State.Down) < len(p.State.Members) { // writes fail already
		p.Options.AllowDown, flags = true, append(flags, "--allow-down")
	}
	return flags
}
