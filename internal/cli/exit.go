package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/remoteedit"
)

// The exit codes. They are the same for every output format.
const (
	ExitOK       = 0
	ExitWarning  = 1
	ExitCritical = 2
	ExitUnknown  = 3  // something could not be judged, or nothing could
	ExitUsage    = 64 // EX_USAGE of sysexits.h
)

// The exit codes of what changes a cluster. What could not be done because
// something is not known is refused too.
const (
	ExitRefused = 4 // nothing was changed
	ExitStopped = 5 // stopped before the end; the journal tells where
)

// ExitNotDelivered is of a report that was made, and did not get everywhere.
const ExitNotDelivered = 5

// exitCode ends the program with a code, after its output was written.
type exitCode int

func (e exitCode) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// coded is an error with the exit code that goes with it.
type coded struct {
	error
	code int
}

func (e coded) Unwrap() error { return e.error }

func exitCodeOf(err error) int {
	var code exitCode
	var with coded
	switch {
	case err == nil:
		return ExitOK
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &with):
		return with.code
	case usererr.IsUsage(err), strings.HasPrefix(err.Error(), "unknown command "), strings.HasPrefix(err.Error(), "required flag"):
		return ExitUsage
	}
	return ExitUnknown
}

// bars are the values of --fail-on with the least severity that passes them on.
var bars = map[string]int{
	"warning":  checks.Warning.Severity(),
	"unknown":  checks.Unknown.Severity(),
	"critical": checks.Critical.Severity(),
	"never":    checks.Critical.Severity() + 1,
}

func parseFailOn(s string) (int, error) {
	bar, ok := bars[s]
	if !ok {
		names := []string{"warning", "unknown", "critical", "never"}
		slices.Sort(names)
		return 0, usererr.Usagef("--fail-on %q: want one of %s", s, strings.Join(names, ", "))
	}
	return bar, nil
}

// exitFor turns a report's status into the program's end.
func exitFor(s checks.Status, bar int) error {
	if s.Severity() < bar {
		return nil
	}
	switch s {
	case checks.Critical:
		return exitCode(ExitCritical)
	case checks.Unknown:
		return exitCode(ExitUnknown)
	case checks.Warning:
		return exitCode(ExitWarning)
	}
	return nil
}

// exitIfCritical is the end of a command that shows numbers, and has a critical headline if they are that bad.
func exitIfCritical(s checks.Status) error { return exitFor(s, bars["critical"]) }

// quietIfShown turns an error that the output has shown into its exit code.
func quietIfShown(err error) error {
	switch {
	case errors.Is(err, run.ErrCritical):
		return exitCode(ExitCritical)
	case errors.Is(err, run.ErrBlind):
		return exitCode(ExitUnknown)
	}
	return err
}

// exitAfterRun is exitFor, except that no --fail-on passes a run that could not check its cluster.
func exitAfterRun(s checks.Status, bar int, isUnchecked bool) error {
	err := exitFor(s, bar)
	if isUnchecked && exitCodeOf(err) != ExitCritical {
		return exitCode(ExitUnknown)
	}
	return err
}

func doctorExit(o run.Outcome, bar int) error {
	return exitAfterRun(o.Status, bar, o.Report.ReachedNothing() || (o.NoData && bar != bars["never"]))
}

// withExitCode gives the error of a command that changes a cluster its exit code.
func withExitCode(err error) error {
	result := fix.ResultOf(err)
	switch {
	case result == sequence.Restored || result == sequence.Stopped:
		return coded{err, ExitStopped}
	case err == nil || usererr.IsUsage(err) || errors.As(err, new(fix.SourceError)):
		return err
	case errors.Is(err, fix.ErrNothingOnNode):
		return coded{err, remoteedit.ExitNothing}
	}
	return coded{err, ExitRefused}
}
