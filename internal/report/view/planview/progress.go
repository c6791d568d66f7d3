package planview

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate"
)

// Progress reports a journal record: how far the plan is, and what its step has left, such as a snapshot.
func Progress(r remediate.Record, verbose bool) (state string, lines []string) {
	switch {
	case r.Step == 0:
	case r.Event == remediate.Acted:
		took := ""
		if r.Seconds > 0 {
			took = " in " + checks.Seconds(r.Seconds)
		}
		state = fmt.Sprintf("step %d carried out%s; waiting for a healthy cluster", r.Step, took)
		for _, key := range slices.Sorted(maps.Keys(r.Outcome)) {
			lines = append(lines, outcome(r, key, verbose))
		}
		lines = append(lines, r.SnapshotCheck())
	case r.Event == remediate.Done:
		state = fmt.Sprintf("step %d done%s", r.Step, result(r))
	}
	return state, slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// Results returns what a step has left or lost, such as the file of a snapshot, without the checks that have passed.
func Results(r remediate.Record) (lines []string) {
	if r.Event != remediate.Acted {
		return nil
	}
	isVerified := r.Outcome[remediate.OutVerified] == remediate.Yes
	for _, key := range slices.Sorted(maps.Keys(r.Outcome)) {
		isPassedCheck := key == remediate.OutVerified && isVerified
		if !isPassedCheck && !slices.Contains(routineOutcomes, key) {
			lines = append(lines, outcome(r, key, false))
		}
	}
	if !isVerified {
		lines = append(lines, r.SnapshotCheck())
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// routineOutcomes tell nothing that the operator has to act on after a repair.
var routineOutcomes = []string{"revision", "through", "noted", remediate.OutDisarmed}

func result(r remediate.Record) string {
	if size := r.After["size"]; size > 0 && r.Kind == remediate.Defragment && r.Target != nil {
		return fmt.Sprintf(": the database of %s is now %s", r.Target.Name, checks.Bytes(int64(size)))
	}
	if holder := r.Outcome[remediate.OutNow]; holder != "" && r.Kind == remediate.HandOver {
		return ": the Lease is now held by " + holder
	}
	return ""
}

// outcomeSentences has the format for the value of each outcome that the operator needs.
var outcomeSentences = map[string]string{
	remediate.OutFile:    "the snapshot is in the file %s",
	remediate.OutRemoval: "the snapshot holds every Secret; when you no longer need it, run on its node: %s",
	remediate.OutDeleted: "Events deleted: %s",
	"revision":           "the snapshot has revision %s",
	"leftover":           "a leftover copy stays at %s",
	"saved":              "the previous content is saved in %s",
	"backup":             "the previous content is kept in %s",
	"through":            "the test write succeeded through %s",
}

// outcome words one entry of an action's outcome. It is empty for bookkeeping that went as planned, unless verbose is set.
func outcome(r remediate.Record, key string, verbose bool) string {
	value := r.Outcome[key]
	reason, failed := strings.CutPrefix(value, "no: ")
	switch {
	case value == "", key == remediate.OutFileSHA256, key == remediate.OutDatabaseSHA256: // SnapshotCheck has the hash that sha256sum prints
		return ""
	case key == remediate.OutFile && r.Target != nil && strings.HasPrefix(value, r.Target.Name+":") && r.Outcome[remediate.OutRemoval] == "":
		return "no snapshot is kept: it could not be copied out, and the last step deletes " + value
	case outcomeSentences[key] != "":
		return fmt.Sprintf(outcomeSentences[key], value)
	case key == remediate.OutVerified && value == remediate.Yes:
		return "the snapshot's hash is verified"
	case key == remediate.OutVerified:
		return "the snapshot's hash is not verified (" + reason + ")"
	case key == "noted" && failed:
		return "--min-interval will not count this defragmentation (" + reason + ")"
	case key == remediate.OutDisarmed && value != remediate.Yes:
		return "the alarm was not raised"
	case value == "it was already":
		return "this change had already been made"
	case verbose || failed:
		return key + ": " + value
	}
	return ""
}
