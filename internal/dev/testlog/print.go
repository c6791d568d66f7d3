package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// slowSeconds is the duration from which a passing test is listed.
const slowSeconds = 5

// reasonLines is how much of a failed subtest's errors is repeated after its top-level test.
const reasonLines = 4

// summarize prints what "go test" prints without -v, and the slow tests.
func summarize(w io.Writer, r io.Reader) error {
	running := map[string][]string{}    // output, by package and test
	subtests := map[string]string{}     // that failed, by package and top-level test
	errorLines := map[string][]string{} // by package and test
	err := read(r, func(e event) {
		name := e.Package + " " + e.Test
		switch {
		case e.Test == "":
			if e.Output != "PASS\n" && !strings.HasPrefix(e.Output, "?") {
				fmt.Fprint(w, e.Output)
			}
		case e.Action == failed:
			fmt.Fprint(w, strings.Join(running[name], ""))
			if parent, _, ok := strings.Cut(e.Test, "/"); ok {
				reason := errorLines[name][:min(len(errorLines[name]), reasonLines)]
				subtests[e.Package+" "+parent] += "    failed subtest " + e.Test + "\n" + strings.Join(reason, "")
			} else if list := subtests[name]; list != "" { // their output can be far above
				fmt.Fprint(w, list)
			}
			delete(running, name)
		case e.Action == passed || e.Action == skipped:
			if e.Elapsed >= slowSeconds && !strings.Contains(e.Test, "/") {
				fmt.Fprintf(w, "    %s took %.0fs\n", e.Test, e.Elapsed)
			}
			delete(running, name)
		case !strings.HasPrefix(e.Output, "=== "):
			running[name] = append(running[name], e.Output)
			if e.OutputType == errorLine || e.OutputType == errorContinue {
				errorLines[name] = append(errorLines[name], e.Output)
			}
		}
	})
	// A test that timed out or crashed its process has no closing event.
	for _, name := range slices.Sorted(maps.Keys(running)) {
		fmt.Fprint(w, strings.Join(running[name], ""))
	}
	return err
}
