package logsort

import "slices"

// isNewestFirst reports whether lines were saved in reverse. Times alone cannot order the lines that share
// one or have none, so the direction decides those.
//
// It allows for writers that overtake each other, whose steps forward are short. It leaves out the longest step
// back, which may be the one between two pieces that are each in order.
func isNewestFirst(entries []entry) bool {
	// A log that steps back this many times as often as forward is newest first, however long the steps are.
	const backPerForward = 10
	var forward, back, ties int
	var fall, longestFall int64
	previous := int64(undated)
	for i := range entries {
		at := entries[i].at
		if at == undated {
			continue
		}
		if previous != undated {
			step := stepBetween(previous, at)
			switch {
			case step > 0:
				forward++
			case step < 0:
				back++
			default:
				ties++
			}
			fall, longestFall = fall-step, max(longestFall, -step)
		}
		previous = at
	}
	mostlyFalls := back > forward && fall > longestFall
	hardlyRises := back >= backPerForward*forward && (back > 1 || (back == 1 && ties == 0))
	return mostlyFalls || hardlyRises
}

// reverse undoes a reversal. journalctl -r keeps the lines of one journal entry in order, so there a line without
// a time stays after the one that it continues. Any other log was reversed line by line, as by tac.
func reverse(entries []entry) {
	isJournal := entries[slices.IndexFunc(entries, func(e entry) bool { return e.kind != noTime })].syslog
	if slices.Reverse(entries); !isJournal {
		return
	}
	start := 0
	for i := range entries {
		if entries[i].kind != noTime || i == len(entries)-1 {
			slices.Reverse(entries[start : i+1])
			start = i + 1
		}
	}
}
