package run

import (
	"io"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/config/settings"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// An Env is what all runs of one invocation share.
type Env struct {
	console.Console
	Version    string
	Config     settings.Effective
	Connection command.Connection // the flags that printed commands inherit
	Access     *access.Log        // whether the cluster could be used; may be nil

	// Forgetful is set by --last-healthy=false.
	Forgetful bool

	// Reword, if set, edits each finding before it is judged. Tests use it to show that no decision depends on wording.
	Reword func(*checks.Finding)
	// OnReport, if set, gets each report. Tests use it to see the typed steps, which no output format has.
	OnReport func(*report.Report)

	etcdPassword string // as typed at the prompt
}

// Quiet returns a copy that writes no notes or progress, for a command that repeats its runs.
func (env *Env) Quiet() *Env {
	quiet := *env
	quiet.Stderr, quiet.StderrTTY = io.Discard, false
	return &quiet
}
