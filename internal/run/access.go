package run

import (
	"errors"
	"strings"

	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// ErrNoMetrics is the error of a command that shows metrics and got none.
var ErrNoMetrics = usererr.Hint(errors.New("no metric could be read"), "to see why, run: ktriage doctor")

// ErrUnreached is the error of a command that has nothing to show, because no component gave any data.
var ErrUnreached = usererr.Hint(errors.New("no component of the cluster could be reached"), "to see why, run: ktriage doctor")

// PreferDiagnosis lets a report take the place of a failure to access the cluster, if it says more. That holds for
// any problem, such as an expired client certificate, and for an unreachable API server.
func (env *Env) PreferDiagnosis(rep *report.Report) {
	if failure := env.Access.Failure(); failure != nil && (failure.Kind == access.Unreachable || len(rep.Problems) > 0) {
		env.Access.Dismiss()
	}
}

// WarnOfAccess prints a failure to access the cluster once, for a command that carries on with its report.
func (env *Env) WarnOfAccess(rep *report.Report) {
	env.PreferDiagnosis(rep)
	if failure := env.Access.Failure(); failure != nil {
		env.WarnOfFailure(*failure)
		env.Access.Dismiss()
	}
}

// PrintFailure writes a failure to standard error, with its lines aligned.
func (env *Env) PrintFailure(failure access.Failure) {
	env.PrintError(aligned("Error: ", failure.Message), aligned("Hint: ", env.Connection.Text(failure.Hint)))
}

// WarnOfFailure is PrintFailure for a failure that does not set the exit code.
func (env *Env) WarnOfFailure(failure access.Failure) {
	env.PrintWarning(aligned("Warning: ", failure.Message), aligned("Hint: ", env.Connection.Text(failure.Hint)))
}

// aligned indents the later lines of a text that follows a label.
func aligned(label, text string) string {
	return strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", len(label)))
}
