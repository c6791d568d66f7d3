// Package postmortem grades ktriage on faults that are modelled on public incident reports, in a kubeadm lab of three nodes.
package postmortem

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/lab/trial"
)

// An Incident is a fault that somebody has reported. Its cause and names are model-labelled.
type Incident struct {
	Name string
	// Source is the URL of the report.
	Source string
	// Story says what was reported, and where the lab departs from it.
	Story string
	Cause string
	// Inject breaks the cluster. Each step of Effect is repeated until it succeeds.
	Inject, Effect []Step
	// Undo is empty if only a new cluster helps.
	Undo []Step
	// Names has the words for what was changed, and the error messages that no other cause produces.
	Names trial.Names

	// Number is the position in [Incidents], from 1. The log uses it, since a name gives the cause away.
	Number int
}

// ID is the number and the name.
func (in Incident) ID() string { return fmt.Sprintf("%02d-%s", in.Number, in.Name) }

// Identity implements [trial.Fault].
func (in Incident) Identity() trial.Identity {
	return trial.Identity{ID: in.ID(), Alias: fmt.Sprintf("incident %02d", in.Number)}
}

// A Step is a bash script that runs on its machines at once, with the functions of helpers.sh.
type Step struct {
	Machines []string
	Script   string
}

var nodeNames = []string{"cp-1", "cp-2", "cp-3"}

func on(machine, script string) Step   { return Step{[]string{machine}, script} }
func onNodes(script string) Step       { return Step{nodeNames, script} }
func onWorkstation(script string) Step { return on("workstation", script) }

// Incidents lists the incidents in the order of a run. The groups alternate, so that no component is restarted in
// consecutive trials, and the incidents that cost a cluster come last.
func Incidents() []Incident {
	groups := [][]Incident{apiServerIncidents(), nodeIncidents(), networkIncidents(), stateIncidents()}
	var undoable, final []Incident
	for len(groups) > 0 {
		group := groups[0]
		if len(group[0].Undo) > 0 {
			undoable = append(undoable, group[0])
		} else {
			final = append(final, group[0])
		}
		if groups = groups[1:]; len(group) > 1 {
			groups = append(groups, group[1:])
		}
	}
	all := slices.Concat(undoable, final)
	for i := range all {
		all[i].Number = i + 1
	}
	return all
}
