package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/remoteedit"
)

// lacksAccess reports whether the command could not use the cluster. If so, the reason replaces the error that the
// command returns, and that error only sets the exit code.
func (a *app) lacksAccess() bool {
	a.failure = a.Access.Failure()
	return a.failure != nil
}

// finish prints why a command failed, if it did, and returns the exit code.
func (a *app) finish(cmd *cobra.Command, err error) int {
	code := exitCodeOf(err)
	switch failure := a.failureBehind(err); {
	case failure != nil && code != ExitStopped: // the error of a stopped change says what state it left
		shown := *failure
		if worksOnEtcd(cmd) {
			shown.Hint += "\nto reach etcd directly, pass --ssh=HOST, or --etcd-endpoints and its certificates"
		}
		if code == ExitOK {
			a.WarnOfFailure(shown)
		} else {
			a.PrintFailure(shown)
		}
	case err != nil && !errors.As(err, new(exitCode)):
		a.complain(err)
	}
	return code
}

func (a *app) failureBehind(err error) *access.Failure {
	if failure, ok := errors.AsType[*access.Failure](err); ok {
		return failure
	}
	if gap, ok := errors.AsType[*collectors.Gap](err); ok && gap.Scheme() == "kube" {
		return a.Access.Failure()
	}
	return a.failure
}

func worksOnEtcd(cmd *cobra.Command) bool {
	return (cmd.HasParent() && cmd.Parent().Name() == "etcd") || (isRecipe(cmd) && strings.HasPrefix(cmd.Name(), "etcd-"))
}

// complain writes an error, and the hint that goes with it, to standard error.
func (a *app) complain(err error) { a.PrintError(a.worded(err)) }

// warn is complain for an error that does not set the exit code.
func (a *app) warn(err error) { a.PrintWarning(a.worded(err)) }

func (a *app) worded(err error) (message, hint string) {
	message, hint = err.Error(), usererr.HintOf(err)
	if user := principal.DeniedIn(message); hint == "" && principal.IsAnonymous(user) {
		hint = principal.LoginHint
	}
	if !usererr.IsUsage(err) {
		hint = a.Connection.Text(hint)
	}
	return message, hint
}

// isFarEnd reports whether another ktriage started this one over SSH. It does not depend on the flags being valid.
func isFarEnd(args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		return arg == "--"+run.PeerFlag || strings.HasPrefix(arg, "--"+remoteedit.PeerFlag+"=")
	})
}
