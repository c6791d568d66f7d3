package host

import (
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	loginUnit    = lazyregexp.New(`^(?:session-\w+\.scope|sshd?\.service)$`)
	cronUnit     = lazyregexp.New(`^(?:crond?|atd)\.service$`)
	plainProcess = lazyregexp.New(`^\w[\w.-]*$`)
	shells       = []string{"bash", "dash", "fish", "ksh", "sh", "tcsh", "zsh"}
)

// pausable returns the name of the one process that makes a user's load, if that is a command of a login or of cron.
// For short-lived processes it is their parent, unless that may be somebody's shell. Otherwise it returns "".
func pausable(u host.User) string {
	name, pid := u.Name, u.PID
	isLogin := loginUnit().MatchString(u.Unit)
	if pid == 0 && u.Brief && !(isLogin && slices.Contains(shells, u.Parent)) {
		name, pid = u.Parent, u.ParentPID
	}
	isJob := u.Pod == "" && pid > 1 && (isLogin || cronUnit().MatchString(u.Unit))
	isNeeded := program.MustNotPause(name, u.Name) || program.MustKeepRunning(name, u.Name)
	if !isJob || isNeeded || !plainProcess().MatchString(name) {
		return ""
	}
	return name
}
