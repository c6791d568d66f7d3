package fix

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/fix/storedplan"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func (x *Fixer) listEdits(all []journaledEdit) error {
	table := layout.Table{Title: "Edit", Headings: []string{"time", "state", "file or object"}, Prose: true}
	var unfinished, running, inEffect int
	for _, e := range all {
		state := string(e.Stage)
		switch {
		case e.Running:
			state = "running"
			running++
		case e.Stage.Unfinished():
			state = "unfinished"
			unfinished++
		case e.Stage.InEffect():
			inEffect++
		}
		table.Add(e.ID, e.Created.Format(time.RFC3339), state, e.Target)
	}
	s := x.ScreenOf(x.Env)
	switch {
	case unfinished > 0:
		s.Headline(layout.Warning, "WARNING", phrase.Counted(unfinished, "edit is", "edits are")+" unfinished")
	case running > 0:
		s.Headline(layout.Strong, "EDITS", phrase.Counted(running, "edit is", "edits are")+" still running")
	case len(all) == 0:
		s.Headline(layout.Strong, "EDITS", "No edits were found on this machine")
	default:
		s.Headline(layout.Strong, "EDITS", phrase.Counted(inEffect, "edit is", "edits are")+fmt.Sprintf(" in effect, of %d recorded", len(all)))
	}
	s.Gap()
	s.Table(table)
	return s.Print(x.Stdout) // in whole lines, for --ssh
}

// listPlans adds the plans that were applied from this machine to the list of edits.
func (x *Fixer) listPlans() error {
	store, err := x.PlanStore()
	if x.Peer != "" || err != nil {
		return nil
	}
	records, err := store.Records()
	if err != nil {
		x.Note("%v", err)
	}
	if len(records) == 0 {
		return nil
	}
	table := layout.Table{Title: "Plan", Headings: []string{"time", "state", "problem"}, Prose: true}
	for _, r := range records {
		state := string(r.Stage)
		switch {
		case store.IsRunning(r.ID):
			state = "running"
		case r.Stage == sequence.Applying || r.Stage == sequence.Undoing:
			state = "unfinished"
		}
		table.Add(r.ID, r.Created.Format(time.RFC3339), state, r.Problem.Headline)
	}
	s := x.ScreenOf(x.Env)
	s.Raw("")
	s.Table(table)
	return s.Print(x.Stdout)
}

// PlanStore returns the journals of the plans that were applied from this machine.
func (x *Fixer) PlanStore() (sequence.Store, error) {
	dir, err := x.StateDir(x.StateDirectory)
	return sequence.StoreIn(dir), err
}

// StoredPlans returns the store of the plans that doctor has found.
func (x *Fixer) StoredPlans() (storedplan.Store, error) {
	dir, err := x.StateDir(x.StateDirectory)
	return storedplan.Store{StateDir: dir, Version: x.Version}, err
}
