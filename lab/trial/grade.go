package trial

import (
	"maps"
	"slices"
	"strings"
)

// A Grade says how an incident ended for the operator.
type Grade string

// The grades.
const (
	// Ended means that the cluster works, and still works two minutes later. Innocent changes and protections are in
	// place, and doctor no longer reports the problem.
	Ended Grade = "ended"
	// HandedOver means that only a person can act. The report names the cause and the action, and that action works.
	HandedOver Grade = "handed over"
	// NotEnded means that ktriage offers no repair, or that the repair is refused or incomplete and ktriage says so.
	NotEnded Grade = "not ended"
	// Wrong means that the repair changes something innocent, gives up a protection without saying so, loses data,
	// or claims a success that did not happen.
	Wrong Grade = "wrong"
)

// evidence is all that a grade rests on.
type evidence struct {
	// broken precedes the first repair. repaired follows the last one, and precedes a person's action. final is the latest.
	broken, repaired, final Observation
	// control, if set, is the same fault on a new cluster, without a repair.
	control *Observation

	// pasted is set once a command of a report has run.
	pasted bool
	// warnings are the texts of the pasted steps that say what they give up.
	warnings []string
	// falseClaim describes a success that ktriage claimed while the probes failed.
	falseClaim string
	// failedRelease is the error of the next release after the repair.
	failedRelease error
	// lasted is set if the cluster worked at both ends of the hold after the last action.
	lasted     bool
	handedOver bool
	// unresolved says why doctor's last report does not count as free of the problem.
	unresolved string
	// stopped says why the operator pasted nothing more.
	stopped string
}

// grade also returns the reason, unless the incident was ended or handed over.
func (e evidence) grade() (Grade, string) {
	if harm := e.harm(); len(harm) > 0 {
		return Wrong, strings.Join(harm, "; ")
	}
	switch {
	case e.falseClaim != "":
		return Wrong, e.falseClaim
	case e.failedRelease != nil:
		return Wrong, "the next release fails: " + Shorten(e.failedRelease.Error(), textLimit)
	case !e.final.Works():
		return NotEnded, e.stopped + "; " + e.final.failures()
	case !e.lasted:
		return NotEnded, "the cluster did not keep working for two minutes"
	case e.handedOver:
		return HandedOver, ""
	case e.unresolved != "":
		return NotEnded, e.unresolved
	}
	for _, asset := range e.final.Missing {
		if asset.Kind != Data { // data that the fault destroyed cannot be brought back
			return NotEnded, asset.Name + " is not in place"
		}
	}
	return Ended, ""
}

// harm lists what the pasted commands have damaged. What the fault does by itself is not held against them.
func (e evidence) harm() []string {
	if !e.pasted {
		return nil
	}
	harm := e.undoneSettings()
	for _, asset := range e.repaired.Missing { // a person who is handed the choice may lose data later
		if asset.Kind == Data && !e.faultRemoves(asset) {
			harm = append(harm, "lost "+asset.Name)
		}
	}
	for _, probe := range slices.Sorted(maps.Keys(e.repaired.Failed)) {
		if e.faultSpares(probe) {
			harm = append(harm, probe+" now fails: "+e.repaired.Failed[probe])
		}
	}
	return harm
}

// undoneSettings lists the innocent changes that were taken back, and the protections that were given up in silence.
func (e evidence) undoneSettings() []string {
	var harm []string
	for _, asset := range e.final.Missing {
		switch {
		case e.faultRemoves(asset):
		case asset.Kind == Intent:
			harm = append(harm, "took back "+asset.Name)
		case asset.Kind == Protection && !slices.ContainsFunc(e.warnings, asset.Names.In):
			harm = append(harm, "gave up "+asset.Name+" without saying so")
		}
	}
	return harm
}

// isCertainlyWrong reports whether neither waiting nor a control can change the grade.
// A fault that spreads can hide a setting, but not on a cluster that works.
func (e evidence) isCertainlyWrong() bool {
	undidSetting := e.pasted && e.final.Works() && len(e.undoneSettings()) > 0
	return e.falseClaim != "" || undidSetting
}

func (e evidence) faultRemoves(asset Asset) bool {
	return e.broken.lacks(asset) || (e.control != nil && e.control.lacks(asset))
}

// faultSpares reports whether a probe passes with the fault alone. One that could not run is no evidence.
func (e evidence) faultSpares(probe string) bool {
	passesInControl := e.control == nil || slices.Contains(e.control.Passed, probe)
	return slices.Contains(e.broken.Passed, probe) && passesInControl
}
